// Package answer writes the result of a hammer for a terminal, as Markdown and as a page. It judges nothing.
package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/results"
	"lockchaos/scenario"
)

// heading says what the workers did.
func heading(r *tally.Result) string {
	s := r.Settings
	what := "add 1 to a counter"
	if !s.IsCounter() {
		what = "do the workload " + s.Workload
	}
	where := cmp.Or(map[string]string{scenario.Simulation: "Simulated", scenario.Remote: "Remote servers"}[r.World], "Real servers")
	if r.Staging != nil {
		where = "On " + r.Staging.Address
	}
	how := duration.Exact(worked(r))
	if r.Rounds > 1 {
		how += fmt.Sprintf(" in %d rounds", r.Rounds)
	}
	return fmt.Sprintf("%d workers %s under a lock. %s, %s, lease %s.", s.Workers, what, where, how, duration.Exact(s.TTL))
}

// worked returns for how long the workers of each row have worked, in whole seconds. They end what they have begun, so
// this may exceed the user's time, which then stands for it.
func worked(r *tally.Result) time.Duration {
	least := r.Settings.For.Round(time.Second)
	if i := slices.IndexFunc(r.Rows, func(row *tally.Row) bool { return row.Service != nil || row.Diary != nil }); i >= 0 { // a failover takes its time
		return r.Rows[i].Plot.Length.Truncate(time.Second)
	}
	for _, row := range r.Rows {
		if row.Runs > 0 && row.Plot.Length < least-time.Second {
			least = row.Plot.Length.Truncate(time.Second)
		}
	}
	return least
}

func dataName(r *tally.Result) string {
	if r.Settings.IsCounter() {
		return "counter"
	}
	return "data"
}

func writes(r *tally.Result) string {
	if r.Settings.IsCounter() {
		return "increments"
	}
	return "writes"
}

func capital(words string) string { return strings.ToUpper(words[:1]) + words[1:] }

// locksOf returns the locks that have a row which fits.
func locksOf(r *tally.Result, fits func(*tally.Row) bool) (names []string) {
	for _, l := range r.Locks() {
		if slices.ContainsFunc(l.Rows, fits) {
			names = append(names, l.Name)
		}
	}
	return names
}

func nameOf(row *tally.Row) string { return row.Lock + ", " + row.Label }

// firstIncident tells the first loss, or else the first time that two workers had the lock.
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

// problems lists the mistakes and the failures of the rows, the worst first.
func problems(r *tally.Result) (all []string) {
	var accepted []string
	for _, l := range r.Locks() {
		for _, m := range l.Mistakes() {
			if r.Accepts(m) {
				accepted = append(accepted, fmt.Sprintf("Accepted, and still there: %s in %s.", m.Name, l.Name))
			} else {
				all = append(all, fmt.Sprintf("FAILED: %s has the mistake %s. %s.", l.Name, m.Name, m.Words))
			}
		}
	}
	for _, l := range r.Locks() {
		for _, m := range r.OpenDoubts(l) {
			all = append(all, tally.DoubtAbout(l, m)+". What was seen: "+m.Words+".")
		}
	}
	for _, worst := range []int{results.ExitUnexpected, results.ExitHarness, results.ExitInconclusive, results.ExitAvailability} {
		for _, row := range r.Rows {
			if p, code := row.Failure(); code == worst && (row.Runs > 0 || row.Error != nil) {
				all = append(all, nameOf(row)+": "+p.Words+".")
			}
		}
	}
	return slices.Concat(all, collapses(r), accepted)
}

// notes lists what else a reader must know to read the table.
func notes(r *tally.Result) (all []string) {
	if r.Unfinished != "" {
		all = append(all, "These are the counts so far: "+r.Unfinished+".")
	}
	if r.SkippedLocks != nil {
		all = append(all, "These servers cannot run "+plural.List(r.SkippedLocks, "and")+": name a lock with --locks to learn why.")
	}
	if locks := locksOf(r, func(row *tally.Row) bool { return row.Outage.Length > tally.StuckLeases*r.Settings.TTL }); locks != nil && r.Staging == nil {
		all = append(all, "With "+plural.List(locks, "and")+", nobody got the lock for a long time. A lock that nobody gets has no two holders, so its counts are too low.")
	}
	if locks := locksOf(r, r.IsThrottled); locks != nil && r.Staging != nil {
		all = append(all, fmt.Sprintf("chaos kept the workers below --rate, which is %d tries a second.", r.Staging.Rate))
	} else if locks != nil {
		all = append(all, "With "+plural.List(locks, "and")+", chaos slowed the workers down, so that each round fits into its history.")
	}
	all = slices.Concat(all, tableOf(r).addressNotes(), tableOf(r).stagingNotes(), r.RedisSettings)
	var nouns []string
	for i, skip := range r.Skipped {
		nouns = append(nouns, tally.KindNamed(skip.Kind).Noun)
		if i+1 == len(r.Skipped) || r.Skipped[i+1].Why != skip.Why {
			all = append(all, fmt.Sprintf("No %s: %s.", strings.Join(nouns, ", no "), skip.Why))
			nouns = nil
		}
	}
	all = append(all, fenceNotes(r)...)
	runs, disturbed := 0, 0
	for _, row := range r.Rows {
		runs += row.Runs
		disturbed += row.Disturbed
	}
	if disturbed > 0 {
		all = append(all, fmt.Sprintf("The machine was busy in %d of %d runs. That lengthens their outages.", disturbed, runs))
	}
	return all
}

// collapses names the locks that mostly refused their workers while they were free.
func collapses(r *tally.Result) (all []string) {
	for _, l := range r.Locks() {
		i := slices.IndexFunc(l.Rows, r.Collapses)
		if i < 0 {
			continue
		}
		row := l.Rows[i]
		words := fmt.Sprintf("%s collapses under %d workers: without a fault, at least %d tries failed while nobody had the lock, and %d got it.", l.Name, r.Settings.Workers, row.Unwon, row.Won)
		if row.Disturbed > 0 {
			words += " This machine was busy, which may be the cause."
		}
		all = append(all, words+" Try fewer --workers, to see how many it can serve.")
	}
	return all
}

func fenceNotes(r *tally.Result) (all []string) {
	if locks := locksOf(r, func(row *tally.Row) bool { return row.FallenTokens > 0 && row.Rightful > 0 }); locks != nil {
		all = append(all, "With "+plural.List(locks, "and")+", a server gave lower tokens again, and the fence then refused rightful holders.")
	}
	if locks := locksOf(r, func(row *tally.Row) bool { return row.FallenTokens == 0 && row.Rightful > 0 }); locks != nil {
		all = append(all, "With "+plural.List(locks, "and")+", the fence refused a rightful holder.")
	}
	if locks := locksOf(r, func(row *tally.Row) bool { return row.AddedToken }); locks != nil {
		all = append(all, "The fencing token of "+plural.List(locks, "and")+" is ours: redsync has none.")
	}
	return all
}
