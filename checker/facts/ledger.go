package facts

import (
	"slices"
	"time"

	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// Resource is what one lock protects.
type Resource struct {
	Rules   *workload.Workload
	Expires bool     // see workload.Form
	Writes  []*Op    // in the order of their calls
	entries []*Entry // in order of effect
	Final   *history.Event

	Accepted   []*Entry // writes, in order of effect
	Expected   int64    // the value after these writes if none is lost
	Acked      int      // writes that were acknowledged to their host
	Unledgered []*Op    // acknowledged writes that never reached the resource, unless they have a Job
	Jobs       []*Job   // empty unless the workers repeat jobs, and the ledger is complete
	ByOp       map[*Op]*Entry
	Slots      Holders // empty unless the workload sets Invariant.Holders
}

// slots returns the intervals in which the resource had promised a slot to a host. As for a lock,
// they are inner bounds: they begin at an answer, and end at a call or with the lease.
func (r *Run) slots(x *Resource) Holders {
	var h Holders
	for _, i := range r.Rules.Invariants {
		h.N = max(h.N, i.Holders)
	}
	if h.N == 0 || !r.ledgered() { // an incomplete ledger may lack the write that freed a slot
		return h
	}
	lasts := Forever
	if x.Expires { // the resource may round both the TTL and its clock down to milliseconds
		lasts = r.History.Header.TTL.Truncate(time.Millisecond) - time.Millisecond
	}
	held := map[string][]confirmation{} // by host
	stops := map[string][]*Op{}         // by host; a host gives up its slot even if its stop gets lost
	for _, o := range x.Writes {
		if o.Call.Value < 0 {
			stops[o.Call.Host] = append(stops[o.Call.Host], o)
		}
	}
	free := func(host string, at Edge) {
		if len(held[host]) == 0 {
			return
		}
		g := x.ByOp[held[host][0].op].Grant
		if g.Gone != nil {
			at = earlier(at, AtEvent(g.Gone))
		}
		h.Intervals = append(h.Intervals, r.lease(g, held[host], at)...)
		delete(held, host)
	}
	stopBefore := func(host string, p int64) {
		for ; len(stops[host]) > 0 && Pos(stops[host][0].Call) < p; stops[host] = stops[host][1:] {
			free(host, AtEvent(stops[host][0].Call))
		}
	}
	for _, e := range x.Accepted {
		stopBefore(e.Op.Call.Host, Pos(e.Op.Call))
		switch call := e.Op.Call; {
		case call.Value < 0:
			free(call.Host, AtEvent(call))
		case e.Op.Result() == history.OK && x.ByOp[e.Op].Grant != nil:
			held[call.Host] = append(held[call.Host], confirmation{e.Op, lasts})
		}
	}
	for host := range held {
		stopBefore(host, r.End().Pos)
		free(host, r.End())
	}
	sortIntervals(h.Intervals)
	return h
}

// resolve compares the acknowledged writes with the ledger.
func (x *Resource) resolve(completeLedger bool) {
	x.ByOp = make(map[*Op]*Entry, len(x.entries))
	for _, e := range x.entries {
		if x.ByOp[e.Op] == nil {
			x.ByOp[e.Op] = e
		}
		if e.accepted() {
			x.Accepted = append(x.Accepted, e)
			x.Expected = x.Next(x.Expected, e)
		}
	}
	if completeLedger {
		x.collectJobs()
	}
	if x.Expires {
		x.Expected = x.Found()
	}
	for _, w := range x.Writes {
		if w.Result() != history.OK {
			continue
		}
		x.Acked++
		if e := x.ByOp[w]; completeLedger && w.Call.Job == 0 && (e == nil || !e.accepted()) {
			x.Unledgered = append(x.Unledgered, w)
		}
	}
}

// Next returns the correct value after the write e. The parameter value is the value before e.
func (x *Resource) Next(value int64, e *Entry) int64 {
	return x.Rules.Next(value, e.Op.Call.Value)
}

// Follows reports whether the write e undid no earlier write: it changed the resource from value to
// the correct next value.
func (x *Resource) Follows(value int64, e *Entry) bool {
	return x.Expires || e.Event.Before == value && e.Event.Value == x.Next(value, e)
}

// Keeps reports whether the write e follows all rules of the workload. The parameter value is the
// value before e.
func (x *Resource) Keeps(value int64, e *Entry) bool {
	return x.Follows(value, e) && !x.damaged(e.Event.Value)
}

// damaged reports whether a value breaks an invariant. Invariants that are only a cost do not count.
func (x *Resource) damaged(value int64) bool {
	return slices.ContainsFunc(x.Rules.Invariants, func(i workload.Invariant) bool {
		times, _ := i.Broken(value)
		return times > 0 && !i.Cost
	})
}

// Legal reports whether the ledger keeps all rules from its first line to its last.
func (x *Resource) Legal() bool {
	value := int64(0)
	for _, e := range x.Accepted {
		if !x.Keeps(value, e) {
			return false
		}
		value = e.Event.Value
	}
	return true
}

// Found returns the value after the run: the final value, or else that of the last accepted
// write.
func (x *Resource) Found() int64 {
	switch n := len(x.Accepted); {
	case x.Final != nil:
		return x.Final.Value
	case n > 0:
		return x.Accepted[n-1].Event.Value
	}
	return 0
}

// Missing returns the number of lost updates: the expected value minus the found value, or 0 if the
// found value is not too low.
func (x *Resource) Missing() int {
	return int(max(x.Rules.Shown(x.Expected)-x.Rules.Shown(x.Found()), 0))
}

// Harm returns the number of updates that an accepted write has undone, plus 1 if it has broken a rule of the workload.
// A late write that raises the value again gives a negative number.
func (x *Resource) Harm(e *Entry) (n int64) {
	if !x.Expires {
		n = x.Rules.Shown(x.Next(e.Event.Before, e)) - x.Rules.Shown(e.Event.Value)
	}
	if x.BrokenRule(e) != "" {
		n++
	}
	return n
}

// BrokenRule describes the damage of a write by the rules of the workload, or returns "".
func (x *Resource) BrokenRule(e *Entry) string {
	for _, rule := range x.Rules.Invariants {
		before, _ := rule.Broken(e.Event.Before)
		if after, words := rule.Broken(e.Event.Value); after > before && !rule.Cost {
			return words
		}
	}
	return ""
}
