package app

import (
	"fmt"
	"html"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/prose"
	"lockchaos/internal/text/redact"
)

// This file turns results into blocks. The terminal gets each block as soon as its runs have ended, and the page gets all.

// show prints blocks after an empty line. A broken output does not end the runs.
func show(out io.Writer, width int, blocks ...document.Block) {
	fmt.Fprintln(out)
	_ = document.Document{Blocks: blocks}.Terminal(out, document.Screen, width)
}

// list has the locks, and the keys that may be locks.
func (k *Knowledge) list(title string) document.List {
	list := lockList(title, k.List(), k.advisory, k.doubts[:min(len(k.doubts), maxListed)], maxListed)
	for _, pattern := range k.Names.Locks {
		if k.Locks[pattern] == nil {
			list.Items = append(list.Items, document.Item{Text: fmt.Sprintf("--lock '%s' matches no key that a client has set", shorten(pattern))})
		}
	}
	return list
}

// lockList says how the locks were used. It names at most some of the statements that each one protects.
func lockList(title string, locks []Lock, advisory []Advisory, doubts []Doubt, most int) document.List {
	list := document.List{Title: title}
	for _, l := range locks {
		parts := []string{l.Use.lease()}
		for _, g := range l.Guards[:min(len(l.Guards), most)] {
			parts = append(parts, fmt.Sprintf("protects %s (%d of %d)", shorten(g.Text), g.Under, g.Of))
		}
		if more := len(l.Guards) - most; more > 0 {
			parts = append(parts, "and "+plural.Count(more, "more statement"))
		}
		for _, problem := range l.Use.Problems() {
			parts = append(parts, "PROBLEM: "+problem)
		}
		list.Items = append(list.Items, document.Item{Text: fmt.Sprintf("%s has %s, %s", shorten(l.Pattern), plural.Count(l.Use.Holds, "hold"), l.Use.waits()), Parts: parts})
	}
	for _, a := range advisory {
		list.Items = append(list.Items, document.Item{Text: a.String()})
	}
	for _, d := range doubts {
		list.Items = append(list.Items, document.Item{Text: d.String()})
	}
	return list
}

func (u Use) lease() string {
	switch {
	case u.Lease == 0:
		return "This lock never expires: if its holder crashes, the lock stays taken."
	case u.Renewed > 0:
		return fmt.Sprintf("TTL %v. %d of %d holds were renewed. The longest took %v, which is %s of the TTL. At most %s of a lease passed without a renewal.",
			rounded(u.Lease), u.Renewed, u.Holds, rounded(u.Held), percent(float64(u.Held)/float64(u.Lease)), percent(u.Longest))
	}
	return fmt.Sprintf("TTL %v. Holders kept the lock for %s of the TTL (median), %s (p99), at most %s.", rounded(u.Lease), percent(u.Median), percent(u.P99), percent(u.Longest))
}

func (u Use) waits() string {
	if u.Refused == 0 {
		return "no waits"
	}
	text := plural.Either(u.Refused, "refused attempt", "refused attempts")
	if u.Waited > 0 {
		text += fmt.Sprintf(", %s of up to %v", plural.Count(u.Waited, "wait"), max(time.Millisecond, u.Wait.Round(time.Millisecond)))
	}
	return text
}

func percent(part float64) string { return fmt.Sprintf("%.0f%%", 100*part) }

func rounded(d time.Duration) time.Duration { return d.Round(10 * time.Millisecond) }

// blocks has the result of an experiment, and the answer for each lock.
func (o Outcome) blocks() []document.Block {
	result, tone := "passed", document.Good
	var list document.List
	for _, a := range o.Answers {
		if a.Verdict == NotFenced {
			result, tone = "NOT FENCED", document.Bad
		} else if tone == document.Good && (o.Failed || a.Verdict == NoAnswer || a.Verdict == Untested) {
			result, tone = "nothing proved", document.Unclear
		}
		list.Items = append(list.Items, document.Item{Text: fmt.Sprintf("%s (%s)", shorten(a.Lock), a.Verdict), Parts: append(slices.Clone(a.Evidence), a.Advice)})
	}
	if o.Failed {
		result = "FAILED: " + shorten(o.Failure)
	}
	return []document.Block{document.Paragraph{Text: fmt.Sprintf("%s: %s", o.Fault, result), Tone: tone}, list}
}

// document is the page of a saved report.
func (r *Report) document() document.Document {
	blocks := []document.Block{
		document.Paragraph{Text: r.Reach(), Style: document.Key},
		document.Code{Label: "the command ran " + plural.Count(r.Quiet, "time") + " without a fault, then with each fault", Text: program.Line(r.Command)},
		document.Paragraph{Text: "A failure counts as damage if it repeats when two owners work at once, and does not happen without a fault.", Style: document.Aside},
	}
	var evidence []document.Block
	for _, o := range r.Trials {
		blocks, evidence = append(blocks, o.blocks()...), append(evidence, o.evidence())
	}
	uses := []document.Block{lockList("", r.Locks, r.Advisory, r.Doubts, math.MaxInt)}
	for _, l := range r.Locks {
		if l.Use.Lease > 0 {
			uses = append(uses, l.longestHolds())
		}
	}
	blocks = append(blocks, document.Details{Summary: "How the locks are used", Blocks: uses})
	return document.Document{Title: r.Headline(), CSS: drawing.CSS, Blocks: append(blocks, evidence...)}
}

func (l Lock) longestHolds() document.Details {
	var holds []string
	for _, h := range l.Use.Closest {
		holds = append(holds, fmt.Sprintf("%s: %s, %s of the TTL, %s", h.Key, drawing.Time(h.Took()), percent(h.Used()), h.End))
	}
	return document.Details{Summary: "The holds of " + shorten(l.Pattern) + " that used most of the TTL", IsFolded: true, Blocks: []document.Block{
		document.List{Items: document.Items(holds...)},
		document.Code{Label: "to estimate how often this lock expires too early", Text: fmt.Sprintf("%s odds --ttl %v --rate 1/s --work %s", program.Name(), l.Use.Lease, l.Times)},
	}}
}

const pictureLegend = "The picture shows the lock of this kind with the most stale writes. The workers (w1, w2) are the owners of the lock. " +
	"The lane of the data has each write that the lock protects."

// evidence has the files of an experiment, and a picture for each lock that it has harmed.
func (o Outcome) evidence() document.Details {
	var blocks []document.Block
	for _, a := range o.Answers {
		if a.timeline == nil {
			continue
		}
		blocks = append(blocks, document.Paragraph{Text: a.Lock}, drawing.Story(a.timeline, pictureLegend+" The history is in "+a.History+"."))
	}
	if o.Failed {
		blocks = append(blocks, document.Paragraph{Text: "The output of the command is in " + o.Output + "."})
	}
	return document.Details{Summary: "The experiment " + string(o.Fault), Blocks: blocks}
}

func (s Stop) String() string {
	result, note := s.Result, ""
	if result == verdict.Damage {
		result = strings.ToUpper(result)
	}
	if s.Note != "" {
		note = " (" + s.Note + ")"
	}
	return fmt.Sprintf("%-11s %s%s", result, shorten(s.At), note)
}

// differences has at most some of the values that no serial order gives. fit may shorten each text.
func (s Stop) differences(most int, fit func(string) string) document.Table {
	var rows []document.Row
	for _, d := range s.Differences[:min(len(s.Differences), most)] {
		rows = append(rows, document.Row{Label: fit(d.What), Cells: []document.Cell{{Text: fit(d.Serial)}, {Text: fit(d.Overlapped), Tone: document.Bad}}})
	}
	if more := len(s.Differences) - most; more > 0 {
		rows[most-1].Label += fmt.Sprintf(" (%d more values are on the page)", more)
	}
	right, disturbed := "one after the other", "overlapped"
	if s.Runs > 0 {
		right, disturbed = plural.Word(s.Runs, "one run", "two runs in sequence"), "with "+string(s.Fault)
	}
	return document.Table{Corner: "value", Columns: []document.Column{{Name: right}, {Name: disturbed}}, Groups: [][]document.Row{rows}, HasProse: true}
}

// remarks has what the comparison leaves out.
func (c *Comparison) remarks() document.List {
	list := document.List{Title: "Notes", Items: document.Items(c.Notes...)}
	if len(c.Varying) > 0 {
		list.Items = append(list.Items, document.Item{Text: "not compared, because serial runs differ: " + strings.Join(c.Varying, ", ")})
	}
	return list
}

var methods = map[verdict.Experiment]string{
	verdict.Overlap: "overlap: two copies ran one after the other, and then overlapped: the first stopped, the second ran, and the first went on. " +
		"Where both copies were stopped, the second stopped before the same write, and resumed last. " +
		"When the first copy stopped, chaos expired each lease that it had found in Redis.",
	verdict.LostReply: "lost-reply: one copy ran. The server executed a write or a request, and the connection broke before the reply. " +
		"A job that failed and left other data than one run or none ran again, without the locks of the first run.",
	verdict.Kill: "kill: the job or its server was killed just after a write or a request. chaos expired its locks in Redis, and the job ran again.",
}

// CallLine returns the redacted call as a user would type it.
func (c *Comparison) CallLine() string {
	call := redact.Call(c.Call)
	words := []string{"chaos"}
	for i, arg := range call {
		switch flag, value, hasValue := strings.Cut(arg, "="); {
		case arg == "--":
			return strings.Join(append(words, program.Line(call[i:])), " ")
		case arg == "--twice=true":
			words = append(words, flag)
		case hasValue:
			words = append(words, program.Quote(flag), program.Quote(value))
		default:
			words = append(words, program.Quote(arg))
		}
	}
	return strings.Join(words, " ")
}

// origin says how the test was called, and at which commit.
func (c *Comparison) origin() []document.Block {
	if c.Call == nil {
		return []document.Block{document.Code{Label: "the command", Text: program.Line(c.Command)}}
	}
	commit := "The test ran outside a Git repository."
	if c.Commit != "" {
		commit = "The test ran at the commit " + c.Commit + map[bool]string{false: ".", true: ", with uncommitted changes."}[c.Dirty]
	}
	return []document.Block{
		document.Code{Label: "the test", Text: c.CallLine()},
		document.Paragraph{Text: commit + " Its environment variables were not recorded.", Style: document.Aside},
	}
}

// document is the page of a comparison.
func (c *Comparison) document() document.Document {
	tone := map[Verdict]document.Tone{Damage: document.Bad, NoDamage: document.Good, NoAnswer: document.Unclear}[c.Verdict]
	blocks := append([]document.Block{document.Paragraph{Text: c.Conclusion(), Tone: tone}}, c.origin()...)
	stops := document.List{IsNumbered: true}
	for _, s := range c.Stops {
		step := fmt.Sprintf("%s, %s", s.Fault, s.At)
		stops.Items = append(stops.Items, document.Item{Text: s.Result + ": " + step, Parts: lists.NonZero(s.Note)})
		if len(s.Differences) > 0 {
			blocks = append(blocks, document.Details{Summary: prose.Capital(s.Result) + ": " + step, Blocks: []document.Block{s.differences(math.MaxInt, strings.TrimSpace), s.outputs()}})
		}
	}
	how := document.Paragraphs(document.Aside, lists.Map(c.Faults, func(e verdict.Experiment) string { return methods[e] })...)
	return document.Document{Title: "A job under faults: " + string(c.Verdict), Blocks: append(blocks,
		document.Details{From: document.Full, Summary: "Steps", Blocks: append([]document.Block{stops}, how...)},
		document.Details{From: document.Full, Summary: "What was observed", Blocks: []document.Block{
			document.Paragraph{Text: "Compared: " + strings.Join(c.Observed, ", ") + "."},
			document.List{Title: "Not compared, because they count as reads", Items: document.Items(c.Reads...)},
			lockList("Locks", c.Locks, c.Advisory, c.Doubts, math.MaxInt), c.remarks(),
		}},
	)}
}

// outputs has the last lines of both copies.
func (s Stop) outputs() (f document.Figure) {
	for i, text := range s.Outputs {
		if text != "" {
			f.Pictures = append(f.Pictures, document.Picture{Title: fmt.Sprintf("Output of copy %d", i+1), SVG: "<pre>" + html.EscapeString(text) + "</pre>"})
		}
	}
	return f
}
