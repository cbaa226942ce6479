package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// This file names the settings with which the deployments ran. It reads only fields that versus.json has.

// SettingsTaken returns sentences with the settings of a user's Redis, and with each other one that is no default of
// Redis or of the client. hammer stores these sentences and compare matches them, so their wording must stay.
func (c *Deployment) SettingsTaken() (all []string) {
	c.eachSetting(func(format string, settings ...[]string) {
		if text := strings.Join(slices.Concat(settings...), ", "); text != "" {
			all = append(all, fmt.Sprintf(format, c.Label(), text))
		}
	})
	return all
}

// SettingValues returns each setting of SettingsTaken by itself.
func (c *Deployment) SettingValues() (all []string) {
	c.eachSetting(func(_ string, settings ...[]string) { all = append(all, slices.Concat(settings...)...) })
	return all
}

func (c *Deployment) eachSetting(say func(format string, settings ...[]string)) {
	switch {
	case c.Theirs != nil:
		say("%s ran with: %s.", c.Theirs.Taken, c.procedures(), c.Setup.Address.words(), c.unusualInClient())
		say("%s, assumed because you gave no value: %s.", c.Theirs.Assumed)
		say("%s, read, not tried: %s.", c.Theirs.NotTried)
	case c.Stock:
		var snapshots []string
		if c.Setup.Persistence != cluster.PersistSnapshots {
			snapshots = []string{"no snapshots"}
		}
		say("%s is stock, except: %s.", snapshots, c.unusualOnServers(), c.Times, c.procedures(), c.Setup.Address.words(), c.unusualInClient())
	default:
		say("%s differs from the defaults: %s.", c.unusualOnServers(), c.failoverTimes(), c.procedures(), c.Setup.Address.words(), c.unusualInClient())
	}
}

func (c *Deployment) unusualOnServers() (all []string) {
	s := c.Setup
	if s.Persistence == "" {
		return nil
	}
	if s.appends() {
		all = append(all, "appendonly yes")
	}
	if s.Persistence == cluster.PersistAlways {
		all = append(all, "appendfsync always")
	}
	if !s.NoEviction {
		all = append(all, "maxmemory-policy "+cmp.Or(s.Eviction, cluster.EvictAny))
	}
	if s.MinReplicas > 0 {
		all = append(all, fmt.Sprintf("min-replicas-to-write %d", s.MinReplicas), "min-replicas-max-lag 1")
	}
	return all
}

func (c *Deployment) failoverTimes() (all []string) {
	if c.Setup.Persistence == "" {
		return nil
	}
	if c.Setup.DownAfter > 0 {
		all = append(all, "down-after "+c.Setup.DownAfter.String())
	}
	if hasSentinels := c.Machines > 0 && c.Servers > c.Machines; hasSentinels {
		all = append(all, shortTimers()...)
	}
	return all
}

// procedures names the safeguards that are no settings of Redis.
func (c *Deployment) procedures() (all []string) {
	s := c.Setup
	if s.PauseWrites {
		all = append(all, "writes pause during a planned failover")
	}
	if s.RestartDelay > 0 {
		all = append(all, "a restart waits "+s.RestartDelay.String())
	}
	return all
}

// triesOnce reports whether the client is redsync, and makes one try in each acquire.
func (c *Deployment) triesOnce() bool {
	system, _ := locks.Find(c.Head) // a library has its options in its label
	tries := c.Options["tries"]
	return (usesRedsync(system) || c.AddedToken) && (tries == nil || tries == 1.0)
}

func (c *Deployment) unusualInClient() (all []string) {
	if c.triesOnce() {
		all = append(all, fmt.Sprintf("tries=1 (redsync has %d)", redsyncTries))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Options)) {
		option := fmt.Sprintf("%s=%v", name, c.Options[name])
		switch {
		case name == "tries" && (c.triesOnce() || c.Options[name] == float64(redsyncTries)):
		case name == "token" && c.AddedToken:
			all = append(all, "our token in the runs with a fence ("+option+")")
		default:
			all = append(all, option)
		}
	}
	return all
}
