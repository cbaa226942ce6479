package deployment

import (
	"fmt"
	"strings"

	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/protocol/redisconf"
	"lockchaos/internal/text/plural"
)

// This file compares the user's group of servers with the one that we test.

// Group has the facts of a user's servers that can prevent a failover, although ours fail over.
type Group struct {
	// Sentinels is the number of Sentinels that the group knows, or 0 if the user has not given it. Needed is the number
	// that a failover needs. Both are 0 if the Sentinels are like ours.
	Sentinels int `json:"sentinels,omitempty"`
	Needed    int `json:"sentinels_needed,omitempty"`
	// HasNoReplica is set if the Sentinels know no replica.
	HasNoReplica bool `json:"no_replica,omitempty"`
	// AgainstPromotion is a setting that keeps a replica from becoming the master.
	AgainstPromotion string `json:"against_promotion,omitempty"`
}

// The Sentinels that we test.
const ourSentinels, ourQuorum = 3, 2

// theirGroup returns nil if the user's servers fail over as ours do.
func (c *Deployment) theirGroup(chosen lockspec.Settings) *Group {
	var g Group
	conf := c.Theirs.wanted
	if c.System.Sentinels > 0 {
		if conf[redisconf.OtherSentinels] != "" {
			g.Sentinels = conf.Number(redisconf.OtherSentinels) + 1
		}
		quorum := conf.Number(redisconf.Quorum)
		if g.Sentinels != 0 && g.Sentinels != ourSentinels || quorum > ourQuorum {
			g.Needed = max(quorum, g.Sentinels/2+1) // a majority of all known Sentinels elects the leader
		} else {
			g.Sentinels = 0
		}
		g.HasNoReplica = conf[redisconf.Replicas] == "0" && chosen.Values(lockspec.Replicas) == nil
	}
	switch {
	case c.System.Sentinels > 0 && conf[redisconf.ReplicaPriority] == "0":
		g.AgainstPromotion = conf.Line(redisconf.ReplicaPriority)
	case c.System.Sharded && conf[redisconf.NoFailover] == "yes":
		g.AgainstPromotion = conf.Line(redisconf.NoFailover)
	}
	if g == (Group{}) {
		return nil
	}
	return &g
}

// Group returns nil unless the user's servers may fail to recover where ours do.
func (c *Deployment) Group() *Group {
	if c.Theirs == nil {
		return nil
	}
	return c.Theirs.Group
}

// Condition is the clause that must accompany each recovery time, as in "only if 3 of your 5 Sentinels are still alive".
func (g *Group) Condition() string {
	var all []string
	switch {
	case g.Needed == 0:
	case g.Sentinels == 0 || g.Needed > g.Sentinels:
		all = append(all, fmt.Sprintf("%d Sentinels are still alive after the fault", g.Needed))
	case g.Sentinels == 1:
		all = append(all, "your only Sentinel is still alive after the fault")
	default:
		all = append(all, fmt.Sprintf("%d of your %d Sentinels are still alive after the fault", g.Needed, g.Sentinels))
	}
	if g.HasNoReplica {
		all = append(all, "you add a replica")
	}
	if g.AgainstPromotion != "" {
		all = append(all, "a replica runs without "+g.AgainstPromotion)
	}
	return "only if " + plural.List(all, "and")
}

// Warning says how the group differs from ours, and what the user must check. It is "" for a nil group.
func (g *Group) Warning() string {
	if g == nil {
		return ""
	}
	all := []string{"Your servers fail over, and the recovery times hold, " + g.Condition() + "."}
	tested := fmt.Sprintf("but we tested %d with a quorum of %d.", ourSentinels, ourQuorum)
	switch {
	case g.Needed == 0:
	case g.Sentinels == 0:
		all = append(all, fmt.Sprintf("Your quorum needs %d Sentinels, %s How many of yours are alive?", g.Needed, tested))
	case g.Needed > g.Sentinels:
		all = append(all, fmt.Sprintf("Your group knows only %s, so it cannot reach its quorum, and never fails over.", plural.Count(g.Sentinels, "Sentinel")))
	case g.Needed == g.Sentinels:
		all = append(all, fmt.Sprintf("Your group knows %s and can lose none, %s If a Sentinel dies with the master's machine, there is no failover.", plural.Count(g.Sentinels, "Sentinel"), tested))
	default:
		all = append(all, fmt.Sprintf("Your group knows %d Sentinels, %s How many of the %d are alive? A failover needs %d, and a Sentinel that is gone for good still counts.", g.Sentinels, tested, g.Sentinels, g.Needed))
	}
	if g.Sentinels > ourSentinels {
		all = append(all, `See "Replace a Sentinel" in docs/your-redis.md.`)
	}
	if g.HasNoReplica {
		all = append(all, "Your Sentinels know no replica, but the test had replicas.")
	}
	return strings.Join(all, " ")
}
