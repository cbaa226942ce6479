package search

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lockchaos/internal/engine/scenario"
)

// Repeat counts the runs on real servers that had to be repeated for one reason.
type Repeat struct {
	Reason string `json:"reason"` // it completes "repeated …"
	Count  int    `json:"count"`
}

// details are the parts of a reason that differ between runs, such as a port, a pid or the lines of a log.
var details = regexp.MustCompile(`[0-9.]+|(?s:\n.*)`)

// addRepeats adds each count to that of its reason. The most frequent reason comes first.
func addRepeats(all []Repeat, more ...Repeat) []Repeat {
	for _, r := range more {
		kind := details.ReplaceAllString(r.Reason, "")
		i := slices.IndexFunc(all, func(known Repeat) bool { return details.ReplaceAllString(known.Reason, "") == kind })
		if i < 0 {
			all = append(all, r)
		} else {
			all[i].Count += r.Count
		}
	}
	slices.SortStableFunc(all, func(a, b Repeat) int { return b.Count - a.Count })
	return all
}

// repeatCounter adds to Report.Repeats. A nil counter counts nothing.
type repeatCounter struct {
	mu     sync.Mutex
	report *Report
}

func (c *repeatCounter) add(reason string) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.report.Repeats = addRepeats(c.report.Repeats, Repeat{reason, 1})
}

// addAfter counts a run that follows one without a verdict. last is nil for a first run.
func (c *repeatCounter) addAfter(last *Outcome) {
	if last != nil {
		c.add("because " + cmp.Or(last.Doubt, "the lock did not repeat its earlier steps"))
	}
}

// countedRunner counts the repeats of a Runner, also for outcomes that the search drops.
type countedRunner struct {
	Runner
	repeats *repeatCounter
}

func (r countedRunner) Run(ctx context.Context, job Job) (*Outcome, error) {
	o, err := r.Runner.Run(ctx, job)
	if err == nil {
		for _, reason := range o.Repeats {
			r.repeats.add(reason)
		}
	}
	return o, err
}

func (s *search) countRepeats() {
	if s.Subject.World == scenario.Simulation {
		return
	}
	s.repeats = &repeatCounter{report: s.report}
	s.Runner = countedRunner{s.Runner, s.repeats}
	if s.Scout != nil {
		s.Scout = &Scout{s.Scout.Subject, countedRunner{s.Scout.Runner, s.repeats}}
	}
}

// A reason is frequent with this many repeats, or with one in this many schedules.
const frequent = 20

// repeatNotes counts the repeats among some schedules, and names each frequent reason.
func (r *Report) repeatNotes(schedules int) (notes []string) {
	rare := 0
	for _, repeat := range r.Repeats {
		if repeat.Count < frequent && repeat.Count*frequent < schedules {
			rare += repeat.Count
			continue
		}
		reason, _, _ := strings.Cut(repeat.Reason, "\n")
		notes = append(notes, fmt.Sprintf("Repeated %s %s.", counted(repeat.Count, "run"), strings.TrimRight(reason, ".:")))
	}
	if rare > 0 {
		notes = append(notes, "Repeated "+counted(rare, "run")+" for other reasons: see search.json.")
	}
	return notes
}
