package year

import (
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/scenario"
)

// This file writes each fault of a machine as faults of a scenario.

type spec = faults.Spec

// strike is one fault of one machine. The first machine has the master, if there is one.
type strike struct {
	lock       *column.Column
	in         *scenario.Scenario
	machine    int    // from 0
	worker     string // on the side of the machine in a split
	at, length time.Duration
}

// servers returns the Redis of the machine, and its Sentinel.
func (s strike) servers() []string {
	onIt := []string{scenario.NodeName(s.machine), scenario.SentinelName(s.machine)}
	return slices.DeleteFunc(onIt, func(name string) bool { return !slices.Contains(s.in.NodeNames(), name) })
}

func (s strike) lasting(f spec) spec {
	f.From, f.For = faults.At(s.at), locks.Duration(max(s.length, time.Millisecond))
	f.Most = f.For + locks.Duration(faults.DefaultMost)
	return f
}

// down is how long a stopped server stays away.
func (s strike) down() time.Duration { return max(s.length, s.lock.Setup.RestartDelay) }

func (s strike) death() []spec {
	all := s.crash()
	all[0].Silent = true
	return all
}

// crash ends only the processes, so their machine refuses connections.
func (s strike) crash() []spec {
	s.length = s.down()
	return []spec{s.lasting(spec{Kind: "crash-node", Nodes: s.servers()})}
}

func (s strike) hang() []spec { return []spec{s.lasting(spec{Kind: "pause-node", Nodes: s.servers()})} }

func (s strike) cut() []spec {
	var peers []string
	if s.lock.System.Replicas > 0 || s.lock.System.Elects {
		peers = slices.DeleteFunc(s.in.NodeNames(), func(name string) bool { return slices.Contains(s.servers(), name) })
	}
	all := []spec{s.lasting(spec{Kind: "partition", Silent: true, Hosts: slices.Concat(s.in.HostNames(), peers), Nodes: s.servers(), Optional: true})}
	if peers != nil {
		all = append(all, s.lasting(spec{Kind: "partition", Silent: true, Hosts: s.servers(), Nodes: peers, Optional: true}))
	}
	return all
}

func (s strike) split() []spec {
	return []spec{s.lasting(spec{Kind: "partition", Silent: true, How: "split", Hosts: []string{s.worker}, Nodes: s.servers(), Optional: true})}
}

func (s strike) jump() []spec {
	const leastJump, mostJump = 5 * time.Millisecond, 24 * time.Hour
	by := locks.Duration(min(max(s.length, leastJump), mostJump))
	return []spec{{Kind: "clock-jump", Nodes: s.servers(), By: by, From: faults.At(s.at)}}
}

// zone kills each machine of a zone.
func (s strike) zone() (all []spec) {
	for ; s.machine < s.lock.Machines; s.machine += Zones {
		all = append(all, s.death()...)
	}
	return all
}

// handover is the time for a planned failover without Sentinels.
const handover = 10 * time.Second

// upgrade stops one machine in its turn, the master or leader after a planned failover. PostgreSQL has none.
func (s strike) upgrade() (all []spec) {
	if sys := s.lock.System; s.machine == 0 && (sys.Sentinels > 0 || sys.Elects || sys.Sharded) {
		failover := spec{Kind: "failover", How: "command", From: faults.At(s.at), For: locks.Duration(time.Second), Most: locks.Duration(time.Minute)}
		if s.lock.Setup.PauseWrites {
			failover.How = "handover"
		}
		all = append(all, failover)
		s.at += max(s.lock.Timers().Demotion(), handover)
	}
	return append(all, s.crash()...)
}

// endOf returns the time at which the last of some faults is repaired.
func endOf(all []spec) (end time.Duration) {
	for _, f := range all {
		end = max(end, f.From.At+f.For.D())
	}
	return end
}
