package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/history"
)

// countContention counts how the lock went from worker to worker.
func (c *counter) countContention(n *Counts, absences []Absence) {
	grants := c.lock.Grants
	n.Tries = c.Verdict.Counts.Acquires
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
		case !taken.meets(o.Call.T, o.Ret.T):
			n.Wasted++
		}
	}
}

// faultTimes also allow for a lease that a fault has left behind.
func (c *counter) faultTimes(absences []Absence) periods {
	var all []period
	for _, a := range absences {
		all = append(all, period{a.From, a.From + a.Length + c.ttl()})
	}
	for _, f := range c.faults {
		if f.start() != nil {
			all = append(all, period{f.start().T, c.r.TimeOf(f.until(c.r)) + c.ttl()})
		}
	}
	return merged(all)
}

type period struct{ from, to time.Duration }

func (p period) length() time.Duration { return p.to - p.from }

// periods are in order, and apart.
type periods []period

// takenTimes returns when a worker may have had the lock: from the vote that gave it until its release has returned.
func (c *counter) takenTimes() periods {
	var all []period
	for _, g := range c.lock.Grants {
		p := period{g.Call().T, c.workEnd()}
		if g.Won > 0 {
			p.from = c.r.TimeOf(g.Won)
		}
		if len(g.Releases) > 0 && g.Releases[0].Ret != nil {
			p.to = g.Releases[0].Ret.T
		}
		if !g.Released() { // its key may last for a further lease
			p.to += c.ttl()
		}
		all = append(all, p)
	}
	return merged(all)
}

func merged(all []period) (apart periods) {
	slices.SortFunc(all, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	for _, p := range all {
		if last := len(apart) - 1; last >= 0 && p.from <= apart[last].to {
			apart[last].to = max(apart[last].to, p.to)
		} else {
			apart = append(apart, p)
		}
	}
	return apart
}

func (all periods) meets(from, to time.Duration) bool {
	i, _ := slices.BinarySearchFunc(all, from, func(p period, t time.Duration) int { return cmp.Compare(p.to, t) })
	return i < len(all) && all[i].from <= to
}

// IsThrottled reports whether the workers tried about as often as the size of a history allows.
func (r *Result) IsThrottled(row *Row) bool {
	allowed := float64(r.Settings.Workers) * row.Worked.Seconds() / r.Settings.Spacing.Seconds()
	return float64(row.Tries) > 0.9*allowed && row.Worked > 0
}
