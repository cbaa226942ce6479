package answer

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
)

// This file has the parts of the answer that only random faults have.

type random struct{ table }

func (t random) whatRan(workers string) string {
	return fmt.Sprintf("%s under a lock. %s: %s", workers, t.where(), randomTime(t.r))
}

func (t random) blocks() (string, [][]line) {
	return "Two holders, by cause", [][]line{t.causes(), t.data(), t.measures()}
}

func (t random) trend() []line { return slices.Concat(t.eachCause(), t.wholeLines()[len(t.causes()):]) }

func (t random) remarks() remarks {
	return remarks{
		footnote:   "Each cell counts the violations of mutual exclusion in all runs of that lock. Do not rank locks by these counts: a slower lock does fewer jobs, so fewer faults hit a holder. To choose a lock, use scripted faults.",
		conditions: slices.Concat(t.byValue(downAfter), t.byValue(t.rareFailovers), t.byValue(shortTimers), t.byValue(persistence)),
		reach:      t.limits(), method: provedFaults + "Random faults overlap each other, and are not timed to hit a holder.",
		withoutViolation: "These faults caused no violation of mutual exclusion",
	}
}

// randomTime says how long each lock was tested, and how often its machines failed.
func randomTime(r *tally.Result) string {
	s := r.Settings
	length := duration.Exact((time.Duration(r.Rounds) * s.RoundLength).Round(time.Second))
	words := fmt.Sprintf("%s of random faults for each lock and guard, in %s, lease %s.", length, plural.Count(r.Rounds, "round"), duration.Exact(s.TTL))
	if x := tally.StatisticsOf(r.Rows...); x.Drawn > 0 {
		words += fmt.Sprintf(" On average, chaos injects a fault into each machine every %.0f s.", max(1, x.MachineTime.Seconds()/float64(x.Drawn)))
	}
	if r.Shard != nil {
		words += fmt.Sprintf(" This is only shard %s: chaos merge gives the answer of all shards.", r.Shard)
	}
	return words
}

// causes has a line for each cause that any lock had.
func (t random) causes() (all []line) {
	for _, k := range lists.Where(tally.Causes(), t.hadIncident) {
		all = append(all, t.line(1, k.Title, func(l *tally.Lock) cell { return causeCell(l, k).about(k) }))
	}
	if all == nil {
		all = append(all, t.line(1, "for any cause", noneCell))
	}
	return all
}

// eachCause counts the incidents of every cause, also of one that no lock had.
func (t random) eachCause() (all []line) {
	for _, k := range tally.Causes() {
		all = append(all, t.line(0, "two holders: "+k.Title, func(l *tally.Lock) cell { return timesCell(l.Incidents(k.Name)).about(k) }))
	}
	return all
}

func causeCell(l *tally.Lock, k *catalogue.Fault) cell {
	n := l.Incidents(k.Name)
	switch {
	case n > 0:
		return cell{Text: fmt.Sprint(n), Tone: bad}
	case !l.Applies(k):
		return cell{Text: notApplicable}
	}
	return noneCell(l)
}

// noneCell has no colour, because chance proves no safety.
func noneCell(l *tally.Lock) cell {
	if !slices.ContainsFunc(l.Rows, func(row *tally.Row) bool { return !row.HasTooFewFaults() }) {
		return untestedCell
	}
	return cell{Text: "none"}
}

func (t random) measures() []line {
	return []line{
		t.line(0, "Faults that took effect", func(l *tally.Lock) cell { return cell{Text: fmt.Sprint(tally.StatisticsOf(l.Rows...).Faults)} }),
	}
}

// inconclusive counts the runs with a gap, if they are too few to make the test inconclusive.
func (t table) inconclusive() (all []string) {
	for _, row := range t.r.Rows {
		if row.Gap != nil && !row.HasGap() {
			all = append(all, fmt.Sprintf("%s: %d of %d runs are inconclusive. In the first, %s.", nameOf(row), tally.StatisticsOf(row).Inconclusive, row.Runs, row.Gap.Words))
		}
	}
	return all
}

// files lists the failure file of each cause and of each bug, with one item for each lock.
func (t table) files() (all []document.Item) {
	for _, l := range t.locks {
		all = slices.Concat(all, unsaved(l), document.Items(strings.Join(l.Files(), ", ")))
	}
	return all
}

// links is like files for a page, with a download for each file.
func (t table) links() (all []document.Item) {
	for _, l := range t.locks {
		for _, file := range l.Files() {
			all = append(all, document.Item{Text: file, Link: "./" + filepath.Base(file)})
		}
		all = append(all, unsaved(l)...)
	}
	return all
}

// unsaved says why a cause of a lock has no file.
func unsaved(l *tally.Lock) (all []document.Item) {
	for _, e := range l.Rows[0].Evidence {
		if e.Unsaved != "" {
			all = append(all, document.Item{Text: fmt.Sprintf("%s has no failure file for %s: %s. Its run is %s.", l.Name, e.Kind, e.Unsaved, e.Run)})
		}
	}
	return all
}

// shrinkCommand returns the command that shrinks the first file with a whole simulated round, or "".
func (t table) shrinkCommand(page string) string {
	for _, l := range t.locks {
		for _, e := range l.Rows[0].Evidence {
			if e.File != "" && e.Fewest == nil && t.r.World == scenario.Simulation {
				return program.Name() + " shrink " + program.Quote(filepath.Join(filepath.Dir(page), e.File))
			}
		}
	}
	return ""
}

func (t random) limits() string {
	const fewestRounds = 10
	if slices.ContainsFunc(t.r.Rows, (*tally.Row).HasTooFewFaults) {
		return ""
	}
	words := "Do not read these counts as rates for production: the test injects faults far more often, so that they often coincide, and it aims half of the pauses at the moment before a write. " +
		"A test that finds no violation does not prove that the lock is safe."
	if t.r.Rounds < fewestRounds {
		words += " Each round has only a few kinds of fault, so a test this short can miss whole kinds: use a longer --for."
	}
	return words
}
