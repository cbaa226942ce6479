package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/cluster"
	"lockchaos/locks"
	"lockchaos/versus/internal/redisconf"
)

// This file names the settings with which the columns ran. It reads only fields that versus.json has.

// SettingsTaken names the settings of a user's Redis, and each other one that is no default of Redis or of the client.
func (t *Table) SettingsTaken() (all []string) {
	if t.WhySimulated != "" {
		all = append(all, t.WhySimulated)
	}
	for _, l := range t.Locks {
		all = append(all, l.SettingsTaken()...)
	}
	return all
}

// SettingsTaken returns the sentences for one column.
func (l *Lock) SettingsTaken() (all []string) {
	say := func(format string, settings ...[]string) {
		if text := strings.Join(slices.Concat(settings...), ", "); text != "" {
			all = append(all, fmt.Sprintf(format, l.Label(), text))
		}
	}
	if l.Theirs == nil {
		say("%s differs from the defaults: %s.", l.unusualOnServers(), l.procedures(), l.unusualInClient())
		return all
	}
	say("%s ran with: %s.", l.Theirs.Taken, l.procedures(), l.unusualInClient())
	say("%s, read, not tried: %s.", l.Theirs.NotTried)
	return all
}

func (l *Lock) unusualOnServers() (all []string) {
	s := l.Setup
	if s.Persistence == "" {
		return nil
	}
	if s.Persistence != cluster.PersistNone {
		all = append(all, "appendonly yes")
	}
	if s.Persistence == cluster.PersistAlways {
		all = append(all, "appendfsync always")
	}
	if !s.NoEviction {
		all = append(all, "maxmemory-policy allkeys-lru")
	}
	if s.MinReplicas > 0 {
		all = append(all, fmt.Sprintf("min-replicas-to-write %d", s.MinReplicas), "min-replicas-max-lag 1")
	}
	if s.DownAfter > 0 {
		all = append(all, "down-after "+s.DownAfter.String())
	}
	if hasSentinels := l.Machines > 0 && l.Servers > l.Machines; hasSentinels {
		all = append(all, ofOurSentinels.Line(redisconf.FailoverTimeout))
	}
	return all
}

// procedures names the safeguards that are no settings of Redis.
func (l *Lock) procedures() (all []string) {
	s := l.Setup
	if s.PauseWrites {
		all = append(all, "writes pause before a planned failover")
	}
	if s.RestartDelay > 0 {
		all = append(all, "a restart waits "+s.RestartDelay.String())
	}
	return all
}

// redsyncTries is the default of redsync. The default of the option tries is 1.
const redsyncTries = 32

func (l *Lock) unusualInClient() (all []string) {
	system, _ := locks.Find(l.Head) // a library has its options in its label
	if (system.Redsync || l.AddedToken) && l.Options["tries"] == nil {
		all = append(all, fmt.Sprintf("tries=1 (redsync has %d)", redsyncTries))
	}
	for _, name := range slices.Sorted(maps.Keys(l.Options)) {
		isDefault := name == "tries" && l.Options[name] == float64(redsyncTries)
		if !isDefault {
			all = append(all, fmt.Sprintf("%s=%v", name, l.Options[name]))
		}
	}
	return all
}
