package tally

import (
	"time"

	"lockchaos/checker/facts"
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
		case o.Ret == nil || troubled.Meets(o.Call.T, o.Ret.T):
		case o.Result() == history.OK:
			n.Won++
			if c.hasBareMajority(c.r.ByGrant[o.ID]) {
				n.Bare++
			}
		case !taken.Meets(o.Call.T, o.Ret.T):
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
	return facts.Merged(all)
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

type (
	period  = facts.Period
	periods = facts.Periods
)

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
	return facts.Merged(all)
}

// IsThrottled reports whether the workers tried about as often as the size of a history allows.
func (r *Result) IsThrottled(row *Row) bool {
	allowed := float64(r.Settings.Workers) * row.Worked.Seconds() / r.Settings.Spacing.Seconds()
	return float64(row.Acquires) > 0.9*allowed && row.Worked > 0
}
