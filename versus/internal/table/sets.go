package table

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"lockchaos/scenario"
)

// This file searches the smallest sets of faults that break a lock, although its holder is never paused.

const largestSet = 3

// Smallest has all smallest sets of faults that break a lock.
type Smallest struct {
	// Sets has the faults of each set in words. It is empty if no set of up to Searched faults breaks the lock.
	Sets [][]string `json:"sets"`
	// Searched is the size of the largest sets that were tried.
	Searched int `json:"searched"`
}

// minorityCut is a part of sets. It has no row of its own.
var minorityCut = &Row{noun: "a minority cut", write: afterMinorityCut(func(*draft) {})}

// isSingle reports whether a row has one fault of the servers or their network.
func (r *Row) isSingle() bool { return !r.hasMoment && !r.hasRace }

// searchSets returns the smallest sets of several faults. It returns nil for a lock without a simulation, and if one
// fault is enough: the cells have those.
func (t *Table) searchSets(bubble func(func()), l *Lock) (*Smallest, error) {
	var parts []*Row
	for _, r := range slices.Concat([]*Row{minorityCut}, t.Rows) {
		if !r.isSingle() || t.worst(r, l, &way{}).skip != nil {
			continue
		}
		parts = append(parts, r)
	}
	if len(parts) == 0 || !t.Rows[0].Cells[slices.Index(t.Locks, l)].worst.RunsOn(scenario.Simulation) {
		return nil, nil
	}
	found := &Smallest{}
	for found.Sets == nil && found.Searched < largestSet {
		found.Searched++
		for set := range setsOf(parts, found.Searched) {
			breaks, err := t.breaks(bubble, l, set)
			if err != nil || breaks && len(set) == 1 {
				return nil, err
			}
			if breaks {
				found.Sets = append(found.Sets, nounsOf(set))
			}
		}
	}
	return found, nil
}

// setsOf returns each choice of n parts. A part may repeat, and then hits the next server that has the lock.
func setsOf(parts []*Row, n int) iter.Seq[[]*Row] {
	return func(yield func([]*Row) bool) {
		if n == 0 {
			yield(nil)
			return
		}
		for i, first := range parts {
			for rest := range setsOf(parts[i:], n-1) {
				if !yield(append([]*Row{first}, rest...)) {
					return
				}
			}
		}
	}
}

func nounsOf(set []*Row) (nouns []string) {
	for _, r := range set {
		nouns = append(nouns, r.noun)
	}
	return nouns
}

// breaks tries a set with both holders, and with each of its faults before or during the hold.
func (t *Table) breaks(bubble func(func()), l *Lock, set []*Row) (bool, error) {
	together := &Row{ID: "set", Title: strings.Join(nounsOf(set), " and "), hasMoment: true, hasRace: true}
	together.write = func(d *draft) {
		during := d.holding
		for i, r := range set {
			d.holding = during
			isLast := i == len(set)-1 // if all came before the acquire, they would meet no hold
			if !isLast && d.way.also(r.noun+" before the acquire") {
				d.holding = d.acquiring
				d.mayRefuseAfter(0)
			}
			d.stopping = d.holding
			r.write(d)
		}
	}
	for d := range t.ways(together, l) {
		if d.condition != nil {
			continue
		}
		s, err := d.finish()
		if err != nil { // two faults conflict
			continue
		}
		answer, err := sample(bubble, s, 1)
		if err != nil {
			return false, fmt.Errorf("simulate %s: %w", s.About, err)
		}
		if answer.failed() {
			return true, nil
		}
	}
	return false, nil
}

// smallest puts the smallest sets of a lock into words.
func (t *Table) smallest(l *Lock) Entry {
	single := func(only func(*Condition) bool) []string {
		return t.nouns(func(r *Row) bool {
			c := t.cell(r, l)
			return r.isSingle() && c.failed() && only(c.Search.Only)
		})
	}
	alone := single(func(c *Condition) bool { return c == nil })
	inRace := single(func(c *Condition) bool { return c != nil && *c == *inARace })
	e := Entry{Tone: bad}
	switch {
	case alone != nil:
		return Entry{Text: "1", Detail: list(alone, "or"), Tone: bad}
	case l.Smallest == nil && t.count(l, (*Cell).open) > 0:
		return Entry{Text: "unclear", Detail: "no single fault broke it, but some have no answer", Tone: costly}
	case l.Smallest == nil:
		e = Entry{Text: "2 or more", Detail: "no single fault broke it, and sets were not searched"}
	case l.Smallest.Sets == nil:
		e = Entry{Text: fmt.Sprintf("more than %d", l.Smallest.Searched), Tone: good}
	default:
		e.Text, e.Detail = fmt.Sprint(l.Smallest.Searched), setWords(l.Smallest.Sets)
	}
	if inRace != nil {
		e.Detail = strings.TrimPrefix(e.Detail+"; in a race, only "+list(inRace, "or"), "; ")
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
	return Grid{Question: smallestQuestion, About: about, Lines: []Line{t.line("faults at once", "", t.smallest)}}
}
