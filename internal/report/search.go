package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/report/sequence"
	"lockchaos/internal/text/clean"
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

// SearchNotes returns the notes of the search. The first says why it is incomplete, unless its answer does.
func (d *Digest) SearchNotes() []string {
	s := d.Search()
	if d.Missing == "" || d.Missing == s.Answer {
		return s.Notes
	}
	return append([]string{"INCONCLUSIVE: " + clean.Line(d.Missing, maxWords) + "."}, s.Notes...)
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
	mark := "BROKEN"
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
		lines = append(lines, clean.Line("bug: "+c.Bug, maxWords))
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
		return b != nil && d.RunOf(*b) != nil && d.RunOf(*b) != t
	})
}

// bugLines say what a bug is, what it takes, and what to do.
func bugLines(b *results.Bug) []string {
	if b == nil {
		return nil
	}
	lines := []string{b.Name + ": " + b.Harm + ". " + b.Summary + codeOf(*b), "Trigger: " + b.Takes + "."}
	if b.Remedy != "" {
		lines = append(lines, "To do: "+b.Remedy)
	}
	for i := range lines {
		lines[i] = clean.Line(lines[i], maxWords)
	}
	return lines
}

// Causes writes the answer of a search with the whole trace of each cause.
func Causes(w io.Writer, d *Digest, width int) error {
	a := newSearchAnswer(d, width)
	_, err := io.WriteString(w, clean.Text(a.head()+a.entries(0)+"\n")+searchText(d, width, true))
	return err
}

// briefSearch returns the first screen of a search. Only a whole one has all its bugs to show.
func briefSearch(d *Digest, width int) string {
	isMissing := func(b results.Bug) bool { return d.RunOf(b) == nil }
	if s := d.Search(); s.Title == "" || slices.ContainsFunc(s.Bugs, isMissing) {
		bugs := bugsOfRuns(d, width)
		return bugs + searchText(d, width, bugs == "")
	}
	return newSearchAnswer(d, width).text()
}

// screenWidth returns the width at which to wrap a text. width is that of the terminal, or 0 if it is unknown.
func screenWidth(width int) int { return min(cmp.Or(width, briefWidth), briefWidth) }

// bugsOfRuns says what triggers the bug of each run in d, and how to fix it.
func bugsOfRuns(d *Digest, width int) (text string) {
	for _, t := range d.byBug() {
		if t.bug() == nil || t.cause().Accepted {
			continue
		}
		for _, line := range bugLines(t.bug()) {
			text += hanging(screenWidth(width), "", 2, line)
		}
		text += "\n"
	}
	return text
}

// searchText shows the steps of each bug, and says how far the search went. withCauses adds our names for each run.
func searchText(d *Digest, width int, withCauses bool) string {
	wide, text := screenWidth(width), ""
	for _, t := range d.Runs {
		broken := t.Broken()
		if broken == "" || t.cause().Accepted { // the notes name the accepted causes
			continue
		}
		if text != "" {
			broken = "Also " + broken
		}
		text += hanging(wide, "", 2, broken)
		for _, line := range t.CauseLines() {
			if withCauses || strings.HasPrefix(line, "known: ") {
				text += hanging(wide, "", 2, line)
			}
		}
		text += sequence.Text(t.Steps()) + "repeat: " + t.Repeat + "\n"
		text += "to check a fix: " + t.Repeat + " --lock YOUR_FIXED_LOCK\n"
		if only := t.cause().Only; only != "" && withCauses {
			text += "to search only this case again: add --only " + clean.Line(only, maxWords) + " to explore\n"
		}
		text += "\n"
	}
	for _, line := range append([]string{d.Search().Answer}, d.SearchNotes()...) {
		text += hanging(wide, "", 2, line)
	}
	return clean.Text(text)
}

// searchMarkdown writes the answer of a search, and a line for each fault. steps adds their commands.
func searchMarkdown(w io.Writer, d *Digest, steps bool) error {
	const most = 8 // a comment has at most ten lines
	text := md(d.Search().Answer) + " " + md(strings.Join(append(d.ElectionLines(), d.SearchNotes()...), " ")) + "\n"
	if headline := d.SearchHeadline(); headline != "" {
		text = "**" + md(headline) + "** " + text
	}
	runs := d.byBug()
	if !steps {
		runs = runs[:min(len(runs), most)]
	}
	for _, t := range runs {
		switch broken := t.Broken(); {
		case broken == "":
		case steps:
			block := clean.Text(strings.Join(slices.Concat(bugLines(t.bug()), t.CauseLines(), []string{""}), "\n") + sequence.Text(t.Steps()) + "repeat: " + t.Repeat)
			if b := t.bug(); b != nil {
				text += "\n## " + md(b.Name) + "\n"
			}
			text += "\n" + md(broken) + "\n\n    " + strings.ReplaceAll(block, "\n", "\n    ") + "\n"
		case t.bug() != nil:
			text += "- " + md(strings.Join(bugLines(t.bug()), " ")) + "\n"
		default:
			text += "- " + md(strings.TrimSpace(broken+" "+causeWords(t.cause()))) + "\n"
		}
	}
	_, err := io.WriteString(w, text)
	return err
}

// Status shows the progress of a search. On a terminal it redraws one line. Otherwise it writes a line
// every ten seconds.
type Status struct {
	w     io.Writer
	live  bool
	width int
	shown time.Time
}

// NewStatus returns a Status. live is set if w is a terminal of this width.
func NewStatus(w io.Writer, live bool, width int) *Status { return &Status{w, live, width, time.Now()} }

// Show calls line and shows its result, if it is time for that.
func (s *Status) Show(line func() string) {
	switch since := time.Since(s.shown); {
	case s.live && since > 100*time.Millisecond:
		redraw(s.w, clean.Line(line(), s.width-2))
	case since > 10*time.Second:
		fmt.Fprintln(s.w, line())
	default:
		return
	}
	s.shown = time.Now()
}

// Clear removes the line from a terminal.
func (s *Status) Clear() {
	if s.live {
		redraw(s.w, "")
	}
}
