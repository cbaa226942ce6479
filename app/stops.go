package app

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// chooseStops returns the steps of one copy at which it is stopped, the most promising ones first. Of
// the repeats of a step in a loop, it takes the first two and the last, and counts the others.
//
// The first stop comes after the last effect under a lock. It shows how the application reports a lost
// lock when all its work is done. If effects may be unseen, only the release is sure to come after them.
func chooseStops(steps []step, unseen bool) (stops []step, repeats int) {
	steps = withoutIdleReads(steps)
	total, seen := map[string]int{}, map[string]int{}
	var closing, inside, outside, reads []step
	for _, s := range steps {
		total[s.text]++
	}
	worked := false // since the last step on a lock
	for _, s := range steps {
		seen[s.text]++
		switch n := seen[s.text]; {
		case s.kind == lockStep:
			if s.held && (worked && !unseen || closing == nil && strings.HasPrefix(s.text, releaseOf)) {
				closing = []step{s}
			}
			worked = false
		case s.kind == grantStep:
			worked = false
		case n > 2 && n < total[s.text] && !strings.HasPrefix(s.text, unreadable) && !strings.HasPrefix(s.text, fileLock):
			worked = true
			repeats++
		default:
			if total[s.text] > 1 {
				s.text += fmt.Sprintf(" (%d of %d)", n, total[s.text])
			}
			switch worked = true; {
			case s.kind == readStep:
				reads = append(reads, s)
			case s.held:
				inside = append(inside, s)
			default:
				outside = append(outside, s)
			}
		}
	}
	return slices.Concat(closing, inside, outside, reads), repeats
}

// withoutIdleReads removes each read before which a stop can show nothing new: the copy has not yet
// read anything, it has no effect afterwards, or the other copy does not change what it reads.
func withoutIdleReads(steps []step) (kept []step) {
	written, last := map[string]bool{}, -1
	for i, s := range steps {
		if s.kind != effectStep && s.kind != fileStep {
			continue
		}
		last = i
		for _, name := range s.data {
			written[name] = true
		}
	}
	begun := false
	for i, s := range steps {
		changes := slices.ContainsFunc(s.data, func(name string) bool { return written[name] })
		if s.kind != readStep || begun && changes && i < last {
			kept = append(kept, s)
		}
		begun = begun || changes || s.kind == effectStep || s.kind == fileStep
	}
	return kept
}

// blindStops returns stops for effects that neither a proxy nor the trap sees, such as those in a
// container. Timed stops need a process that runs only the first copy.
func blindStops(steps []step, known *Knowledge, timed bool) (stops []step) {
	const parts = 4
	for _, s := range steps {
		if s.kind != grantStep || s.number > 1 {
			continue
		}
		for i := time.Duration(1); timed && i < parts; i++ {
			at := s
			at.kind, at.after = timedStep, known.Locks[s.text].Holds[0].Took()*i/parts
			stops = append(stops, at)
		}
		stops = append(stops, s)
	}
	return stops
}
