package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
)

// countContention counts how the lock went from worker to worker.
func (c *analyser) countContention(n *Counts, absences []Absence) {
	grants := c.lock.Grants
	n.Acquires = c.Verdict.Counts.Acquires
	for i, g := range grants {
		if i > 0 && g.Host != grants[i-1].Host {
			n.Handovers++
		}
	}
	if len(grants) > 0 {
		n.Held = max(0, grants[len(grants)-1].Got()-grants[0].Got()-c.Verdict.NoHolder)
	}
	taken, troubled := c.takenTimes(), c.faultTimes(absences)
	for _, o := range c.lock.Acquires {
		switch {
		case o.Ret == nil || troubled.meets(o.Call.T, o.Ret.T):
		case o.Result() == history.OK:
			n.Won++
			if c.hasBareMajority(c.r.ByGrant[o.ID]) {
				n.Bare++
			}
		case !taken.meets(o.Call.T, o.Ret.T):
			n.Wasted++
		}
	}
}

// faultTimes also allow for a lease that a fault has left behind.
func (c *analyser) faultTimes(absences []Absence) periods {
	var all []period
	for _, a := range absences {
		all = append(all, period{From: a.From, To: a.From + a.Length + c.ttl()})
	}
	for _, f := range c.faults {
		if f.start() != nil {
			all = append(all, period{From: f.start().T, To: c.cleanAfter(c.r.TimeOf(f.until(c.r)))})
		}
	}
	return merged(all)
}

// cleanAfter returns when the servers had no more keys from before the end of a fault. Without their record, it allows
// for a whole lease.
func (c *analyser) cleanAfter(end time.Duration) time.Duration {
	if len(c.r.Tenures) == 0 {
		return end + c.ttl()
	}
	late := end + c.r.Tolerance.Delay // a request that the fault has held back
	clean := late
	for _, t := range c.r.Tenures {
		switch {
		case t.Set.T > late:
			return clean
		case t.End == nil:
			return end + c.ttl()
		}
		clean = max(clean, t.End.T)
	}
	return clean
}

func (c *analyser) hasBareMajority(g *facts.Grant) bool {
	return c.r.Quorum() > 1 && g != nil && g.Servers() == c.r.Quorum()
}

type period = outage.Period

// periods are in order, and apart.
type periods []period

// takenTimes returns when a worker may have had the lock: from the vote that gave it until its release has returned.
func (c *analyser) takenTimes() periods {
	var all []period
	for _, g := range c.lock.Grants {
		p := period{From: g.Call().T, To: c.workEnd()}
		if g.Won > 0 {
			p.From = c.r.TimeOf(g.Won)
		}
		if len(g.Releases) > 0 && g.Releases[0].Ret != nil {
			p.To = g.Releases[0].Ret.T
		}
		if !g.Released() { // its key may last for a further lease
			p.To += c.ttl()
		}
		all = append(all, p)
	}
	return merged(all)
}

func merged(all []period) (apart periods) {
	slices.SortFunc(all, func(a, b period) int { return cmp.Compare(a.From, b.From) })
	for _, p := range all {
		if last := len(apart) - 1; last >= 0 && p.From <= apart[last].To {
			apart[last].To = max(apart[last].To, p.To)
		} else {
			apart = append(apart, p)
		}
	}
	return apart
}

func (all periods) meets(from, to time.Duration) bool {
	i, _ := slices.BinarySearchFunc(all, from, func(p period, t time.Duration) int { return cmp.Compare(p.To, t) })
	return i < len(all) && all[i].From <= to
}

// outside returns the time between from and to that no period covers.
func (all periods) outside(from, to time.Duration) time.Duration {
	rest := to - from
	i, _ := slices.BinarySearchFunc(all, from, func(p period, t time.Duration) int { return cmp.Compare(p.To, t) })
	for ; i < len(all) && all[i].From < to; i++ {
		rest -= min(all[i].To, to) - max(all[i].From, from)
	}
	return rest
}

// IsThrottled reports whether the workers tried about as often as the size of a history allows.
func (r *Result) IsThrottled(row *Row) bool {
	allowed := float64(r.Settings.Workers) * row.Worked.Seconds() / r.Settings.Spacing.Seconds()
	return float64(row.Acquires) > 0.9*allowed && row.Worked > 0
}
