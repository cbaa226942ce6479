package report

import (
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/report/sequence"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
)

// Search returns the search that all runs come from, or nil.
func (d *Digest) Search() *results.Search {
	var s *results.Search
	for _, t := range d.Runs {
		if t.Manifest == nil || t.Manifest.Search == nil || t.Verdict == nil || !t.Manifest.Started.Equal(d.Runs[0].Manifest.Started) {
			return nil
		}
		s = t.Manifest.Search
	}
	return s
}

// found returns the finding for which a search has saved the run, or nil.
func (t *RunSummary) found() *checker.Finding {
	if t.Verdict == nil || t.Manifest == nil || t.Manifest.Search == nil {
		return nil
	}
	s, faults := t.Manifest.Search, t.Verdict.LibraryFaults()
	faults = slices.DeleteFunc(faults, func(f checker.Finding) bool { return f.Kind() != s.Finding })
	if len(faults) == 0 {
		return nil
	}
	return &faults[max(0, slices.IndexFunc(faults, func(f checker.Finding) bool { return s.Cause != nil && f.At == s.Cause.At }))]
}

// cause returns the cause for which a search has saved the run. It is empty for any other run.
func (t *RunSummary) cause() results.Cause {
	if t.Manifest == nil || t.Manifest.Search == nil || t.Manifest.Search.Cause == nil {
		return results.Cause{}
	}
	return *t.Manifest.Search.Cause
}

// Broken describes the fault that a run of a search shows. It is "" if there is none.
func (t *RunSummary) Broken() string {
	f := t.found()
	if f == nil {
		return ""
	}
	mark := "VIOLATED"
	if t.cause().Accepted {
		mark = "ACCEPTED"
	}
	how := "without an injected fault"
	if n := t.Manifest.Search.Deviations; n > 0 {
		how = "with " + count(n, "fault")
	}
	return fmt.Sprintf("%s %s (%s): %s.", mark, how, f.Kind(), clean.Line(f.Words, maxWords))
}

// CauseLines names the cause of a run of a search, and says what is known about it.
func (t *RunSummary) CauseLines() (lines []string) {
	c := t.cause()
	if c.Name == "" {
		return nil
	}
	lines = append(lines, "cause: "+causeWords(c))
	if c.Bug != "" {
		lines = append(lines, clean.Line("bug: "+c.Known.Title(c.Bug), maxWords))
	}
	if k := c.Known; k != nil {
		lines = append(lines, clean.Line(fmt.Sprintf("known: %s, %s. %s", k.Label(), k.Summary, k.Address), maxWords))
	}
	if c.Calls != "" {
		lines = append(lines, clean.Line("generated test program: "+c.Calls, maxWords))
	}
	return lines
}

func causeWords(c results.Cause) string {
	if c.Harm == "" {
		return clean.Line(c.Name, maxWords)
	}
	return clean.Line(fmt.Sprintf("%s, %s, in %s", c.Name, c.Harm, count(c.Count, "test case")), maxWords)
}

// Sequence lists the commands of a history, as the report of a search does. found may be nil.
func Sequence(h *history.History, found *checker.Finding) string {
	return sequence.Text(sequence.Of(h, found))
}

// Steps returns the commands of a run of a search, up to its fault. It returns nil for other runs.
func (t *RunSummary) Steps() []sequence.Step {
	if t.Manifest == nil || t.Manifest.Search == nil {
		return nil
	}
	h, err := t.History()
	if err != nil {
		return nil
	}
	return sequence.Marked(h, t.foundWithHarm(h), t.wrongStep(h))
}

// foundWithHarm is like found. Its evidence also has the event that shows the harm.
func (t *RunSummary) foundWithHarm(h *history.History) *checker.Finding {
	f, harm := t.found(), t.cause().HarmEvent
	if f == nil || harm <= 0 || harm > int64(len(h.Events)) {
		return f
	}
	longer := *f
	longer.Events = append(slices.Clip(f.Events), harm)
	return &longer
}

// wrongStep returns the event of the command that broke the contract, or else that of a false answer, or 0.
func (t *RunSummary) wrongStep(h *history.History) int64 {
	if step := t.cause().Step; step > 0 && step <= int64(len(h.Events)) { // the manifest may come from a stranger
		return step
	}
	f := t.found()
	isFalseAnswer := f != nil && (f.ID == checker.NoGrant || f.ID == checker.FalseLease)
	if isFalseAnswer && len(f.Events) > 0 {
		return min(slices.Max(f.Events), int64(len(h.Events)))
	}
	return 0
}

// bug returns the bug that a run of a search shows, or nil.
func (t *RunSummary) bug() *results.Bug {
	if t.cause().Bug == "" {
		return nil
	}
	all := t.Manifest.Search.Bugs
	if i := slices.IndexFunc(all, func(b results.Bug) bool { return b.Name == t.cause().Bug }); i >= 0 {
		return &all[i]
	}
	return nil
}

// byBug returns the runs, with one for all causes of a bug.
func (d *Digest) byBug() []*RunSummary {
	return slices.DeleteFunc(slices.Clone(d.Runs), func(t *RunSummary) bool {
		b := t.bug()
		return b != nil && d.runOf(*b) != nil && d.runOf(*b) != t
	})
}

// bugLines say what a bug is, what it takes, and what to do.
func bugLines(b *results.Bug) []string {
	if b == nil {
		return nil
	}
	lines := []string{b.Title() + ": " + b.Harm + ". " + b.Summary + codeOf(*b), "Trigger: " + b.Takes + "."}
	if b.Remedy != "" {
		lines = append(lines, "To do: "+b.Remedy)
	}
	for i := range lines {
		lines[i] = clean.Line(lines[i], maxWords)
	}
	return lines
}

// runOf returns the run that shows a bug best, or nil.
func (d *Digest) runOf(b results.Bug) *RunSummary {
	return lists.Find(d.Runs, func(t *RunSummary) bool { return t.Scenario == b.Run })
}

// codeOf names the place of a bug in the user's code, if that is known.
func codeOf(b results.Bug) string {
	switch {
	case b.File == "":
		return ""
	case b.Function == "":
		return fmt.Sprintf(" See %s:%d.", b.File, b.Line)
	}
	return fmt.Sprintf(" See %s:%d, in the function %s.", b.File, b.Line, b.Function)
}

// BriefSteps returns the calls and faults of a run of a search that lead to its bug, in at most most steps.
func (t *RunSummary) BriefSteps(most int) []sequence.Step {
	h, err := t.History()
	if f := t.found(); err == nil && f != nil && len(f.Events) > 0 {
		return sequence.Brief(h, t.foundWithHarm(h), t.wrongStep(h), most)
	}
	return nil
}
