package search

import (
	"fmt"
	"math"
	"strings"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/numeral"
	"lockchaos/internal/text/plural"
)

// Answer says in one sentence what the search has tried and found.
func (r *Report) Answer() string {
	var parts []string
	for depth, l := range r.Levels {
		uneventfulStart := depth == 0 && len(r.Levels) > 1 && l.Faulty == 0 && r.Complete(0)
		if uneventfulStart {
			continue
		}
		part := r.share(depth)
		if parts == nil {
			parts = append(parts, part+" "+plural.Word(l.Total(), "test case", "test cases")+" "+withFaults(depth))
		} else {
			parts = append(parts, fmt.Sprintf("%s with %d", part, depth))
		}
	}
	if c := r.Callers; c.Ran > 0 {
		parts = append(parts, counted(c.Ran, "test case")+" with randomly chosen lock operations")
	}
	scope, bug := r.scope(), "bug"
	if len(r.Faults()) > 0 {
		bug = "new bug"
	}
	switch r.ExitCode() {
	case results.ExitUnexpected:
		return fmt.Sprintf("Ran %s. In all, %s showed a bug. Set-up: %s.", strings.Join(parts, ", and "), numeral.Commas(r.Sum().Faulty), scope)
	case results.ExitInconclusive:
		if r.suspicions() != nil {
			return fmt.Sprintf("INCONCLUSIVE: a command looks wrong, but did no harm in %s. Set-up: %s.", strings.Join(parts, ", and in "), scope)
		}
		return fmt.Sprintf("INCONCLUSIVE: some test cases did not run or gave no result. The search found no %s in %s. Set-up: %s.", bug, strings.Join(parts, ", and in "), scope)
	}
	return fmt.Sprintf("Found no %s in %s. Set-up: %s.", bug, strings.Join(parts, ", and in "), scope)
}

func withFaults(n int) string {
	if n == 0 {
		return "without an injected fault"
	}
	return "with " + counted(n, "fault")
}

// share says how many schedules of a level have run.
func (r *Report) share(depth int) string {
	switch l := r.Levels[depth]; {
	case l.NotRun > 0:
		return numeral.Commas(l.Ran) + " of about " + roundedUp(l.Total())
	case l.Ran < l.Total():
		return numeral.Commas(l.Ran) + " of " + numeral.Commas(l.Total())
	case !r.Complete(depth), r.Shard != nil && r.Shard.Of > 1, r.Only != nil:
		return numeral.Commas(l.Ran)
	default:
		return "all " + numeral.Commas(l.Ran)
	}
}

func (r *Report) scope() string {
	nodes := counted(r.Subject.Nodes, "real server")
	if r.Subject.World == scenario.Simulation {
		nodes = counted(r.Subject.Nodes, "simulated server")
	}
	if r.Subject.Server != "" {
		nodes = "PostgreSQL"
	}
	if r.Subject.Replica {
		nodes += " with a replica"
	}
	scope := fmt.Sprintf("up to %d workers, %s", r.Hosts, nodes)
	if title := (scenario.Lock{Command: r.Subject.Command}).Title(); title != "" {
		scope = title + "; " + scope
	}
	isVirtual := r.Subject.Clock == stepping.VirtualClock
	if isVirtual && r.Subject.Round == 0 && !r.Subject.NoLease {
		scope += ", a lease of " + r.Subject.TTL.String()
	}
	if r.NoClock != "" {
		scope += ", wrong clocks not tried"
	}
	if r.Subject.Options[stepping.OwnTimeouts] != nil && r.ShortLease == 0 {
		scope += ", the client's own timeouts"
	}
	if r.Shard != nil {
		scope += ", only shard " + r.Shard.String()
	}
	if r.Only != nil {
		scope += ", --only " + strings.Join(r.Only, ",")
	}
	if isVirtual {
		scope += ". chaos moved the clock forward instead of waiting"
	}
	if r.RealTime > 0 {
		scope += ", but ran " + counted(r.RealTime, "test case") + " in real time"
	}
	return scope
}

// Notes counts the schedules, and explains the gaps.
func (r *Report) Notes() []string {
	sum, all := sumOf(r.Levels...), r.Sum()
	notes := []string{fmt.Sprintf("In total, %s ran in %.1f s.", counted(all.Ran, "test case"), r.Took)}
	if len(r.Levels) > 1 && r.Levels[0].Ran > 0 {
		notes[0] += " chaos injected no fault into " + numeral.Commas(r.Levels[0].Ran) + " of them."
	}
	if sum.NotRun > 0 {
		notes[0] += " About " + roundedUp(sum.NotRun) + " more did not run."
	}
	if all.Diverged+all.Unclear > 0 {
		notes[0] += " Without a result: " + numeral.Commas(all.Diverged) + " diverged, " + numeral.Commas(all.Unclear) + " inconclusive."
	}
	note := func(when bool, words string) {
		if when {
			notes = append(notes, words)
		}
	}
	notes = append(notes, r.suspicionNotes()...)
	note(len(r.Levels) > 0 && r.Levels[0].Faulty > r.Levels[0].Accepted && len(r.Faults()) > 0, "A bug that appears without an injected fault can hide other bugs, so fix it first and search again.")
	notes = append(notes, r.Baseline...)
	notes = append(notes, r.acceptedNotes()...)
	notes = append(notes, r.Callers.notes()...)
	note(r.Missing != "", r.Missing)
	advice := "For a verdict, all test cases with 1 fault must run: let the search run to its end"
	if r.limited {
		advice += ", without --for"
	}
	note(sum.NotRun > 0 && r.Missing == "" && r.ExitCode() == results.ExitInconclusive, advice+".")
	note(sum.Diverged > 0, "A test case diverges if the lock does not repeat its earlier steps, for example because of random pauses, or timers that end together. The first: "+r.FirstDiverged+".")
	note(r.Reordered > 0, "In "+counted(r.Reordered, "test case")+", the workers got the lock in a different order than planned. The faults were still injected, so these test cases count.")
	note(sum.Unclear > 0, "The first inconclusive test case: "+r.Doubt+".")
	note(r.Stretched > 0, counted(r.Stretched, "test case")+" ran with a longer lease, because the steps were too slow for the usual one.")
	note(r.NoClock != "", "The search ran in real time, and tried no wrong clocks: "+r.NoClock+".")
	note(r.ShortLease > 0, r.scoutNote())
	note(r.RealTime > 0, counted(r.RealTime, "test case")+" ran in real time, because the virtual clock failed: "+r.Trouble+".")
	notes = append(notes, r.repeatNotes(all.Ran)...)
	note(r.Unrepeated > 0, counted(r.Unrepeated, "finding")+" did not repeat in new processes.")
	for _, caveat := range r.Caveats {
		notes = append(notes, "Note: "+caveat+".")
	}
	return notes
}

// acceptedNotes names the accepted causes that showed, and those that did not.
func (r *Report) acceptedNotes() (notes []string) {
	shown := lists.Where(r.Accept, r.hasName)
	gone := lists.Where(r.Accept, func(name string) bool { return !r.hasName(name) })
	if shown != nil {
		notes = append(notes, "Accepted, and still there: "+strings.Join(shown, ", ")+".")
	}
	if gone != nil {
		notes = append(notes, "Accepted, but not seen in this search: "+strings.Join(gone, ", ")+".")
	}
	return notes
}

// Sum counts the schedules of all levels, and those of the generated callers.
func (r *Report) Sum() results.Level { return sumOf(sumOf(r.Levels...), r.Callers.Level) }

func sumOf(levels ...results.Level) (sum results.Level) {
	for _, l := range levels {
		sum = results.Level{
			Ran: sum.Ran + l.Ran, Faulty: sum.Faulty + l.Faulty, Accepted: sum.Accepted + l.Accepted,
			Diverged: sum.Diverged + l.Diverged, Unclear: sum.Unclear + l.Unclear, NotRun: sum.NotRun + l.NotRun,
		}
	}
	return sum
}

// ProgressWords describes a level that is under way.
func ProgressWords(depth int, l results.Level) (counts, doing string) {
	with := counted(depth, "injected fault")
	if depth == CallersDepth {
		with = "randomly chosen lock operations"
	}
	return numeral.Commas(l.Total()-l.NotRun) + " of about " + roundedUp(l.Total()) + " done", "Test cases with " + with + "."
}

// BugsSoFar names the causes that fail a search that is under way.
func BugsSoFar(found []string) string {
	if len(found) == 0 {
		return "No bug so far."
	}
	return "Bugs so far: " + strings.Join(found, ", ") + " (Ctrl-C stops, and explains them)."
}

// roundedUp writes an estimate with two significant digits.
func roundedUp(n int) string { return numeral.Commas(int(numeral.Round(float64(n), 2, math.Ceil))) }

// counted is plural.Count with commas in a large number.
func counted(n int, thing string) string {
	return numeral.Commas(n) + " " + plural.Word(n, thing, thing+"s")
}
