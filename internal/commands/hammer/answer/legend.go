package answer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/text/plural"
)

// This file explains the words of the table, and says who has checked it.

const randomLegend = "A cell counts the incidents in the runs of all guards. The counts rank no lock: a slower one does fewer jobs, so fewer faults hit a holder. Staged faults choose a lock."

// meanings explains each outcome that the table has.
func (t table) meanings() (all []string) {
	if !t.r.HasTries() {
		return nil
	}
	if t.r.IsRandom() {
		return []string{randomLegend}
	}
	if len(t.r.Kinds()) > 0 {
		all = append(all, `A try is one injection of a fault. A cell shows the worst of its tries with all guards, and "5 of 6" counts them.`)
	}
	words := map[tally.Outcome]string{
		tally.Broke: "broke: two workers had the lock.",
		tally.Held:  "held: only one worker had the lock, and the work went on.",
		tally.Back:  "back in: for that time, a new job would have been over a second late, as the mean of the workers.",
		tally.Down:  "down: a worker was still late when we repaired the fault.",
		tally.Stuck: "stuck: nobody could work, even after we repaired the fault.",
	}
	if t.r.CountsStandstills() {
		maps.Copy(words, tally.ReleasedLegend)
	}
	if t.r.Staging != nil {
		words[tally.Back] = "back in: the work stopped, and each worker had service again within that time."
		words[tally.Down], words[tally.Stuck] = "down: your server took no writes at the end.", "stuck: your server took writes, but the workers did not resume."
	}
	for _, o := range tally.WorstFirst {
		if words[o] != "" && t.shows(o) {
			all = append(all, words[o])
		}
	}
	if kinds := t.r.Kinds(); slices.Contains(kinds, plan.MinorityRestart) || slices.Contains(kinds, plan.MinorityClock) {
		all = append(all, "bare majority: the holder got the lock while we cut it off from a minority.")
	}
	return all
}

// shows reports whether a cell has an outcome.
func (t table) shows(o tally.Outcome) bool {
	return slices.ContainsFunc(t.locks, func(l *tally.Lock) bool {
		isInCell := slices.ContainsFunc(append(t.r.Kinds(), tally.Failover), func(k *plan.Kind) bool { return l.Cell(k).Worst() == o })
		return isInCell || o == tally.Stuck && slices.ContainsFunc(l.Rows, (*tally.Row).IsStuck)
	})
}

// legend stands below the first table.
func (t table) legend() string {
	return joined(t.shortLegend(), t.onPorcupine(), joined(t.clients()...), joined(t.byValue(changedDefaults)...))
}

// shortLegend explains only the words that a reader cannot guess.
func (t table) shortLegend() (words string) {
	if t.r.IsRandom() {
		return randomLegend
	}
	if slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return len(l.Tries().With(tally.Broke)) > 0 }) {
		words = "broke: two holders."
	}
	if t.r.Year != nil && t.r.Year.HasOtherTimeouts && t.shows(tally.Back) {
		words = joined(words, "back in: longer with stock timeouts.")
	}
	if slices.ContainsFunc(t.locks, t.needsLongerLease) {
		words = joined(words, t.notAtLease()+": only if the lease outlasts the down-after.")
	}
	if t.onStuckFences() != nil {
		words = joined(words, "stuck: the fence refused every worker.")
	}
	return words
}

// onPorcupine says what Porcupine has checked, and what it has found.
func (t table) onPorcupine() string {
	runs := 0
	for _, row := range t.r.Rows {
		runs += row.Runs - row.Unchecked
	}
	var found []string
	for _, x := range []struct{ answer, words string }{{"no", "two holders"}, {"yes", "no violation"}, {noAnswer, "no answer"}} {
		switch locks := names(t.locks, func(l *tally.Lock) bool { return holdersCell(l).Text == x.answer }); {
		case len(locks) == len(t.locks) && len(locks) > 1 && x.answer == "no":
			found = append(found, x.words+" with each lock")
		case len(locks) == len(t.locks):
			found = append(found, x.words)
		case locks != nil:
			found = append(found, x.words+" with "+plural.List(locks, "and"))
		}
	}
	return fmt.Sprintf("Porcupine checked mutual exclusion in %s: %s.", plural.Count(runs, "run"), strings.Join(found, "; "))
}
