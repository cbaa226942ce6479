package answer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/chain"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
)

// This file writes the evidence for the table. For a cell, it shows one saved try or incident.

// witness words the evidence about one lock. dir is the folder of the result, or "".
type witness struct {
	table
	lock *tally.Lock
	dir  string
}

// evidence has a section for each cell, in the order of the table.
func (t table) evidence(dir string) []document.Block {
	all := aside("Each cell of the table links to its section here. w1, w2, … are workers, n1, n2, … servers, and s1, s2, … Sentinels.")
	isKnown := map[string]bool{}
	add := func(l *tally.Lock, label string, c cell) {
		column := slices.IndexFunc(t.locks, func(other *tally.Lock) bool { return other.Name == l.Name })
		if id := t.idOf(column, c); !isKnown[id] {
			summary := fmt.Sprintf("%s, %s: %s", l.Name, label, c.Text)
			all, isKnown[id] = append(all, document.Details{ID: id, Summary: summary, IsFolded: true, Blocks: witness{t, l, dir}.blocksOf(c)}), true
		}
	}
	for _, x := range t.wholeLines() {
		for column, c := range x.Cells {
			add(t.locks[column], x.Label, c)
		}
	}
	t.databaseCells(add)
	return append(all, t.bugs(dir, true)...)
}

func seeksTwoHolders(x tally.Trial) bool { return x.SeeksTwoHolders() && x.Outcome != trial.Untested }

// tries counts the staged faults that gave each lock to two workers.
func (t table) tries() []document.Block {
	var lines []line
	for _, k := range t.r.Kinds() {
		lines = append(lines, t.line(0, k.Noun, func(l *tally.Lock) cell {
			if !l.Applies(k) {
				return cell{Text: notApplicable}
			}
			tries := l.Cell(k).Where(seeksTwoHolders)
			if len(tries) == 0 {
				return cell{Text: "no such trial"}
			}
			return cell{Text: fmt.Sprintf("%d of %d", tries.With(trial.Broke).N(), tries.N())}
		}))
	}
	if lines == nil {
		return nil
	}
	return append(one(t.grid("Trials with two holders", lines)),
		aside("Do not rank locks by these counts, or read them as production rates: each scripted fault is injected at the worst moment that we know.")...)
}

// bugs has a section for each bug of a client that the test accepts, or for each other one.
func (t table) bugs(dir string, isAccepted bool) (all []document.Block) {
	for _, l := range t.locks {
		for _, m := range l.Bugs() {
			if t.r.Accepts(m) != isAccepted {
				continue
			}
			w, saved := witness{t, l, dir}, l.Evidence(m.Name)
			e, about := cmp.Or(m.Exhibit, &evidence.Exhibit{Story: m.Words + "."}), ""
			if saved.Shrunk != nil && saved.Fewest != nil {
				e, about = saved.Shrunk, "chaos has shrunk the round to "+plural.Count(*saved.Fewest, "fault")+", and the bug is still there."
			}
			if e.Steps() != nil {
				about = joined(e.Story, about)
			}
			blocks := w.told(about, *e, cmp.Or(saved.File, saved.Run, m.Run))
			all = append(all, document.Details{Summary: l.Name + ", the bug " + m.Title(), IsFolded: isAccepted, Class: "panel", Blocks: blocks})
		}
	}
	return all
}

// replay returns the command for a run or a failure file. Like each other command of the page, it works in the folder
// in which chaos was called. A path that leaves the result gets none.
func (w witness) replay(run string) []document.Block {
	if w.dir == "" || !filepath.IsLocal(run) {
		return nil
	}
	return one(document.Code{Label: "replay this run", Text: w.program() + " replay " + program.Quote(filepath.Join(w.dir, run))})
}

func (w witness) blocksOf(c cell) []document.Block {
	switch k := c.kind; {
	case c.row != nil && k != nil:
		return w.ofJobs(c.row, k)
	case c.row != nil:
		return w.ofGuard(c.row)
	case k == nil:
		return nil
	case w.lock.Example(k.Name) != nil:
		x := w.lock.Example(k.Name)
		return slices.Concat(w.told(w.onTries(k), x.Exhibit, cmp.Or(w.lock.Evidence(k.Name).File, x.Run)), w.workDuring(k), w.repeat(k))
	case len(w.lock.Cell(k)) > 0:
		return slices.Concat(w.ofTry(w.onTries(k), decidingTry(w.lock.Cell(k))), w.repeat(k))
	case slices.Contains(w.r.Kinds(), k):
		return append(document.Paragraphs(document.Usual, "No trial gave evidence: "+w.lock.Cell(k).Explain()+"."), w.repeat(k)...)
	}
	return document.Paragraphs(document.Usual, "No run of this lock had such an incident. That is no proof that it cannot happen.")
}

// workDuring has the outage of a fault whose cell shows only its two holders. A trend links here if that outage grows.
func (w witness) workDuring(k *catalogue.Fault) []document.Block {
	if tries := w.lock.Cell(k); len(tries) > 0 && tries.WorstWork() != trial.Untested {
		return aside("In the worst trial of this fault, the work " + w.whatTheWorkDid(tries) + ".")
	}
	return nil
}

// onTries describes a kind, and says what became of the tries that its cell does not show.
func (w witness) onTries(k *catalogue.Fault) string {
	tries, words := w.lock.Cell(k), k.About
	if worst := tries.Worst(); worst != trial.Untested {
		counted := tries.Deciding(worst)
		words += fmt.Sprintf(" %d of %s had this outcome.", counted.With(worst).N(), plural.Either(counted.N(), "trial", "trials"))
		seeking := tries.Where(seeksTwoHolders)
		if worst != trial.Broke && seeking.N() > 0 && seeking.N() != counted.N() {
			words += fmt.Sprintf(" That counts the trials that measured the work. %s for a second holder, and none found one.", plural.Either(seeking.N(), "trial looked", "trials looked"))
		}
		if n := tries.With(trial.Untested).N(); n > 0 {
			words += fmt.Sprintf(" %s no evidence: %s.", plural.Either(n, "trial gives", "trials give"), tries.Explain())
		}
	}
	return joined(words, onSearch(w.lock, k))
}

// decidingTry returns the try that gives a cell its words. For "held", that is one which looked for a second holder.
func decidingTry(tries tally.Cell) tally.Trials {
	worst := tries.Worst()
	candidates := []tally.Cell{tries.Deciding(worst).With(worst), tries}
	if worst == trial.Held {
		candidates = slices.Insert(candidates, 0, tries.With(worst).Where(tally.Trial.SeeksTwoHolders))
	}
	return candidates[slices.IndexFunc(candidates, func(c tally.Cell) bool { return len(c) > 0 })].WorstTrials()
}

// ofTry takes the numbers from the result, so that they are those of the table.
func (w witness) ofTry(about string, tries tally.Trials) []document.Block {
	outcome, run := w.onOutcome(tries), tries.Run
	if tries.Exhibit == nil {
		outcome, run = joined(outcome, "The history of this trial was not saved, so the page has only its numbers."), ""
	}
	return w.told(about, *cmp.Or(tries.Exhibit, new(evidence.Exhibit)), run, joined(outcome, onErrors(tally.Cell{tries})), w.causeSentences(tries.Causes))
}

// onOutcome says what a trial did to the work, or returns "".
func (w witness) onOutcome(tries tally.Trials) string {
	switch try := (tally.Cell{tries}); {
	case tries.Outcome == trial.Untested:
		return "This trial does not count: " + try.Explain() + "."
	case tries.StuckFence:
		return "The fault reset the token counter, so the database rejected every new fencing token."
	case tries.Work == trial.Down:
		return "Jobs were late until the repair. The outage cost a worker " + duration.Seconds(tries.Longest) + " on average."
	case tries.WaitedForLease:
		return "The other workers only waited for a lease to end, which cost each of them " + duration.Seconds(tries.Longest) + " on average. No lock with a lease does better."
	case tries.Work != trial.Untested:
		return "The work " + w.whatTheWorkDid(try) + "."
	}
	return ""
}

// ofGuard shows the first wrong write. Without one, it shows a stuck fence, or else two holders that did no harm.
func (w witness) ofGuard(row *tally.Row) []document.Block {
	answer := map[string]string{checker.Linearizable: "found them linearizable", checker.NotLinearizable: "found that they are not linearizable"}[row.Data]
	if answer == "" {
		answer = "gave no answer"
	}
	about := fmt.Sprintf("%d of %d writes were wrong. Porcupine checked the reads and writes, and %s.", row.WrongWrites, row.Added, answer)
	if w.r.Settings.IsCounter() {
		about = fmt.Sprintf("The counter lacks %d of %d updates. ", row.Lost, row.Added) + about
	}
	if row.Guarded {
		about += fmt.Sprintf(" The guard refused %d reads and writes.", row.Refused)
	}
	if row.Guarded && row.Wrong != nil {
		about = joined(about, w.onWeakFence(row))
	}
	harmful := slices.IndexFunc(row.Examples, func(x tally.Incident) bool { return x.Lost > 0 })
	refused := slices.IndexFunc(row.Examples, func(x tally.Incident) bool { return len(x.Steps().Only(chain.Refused)) > 0 })
	blocks := aside(about)
	switch stuck := row.StuckFences(); {
	case harmful >= 0:
		blocks = w.told(about, row.Examples[harmful].Exhibit, row.Examples[harmful].Run)
	case len(stuck) > 0:
		blocks = w.ofTry(about, stuck[0])
	case len(row.Examples) > 0:
		x := row.Examples[max(0, refused)]
		blocks = w.told(about, x.Exhibit, x.Run)
	}
	return slices.Concat(blocks, w.repeat(nil))
}

// onWeakFence says why the fence of a row lets data go wrong, and which guards hold. It returns "" for any other guard.
func (t table) onWeakFence(row *tally.Row) string {
	work, _ := workloads.Find(t.r.Settings.Workload)
	form, _ := work.Form(row.Guard)
	if form.Weakness() == "" {
		return ""
	}
	return fmt.Sprintf("%s Use the guard %s or %s.", form.Weakness(), work.BestGuard(true), work.BestGuard(false))
}

// told has the picture and the steps of an exhibit, some remarks, its faults, and the command that replays its run or
// failure file.
func (w witness) told(about string, e evidence.Exhibit, run string, remarks ...string) []document.Block {
	return slices.Concat(
		aside(about),
		shown(e, ""),
		document.Paragraphs(document.Usual, append(remarks, onClash(e.Clash))...),
		one(document.List{Title: "How chaos injected the fault, and confirmed its effect:", Items: document.Items(e.Proofs...), Style: document.Aside}),
		w.replay(run),
	)
}

// shown has the picture of an exhibit with its steps, or else with its story. note begins the caption.
func shown(e evidence.Exhibit, note string) []document.Block {
	story := joined(e.Story, e.Votes)
	if e.Steps() != nil {
		story = ""
	}
	return []document.Block{drawing.Story(e.Timeline.Timeline, note), document.Paragraph{Text: story}}
}

// shareCommand saves the most telling violation as a failure file. It is "" if the answer has a better offer: random
// faults have their files already, and a failed test offers its failure. A run on the user's Redis cannot be replayed.
func (t table) shareCommand(page string) string {
	all := t.r.Violations()
	if len(all) == 0 || t.r.IsRandom() || t.r.Staging != nil || t.r.Describe().Count(results.Failed) > 0 {
		return ""
	}
	return fmt.Sprintf("%s report %s --incident %s -o violation.zip", program.Name(), program.Quote(filepath.Dir(page)), program.Quote(all[0].Kind))
}

// program is the name under which the user has called chaos.
func (t table) program() string { return program.Quote(program.ParseCall(t.r.Command).Word(0)) }

// repeat narrows the command to the lock, if that is a default one, and to a staged fault. k may be nil.
func (w witness) repeat(k *catalogue.Fault) []document.Block {
	call := program.ParseCall(w.r.Command)
	if !slices.ContainsFunc([]string{"lock", "locks", "nodes", "redis"}, func(flag string) bool { return call.Values(flag) != nil }) {
		call = call.With("locks", w.lock.Series)
	}
	if k != nil && plan.Find(k.Name) != nil && slices.Contains(w.r.Settings.Faults, k.Name) { // a fault of the holder has no year, and would refuse the flags of the year
		call = call.Without("faults", nil).Without("assume", nil).Without("budget", nil).With("faults", k.Name)
	}
	return one(document.Code{Label: "repeat", Text: call.String()})
}
