package table

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"lockchaos/history"
	"lockchaos/runner"
)

// This file searches the smallest sets of faults that break a lock, although its holder is never paused.

const largestSet = 3

// Smallest has all smallest sets of faults that break a lock.
type Smallest struct {
	// Sets has the faults of each set in words. It is empty if no set of up to Searched faults breaks the lock.
	Sets [][]string `json:"sets"`
	// Searched is the size of the largest sets that were tried.
	Searched int `json:"searched"`
	// Unclear has the sets for which no run has an answer. Each of them may break the lock.
	Unclear [][]string `json:"unclear_sets,omitempty"`
	// Conflicting has the sets whose faults cannot act at once, such as two crashes of one server.
	Conflicting [][]string `json:"conflicting_sets,omitempty"`
}

// setResult is what the runs of a set show. The highest result of its runs counts.
type setResult int

const (
	setConflicts setResult = iota
	setUnclear
	setHolds
	setMayBreak // the lock broke, but a conflict had kept a fault or a safeguard from the run
	setBreaks
)

// minorityCut is a part of sets. It has no row of its own.
var minorityCut = &Row{noun: "a minority cut", write: afterMinorityCut(func(*draft) {})}

// isSingle reports whether a row has one fault of the servers or their network.
func (r *Row) isSingle() bool { return !r.hasMoment && !r.hasRace }

// searchSets returns the smallest sets of several faults. It returns nil if one fault is enough: the cells have those.
func (t *Table) searchSets(bubble func(func()), l *Lock) (*Smallest, error) {
	var parts []*Row
	for _, r := range slices.Concat([]*Row{minorityCut}, t.Rows) {
		if !r.isSingle() || t.worst(r, l, &way{}).skip != nil {
			continue
		}
		parts = append(parts, r)
	}
	if len(parts) == 0 {
		return nil, nil
	}
	found := &Smallest{}
	for found.Sets == nil && found.Searched < largestSet {
		found.Searched++
		for set := range setsOf(parts, found.Searched) {
			result, err := t.trySet(bubble, l, set)
			if err != nil || result == setBreaks && len(set) == 1 {
				return nil, err
			}
			switch result {
			case setBreaks:
				found.Sets = append(found.Sets, nounsOf(set))
			case setUnclear, setMayBreak:
				found.Unclear = append(found.Unclear, nounsOf(set))
			case setConflicts:
				found.Conflicting = append(found.Conflicting, nounsOf(set))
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

// trySet tries a set with both holders, and with each of its faults before or during the hold.
func (t *Table) trySet(bubble func(func()), l *Lock, set []*Row) (setResult, error) {
	together := &Row{ID: "set", Title: strings.Join(nounsOf(set), " and "), hasMoment: true, hasRace: true}
	together.write = func(d *draft) {
		during := d.holding
		d.way.narrow = true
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
	result := setConflicts
	for d := range t.ways(together, l) {
		if d.condition != nil {
			continue
		}
		run, err := d.simulate(bubble, runner.DefaultSeed)
		if err != nil {
			return 0, fmt.Errorf("simulate %s on %s: %w", d.About, l.Name, err)
		}
		result = max(result, run.ofSet())
		if result == setBreaks {
			break
		}
	}
	return result, nil
}

func (o outcome) ofSet() setResult {
	switch {
	case o.answer.failed() && o.hasConflict:
		return setMayBreak
	case o.answer.failed():
		return setBreaks
	case o.hasConflict:
		return setConflicts
	case o.answer == Unclear:
		return setUnclear
	}
	return setHolds
}

// hasConflict reports whether a fault was refused before its start, at a target that another fault had hit.
func hasConflict(h *history.History) bool {
	var started, hit []string
	wasHit := func(target string) bool { return slices.Contains(hit, target) }
	for i := range h.Events {
		f := h.Events[i].Fault
		switch {
		case f == nil:
		case f.Step == history.FaultStart:
			started = append(started, f.ID)
			hit = append(hit, f.Targets...)
		case f.Step == history.FaultError && !slices.Contains(started, f.ID) && slices.ContainsFunc(f.Targets, wasHit):
			return true
		}
	}
	return false
}
