package facts

import (
	"cmp"
	"slices"

	"lockchaos/internal/history"
)

// Effect is one operation at the resource.
type Effect struct {
	Grant *Grant
	Op    *Op
	Value int64
	// The operation took effect between these positions.
	After, before int64

	Do history.Do
	OK bool
}

// Effects lists the operations that reached the resource: from the ledger, or without a
// ledger from the answers that the hosts got.
func (r *Run) Effects(l *Lock) []Effect {
	all := make([]Effect, 0, len(r.Ledger))
	if len(r.Ledger) > 0 {
		for _, e := range l.Resource.entries {
			all = append(all, e.Effect())
		}
		return all
	}
	for _, g := range l.Grants {
		for _, o := range append(slices.Clone(g.Reads), g.Writes...) {
			if res := o.Result(); res == history.OK || res == history.Refused {
				all = append(all, Effect{g, o, o.Ret.Value, Pos(o.Call), Pos(o.Ret), o.Call.Do, res == history.OK})
			}
		}
	}
	slices.SortFunc(all, func(a, b Effect) int { return cmp.Compare(a.Op.Call.Seq, b.Op.Call.Seq) })
	return all
}

func (e *Entry) Effect() Effect {
	return Effect{e.Grant, e.Op, e.Event.Value, e.After, e.Before, e.Event.Do, e.Event.Result == history.OK}
}

// Superseded returns the later grant that had returned before e took effect, or nil.
//
// A grant has no Promise if its acquire returned only after the lease had ended. If the lock was
// promised to another grant while e took effect, the other grant supersedes the grant without a
// Promise, never the other way round.
func (r *Run) Superseded(e Effect) *Grant {
	if e.Grant == nil {
		return nil
	}
	if len(e.Grant.Promise) == 0 {
		if g2 := r.promisedHolder(e); g2 != nil || !e.Grant.Held() {
			return g2
		}
	}
	g2 := r.successor(e.Grant, e.After)
	if g2 != nil && len(g2.Promise) == 0 && Holds(e) {
		return nil
	}
	return g2
}

// promisedHolder returns the first grant to which the lock was promised while e took effect.
func (r *Run) promisedHolder(e Effect) *Grant {
	var first *Grant
	for s := range r.promised[e.Grant.Lock].covering(e.After, e.before) {
		if g := r.Grants[s.Grant]; first == nil || g.Index < first.Index {
			first = g
		}
	}
	return first
}

// Holds reports whether the lock was promised to the grant of e while e took effect.
func Holds(e Effect) bool {
	return slices.ContainsFunc(e.Grant.Promise, func(s Interval) bool { return s.covers(e.After, e.before) })
}
