package answer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/checker/oracle"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
)

// This file writes the evidence for the table. For a cell, it shows one try from the saved run.

// witness collects the evidence about one lock.
type witness struct {
	table
	lock *tally.Lock
	dir  string
	// open has the run that was read last. A long run takes much memory.
	open    *tally.Record
	openRun string
}

// evidence has a section for each cell, in the order of the table. Without the runs, it has what the result itself keeps.
func (t table) evidence(dir string) []document.Block {
	lines := t.wholeLines()
	sections := map[string]document.Details{}
	var mu sync.Mutex
	_ = concurrent.Each(t.locks, func(l *tally.Lock) error { // a missing run is no error
		w, column := &witness{table: t, lock: l, dir: dir}, slices.Index(t.locks, l)
		for _, x := range lines {
			c := x.Cells[column]
			section := document.Details{ID: t.idOf(column, c), Summary: fmt.Sprintf("%s, %s: %s", l.Name, x.Label, joined(c.Text, c.Count)), IsFolded: true, Blocks: w.blocksOf(c)}
			mu.Lock()
			if _, isKnown := sections[section.ID]; !isKnown {
				sections[section.ID] = section
			}
			mu.Unlock()
		}
		return nil
	})
	all := aside("Each cell of the table links to its section here. w1, w2, … are workers, n1, n2, … servers, and s1, s2, … Sentinels.")
	for _, x := range lines {
		for column, c := range x.Cells {
			all = append(all, sections[t.idOf(column, c)])
			delete(sections, t.idOf(column, c))
		}
	}
	for _, l := range t.locks {
		all = append(all, (&witness{table: t, lock: l, dir: dir}).ofMistakes()...)
	}
	return all
}

// ofMistakes returns one section of evidence for each bug found in the client.
func (w *witness) ofMistakes() (all []document.Block) {
	for _, m := range w.lock.Mistakes() {
		saved := w.lock.Evidence(m.Name)
		story := document.Paragraphs(document.Usual, cmp.Or(saved.Story, m.Words+"."))
		replay := w.replay(cmp.Or(saved.File, saved.Run, m.Run))
		all = append(all, document.Details{Summary: w.lock.Name + ", the bug " + m.Name, IsFolded: true, Blocks: slices.Concat(story, replay, w.repeat(nil))})
	}
	return all
}

// replay returns the command for a run or a failure file. Like each other command of the page, it works in the folder
// in which chaos was called. A path that leaves the result gets none.
func (w *witness) replay(run string) []document.Block {
	if w.dir == "" || !filepath.IsLocal(run) {
		return nil
	}
	return one(document.Code{Label: "replay this run", Text: w.program() + " replay " + program.Quote(filepath.Join(w.dir, run))})
}

func (w *witness) blocksOf(c cell) []document.Block {
	switch k := c.kind; {
	case c.row != nil:
		return w.ofGuard(c.row)
	case k == nil:
		return nil
	case w.lock.ExampleOf(k) != nil:
		return slices.Concat(w.told(w.onTries(k), w.ofIncident(w.lock.ExampleOf(k))), w.repeat(k))
	case len(w.lock.Cell(k)) > 0:
		return slices.Concat(w.told(w.onTries(k), w.ofTry(decidingTry(w.lock.Cell(k)))), w.repeat(k))
	case w.r.HasTries() && slices.Contains(w.r.Kinds(), k):
		return append(document.Paragraphs(document.Usual, "No try counts: "+w.lock.Cell(k).Explain()+"."), w.repeat(k)...)
	}
	return document.Paragraphs(document.Usual, "No run of this lock had such an incident. That is no proof that it cannot happen.")
}

// onTries describes a kind, and says what became of the tries that its cell does not show.
func (w *witness) onTries(k *plan.Kind) string {
	tries, words := w.lock.Cell(k), k.About
	if worst := tries.Worst(); worst != tally.Untested {
		counted := tries.Deciding(worst)
		if milder := counted.N() - counted.With(worst).N() - counted.With(tally.Untested).N(); milder > 0 {
			words += fmt.Sprintf(" %d of %d tries had a milder outcome.", milder, counted.N())
		}
		if n := tries.With(tally.Untested).N(); n > 0 {
			words += fmt.Sprintf(" %s no evidence: %s.", plural.Either(n, "try gives", "tries give"), tries.Explain())
		}
	}
	return words
}

// decidingTry returns the try that gives a cell its words. For "held", that is one which looked for a second holder.
func decidingTry(tries tally.Cell) tally.Tries {
	worst := tries.Worst()
	candidates := []tally.Cell{tries.Deciding(worst).With(worst), tries}
	if worst == tally.Held {
		candidates = slices.Insert(candidates, 0, tries.With(worst).Where(tally.Try.SeeksTwoHolders))
	}
	return candidates[slices.IndexFunc(candidates, func(c tally.Cell) bool { return len(c) > 0 })].WorstTries()
}

func (w *witness) record(run string) *tally.Record {
	if run != w.openRun {
		w.open, w.openRun = w.r.Open(w.dir, run), run
	}
	return w.open
}

func (w *witness) ofIncident(x *tally.Incident) *tally.Exhibit {
	if e := w.record(x.Run).Incident(x.Kind, x.At); e != nil {
		return e
	}
	return &tally.Exhibit{Story: x.Story, Timeline: x.Timeline}
}

// ofTry takes the numbers from the result, so that they are those of the table.
func (w *witness) ofTry(tries tally.Tries) *tally.Exhibit {
	e := w.record(tries.Run).Try(tries.Try)
	if e == nil {
		e = new(tally.Exhibit)
	}
	try := tally.Cell{tries}
	switch {
	case tries.Outcome == tally.Untested:
		e.Story = joined(e.Story, "This try does not count: "+try.Explain()+".")
	case tries.StuckFence:
		e.Story = joined(e.Story, "The new tokens were then too low, so the fence refused every worker.")
	case tries.Work == tally.Down:
		e.Story = joined(e.Story, "The work was down for "+duration.Seconds(tries.Longest)+", and did not recover by itself.")
	case tries.Work != tally.Untested:
		e.Story = joined(e.Story, "The work "+w.whatTheWorkDid(try)+".")
	}
	return e
}

// ofGuard shows the first wrong write. Without one, it shows a stuck fence, or else two holders that did no harm.
func (w *witness) ofGuard(row *tally.Row) []document.Block {
	answer := map[string]string{oracle.AnswerOK: "found them linearizable", oracle.AnswerIllegal: "found that they are not linearizable"}[row.Data]
	if answer == "" {
		answer = "gave no answer"
	}
	about := fmt.Sprintf("%d of %d writes were wrong. Porcupine checked the reads and writes, and %s.", row.WrongWrites, row.Added, answer)
	if row.Guarded {
		about += fmt.Sprintf(" The guard refused %d reads and writes.", row.Refused)
	}
	harmful := slices.IndexFunc(row.Examples, func(x tally.Incident) bool { return x.Lost > 0 })
	refused := slices.IndexFunc(row.Examples, func(x tally.Incident) bool { return x.Timeline.Refused != nil })
	e := new(tally.Exhibit)
	switch stuck := row.StuckFences(); {
	case harmful >= 0:
		e = w.ofIncident(&row.Examples[harmful])
	case len(stuck) > 0:
		e = w.ofTry(stuck[0])
	case len(row.Examples) > 0:
		e = w.ofIncident(&row.Examples[max(0, refused)])
	}
	return slices.Concat(w.told(about, e), w.repeat(nil))
}

// told has the story of an exhibit, its picture, and its faults.
func (w *witness) told(about string, e *tally.Exhibit) []document.Block {
	run := w.replay(e.Run)
	if e.Story != "" && e.Run == "" {
		run = aside("The saved runs lack this try, so the page has only what the result keeps of it.")
	}
	return append([]document.Block{
		document.Paragraph{Text: about, Style: document.Aside},
		document.Paragraph{Text: e.Story},
		timeline(w.r, e),
		document.Paragraph{Text: onClash(e)},
		document.List{Title: "How the fault was made and proved:", Items: document.Items(e.Faults...), Style: document.Aside},
	}, run...)
}

// onClash says what Porcupine has found for two holders, or returns "".
func onClash(e *tally.Exhibit) string {
	calls := slices.SortedStableFunc(slices.Values(e.Calls), func(a, b oracle.HolderCall) int { return cmp.Compare(a.To, b.To) })
	i := slices.IndexFunc(calls, func(c oracle.HolderCall) bool { return c.Step == 0 })
	if i < 0 {
		return ""
	}
	var others []string
	for _, c := range calls {
		if c.Locks && c.Worker != calls[i].Worker {
			others = append(others, c.Worker)
		}
	}
	hold := "A worker unlocks when it releases the lock, or when its lease ends."
	if e.Property == oracle.PropertyWork {
		hold = "A worker unlocks when its last read or write has reached the data, even after its lease."
	}
	return fmt.Sprintf("Porcupine found no legal order of the holders' calls: %s locks at %s, before %s unlocks. %s",
		calls[i].Worker, duration.Exact(calls[i].At.Round(time.Millisecond)), plural.List(others, "or"), hold)
}

// program is the name under which the user has called chaos.
func (t table) program() string {
	name, _, _ := strings.Cut(t.r.Command, " hammer")
	return name
}

// widerFlags matches the flags that one fault replaces. A fault of the holder has no year, and would refuse those of the year.
var widerFlags = lazy.Compile(` --(faults|assume|budget) ('[^']*'|\S+)`)

// repeat narrows the command to the lock, if that is a default one, and to a staged fault. k may be nil.
func (w *witness) repeat(k *plan.Kind) []document.Block {
	command := w.r.Command
	hasOwnLocks := strings.Contains(command, " --lock") || strings.Contains(command, " --nodes") || w.r.Staging != nil
	if !hasOwnLocks {
		command += " --locks " + program.Quote(w.lock.Series)
	}
	if k != nil && slices.Contains(w.r.Settings.Faults, k.Name) {
		command = widerFlags.ReplaceAllString(command, "") + " --faults " + k.Name
	}
	return one(document.Code{Label: "repeat", Text: command})
}
