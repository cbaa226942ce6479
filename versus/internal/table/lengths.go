package table

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/locks"
)

// This file searches how long a fault lasts.

// stepsFrom returns times during a failover that begins at a given time. They lie closer than the steps of a Sentinel.
func stepsFrom(begins time.Duration) (all []time.Duration) {
	for _, ms := range []time.Duration{100, 250, 400, 550, 700, 1200} {
		all = append(all, begins+ms*time.Millisecond)
	}
	return all
}

// failoverSteps returns times during the failover that a silent master causes.
func (d *draft) failoverSteps() []time.Duration {
	if d.lock.system.Sentinels == 0 {
		return nil
	}
	return stepsFrom(d.settings.DownAfter)
}

// replicaLag is how long a master counts a silent replica for min-replicas-to-write.
const replicaLag = 2 * time.Second

// timeouts returns the times after which the servers or the client of a column act otherwise, without the failover.
func (l *Lock) timeouts() []time.Duration {
	all := []time.Duration{l.settings.TTL, cmp.Or(l.lock.ReadTimeout, locks.DefaultReadTimeout).D()}
	if l.lock.AcquireTimeout > 0 {
		all = append(all, l.lock.AcquireTimeout.D())
	}
	if l.Setup.MinReplicas > 0 {
		all = append(all, replicaLag)
	}
	return all
}

// pickLength is for a fault of servers, and pickClientLength for one that cannot start a failover.
func (d *draft) pickLength()       { d.pickLengthAbove(0, d.failoverSteps()) }
func (d *draft) pickClientLength() { d.pickLengthAbove(0, nil) }

// pickLengthAbove lets the fault end at a step of a failover, or just before or after a timeout. It reports whether it
// has changed the length. It must be the last choice of a way.
func (d *draft) pickLengthAbove(least time.Duration, inFailover []time.Duration) bool {
	var around []time.Duration
	margin := 2 * d.settings.margin() // the fault begins one margin before a command
	for _, timeout := range slices.Compact(slices.Sorted(slices.Values(d.lock.timeouts()))) {
		around = append(around, timeout-margin, timeout+margin)
	}
	around = slices.DeleteFunc(around, func(t time.Duration) bool { return slices.Contains(inFailover, t) })
	lengths := slices.DeleteFunc(slices.Concat(inFailover, around), func(t time.Duration) bool { return t <= least })
	length := d.pickTime("the fault ends after %s", lengths)
	if length == 0 {
		return false
	}
	d.length = length
	d.way.inFailover = slices.Contains(inFailover, length)
	if d.patience > 0 { // w1 may get the lock only at the end of the fault
		d.patience += length
	}
	return true
}

// pickHeadStart lets w1 ask at each step of a failover that begins some time after the fault. It reports whether it
// has moved the acquire. It must be the last choice of a way.
func (d *draft) pickHeadStart(begins time.Duration) bool {
	if d.way.moment != justBeforeAcquire {
		return false
	}
	wait := d.pickTime("the acquire comes %s after the start of the fault", stepsFrom(begins))
	if wait == 0 {
		return false
	}
	d.acquires = d.holding.At + wait
	d.way.inFailover = true
	d.patience = 0 // w1 gets the lock from the new master, at the latest
	return true
}

// pickTime returns one of the times, or 0.
func (d *draft) pickTime(format string, times []time.Duration) time.Duration {
	var options []string
	for _, t := range times {
		options = append(options, fmt.Sprintf(format, t))
	}
	if i := d.way.widen(options); i >= 0 {
		return times[i]
	}
	return 0
}
