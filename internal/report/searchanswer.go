package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/sequence"
	"lockchaos/internal/text/clean"
)

// answerLines is the room for the answer of a search. Two more lines name its files.
const answerLines = 38

// The bounds of the short trace.
const shortestTrace, longestTrace = 7, 14

// searchAnswer is the first screen of a search: what happens, what it takes, and what to do.
type searchAnswer struct {
	*Digest
	width                  int
	bugs, limits, accepted []results.Bug
}

func newSearchAnswer(d *Digest, width int) searchAnswer {
	a := searchAnswer{Digest: d, width: screenWidth(width)}
	for _, b := range d.Search().Bugs {
		switch {
		case b.Accepted:
			a.accepted = append(a.accepted, b)
		case b.Known.IsLimit():
			a.limits = append(a.limits, b)
		default:
			a.bugs = append(a.bugs, b)
		}
	}
	return a
}

// SearchHeadline names the lock of a search and counts its bugs. It is "" for a search of d22906e1.
func (d *Digest) SearchHeadline() string {
	a, s := newSearchAnswer(d, 0), d.Search()
	if s.Title == "" {
		return ""
	}
	counts := []string{count(len(a.bugs), "bug")}
	switch {
	case d.Missing != "" && a.bugs == nil:
		counts[0] = "INCONCLUSIVE"
	case d.Missing != "":
		counts[0] += " so far"
	case a.bugs == nil && a.accepted != nil:
		counts[0] = "no new bug"
	case a.bugs == nil:
		counts[0] = "no bug found"
	}
	if a.limits != nil {
		counts = append(counts, count(len(a.limits), "documented limit"))
	}
	if a.accepted != nil {
		counts = append(counts, fmt.Sprint(len(a.accepted), " accepted"))
	}
	return clean.Line(s.Title, maxWords) + ": " + strings.Join(counts, ", ") + "."
}

// RunOf returns the run that shows a bug best, or nil.
func (d *Digest) RunOf(b results.Bug) *RunSummary {
	if i := slices.IndexFunc(d.Runs, func(t *RunSummary) bool { return t.Scenario == b.Run }); i >= 0 {
		return d.Runs[i]
	}
	return nil
}

// text says less about the later bugs until all fits.
func (a searchAnswer) text() string {
	n := len(a.bugs) + len(a.limits)
	head, tail := a.head(), a.reach()
	var entries string
	room := 0
	for cuts := 0; cuts <= 3*n; cuts++ {
		entries = a.entries(cuts)
		room = answerLines - strings.Count(head+entries+tail, "\n") - 4 // the trace has a heading, a command, and two empty lines
		if room >= shortestTrace {
			break
		}
	}
	return clean.Text(head + entries + a.trace(min(room, longestTrace)) + tail)
}

func (a searchAnswer) head() string {
	text := a.wrap(a.SearchHeadline())
	for _, line := range a.ElectionLines() {
		text += a.wrap(line)
	}
	return text
}

func (a searchAnswer) wrap(text string) string { return hanging(a.width, "", 2, text) }

// entries lists the bugs and the limits. Each cut shortens one entry, from the last on. An entry that has had three
// is only named.
func (a searchAnswer) entries(cuts int) (text string) {
	all := slices.Concat(a.bugs, a.limits)
	var named []string
	for i, b := range all {
		level := (cuts + i) / len(all)
		if level >= 3 && i > 0 {
			named = append(named, b.Name)
			continue
		}
		if level == 0 || i == 0 {
			text += "\n"
		}
		text += a.entry(fmt.Sprintf("%d. ", i+1), b, level)
	}
	if named != nil {
		const mostChars = 400
		text += a.wrap(clean.Line(fmt.Sprintf("… and %d more in the report: %s.", len(named), strings.Join(named, ", ")), mostChars))
	}
	return text
}

func (a searchAnswer) entry(head string, b results.Bug, cuts int) string {
	name := b.Name
	if b.Known.IsLimit() {
		name = "A documented limit, " + name
	}
	line := func(head, text string) string { return hanging(a.width, head, 3, clean.Line(text, maxWords)) }
	toDo := ""
	if b.Remedy != "" {
		toDo = line("   ", "To do: "+b.Remedy)
	}
	switch cuts {
	case 0:
		return line(head, name+": "+b.Harm+". "+b.Summary+codeOf(b)+knownAs(b)) + line("   ", "Trigger: "+b.Takes+".") + toDo
	case 1:
		return line(head, name+": "+b.Harm+". "+b.Summary+codeOf(b)+" Trigger: "+b.Takes+".") + toDo
	}
	return line(head, name+": "+b.Harm+"."+codeOf(b)+" Trigger: "+b.Takes+".") + toDo // half of a fix can do harm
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

func knownAs(b results.Bug) string {
	if b.Known == nil {
		return ""
	}
	if b.Known.Condition != "" {
		return " Known as " + b.Known.Name + ". It occurs only if " + b.Known.Condition + "."
	}
	return " Known as " + b.Known.Name + "."
}

// trace shows how the worst bug happens.
func (a searchAnswer) trace(room int) string {
	all := slices.Concat(a.bugs, a.limits)
	if len(all) == 0 || a.RunOf(all[0]) == nil {
		return ""
	}
	t := a.RunOf(all[0])
	return "\nHow bug 1 happens (-v and the report show every step):\n" + sequence.Text(t.BriefSteps(max(room, 3))) + "repeat: " + t.Repeat + "\n\n"
}

// Confirmed writes the bugs of a search that goes on, each with its short trace.
func Confirmed(w io.Writer, d *Digest, width int) error {
	a, text := newSearchAnswer(d, width), ""
	for _, b := range d.Search().Bugs {
		text += a.entry("Confirmed: ", b, 0) + sequence.Text(a.RunOf(b).BriefSteps(longestTrace)) + "\n"
	}
	_, err := io.WriteString(w, clean.Text(text))
	return err
}

// reach says what was tried, with as many notes as fit.
func (a searchAnswer) reach() string {
	const mostLines = 7
	text, notes := a.wrap(a.Search().Answer), a.SearchNotes()
	room := answerLines - 2
	if len(a.bugs)+len(a.limits) > 0 {
		room = mostLines
	}
	for i, note := range notes {
		if strings.Count(text+a.wrap(note), "\n") >= room {
			return text + "-v shows " + count(len(notes)-i, "more note") + ".\n"
		}
		text += a.wrap(note)
	}
	return text
}

// BriefSteps returns the calls and faults of a run of a search that lead to its bug, in at most most steps.
func (t *RunSummary) BriefSteps(most int) []sequence.Step {
	h, err := t.History()
	if f := t.found(); err == nil && f != nil && len(f.Events) > 0 {
		return sequence.Brief(h, t.foundWithHarm(h), t.wrongStep(h), most)
	}
	return nil
}
