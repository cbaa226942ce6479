package verdict

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lists"
)

// A retry may use up a number of a counter that hands out ids or fencing tokens. The numbers in the data are then higher,
// although no effect was repeated.

// rise returns by how much a whole number is too high, or 0.
func rise(d state.Difference) int {
	want, errWant := strconv.Atoi(d.Want)
	got, errGot := strconv.Atoi(d.Got)
	if errWant != nil || errGot != nil || d.Count {
		return 0
	}
	return max(0, got-want)
}

// sequences returns the counters in Redis that rose by one for each extra increment, and whose number another write carries.
func (e effects) sequences() []state.Difference {
	return lists.Where(e.all, func(d state.Difference) bool {
		own := writes(e.round.Writes).to(d.Table).done()
		carries := func(w Write) bool {
			isConstant := slices.ContainsFunc(e.want.writes.like(w), func(usual Write) bool { return uses(usual, d.Got) >= uses(w, d.Got) })
			return len(own.like(w).beside(w)) == 0 && uses(w, d.Got) > 0 && (!isConstant || e.want.runs == 2)
		}
		onlyIncrements := !slices.ContainsFunc(own, func(w Write) bool { return !strings.Contains(w.Class, "INCR") || !strings.HasPrefix(d.Table, "Redis ") })
		return rise(d) > 0 && rise(d) == len(own)-len(e.want.writes.to(d.Table).done()) && onlyIncrements && slices.ContainsFunc(e.round.Writes, carries)
	})
}

func uses(w Write, number string) int {
	return lists.Count(w.Numbers, func(n string) bool { return n == number })
}

// drawnNumber says whether a difference comes from a number that was used up. sequences is the result of that method.
func (e effects) drawnNumber(d state.Difference, sequences []state.Difference) draw {
	extraGrants := e.round.Holds - e.serial.grants(First)
	if e.want.runs == 2 {
		extraGrants = e.round.Holds - e.serial.Holds
	}
	isMinted := e.Counters > 0 && extraGrants > 0
	isOfSequence := func(s state.Difference) bool {
		names := state.Numbers(d.Table + " " + d.Row + " " + d.Want + " " + d.Got)
		if d.IsSize() {
			names = state.Numbers(d.Table)
		}
		return d.Table != CheckTable && (slices.Contains(names, s.Want) || slices.Contains(names, s.Got))
	}
	switch stored := e.storedTokens(); {
	case rise(d) > 0 && slices.Contains(stored, d.Place) && (e.Raised.OfLock || slices.ContainsFunc(stored, e.isCompared)):
		return drawn
	case slices.ContainsFunc(sequences, isOfSequence):
		return maybeDrawn
	case isMinted && e.Raised == nil && rise(d) == extraGrants && slices.ContainsFunc(writes(e.round.Writes).to(d.Table), func(w Write) bool { return uses(w, d.Got) > 0 }):
		return maybeDrawn
	case isMinted && e.Raised != nil && d.Count && !d.IsSize(): // a new row may store the token
		return maybeDrawn
	}
	return 0
}

// isCompared reports whether a write has a column in a comparison, as the check of a fencing token does.
func (e effects) isCompared(p state.Place) bool {
	column := regexp.QuoteMeta(p.Column)
	return column != "" && slices.ContainsFunc(writes(e.serial.Writes).to(p.Table), func(w Write) bool {
		compares, _ := regexp.MatchString(`(?i)\b`+column+`"? ?<[^>]|[^<]>=? ?(?:\w+\.)?"?`+column+`\b`, w.Class) // a binary name does not match
		return compares
	})
}
