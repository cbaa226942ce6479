package deployment

import (
	"slices"
	"strings"

	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/protocol/redisconf"
)

// This file fills the gaps in the settings of a user. An assumed value must not make a lock look safe.

// What a run assumes if it knows only one of maxmemory and maxmemory-policy. Managed services have a limit and this
// policy, and show only some of their settings.
const (
	assumedPolicy = "volatile-lru"
	assumedLimit  = "above 0"
)

// lacks reports whether the user has not said what a setting is. With :stock, it is the default of Redis.
func (t *Theirs) lacks(name string) bool {
	_, isGiven := t.wanted[name]
	return !isGiven && !t.isStock
}

// memory returns maxmemory and maxmemory-policy.
func (t *Theirs) memory() (limit, policy string) {
	limit, policy = t.wanted.Get(redisconf.MaxMemory), t.wanted.Get(redisconf.Policy)
	if t.lacks(redisconf.MaxMemory) && (t.isManaged || !t.lacks(redisconf.Policy)) {
		limit = assumedLimit
	}
	if t.lacks(redisconf.Policy) {
		policy = assumedPolicy
	}
	return limit, policy
}

// isAssumed reports whether neither the user nor this program has chosen the value of a setting.
func (c *Deployment) isAssumed(name string, chosen lockspec.Settings) bool {
	hardens := []string{redisconf.Policy, redisconf.MinReplicas, redisconf.MaxLag}
	switch {
	case !c.Theirs.lacks(name), c.isFromFlag(name), ofOurSentinels[name] != "", name == redisconf.ClusterEnabled:
		return false
	case name == redisconf.Save: // only the user can choose snapshots
		return false
	case c.Hardened && slices.Contains(hardens, name):
		return false
	case c.Hardened && lockspec.OwnName(name) == lockspec.Persistence && c.System.Nodes == 1 && c.System.Replicas == 0:
		return false
	}
	return chosen.Values(lockspec.OwnName(name)) == nil
}

// AssumedOf returns the assumed lines of some settings. t may be nil.
func (t *Theirs) AssumedOf(names ...string) (lines []string) {
	if t == nil {
		return nil
	}
	for _, line := range t.Assumed {
		if name, _, _ := strings.Cut(line, " "); slices.Contains(names, name) {
			lines = append(lines, line)
		}
	}
	return lines
}
