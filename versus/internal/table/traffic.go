package table

import (
	"math"
	"slices"
	"time"

	"lockchaos/history"
	"lockchaos/scenario"
)

// Traffic is the availability of a lock under one fault. Its times count from the start of the fault.
type Traffic struct {
	// Outage is the longest time between two grants, less the work of the first.
	Outage time.Duration `json:"outage"`
	// Whole is set if only the end of the fault ended the outage.
	Whole bool `json:"whole,omitempty"`
	// After is the part of the outage that came after the end of a lasting fault.
	After time.Duration `json:"after,omitempty"`
	// During is the longest outage that began before the repair, if Outage began after it.
	During   time.Duration   `json:"during,omitempty"`
	FaultEnd time.Duration   `json:"fault_end"`
	End      time.Duration   `json:"end"`
	Grants   []time.Duration `json:"grants"`
	// Stretch is the factor by which a busy machine made all times longer. Only earlier releases set it.
	Stretch int    `json:"stretch,omitempty"`
	Page    string `json:"page"`

	outages []span // all gaps that count as an outage, in the times of the history
}

type span struct{ from, to time.Duration }

// trafficOf reads the history of a scenario from Table.traffic. A lasting fault ends only by a repair.
func trafficOf(h *history.History, l *Lock, lasting bool) *Traffic {
	t, s := &Traffic{}, l.settings
	var start time.Duration
	reads, first := 0, 0                  // first is the index of the grant that the fault meets
	moved := time.Duration(math.MaxInt64) // when a host first took the lock on a former replica
	for _, e := range h.Events {
		switch {
		case granted(e):
			t.Grants = append(t.Grants, e.T)
		case e.Host == w1[0] && e.Kind == history.Return && e.Do == history.Read:
			reads++
			if reads == s.leadIn() {
				start, first = e.T, len(t.Grants)-1
			}
		case e.Fault != nil && e.Fault.Step == history.FaultStart && reads == s.leadIn():
			start = e.T
		case e.Fault != nil && (e.Fault.Step == history.FaultProved || e.Fault.Step == history.FaultHeal):
			t.FaultEnd = e.T
		case l.System.Replicas > 0 && takesLock(e) && e.Node != scenario.NodeName(0):
			moved = min(moved, e.T)
		}
		if e.Kind == history.Return && e.Do == history.Acquire {
			t.End = e.T
		}
	}
	for i := range t.Grants {
		t.Grants[i] -= start
	}
	t.End, t.FaultEnd = t.End-start, max(0, t.FaultEnd-start)
	failedOver := moved < start+t.FaultEnd
	t.findOutage(s, first, start, lasting, failedOver)
	return t
}

// findOutage finds the longest gap after the grant with the index first. start is the time of the fault.
func (t *Traffic) findOutage(s Settings, first int, start time.Duration, lasting, failedOver bool) {
	for i := first; i < len(t.Grants); i++ {
		from, to := t.Grants[i], t.End // the hosts may have tried in vain until the end
		if i+1 < len(t.Grants) {
			to = t.Grants[i+1]
		}
		gap, after := to-from-s.Work, time.Duration(0)
		if lasting {
			after = min(gap, max(0, to-t.FaultEnd))
		}
		if gap >= s.outage() {
			t.outages = append(t.outages, span{start + from, start + to})
		}
		if gap <= t.Outage {
			continue
		}
		if !t.onlyAfter(s) {
			t.During = t.Outage
		}
		t.Outage, t.After = gap, after
		t.Whole = lasting && !failedOver && to >= t.FaultEnd && t.FaultEnd-from > s.lasts()/2
	}
	if !t.onlyAfter(s) {
		t.During = 0
	}
}

// onlyAfter reports whether the longest outage began with the repair. A request that the fault had held back can
// then take the lock for a host that has given up. Chance decides whether the lock is free at that instant.
func (t *Traffic) onlyAfter(s Settings) bool { return t.After > 0 && t.Outage-t.After < s.outage() }

// shown returns the outage that the fault causes each time.
func (t *Traffic) shown(s Settings) time.Duration {
	if t.onlyAfter(s) {
		return t.During
	}
	return t.Outage
}

// disturbed reports whether the machine may have caused an outage or changed its length. Load cannot hide one.
// A stall at its start can let a request time out and leave a lock behind. Any stall can delay a failover.
func (t *Traffic) disturbed(waits stalls, s Settings) bool {
	const around = 300 * time.Millisecond
	return slices.ContainsFunc(t.outages, func(o span) bool {
		length := o.to - o.from - s.Work
		atStart, atEnd := waits.longest(o.from-around, o.from+s.Work+around), waits.longest(o.to-around, o.to)
		return max(atStart, atEnd) > min(s.TTL/25, length/10) || waits.longest(o.from, o.to) > length/10
	})
}
