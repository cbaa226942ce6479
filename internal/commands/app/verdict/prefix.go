package verdict

import (
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/commands/app/state"
)

// mayBePrefix reports whether a refused copy may have caused a difference from one serial copy, for example
// by counting its run. No serial round shows the outcome of such a prefix, so it never proves "no damage".
func (j *judge) mayBePrefix(r *Round, d state.Difference) bool {
	first := writes(r.Writes).in(First, Resumed, either)
	hidesLoss := len(j.hiddenRefusals(r).in(Resumed)) > 0 && !first.lacks(writes(j.serial.Writes).in(First).done())
	switch {
	case hidesLoss, j.didTwice(r), j.lostUpdate(r):
		return false
	case j.cutShort(first) && j.oneRefused(r):
		return !j.halfDone(first, d.Table)
	case j.secondCutShort(r):
		return true
	}
	return !j.halfDone(first, d.Table) && !hasRow(j.unlikeTwo(r), d) // no write shows how far the refused copy came
}

func (j *judge) secondCutShort(r *Round) bool { return j.cutShort(writes(r.Writes).in(Second, either)) }

// lacks reports whether some class has fewer writes than in another selection.
func (all writes) lacks(other writes) bool {
	return slices.ContainsFunc(other, func(w Write) bool { return len(all.like(w)) < len(other.like(w)) })
}

// cutShort reports whether a copy left out work of the first serial copy, and did not just act as the second.
func (j *judge) cutShort(own writes) bool {
	done, serial := own.done(), writes(j.serial.Writes).done()
	return done.lacks(serial.in(First)) && (done.lacks(serial.in(Second)) || serial.in(Second).lacks(done))
}

// halfDone reports whether the first copy changed a table under its lock, or after its refusal. That is
// no prefix: the copy had begun the protected work, or went on with it.
func (j *judge) halfDone(first writes, table string) bool {
	late := first.in(Resumed, either)
	if at := slices.IndexFunc(late, func(w Write) bool { return w.Fate == Refused }); at >= 0 && len(late[at:].to(table).done()) > 0 {
		return true
	}
	return slices.ContainsFunc(j.serial.Steps, func(s Step) bool { return s.Held && len(first.to(table).done().like(Write{Class: s.Class})) > 0 })
}

// didTwice reports whether the copies repeated work that the second serial copy skips.
func (j *judge) didTwice(r *Round) bool {
	return slices.ContainsFunc(j.serial.Writes, func(w Write) bool {
		want := writes(j.serial.Writes).done().like(w)
		return len(want.in(Second)) < len(want.in(First)) && len(writes(r.Writes).done().like(w)) > len(want)
	})
}

// lostUpdate reports whether a value is wrong although no write to it is missing, and one came after the stop.
func (j *judge) lostUpdate(r *Round) bool {
	return slices.ContainsFunc(j.unlikeTwo(r), func(d state.Difference) bool {
		got, want := writes(r.Writes).to(d.Table).done(), writes(j.serial.Writes).to(d.Table).done()
		column := regexp.QuoteMeta(strings.TrimPrefix(d.ColumnName(), d.Table+" "))
		names := func(w Write) bool { found, _ := regexp.MatchString(`\b`+column+`\b`, w.Class); return found }
		if slices.ContainsFunc(want, names) { // a lock or a counter may share the table
			got, want = got.where(names), want.where(names)
		}
		before, after := r.Start[d.Table], r.End.State[d.Table]
		mayBeLog := d.Count && (before == nil || after == nil || len(after.Rows) > len(before.Rows))
		late := got.in(Resumed, either).where(func(w Write) bool { return w.Fate != Unsure })
		return !d.Doubtful && !mayBeLog && len(want) > 0 && !got.lacks(want) && len(late) > 0
	})
}
