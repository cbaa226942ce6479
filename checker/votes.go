package checker

import (
	"fmt"
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/history"
)

// orphan: With Redlock, `explore` also reports a key left on one healthy node. That key blocks nobody by itself, but
// fewer nodes can then fail before the lock is unavailable.
//
// Other hosts may still get a quorum, but no longer if one more node fails.
func (d *detector) keptVotes(l *facts.Lock) {
	if !d.r.History.Header.Stepped || d.r.Quorum() == 1 {
		return
	}
	for _, t := range d.r.Tenures {
		if t.Lock != l.Name || t.Host == "" {
			continue
		}
		o := d.r.Neglected(l, t)
		if o == nil {
			continue
		}
		i := slices.IndexFunc(l.Acquires, func(next *facts.Op) bool {
			return next.Call.Seq > o.Ret.Seq && next.Ret != nil && next.Ret.T < t.LeaseEnd() && (t.End == nil || next.Ret.Seq < t.End.Seq)
		})
		if i < 0 {
			continue
		}
		what := "its release"
		if o.Call.Do == history.Acquire {
			what = "its failed acquire"
		}
		f := incident{ID: Orphan, why: voteKept, At: o.Ret.T, Lasted: l.Acquires[i].Ret.T - o.Ret.T, Events: seqs(t.Set, o.Ret)}
		d.add(f, func(j *judge) string {
			return fmt.Sprintf("%s left its lock on %s after %s at %s, although it could reach this node. No other worker can get the vote of %[2]s until the lease ends",
				t.Host, t.Node, what, j.at(o.Ret))
		})
		return
	}
}
