package rounds

import (
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/history"
)

// traffic is a run under traffic.
type traffic struct {
	result.Traffic
	late outage.Period // in the times of the history
}

// trafficOf reads the history of the run under traffic.
func (c *cell) trafficOf(h *history.History) *traffic {
	t, s := &traffic{}, c.Settings
	var start time.Duration
	reads := 0
	for _, e := range h.Events {
		switch {
		case granted(e):
			t.Grants = append(t.Grants, e.T)
		case e.Host == w1 && e.Kind == history.Return && e.Do == history.Read:
			reads++
			if reads == s.LeadIn() {
				start = e.T
			}
		case e.Fault != nil && e.Fault.Step == history.FaultStart && reads == s.LeadIn():
			start = e.T
		case e.Fault != nil && (e.Fault.Step == history.FaultProved || e.Fault.Step == history.FaultHeal):
			t.FaultEnd = e.T
		}
		if e.Kind == history.Return && e.Do == history.Acquire {
			t.End = e.T
		}
	}
	for i := range t.Grants {
		t.Grants[i] -= start
	}
	t.End, t.FaultEnd = t.End-start, max(0, t.FaultEnd-start)
	t.measure(h, s, start, c.Lasting)
	if n := len(t.Grants); c.Column.System.OneAddress && n > 0 { // nothing heals there, so a client that has not come back stays away
		t.Whole = t.Whole || t.End-t.Grants[n-1] > s.Lasts()
	}
	return t
}

// measure finds the outage of a fault that began at start. lasting is set if we have repaired it.
func (t *traffic) measure(h *history.History, s result.Settings, start time.Duration, lasting bool) {
	r, err := facts.New(h)
	if err != nil || len(r.Locks) == 0 { // the checker has read the same history
		return
	}
	m, repair := outage.New(r, r.Locks[0], false), start+t.FaultEnd
	all := m.Since(outage.Period{From: start, To: facts.Forever})
	t.Outage, t.Whole, t.late = all.Lost, lasting && all.IsDownAt(repair), all.Period
	switch after := m.Within(outage.Period{From: repair, To: facts.Forever}).Lost; {
	case t.Whole:
		t.After = after
	case lasting && after >= s.LeastOutage():
		t.Outage, t.After, t.During = after, after, all.Lost-after
	}
}

// disturbed reports whether the machine may have caused an outage or changed its length. Load cannot hide one.
// A stall at its start can let a request time out and leave a lock behind. Any stall can delay a failover.
func (t *traffic) disturbed(waits stalls, s result.Settings) bool {
	const around = 300 * time.Millisecond
	from, to := t.late.From-outage.Grace-s.Work, t.late.To
	length := to - from
	atStart, atEnd := waits.longest(from-around, from+s.Work+around), waits.longest(to-around, to)
	return t.Outage >= s.LeastOutage() && (max(atStart, atEnd) > min(s.TTL/25, length/10) || waits.longest(from, to) > length/10)
}
