package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// This file says what ran, and what is missing.

// heading says where and with which numbers the locks ran.
func heading(t *export.File) string {
	s, where := t.Settings, "Real servers"
	if t.World == scenario.Simulation {
		where = "Simulated"
	}
	text := fmt.Sprintf("The worst case of each fault. %s: %s, %d workers, TTL %s, work %s", where, s.Workload, s.Hosts, s.TTL, s.Work)
	if s.Persistence != "" && slices.ContainsFunc(t.Locks, func(l *export.Lock) bool { return l.Setup.Persistence == s.Persistence }) {
		text += ", persistence " + s.Persistence
	}
	if slices.ContainsFunc(t.Locks, func(l *export.Lock) bool { return l.Setup.DownAfter == s.DownAfter && !elects(l) }) {
		text += ", down-after " + s.DownAfter.String()
	}
	return text + ". Each holder checks its lease before it writes."
}

func title(t *export.File) string {
	heads := lists.Distinct(lists.NonZero(lists.Map(t.Locks, head)...))
	return "The worst case for " + plural.List(heads, "and")
}

func head(l *export.Lock) string { return cmp.Or(l.Head, l.Name) }

// setups says what a reader must know to compare the columns: their servers and safeguards, and the user's settings.
func setups(t *export.File) []string {
	all := byLock(t.Locks, func(l *export.Lock) string {
		servers := strings.Join(lists.NonZero(l.Topology, l.Client), ", through ")
		return strings.Join(lists.NonZero(servers, safeguards(l)), "; ")
	})
	return append(all, settingsTaken(lists.Where(t.Locks, (*export.Lock).IsUsers))...)
}

// safeguards sums up the settings of one of our own columns.
func safeguards(l *export.Lock) string {
	switch {
	case l.IsUsers():
		return ""
	case l.Stock && (l.Setup.Persistence == cluster.PersistNone || l.Setup.Persistence == cluster.PersistSnapshots):
		return "default settings, except for this test's timeouts"
	case l.Setup.Persistence != "" && !l.Setup.NoEviction:
		return strings.Join(append(l.Safeguards(), "a memory limit with allkeys-lru"), ", ")
	}
	return strings.Join(l.Safeguards(), ", ")
}

// settingsTaken names the settings of a user's Redis, and each other one that is no default of Redis or of the client.
func settingsTaken(locks []*export.Lock) []string {
	return lists.FlatMap(locks, (*export.Lock).SettingsTaken)
}

// ourSettings is settingsTaken for the columns that setups only sums up.
func ourSettings(t *export.File) []string {
	return settingsTaken(lists.Where(t.Locks, func(l *export.Lock) bool { return !l.IsUsers() }))
}

// warnings returns the limits that even the short answer must name.
func warnings(t *export.File) []string {
	all := append(lists.NonZero(t.WhySimulated), t.Caveats...)
	if t.WhyNoOutages != "" {
		all = append(all, "No downtime was measured, because hammer refuses "+t.WhyNoOutages+".")
	}
	for _, l := range t.Locks {
		for _, caveat := range l.Caveats {
			all = append(all, l.Label()+": "+clean.Line(caveat, 3*width))
		}
	}
	return all
}

// Gap is a missing result.
type Gap struct {
	// Words is plain. Reason is the message of the run, which only a terminal shows.
	Words, Reason string
}

// Gaps lists the results that are missing although they were planned. A figure that a busy machine spoilt is none.
func Gaps(t *export.File) (all []Gap) {
	unrun := 0
	for _, c := range cases(t) {
		if c.Doubt != "" {
			all = append(all, Gap{cellName(c) + ": a run was inconclusive", clean.Line(c.Doubt, 2*width)})
		} else if c.NotRun {
			unrun++
		}
	}
	if unrun > 0 {
		all = slices.Insert(all, 0, Gap{Words: fmt.Sprintf("the runs for %d cells of the table did not take place", unrun)})
	}
	if t.Unfinished != "" {
		all = append(all, Gap{Words: "the search did not finish", Reason: clean.Line(t.Unfinished, 2*width)})
	}
	for _, l := range t.Locks {
		if l.Cost.Error != "" {
			all = append(all, Gap{Words: "the cost of " + l.Label() + " could not be measured", Reason: clean.Line(l.Cost.Error, 2*width)})
		}
	}
	return all
}

func cellName(c *tally.WorstCase) string { return c.Lock.Label() + ", " + c.Fault.Title }
