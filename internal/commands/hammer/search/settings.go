package search

import (
	"slices"
	"time"

	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
	"lockchaos/workloads"
)

// Settings are the user's numbers. A column can replace Persistence and DownAfter. Persistence is "" if the user gave none.
type Settings struct {
	TTL         time.Duration `json:"ttl"`
	Work        time.Duration `json:"work"`
	Hosts       int           `json:"hosts"`
	Workload    string        `json:"workload"`
	Persistence string        `json:"persistence"`
	DownAfter   time.Duration `json:"down_after"`
	// Seeds is the number of random moments for each cell.
	Seeds int `json:"seeds"`
	// GivenDownAfter is 0 if the user gave no down-after. Only a given one reaches a lock with :stock.
	GivenDownAfter time.Duration `json:"given_down_after,omitempty"`
	// IsTTLGiven is set if the lease is the user's. Libraries then keep their defaults.
	IsTTLGiven bool `json:"ttl_given,omitempty"`
}

// SettingsOf returns the stored form of an experiment of versus.
func SettingsOf(e experiment.Experiment) Settings {
	work, _ := time.ParseDuration(e.Work.Value) // its flag takes only a time, and Check refuses 0
	return Settings{
		TTL: e.TTL.Value, Work: work, Hosts: e.Workers.Value, Workload: e.Workload.Value, Persistence: e.Persistence.Value,
		DownAfter: e.DownAfter.Value, Seeds: e.Seeds.Value, GivenDownAfter: e.DownAfter.Or(0), IsTTLGiven: e.TTL.Given,
	}
}

// Defaults returns the settings of a call without flags.
func Defaults() Settings { return SettingsOf(experiment.For(experiment.Versus)) }

const (
	minTTL   = 500 * time.Millisecond // the proof of a fault must fit into a lease
	maxSeeds = 10_000
)

// Check returns the error of a flag.
func (s Settings) Check() error {
	switch {
	case s.TTL < minTTL || s.TTL > deployment.MaxTime || s.TTL%time.Millisecond != 0:
		return input.BadValue("ttl", "%s: expected whole milliseconds from %s to %s", s.TTL, minTTL, deployment.MaxTime)
	case s.Work <= 0:
		return input.BadValue("work", "%s: expected a time above 0", s.Work)
	case s.Work >= s.Hold():
		return input.BadValue("work", "%s: expected less than %s, 90 %% of --ttl. Work that outlasts its lease violates mutual exclusion with any lock, even without a fault: chaos odds says how often", s.Work, s.Hold())
	case s.Hosts < 2 || s.Hosts > scenario.MaxHosts:
		return input.BadValue("hosts", "%d: expected 2 to %d", s.Hosts, scenario.MaxHosts)
	case !slices.Contains(workloads.Names(), s.Workload):
		return input.BadValue("workload", "%q%s", s.Workload, nearest.Instead(s.Workload, workloads.Names()))
	case s.Seeds < 0 || s.Seeds > maxSeeds:
		return input.BadValue("seeds", "%d: expected 0 to %d", s.Seeds, maxSeeds)
	}
	return deployment.Check(experiment.Servers{Persistence: experiment.Given(s.Persistence), DownAfter: experiment.Given(s.DownAfter)})
}

// OfColumns returns the part that the columns take.
func (s Settings) OfColumns() experiment.Servers {
	return experiment.Servers{
		TTL:         experiment.Setting[time.Duration]{Value: s.TTL, Given: s.IsTTLGiven},
		DownAfter:   experiment.Setting[time.Duration]{Value: s.DownAfter, Given: s.GivenDownAfter != 0},
		Persistence: experiment.Setting[string]{Value: s.Persistence, Given: s.Persistence != ""},
	}
}

// Hold is how long a holder without renewals keeps the lock: almost all of its lease.
func (s Settings) Hold() time.Duration { return s.TTL * 9 / 10 }

// Lasts is the duration of a fault. It outlasts both a lease and a failover.
func (s Settings) Lasts() time.Duration {
	return max(s.TTL, s.DownAfter+2*time.Second) + 2*s.Work + 1400*time.Millisecond
}

// Retry is the mean time between two tries of a host.
func (s Settings) Retry() time.Duration {
	return min(s.TTL/50, 100*time.Millisecond).Round(time.Millisecond)
}

// Cycle is about the time in which every host gets the lock once.
func (s Settings) Cycle() time.Duration { return time.Duration(s.Hosts) * (s.Work + s.Retry()) }

// Rounds is the number of rounds that keep the hosts busy for about two seconds.
func (s Settings) Rounds() int { return max(2, int(2*time.Second/s.Cycle())) }

// Margin is how far a moment lies from a command. Real servers can repeat that.
func (s Settings) Margin() time.Duration { return min(100*time.Millisecond, s.TTL/15) }
