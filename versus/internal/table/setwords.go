package table

import (
	"fmt"
	"slices"
	"strings"
)

// This file puts the smallest sets of faults into words.

// smallest returns the fewest faults that break a lock, and then the single ones that need a condition.
func (t *Table) smallest(l *Lock) Entry {
	single := func(only func(*Condition) bool) []string {
		return t.nouns(func(r *Row) bool {
			c := t.cell(r, l)
			return r.isSingle() && c.failed() && only(c.Search.Only)
		})
	}
	isRace := func(c *Condition) bool { return c != nil && c.Short == inARace.Short }
	alone := single(func(c *Condition) bool { return c == nil })
	var e Entry
	switch {
	case alone != nil:
		e = Entry{Text: "1", Detail: list(alone, "or"), Tone: bad}
	case l.Smallest != nil:
		e = l.Smallest.entry()
	case t.count(l, (*Cell).open) > 0:
		e = Entry{Text: undecided, Detail: "no single fault broke it, but some have no answer", Tone: costly}
	default:
		e = Entry{Text: "2 or more", Detail: "no single fault broke it, and sets were not searched"}
	}
	if inRace := single(isRace); inRace != nil {
		e.Detail += "; if two clients ask at once, 1: " + list(inRace, "or")
	}
	var conditional []string
	for _, r := range t.Rows {
		if only := t.cell(r, l).Search.Only; r.isSingle() && only != nil && !isRace(only) {
			conditional = append(conditional, fmt.Sprintf("%s (%s)", r.noun, only.seen()))
		}
	}
	if conditional != nil {
		e.Detail += "; under a condition, " + list(conditional, "or")
	}
	e.Detail = strings.TrimPrefix(e.Detail, "; ")
	return e
}

// entry claims no lower bound that rests on a set without an answer.
func (s *Smallest) entry() Entry {
	var e Entry
	switch {
	case s.Sets == nil && s.Unclear == nil:
		return Entry{Text: fmt.Sprintf("more than %d", s.Searched), Tone: good}
	case s.Sets == nil:
		e = Entry{Text: undecided, Detail: fmt.Sprintf("no set of up to %d faults broke it", s.Searched), Tone: costly}
	case slices.ContainsFunc(s.Unclear, func(set []string) bool { return len(set) < s.Searched }):
		e = Entry{Text: fmt.Sprintf("at most %d", s.Searched), Detail: setWords(s.Sets), Tone: bad}
	default:
		e = Entry{Text: fmt.Sprint(s.Searched), Detail: setWords(s.Sets), Tone: bad}
	}
	if n := len(s.Unclear); n == 1 {
		e.Detail += "; 1 set was not decided"
	} else if n > 1 {
		e.Detail += fmt.Sprintf("; %d sets were not decided", n)
	}
	return e
}

// setWords joins the sets that differ only in their last fault.
func setWords(sets [][]string) string {
	var starts []string
	lasts := map[string][]string{}
	for _, set := range sets {
		start := strings.Join(set[:len(set)-1], " + ")
		if lasts[start] == nil {
			starts = append(starts, start)
		}
		lasts[start] = append(lasts[start], set[len(set)-1])
	}
	for i, start := range starts {
		starts[i] = start + " + " + list(lasts[start], "or")
	}
	return strings.Join(starts, "; ")
}

const smallestQuestion = "How little does it take?"

func (t *Table) smallestGrid() Grid {
	about := fmt.Sprintf("The fewest faults that break the lock at once, although no holder is paused. The simulation tries all sets of up to %d faults, "+
		"the smallest first. A race is no fault: two clients ask at the same moment.", largestSet)
	about += t.withoutSimulation("only the single faults of the table above")
	return Grid{Question: smallestQuestion, About: about, Lines: []Line{t.line("faults at once", "", t.smallest)}}
}
