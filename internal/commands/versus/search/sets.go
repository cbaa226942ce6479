package search

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/history"
)

// This file searches the smallest sets of faults that break a lock, although its holder is never paused.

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
var minorityCut = &row{title: "minority cut", write: afterMinorityCut(func(*draft) {})}

// searchSets returns the smallest sets of several faults. It returns nil if one fault is enough: the cells have those.
func searchSets(bubble func(func()), rows []*row, l *lock) (*result.Smallest, error) {
	var parts []*row
	for _, r := range slices.Concat([]*row{minorityCut}, rows) {
		if !r.isSingle() || worst(r, l, &way{}).skip != nil {
			continue
		}
		parts = append(parts, r)
	}
	if len(parts) == 0 {
		return nil, nil
	}
	found := &result.Smallest{}
	for found.Sets == nil && found.Searched < result.LargestSet {
		found.Searched++
		for set := range setsOf(parts, found.Searched) {
			tried, err := trySet(bubble, l, set)
			if err != nil || tried == setBreaks && len(set) == 1 {
				return nil, err
			}
			switch tried {
			case setBreaks:
				found.Sets = append(found.Sets, titlesOf(set))
			case setUnclear, setMayBreak:
				found.Unclear = append(found.Unclear, titlesOf(set))
			case setConflicts:
				found.Conflicting = append(found.Conflicting, titlesOf(set))
			}
		}
	}
	return found, nil
}

// setsOf returns each choice of n parts. A part may repeat, and then hits the next server that has the lock.
func setsOf(parts []*row, n int) iter.Seq[[]*row] {
	return func(yield func([]*row) bool) {
		if n == 0 {
			yield(nil)
			return
		}
		for i, first := range parts {
			for rest := range setsOf(parts[i:], n-1) {
				if !yield(append([]*row{first}, rest...)) {
					return
				}
			}
		}
	}
}

func titlesOf(set []*row) (titles []string) {
	for _, r := range set {
		titles = append(titles, r.title)
	}
	return titles
}

// trySet tries a set with both holders, and with each of its faults before or during the hold.
func trySet(bubble func(func()), l *lock, set []*row) (setResult, error) {
	together := &row{id: "set", title: strings.Join(titlesOf(set), " and "), hasMoment: true, hasRace: true}
	together.write = func(d *draft) {
		during := d.holding
		d.way.narrow = true
		for i, r := range set {
			d.holding = during
			isLast := i == len(set)-1 // if all came before the acquire, they would meet no hold
			if !isLast && d.way.also(r.title+" before the acquire") {
				d.holding = d.acquiring
				d.mayRefuseAfter(0)
			}
			d.stopping = d.holding
			r.write(d)
		}
	}
	highest := setConflicts
	for d := range ways(together, l) {
		if d.condition != nil {
			continue
		}
		run, err := d.simulate(bubble, runner.DefaultSeed)
		if err != nil {
			return 0, fmt.Errorf("simulate %s on %s: %w", d.About, l.Name, err)
		}
		highest = max(highest, run.ofSet())
		if highest == setBreaks {
			break
		}
	}
	return highest, nil
}

func (o outcome) ofSet() setResult {
	switch {
	case o.answer.Failed() && o.hasConflict:
		return setMayBreak
	case o.answer.Failed():
		return setBreaks
	case o.hasConflict:
		return setConflicts
	case o.answer == result.Unclear:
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
