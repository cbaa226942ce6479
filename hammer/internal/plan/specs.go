package plan

import (
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/history"
	"lockchaos/locks"
)

// This file writes each kind as faults of a scenario, and finds the kinds in a history again.

// Target describes the servers of one lock.
type Target struct {
	HasMinority bool // it works without some of its servers
	HasReplicas bool // its servers are Redis, and copy the expiry of a lock from their master
	HasSentinel bool
	// HasDisk is set if a server must lose its files to restart empty. Down is how long a restart takes at least.
	HasDisk bool
	Down    time.Duration
	// OneAddress is set for a primary and a replica behind one address. Lags and Gap describe their failover.
	OneAddress, Lags bool
	Gap              time.Duration
}

type spec = faults.Spec

// Specs returns the fault as a part of a scenario. It returns nil if the kind does not apply.
func (f Fault) Specs(t Times, on Target) []faults.Spec {
	if !f.Kind.AppliesTo(on) {
		return nil
	}
	specs := f.Kind.specs(f, t, on)
	for i := range specs {
		s := &specs[i]
		// The PING at the end of a fault of links may fail, because a Sentinel closes the connections of a server
		// that it demotes. The fault has had its effect anyway. One without an effect stays unproved.
		s.Optional = slices.Contains([]string{"partition", "hold", "reset", "delay"}, s.Kind)
		s.Most = max(s.For, s.Down) + duration(faults.DefaultMost)
	}
	return specs
}

var holder = []string{faults.Holder}

func duration(d time.Duration) locks.Duration { return locks.Duration(d) }

// beforeWrite is the step of a holder that has read and checked its lease.
func (f Fault) beforeWrite() faults.Trigger {
	return faults.On(faults.Point{Host: faults.Holder, Do: history.Write, Before: true, Nth: 1 + f.Rounds + f.Writes}).StartingAt(f.At)
}

// inHold lets a fault strike a server at the moment of f, while the holder works on.
func (f Fault) inHold(s spec, t Times) spec {
	s.From = faults.On(faults.Point{Host: faults.Holder, Do: history.Read, Nth: 1 + f.Rounds}).StartingAt(f.At)
	s.Nodes = holder
	s.After = duration(f.Moment)
	s.Work = duration(t.Hold())
	return s
}

// nextTurn is the first step of any holder after the faults of f that come before it.
func (f Fault) nextTurn(do history.Do, before bool) faults.Trigger {
	return faults.On(faults.Point{Host: faults.Holder, Do: do, Before: before, Nth: 1}).StartingAt(f.At + time.Millisecond)
}

func pause(f Fault, _ Times, _ Target) []spec {
	return []spec{{Kind: "pause-host", Hosts: holder, From: f.beforeWrite(), For: duration(f.Size)}}
}

// lateWrite also takes the lock servers from the holder. Otherwise a library that renews its lease, or a lock that
// lasts as long as its connection, would get an easier test.
func lateWrite(f Fault, _ Times, _ Target) []spec {
	from, size := f.beforeWrite(), duration(f.Size)
	return []spec{
		{Kind: "hold", Hosts: holder, Nodes: []string{cluster.Resource}, Direction: string(cluster.Requests), From: from, For: size},
		{Kind: "reset", Hosts: holder, From: from},
		{Kind: "partition", Hosts: holder, From: from, For: size},
	}
}

func restart(f Fault, t Times, on Target) []spec {
	return []spec{f.inHold(spec{Kind: "restart-node", Empty: on.HasDisk, Down: duration(on.Down), Settle: on.HasSentinel}, t)}
}

// minorityRestart cuts the minority off while the lock is free, and restarts a server under the next holder. A client
// that waits for each server gets its lock only at the end of the cut, so less of its lease is left.
func minorityRestart(f Fault, t Times, on Target) []spec {
	cut := spec{
		Kind: "partition", Nodes: []string{"minority"}, For: duration(t.cut()),
		From:  faults.On(faults.Point{Host: faults.Holder, Do: history.Release, Nth: max(1, f.Rounds)}).StartingAt(f.At),
		Until: faults.On(faults.Point{Host: faults.Holder, Do: history.Read, Nth: 1}),
	}
	then := restart(f, t, on)[0]
	then.From = f.nextTurn(history.Read, false)
	then.After = duration((f.Moment / 3).Round(time.Millisecond))
	then.Work = duration(max(t.Hold()-t.cut()-t.TTL/10, 0).Round(time.Millisecond)) // the end of the cut needs its proof, too
	return []spec{cut, then}
}

// clockJump sets the clock of a master back afterwards. Otherwise each later lock would last longer on its replicas.
func clockJump(f Fault, t Times, on Target) []spec {
	specs := []spec{f.inHold(spec{Kind: "clock-jump", By: duration(f.Size)}, t)}
	if on.HasReplicas {
		specs = append(specs, spec{Kind: "clock-jump", Nodes: holder, By: duration(-f.Size), From: f.nextTurn(history.Release, true)})
	}
	return specs
}

func ofServer(fault string) func(Fault, Times, Target) []spec {
	return func(f Fault, t Times, on Target) []spec {
		return []spec{f.inHold(spec{Kind: fault, For: duration(f.Size), Settle: on.HasSentinel}, t)}
	}
}

func delay(f Fault, t Times, _ Target) []spec {
	return []spec{f.inHold(spec{Kind: "delay", Latency: duration(t.Latency()), For: duration(f.Size)}, t)}
}

func partition(f Fault, t Times, on Target) []spec {
	return []spec{f.inHold(spec{Kind: "partition", How: "split", Hosts: holder, For: duration(f.Size), Settle: on.HasSentinel}, t)}
}

// KindOf returns the kind with which a list of faults begins, and the number of faults that belong to it. steps has
// the first step of each fault of a history, in the order of the scenario. The kind is nil if none fits.
func KindOf(steps []*history.FaultStep) (*Kind, int) {
	fits := func(s spec, step *history.FaultStep) bool {
		return s.Kind == step.Name && s.How == step.How && (s.By < 0) == (step.By < 0)
	}
	for _, k := range Kinds() {
		for _, on := range []Target{{HasReplicas: true, Lags: true}, {}} {
			specs := k.specs(Fault{Kind: k, Size: time.Second}, Times{}, on)
			if len(specs) <= len(steps) && slices.EqualFunc(specs, steps[:len(specs)], fits) {
				return k, len(specs)
			}
		}
	}
	return nil, 1
}
