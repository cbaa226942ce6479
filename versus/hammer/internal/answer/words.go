// Package answer writes the result of a hammer for a terminal, as Markdown and as a page. It judges nothing.
package answer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker/oracle"
	"lockchaos/internal/program"
	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/versus/hammer/internal/tally"
	"lockchaos/versus/internal/plan"
)

func heading(r *tally.Result) string { return strings.Join(experiment(r), " ") }

// experiment says in two sentences what the workers did.
func experiment(r *tally.Result) []string {
	s := r.Settings
	what := "add 1 to a counter"
	if !s.IsCounter() {
		what = "do the workload " + s.Workload
	}
	where := map[string]string{scenario.Simulation: "in the simulation", scenario.Remote: "on remote servers"}[r.World]
	if where == "" {
		where = "on real servers"
	}
	how := "for " + span(worked(r))
	if r.Rounds > 1 {
		how += fmt.Sprintf(" in %d rounds", r.Rounds)
	}
	return []string{fmt.Sprintf("%d workers %s under a lock, %s %s.", s.Workers, what, how, where), fmt.Sprintf("Lease %s, seed %d.", span(s.TTL), s.Seed)}
}

// worked returns for how long the workers of each row have worked, in whole seconds. They end what they have begun, so
// this may exceed the user's time, which then stands for it.
func worked(r *tally.Result) time.Duration {
	least := r.Settings.For
	for _, row := range r.Rows {
		if row.Runs > 0 && row.Plot.Length < least-time.Second {
			least = row.Plot.Length.Truncate(time.Second)
		}
	}
	return least
}

// span formats a time that the user has chosen.
func span(d time.Duration) string {
	if d >= 2*time.Minute && d%time.Minute == 0 {
		return fmt.Sprintf("%d min", d/time.Minute)
	}
	return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + " s"
}

// faults says which faults had a proven effect.
func faults(r *tally.Result) string {
	var parts []string
	same := true
	for _, k := range plan.Kinds() {
		least, most := r.Rows[0].Faults[k.Name], 0
		for _, row := range r.Rows {
			least, most = min(least, row.Faults[k.Name]), max(most, row.Faults[k.Name])
		}
		switch {
		case most == 0:
		case least == most:
			parts = append(parts, count(int64(most), k.Noun, k.Nouns))
		default:
			same, parts = false, append(parts, fmt.Sprintf("%d to %d %s", least, most, k.Nouns))
		}
	}
	switch list := strings.Join(parts, ", "); {
	case parts == nil:
		return "No fault took effect."
	case !same:
		return "The locks got different faults: " + list + "."
	case len(locksOf(r, anyRow)) == 1:
		return "The lock got " + list + "."
	default:
		return "Each lock got the same faults: " + list + "."
	}
}

func count(n int64, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

func anyRow(*tally.Row) bool { return true }

// locksOf returns the locks that have a row which fits.
func locksOf(r *tally.Result, fits func(*tally.Row) bool) (names []string) {
	for _, row := range r.Rows {
		if fits(row) && !slices.Contains(names, row.Lock) {
			names = append(names, row.Lock)
		}
	}
	return names
}

func list(words []string) string {
	if n := len(words); n > 1 {
		return strings.Join(words[:n-1], ", ") + " and " + words[n-1]
	}
	return strings.Join(words, "")
}

func nameOf(row *tally.Row) string { return row.Lock + ", " + row.Label }

// firstIncident tells the first loss, or else the first time that two holders worked at once.
func firstIncident(r *tally.Result) string {
	row, x := r.FirstIncident()
	if x == nil {
		return ""
	}
	what := "First incident"
	switch {
	case x.Lost > 0 && r.Settings.IsCounter():
		what = "First loss"
	case x.Lost > 0:
		what = "First damage"
	}
	if row != r.Rows[0] {
		what += " (" + nameOf(row) + ")"
	}
	return what + ": " + x.Story
}

// meaning says in one sentence what the table shows.
func meaning(r *tally.Result) string {
	isWrong := func(guarded bool) func(*tally.Row) bool {
		return func(row *tally.Row) bool { return row.Guarded == guarded && row.Wrong != nil }
	}
	unsure := locksOf(r, func(row *tally.Row) bool {
		return row.Data != oracle.AnswerOK && row.Wrong == nil || row.Added == 0 || row.Error != nil
	})
	broken, damaged := locksOf(r, isWrong(false)), locksOf(r, isWrong(true))
	hasGuards := locksOf(r, func(row *tally.Row) bool { return row.Guarded }) != nil
	alone := "No lock alone kept the data right"
	if len(broken) == 1 || len(broken) < len(locksOf(r, anyRow)) {
		alone = "With " + list(broken) + ", the lock alone did not keep the data right"
	}
	switch {
	case damaged != nil:
		return "The guard did not keep the data right with " + list(damaged) + ": do not rely on it."
	case broken != nil && hasGuards && unsure == nil:
		return alone + ", but a check at the resource did: let yours refuse late writes."
	case broken != nil:
		return alone + "."
	case unsure != nil:
		return "This call does not show whether the data stays right with " + list(unsure) + "."
	case locksOf(r, func(row *tally.Row) bool { return row.Holders != oracle.AnswerOK }) != nil:
		return "The data stayed right, although the lock did not always keep the workers apart."
	}
	return "One worker at a time had the lock, and the data stayed right. That is no proof of safety."
}

// problems lists the failures of the rows, the worst first.
func problems(r *tally.Result) (all []string) {
	for _, worst := range []int{results.ExitUnexpected, results.ExitHarness, results.ExitInconclusive, results.ExitAvailability} {
		for _, row := range r.Rows {
			if p, code := row.Failure(); code == worst && (row.Runs > 0 || row.Error != nil) {
				all = append(all, nameOf(row)+": "+p.Words+".")
			}
		}
	}
	return all
}

// notes lists what a reader must know to read the table.
func notes(r *tally.Result) (all []string) {
	if r.Unfinished != "" {
		all = append(all, "These are the counts so far: "+r.Unfinished+".")
	}
	if r.SkippedLocks != nil {
		all = append(all, "These servers cannot run "+list(r.SkippedLocks)+": name a lock with --locks to learn why.")
	}
	all = append(all, r.RedisSettings...)
	var nouns []string
	for i, skip := range r.Skipped {
		nouns = append(nouns, tally.Noun(skip.Kind))
		if i+1 == len(r.Skipped) || r.Skipped[i+1].Why != skip.Why {
			all = append(all, fmt.Sprintf("No %s: %s.", strings.Join(nouns, ", no "), skip.Why))
			nouns = nil
		}
	}
	if locks := locksOf(r, func(row *tally.Row) bool { return row.AddedToken }); locks != nil {
		all = append(all, "The fencing token of "+list(locks)+" is ours: redsync has none.")
	}
	all = append(all, fenceNotes(r)...)
	runs, disturbed := 0, 0
	for _, row := range r.Rows {
		runs += row.Runs
		disturbed += row.Disturbed
	}
	if disturbed > 0 {
		all = append(all, fmt.Sprintf("The machine was busy in %d of %d runs, and its stalls are further pauses.", disturbed, runs))
	}
	if len(locksOf(r, anyRow)) > 1 {
		all = append(all, "These counts rank no locks: for that, run "+program.Name()+" versus.")
	}
	return all
}

func fenceNotes(r *tally.Result) (all []string) {
	var refusals []string
	for _, row := range r.Rows {
		if row.Rightful > 0 {
			refusals = append(refusals, fmt.Sprintf("%s with %s", count(int64(row.Rightful), "time", "times"), row.Lock))
		}
	}
	if locks := locksOf(r, func(row *tally.Row) bool { return row.FallenTokens > 0 }); locks != nil {
		all = append(all, "The token fell with "+list(locks)+".")
	}
	if refusals != nil {
		all = append(all, "The fence refused a rightful holder "+list(refusals)+".")
	}
	return all
}
