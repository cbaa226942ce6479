package search

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/text/lists"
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
	if d.lock.System.Sentinels == 0 {
		return nil
	}
	return stepsFrom(d.settings.DownAfter)
}

// replicaLag is how long a master counts a silent replica for min-replicas-to-write.
func (l *lock) replicaLag() time.Duration {
	return time.Duration(max(1, l.Setup.MaxLag)+1) * time.Second
}

// timeouts returns the times after which the servers or the client of a column act otherwise, without the failover.
func (l *lock) timeouts() []time.Duration {
	all := []time.Duration{l.settings.TTL, cmp.Or(l.Deployment.Lock.ReadTimeout, locks.DefaultReadTimeout).D()}
	if l.Deployment.Lock.AcquireTimeout > 0 {
		all = append(all, l.Deployment.Lock.AcquireTimeout.D())
	}
	if l.Setup.MinReplicas > 0 {
		all = append(all, min(l.replicaLag(), l.settings.Lasts()))
	}
	return all
}

// aroundTimeouts returns lengths with which a fault ends just before or after a timeout.
func (d *draft) aroundTimeouts() (all []time.Duration) {
	margin := 2 * d.settings.Margin() // the fault begins one margin before a command
	for _, timeout := range d.lock.timeouts() {
		all = append(all, max(timeout-margin, margin), timeout+margin)
	}
	return all
}

// lengths returns the lengths for a fault that can start a failover.
func (d *draft) lengths() []time.Duration {
	return slices.Concat(d.failoverSteps(), d.aroundTimeouts())
}

func (d *draft) pickLength() { d.pickLengthOf(d.lengths()) }

// pickLengthOf reports whether the fault gets one of the lengths. It must be the last choice of a way.
func (d *draft) pickLengthOf(lengths []time.Duration) bool {
	length := d.pickTime("the fault ends after %s", lists.Distinct(lengths)) // in their order: a further timeout must not move the others
	if length == 0 {
		return false
	}
	d.length = length
	d.way.inFailover = slices.Contains(d.failoverSteps(), length)
	// An acquire that waited for the whole fault would get a lease that is over.
	waitsTooLong := d.settings.DownAfter > d.settings.TTL/2 && d.Lock.AcquireTimeout == 0
	if d.way.inFailover && d.way.moment == justBeforeAcquire && waitsTooLong {
		d.acquires = d.holding.At + d.settings.DownAfter - d.settings.Margin()
	}
	if d.patience > 0 { // w1 may get the lock only at the end of the fault
		d.patience += length
	}
	return true
}

// pickPhase moves a fault of the master and the acquire through one second. A master hears from its replicas once a
// second, and one that needs them gives no lock before that. The fault lasts at least the given time.
//
// Each column makes this choice, so that the picks of a way mean the same after a change of its settings.
func (d *draft) pickPhase(least time.Duration) {
	const step = 200 * time.Millisecond
	returnsInFailover := least < d.settings.DownAfter+deployment.FailoverTime
	var phases []time.Duration
	if d.needsReplicas() > 0 && returnsInFailover && d.way.moment == justBeforeAcquire {
		phases = []time.Duration{step, 2 * step, 3 * step, 4 * step}
	}
	later := d.pickTime("%s later in the second", phases)
	if later == 0 {
		return
	}
	d.holding = faults.At(d.holding.At + later)
	d.acquires += later
	d.mayRefuseAfter(d.acquires)
}

// pickHeadStart lets w1 ask at each step of a failover that begins at once. It must be the last choice of a way.
func (d *draft) pickHeadStart() {
	d.patience = 0 // w1 gets the lock from the new master, at the latest
	if d.way.moment != justBeforeAcquire {
		return
	}
	steps := stepsFrom(0)
	wait := cmp.Or(d.pickTime("the acquire comes %s after the start of the failover", steps[1:]), steps[0])
	d.acquires = d.holding.At + wait
	d.way.inFailover = true
}

// pickTime returns one of the times, or 0.
func (d *draft) pickTime(format string, times []time.Duration) time.Duration {
	options := lists.Map(times, func(t time.Duration) string { return fmt.Sprintf(format, t) })
	if i := d.way.widen(options); i >= 0 {
		return times[i]
	}
	return 0
}
