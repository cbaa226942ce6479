package rounds

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// traffic is a run under traffic.
type traffic struct {
	result.Traffic
	outages []span // all gaps that count as an outage, in the times of the history
}

type span struct{ from, to time.Duration }

// trafficOf reads the history of the run under traffic.
func (c *cell) trafficOf(h *history.History) *traffic {
	t, s := &traffic{}, c.Settings
	var start time.Duration
	reads, first := 0, 0                  // first is the index of the grant that the fault meets
	moved := time.Duration(math.MaxInt64) // when a former replica first took a command that led to a grant
	taken := map[string]time.Duration{}   // the same for the open acquire of each host, which may still fail in its WAIT
	var takes []time.Duration             // each time that a former replica gave the lock
	for _, e := range h.Events {
		switch {
		case granted(e):
			t.Grants = append(t.Grants, e.T)
			moved = min(moved, cmp.Or(taken[e.Host], moved))
		case e.Host == w1 && e.Kind == history.Return && e.Do == history.Read:
			reads++
			if reads == s.LeadIn() {
				start, first = e.T, len(t.Grants)-1
			}
		case e.Fault != nil && e.Fault.Step == history.FaultStart && reads == s.LeadIn():
			start = e.T
		case e.Fault != nil && (e.Fault.Step == history.FaultProved || e.Fault.Step == history.FaultHeal):
			t.FaultEnd = e.T
		case c.Column.System.Replicas > 0 && takesLock(e) && e.Node != scenario.NodeName(0):
			taken[e.Host] = e.T
			takes = append(takes, e.T)
		}
		if e.Kind == history.Return && e.Do == history.Acquire {
			t.End = e.T
			delete(taken, e.Host)
		}
	}
	for i := range t.Grants {
		t.Grants[i] -= start
	}
	t.End, t.FaultEnd = t.End-start, max(0, t.FaultEnd-start)
	// One take that came too late for its client blocks the others for a lease, but shows that the new master works.
	// Several without a grant show that no client can use it.
	beforeRepair, _ := slices.BinarySearch(takes, start+t.FaultEnd)
	failedOver := moved < start+t.FaultEnd || beforeRepair == 1
	t.findOutage(s, first, start, c.Lasting, failedOver)
	if n := len(t.Grants); c.Column.System.OneAddress && n > 0 { // nothing heals there, so a client that has not come back stays away
		t.Whole = t.Whole || t.End-t.Grants[n-1] > s.Lasts()
	}
	t.measureWatched(h)
	return t
}

// measureWatched takes the kind of the outage from the measure of a hammer, if a fault has lasted long enough for it.
func (t *traffic) measureWatched(h *history.History) {
	r, err := facts.New(h)
	if err != nil { // the checker has read the same history
		return
	}
	i := slices.IndexFunc(r.Faults, func(f *facts.Fault) bool { return f.Start != nil && f.Heal != nil && f.Start.Fault.Watch })
	if i < 0 || len(r.Locks) == 0 {
		return
	}
	x := outage.New(r, r.Locks[0], false).During(outage.Period{From: r.Faults[i].Start.T, To: r.Faults[i].Heal.T})
	t.Whole = x.IsTotal
	t.WorkersDown, t.Slower = x.WorkersDown, x.Slower
}

// findOutage finds the longest gap after the grant with the index first. start is the time of the fault.
func (t *traffic) findOutage(s result.Settings, first int, start time.Duration, lasting, failedOver bool) {
	for i := first; i < len(t.Grants); i++ {
		from, to := t.Grants[i], t.End // the hosts may have tried in vain until the end
		if i+1 < len(t.Grants) {
			to = t.Grants[i+1]
		}
		gap, after := to-from-s.Work, time.Duration(0)
		if lasting {
			after = min(gap, max(0, to-t.FaultEnd))
		}
		if gap >= s.LeastOutage() {
			t.outages = append(t.outages, span{start + from, start + to})
		}
		if gap <= t.Outage {
			continue
		}
		if !t.OnlyAfter(s) {
			t.During = t.Outage
		}
		t.Outage, t.After = gap, after
		t.Whole = lasting && !failedOver && to >= t.FaultEnd && t.FaultEnd-from > s.Lasts()/2
	}
	if !t.OnlyAfter(s) {
		t.During = 0
	}
}

// disturbed reports whether the machine may have caused an outage or changed its length. Load cannot hide one.
// A stall at its start can let a request time out and leave a lock behind. Any stall can delay a failover.
func (t *traffic) disturbed(waits stalls, s result.Settings) bool {
	const around = 300 * time.Millisecond
	return slices.ContainsFunc(t.outages, func(o span) bool {
		length := o.to - o.from - s.Work
		atStart, atEnd := waits.longest(o.from-around, o.from+s.Work+around), waits.longest(o.to-around, o.to)
		return max(atStart, atEnd) > min(s.TTL/25, length/10) || waits.longest(o.from, o.to) > length/10
	})
}
