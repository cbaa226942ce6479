package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/cluster"
	"lockchaos/locks"
)

// This file names the settings with which the columns ran. It reads only fields that versus.json has.

// SettingsTaken names each setting that is no default of Redis or of the client, in a sentence for each column.
func (t *Table) SettingsTaken() (all []string) {
	for _, l := range t.Locks {
		if unusual := slices.Concat(l.unusualOnServers(), l.unusualInClient()); unusual != nil {
			all = append(all, fmt.Sprintf("%s differs from the defaults: %s.", l.Label(), strings.Join(unusual, ", ")))
		}
	}
	return all
}

// LinesToChange says which settings prevent the failures of a user's own Redis, and which failures remain.
func (t *Table) LinesToChange() (all []string) {
	for _, l := range t.Locks {
		all = append(all, l.Changes...)
	}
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
	if s.RestartDelay > 0 {
		all = append(all, "a restart waits "+s.RestartDelay.String())
	}
	return all
}

// redsyncTries is the default of redsync. The default of the option tries is 1.
const redsyncTries = 32

func (l *Lock) unusualInClient() (all []string) {
	system, _ := locks.Find(l.Head) // a library has its options in its label
	if system.Redsync && l.Options["tries"] == nil {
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
