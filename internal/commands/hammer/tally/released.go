package tally

import (
	"slices"
	"strings"

	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/remedy"
)

// This file completes what earlier releases have saved.

// releasedFaults groups the faults of a history from 35e96a05 or 9c4753b8, which names no rows.
func releasedFaults(parts []*facts.Fault) (all []*fault) {
	byFirstPart := map[string]string{
		"pause-host": "pause", "hold": "late-write", "restart-node": "restart", "partition": "minority-restart", "clock-jump": "clock-jump",
		"crash-node": "crash", "pause-node": "server-pause", "delay": "delay",
	}
	for len(parts) > 0 {
		first := parts[0].Steps[0].Fault
		name, n := byFirstPart[first.Name], 1
		hasSecond := len(parts) > 1
		switch {
		case first.How == "split":
			name = plan.Partition.Name
		case first.Name == "failover":
			name = first.How
		case first.Name == "cut-replication" && hasSecond:
			name, n = parts[1].Steps[0].Fault.How, 2
		case name == plan.LateWrite.Name:
			n = 3
		case name == plan.MinorityRestart.Name, hasSecond && parts[1].Steps[0].Fault.By < 0:
			n = 2
		}
		n = min(n, len(parts))
		if k := plan.Find(name); k != nil {
			all = append(all, &fault{kind: k, parts: slices.Clip(parts[:n])})
		}
		parts = parts[n:]
	}
	return all
}

// fillIn computes the counts that the release 35e96a05 did not save.
func (c *Counts) fillIn() {
	c.Worked = c.Plot.Length
	c.WrongWrites = c.Damage
	c.Broken = map[string]int{}
	for kind, n := range c.Faults {
		c.Broken[kind] = min(n, c.Incidents[kind].N)
	}
}

// RedsyncWaits explains an outage of redsync.
const RedsyncWaits = "redsync waits for every server, even one that does not answer. On their own, its options that shorten this wait can lose updates. " + remedy.Redsync

// OnSilence returns AgainstSilence, without the advice for redsync that 02f24b42 has saved.
func (s *Setup) OnSilence() string {
	if strings.Contains(s.AgainstSilence, "WithFailFast") {
		return RedsyncWaits
	}
	return s.AgainstSilence
}
