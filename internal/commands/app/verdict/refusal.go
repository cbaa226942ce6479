package verdict

import (
	"slices"
	"strconv"

	"lockchaos/internal/commands/app/state"
)

// oneRefused reports whether a copy was seen not to do its work. In a lost update, all writes of both
// copies are accepted.
func (j *judge) oneRefused(r *Round) bool {
	got, want := writes(r.Writes), writes(j.serial.Writes)
	switch {
	case r.Busy > j.serial.Busy && r.Holds < j.serial.Holds: // it did not get the lock
		return true
	case len(got.done()) < len(want.done()):
		return j.complains(r) || len(j.refusals(r)) > 0 || len(got.done()) <= len(want.in(First).done())
	}
	return j.complains(r) && j.blind(r)
}

// blind reports whether the replies may hide a refusal. Only the ending of a copy can then show it.
func (j *judge) blind(r *Round) bool {
	onlyInCheck := !slices.ContainsFunc(j.unlikeTwo(r), func(d state.Difference) bool { return d.Table != CheckTable })
	return len(j.Opaque) > 0 || r.Check != nil && onlyInCheck || slices.ContainsFunc(r.Writes, func(w Write) bool { return w.Fate == Unsure })
}

// complains reports whether a copy ended unlike each copy that has done its work.
func (j *judge) complains(r *Round) bool {
	for i, c := range r.Copies {
		steady := j.Serial[0].Copies[i].Ending == j.Serial[1].Copies[i].Ending
		if !j.usual[c.Ending] && (steady || c.Failed) {
			return true
		}
	}
	return false
}

// refusals returns the refused writes of the classes that have fewer refusals in a serial order.
func (j *judge) refusals(r *Round) writes {
	refused, usual := writes(r.Writes).refused(), writes(j.serial.Writes).refused()
	return refused.where(func(w Write) bool { return len(refused.like(w)) > len(usual.like(w)) })
}

// hiddenRefusals returns the writes that the first copy may have lost, if its caller takes the work for done.
//
// A job may end quietly if the rows that a second job would have changed are still waiting for the
// next job. A request may not, because its caller was told of a success.
func (j *judge) hiddenRefusals(r *Round) writes {
	own, usual := writes(r.Writes).in(First, Resumed, either).refused(), writes(j.serial.Writes).in(First).refused()
	late := j.refusals(r).in(Resumed, either).where(func(w Write) bool { return len(own.like(w)) > len(usual.like(w)) })
	if len(late) == 0 || r.Copies[0].Report != j.serial.Copies[0].Report {
		return nil
	}
	taken := j.one.Compare(state.End{State: j.serial.Start, Began: j.serial.Between.Began, Ended: j.serial.Between.Ended})
	missing := slices.DeleteFunc(j.unlikeTwo(r), func(d state.Difference) bool { return len(late.to(d.Table)) == 0 })
	isQueued := slices.ContainsFunc(missing, func(d state.Difference) bool { // a job removes an entry, and the next one is still there
		return d.Surplus > 0 && slices.ContainsFunc(taken, func(t state.Difference) bool { return t.Place == d.Place && t.Surplus > 0 })
	})
	missing = slices.DeleteFunc(missing, func(d state.Difference) bool { return d.Count || d.IsOrder() })
	waiting := len(missing) > 0 && !slices.ContainsFunc(missing, func(d state.Difference) bool { return hasRow(taken, d) })
	if (waiting || isQueued && len(missing) == 0) && j.Servers == 0 {
		return nil
	}
	return late
}

func hasRow(list []state.Difference, of state.Difference) bool {
	return slices.ContainsFunc(list, func(d state.Difference) bool { return d.Table == of.Table && d.Row == of.Row })
}

// recordsFailure reports whether a refused copy may have logged its failure in a table. The rows there
// are not those of two successful copies either.
func (j *judge) recordsFailure(r *Round, d state.Difference) bool {
	refused := j.refusals(r)
	at := slices.IndexFunc(r.Writes, func(w Write) bool { return w.Fate == Refused && len(refused.like(w)) > 0 })
	return at >= 0 && len(refused.to(d.Table)) == 0 && len(writes(r.Writes[at:]).to(d.Table)) > 0 &&
		slices.ContainsFunc(j.unlikeTwo(r), func(o state.Difference) bool { return o.Table == d.Table })
}

// partlyDone reports whether a row has the value of two copies, and another row of its column has not.
// The rows may be independent items, or the two sides of a transfer.
func (j *judge) partlyDone(r *Round, d state.Difference) bool {
	missing := j.unlikeTwo(r)
	return !d.Count && !hasRow(missing, d) && slices.ContainsFunc(missing, func(o state.Difference) bool { return o.ColumnName() == d.ColumnName() })
}

// draw says whether a number is higher because a refused write has used up a fencing token.
type draw int

const (
	maybeDrawn draw = iota + 1
	drawn
)

// tokens finds the fencing tokens among some differences. The evidence is that the refused write and its
// rivals each carried one of the last numbers of a counter. If several counters fit, nobody knows which
// one is the token.
func (j *judge) tokens(r *Round, differences []state.Difference) map[state.Place]draw {
	found, refused := map[state.Place]draw{}, j.refusals(r)
	var counters, higher []state.Place
	for _, d := range differences {
		want, errWant := strconv.ParseInt(d.Want, 10, 64)
		got, errGot := strconv.ParseInt(d.Got, 10, 64)
		if errWant != nil || errGot != nil || d.Count || got <= want {
			continue
		}
		higher = append(higher, d.Place)
		if len(refused) == 0 && j.oneRefused(r) { // no refused write can show where the number went
			found[d.Place] = maybeDrawn
		}
		for _, w := range refused {
			found[d.Place] = max(found[d.Place], carries(writes(r.Writes).like(w), got))
		}
		// A write that carries a number only stores it.
		raised := slices.ContainsFunc(writes(r.Writes).to(d.Table).in(Second).done(), func(w Write) bool {
			return len(refused.like(w)) == 0 && !slices.Contains(w.Numbers, d.Got)
		})
		if found[d.Place] == drawn && (raised || len(refused.to(d.Table)) == 0) {
			counters = append(counters, d.Place)
		}
	}
	sources := len(counters) + j.Counters
	for _, d := range differences {
		inNewRow := d.Count && d.ColumnName() != d.Table && len(refused.to(d.Table)) > 0
		if sources > 1 && slices.Contains(counters, d.Place) || sources > 0 && inNewRow {
			found[d.Place] = maybeDrawn
		}
	}
	for _, p := range j.storedTokens() {
		if j.Raised.OfLock && slices.Contains(higher, p) || found[p] == maybeDrawn {
			found[p] = drawn
		}
	}
	return found
}

// storedTokens returns the places that rose with the counter. A counter whose numbers are stored nowhere else
// is no source of tokens. No state has the counter of a lock.
func (j *judge) storedTokens() (places []state.Place) {
	if j.Raised == nil {
		return nil
	}
	for _, d := range j.two.Compare(j.Raised.End) {
		want, errWant := strconv.Atoi(d.Want)
		if errWant == nil && d.Got == strconv.Itoa(want+state.Skip) {
			places = append(places, d.Place)
		}
	}
	if len(places) == 1 && !j.Raised.OfLock {
		return nil
	}
	return places
}

// carries reports whether each of some writes has its own one of the numbers up to last.
func carries(list writes, last int64) draw {
	owners := map[int]bool{}
	for i := range list {
		var uses []int
		for _, w := range list {
			uses = append(uses, len(slices.DeleteFunc(slices.Clone(w.Numbers), func(n string) bool { return n != strconv.FormatInt(last-int64(i), 10) })))
		}
		least := slices.Min(uses) // all writes may also have the number as a constant
		with := slices.DeleteFunc(slices.Clone(uses), func(n int) bool { return n == least })
		switch {
		case i == 0 && len(with) == 0 && len(list) > 1:
			return 0
		case len(with) == 1:
			owners[slices.Index(uses, with[0])] = true
		}
	}
	if len(owners) == len(list) {
		return drawn
	}
	return maybeDrawn
}
