package counter

import (
	"cmp"
	"maps"
	"slices"

	"lockchaos/internal/history"
)

// settle counts each write without a reply that the ledger has taken. If the ledger is missing or cut off, settle
// returns the other writes without a reply, by lock and in the order of their calls. They may have happened.
func (r *reader) settle() map[string][]*Increment {
	if len(r.unanswered) == 0 {
		return nil
	}
	for _, in := range r.unanswered {
		in.Unanswered = true
		in.Last = &r.h.Events[len(r.h.Events)-1]
		in.setWrote(in.Write.Value)
	}
	hasLedger, ended := false, r.h.Complete
	for i := range r.h.Events {
		switch e := &r.h.Events[i]; e.Kind {
		case history.Ledger:
			hasLedger = true
			r.addEntry(e)
		case history.Final: // it follows the last entry of the ledger
			ended = true
		}
	}
	if hasLedger && ended {
		return nil
	}
	undecided := map[string][]*Increment{}
	byCall := func(a, b *Increment) int { return cmp.Compare(a.Write.Seq, b.Write.Seq) }
	for _, in := range slices.SortedFunc(maps.Values(r.unanswered), byCall) {
		lock := r.lockOf(in)
		undecided[lock] = append(undecided[lock], in)
	}
	return undecided
}

// addEntry lets an entry of the ledger stand for the reply that a write lacks.
func (r *reader) addEntry(entry *history.Event) {
	in := r.unanswered[entry.Op]
	delete(r.unanswered, entry.Op)
	if in == nil || entry.Result != history.OK {
		return
	}
	if r.atomic() {
		in.setWrote(entry.Value)
	}
	r.count(in)
}

// fillGaps adds the undecided writes that the counter needs: one for each value that no other increment wrote.
// No legal order has any other below the highest value. The earliest call fits most orders, so it is taken first.
//
// Porcupine could try each subset of these writes, but their number doubles with each write.
func (c Counter) fillGaps(undecided []*Increment, atomic bool) Counter {
	if len(undecided) == 0 {
		return c
	}
	var filled Counter
	for _, next := range c {
		for value := int64(len(filled)) + 1; value < next.Wrote; value++ {
			i := slices.IndexFunc(undecided, func(in *Increment) bool { return atomic || in.Read == value-1 && in.Wrote == value })
			if i < 0 {
				break
			}
			undecided[i].setWrote(value)
			filled = append(filled, undecided[i])
			undecided = slices.Delete(undecided, i, i+1)
		}
		filled = append(filled, next)
	}
	return filled
}
