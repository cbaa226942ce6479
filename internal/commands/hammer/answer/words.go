package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history/lockkey"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// heading says what the workers did, and why they may be fewer than the user's.
func heading(r *tally.Result) string {
	words, s := whatRan(r), r.Settings
	switch {
	case s.TrueTTL > 0:
		words += fmt.Sprintf(" To save time, the test shortens your lease of %s, and its jobs take %s.", duration.Exact(s.TrueTTL), workOf(s))
	case s.IsShortened:
		words += " The jobs are shortened to " + workOf(s) + "."
	}
	if s.HadOverruns {
		words += " Jobs as long as yours would outlast this lease, so no worker would write."
	}
	if y := r.Year; y != nil && y.Workers > s.Workers {
		return fmt.Sprintf("%s The table tests %d workers on one key. The annual estimate covers all %d workers on %s.", words, s.Workers, y.Workers, plural.Count(y.Keys, "key"))
	}
	return words
}

func whatRan(r *tally.Result) string {
	s := r.Settings
	what := "add 1 to a counter"
	if !s.IsCounter() {
		what = "do the workload " + s.Workload
	}
	if s.Resource != "" {
		what += " in PostgreSQL"
	}
	return tableOf(r).mode().whatRan(fmt.Sprintf("%d workers %s", s.Workers, what))
}

// downAfters returns those of the locks whose cells have times, or whose lease is that of the year. It leaves out one.
func downAfters(r *tally.Result, except time.Duration) (all []string) {
	for _, l := range r.Locks() {
		if l.DownAfter > 0 && l.DownAfter != except && (l.HasOwnTimeouts || r.Year != nil && r.Year.TTL == r.Settings.TTL) {
			all = append(all, duration.Exact(l.DownAfter))
		}
	}
	return lists.Distinct(all)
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

// locksOf returns the locks that have a row which fits.
func locksOf(r *tally.Result, fits func(*tally.Row) bool) []string {
	return names(r.Locks(), func(l *tally.Lock) bool { return slices.ContainsFunc(l.Rows, fits) })
}

func nameOf(row *tally.Row) string { return row.Lock + " " + withGuard(row) }

// joined makes one paragraph of some sentences, which may be empty.
func joined(sentences ...string) string {
	return strings.Join(lists.NonZero(sentences...), " ")
}

// firstIncident tells the first loss, or else the first time that two workers had the lock.
func firstIncident(r *tally.Result) string {
	row, x := r.FirstIncident()
	if x == nil {
		return ""
	}
	what := "First incident"
	switch {
	case x.Lost > 0 && r.Settings.IsCounter():
		what = "First lost update"
	case x.Lost > 0:
		what = "First damage"
	}
	if row != r.Rows[0] {
		what += " (" + nameOf(row) + ")"
	}
	return what + ": " + x.Story
}

// failAlike reports whether all rows of several locks have the same failure, which then needs only one sentence.
func failAlike(r *tally.Result) bool {
	first, _ := r.Rows[0].Failure()
	return first != nil && len(r.Locks()) > 1 && !slices.ContainsFunc(r.Rows, func(row *tally.Row) bool {
		p, _ := row.Failure()
		return p == nil || p.Words != first.Words
	})
}

// problems lists the mistakes and the failures of the rows, the worst first. Those in accepted do not fail the test.
func problems(r *tally.Result) (all, accepted []string) {
	for _, l := range r.Locks() {
		for _, m := range l.Bugs() {
			switch {
			case isInFootnote(l, m):
			case m.IsStock && m.Name == checker.Orphan:
				accepted = append(accepted, fmt.Sprintf("%s has the known bug %s, which does not fail the test: %s. %s", l.Name, m.Title(), m.Words, fixOfKnown(m)))
			case m.IsStock:
				accepted = append(accepted, fmt.Sprintf("%s has the known bug %s, which does not fail the test. %s", l.Name, m.Title(), fixOfKnown(m)))
			case r.Accepts(m):
				accepted = append(accepted, fmt.Sprintf("Accepted, and still there: %s in %s.", m.Title(), l.Name))
			case m.Known != "":
				all = append(all, fmt.Sprintf("FAILED: %s has the known bug %s. %s. %s", l.Name, m.Title(), m.Words, fixOfKnown(m)))
			default:
				all = append(all, fmt.Sprintf("FAILED: %s has the bug %s. %s.", l.Name, m.Name, m.Words))
			}
		}
	}
	for _, l := range r.Locks() {
		for _, m := range r.OpenDoubts(l) {
			all = append(all, tally.DoubtAbout(l, m)+". What was seen: "+m.Words+".")
		}
	}
	if skipsNamedFault(r) {
		all = append(all, "Inconclusive, because a fault that you named never ran. "+joined(skipped(r)...))
	}
	for _, worst := range []int{results.ExitUnexpected, results.ExitUsage, results.ExitHarness, results.ExitInconclusive, results.ExitAvailability} {
		for _, row := range r.Rows {
			p, code := row.Failure()
			switch {
			case code != worst:
			case row.Journal != nil && row.Journal.End != nil && row.Wrong == nil && row.Error == nil: // see ends
			case row.Unseen != nil:
				all = append(all, row.Lock+" is untested, because we cannot see its lock: "+p.Words+".")
			case row.Runs > 0 && failAlike(r):
				all = slices.Compact(append(all, "With every lock, "+p.Words+"."))
			case row.Runs > 0 || row.Error != nil:
				all = append(all, nameOf(row)+": "+p.Words+".")
			}
			if worst == results.ExitAvailability && code != worst && row.Stuck != nil {
				all = append(all, nameOf(row)+": "+row.Stuck.Words+".")
			}
		}
	}
	for _, l := range r.Locks() {
		for _, m := range r.Noted(l) {
			if m.Name == checker.Wedge && slices.ContainsFunc(l.Rows, (*tally.Row).IsStuck) { // that has its own sentence
				continue
			}
			accepted = append(accepted, fmt.Sprintf("%s also has the finding %s, which does not fail the test by itself: %s.", l.Name, m.Name, m.Words))
		}
	}
	return lists.Distinct(all), lists.Distinct(accepted)
}

// fixOfKnown says what to do about a known bug.
func fixOfKnown(m tally.Bug) string {
	fix := joined(cmp.Or(m.KnownBug(), new(results.KnownBug)).Remedy, "See docs/bugs.md.")
	if m.IsOfBuiltIn() && !m.IsStock {
		return "Your shorter waits make it more likely. " + fix
	}
	return fix
}

// notes lists what else a reader must know to read the table.
func notes(r *tally.Result) (all []string) {
	all = slices.Clone(r.Caveats)
	if r.Machine.AcceptsDials {
		all = append(all, r.Machine.NotSilent())
	}
	if r.SkippedLocks != nil {
		all = append(all, "These servers cannot run "+plural.List(r.SkippedLocks, "and")+": name a lock with --locks to learn why.")
	}
	all = append(all, tableOf(r).byValue(func(l *tally.Lock) string {
		if l.Key == "" {
			return ""
		}
		return lockkey.Note("%s", strings.ReplaceAll(l.Key, "%", "%%"))
	})...)
	if locks := locksOf(r, r.IsThrottled); locks != nil && r.Staging != nil {
		all = append(all, "chaos kept the workers below --rate, which is "+plural.Either(r.Staging.Rate, "attempt", "attempts")+" a second.")
	} else if r.Settings.SideBySide > 0 {
		all = append(all, "The lease is long, so the trials ran in parallel, each on its own servers. For more trials, pass --for.")
	} else if locks != nil {
		all = append(all, "With "+plural.List(locks, "and")+", chaos slowed the workers down, to keep the history small enough.")
	}
	all = slices.Concat(all, tableOf(r).addressNotes(), tableOf(r).stagingNotes(), r.RedisSettings)
	if !skipsNamedFault(r) {
		all = append(all, skipped(r)...)
	}
	if locks := locksOf(r, tableOf(r).caughtUpByLuck); locks != nil {
		all = append(all, "With "+plural.List(locks, "and")+", the token counter was reset, and caught up only because it was still low. After longer use, the database could reject every token.")
	}
	return append(all, lists.NonZero(onStalls(r))...)
}

// onStalls counts the disturbed trials and their repeats, or else the disturbed runs. It returns "" if there are none.
func onStalls(r *tally.Result) string {
	if disturbed, all := r.DisturbedTrials(); disturbed.N > 0 {
		words := fmt.Sprintf("Stalls of this machine, of up to %s, disturbed %d of %d trials.", duration.Seconds(disturbed.Stalled), disturbed.N, all)
		if r.Repeats > 0 {
			words += " We ran " + plural.Count(r.Repeats, "repeat") + "."
		}
		return words
	}
	runs := lists.Sum(r.Rows, func(row *tally.Row) int { return row.Runs })
	if disturbed := lists.Sum(r.Rows, func(row *tally.Row) int { return row.Disturbed }); disturbed > 0 {
		return fmt.Sprintf("This machine was busy in %d of %d runs, so their outages may look too long.", disturbed, runs)
	}
	return ""
}

// onGuardsSideBySide returns the footnote for a test whose guards met only one fault, or nil.
func onGuardsSideBySide(r *tally.Result) []string {
	s := r.Settings
	if s.SideBySide == 0 || len(r.Rows) == len(r.Locks()) || len(s.Faults) < 2 || !slices.Contains(s.Faults, catalogue.Pause.Name) {
		return nil
	}
	return []string{"The guards were tested only against a paused holder."}
}

func skipsNamedFault(r *tally.Result) bool {
	return slices.ContainsFunc(r.Skipped, func(skip tally.Skip) bool { return skip.IsNamed })
}

func skipped(r *tally.Result) (all []string) {
	var nouns []string
	for i, skip := range r.Skipped {
		nouns = append(nouns, tally.KindNamed(skip.Kind).Noun)
		if i+1 == len(r.Skipped) || r.Skipped[i+1].Why != skip.Why {
			all = append(all, fmt.Sprintf("Not tested: %s, because %s.", plural.List(nouns, "and"), skip.Why))
			nouns = nil
		}
	}
	return all
}

func onAddedTokens(r *tally.Result) string {
	if locks := locksOf(r, func(row *tally.Row) bool { return row.AddedToken }); locks != nil {
		return "redsync has no fencing tokens, so chaos issued them for " + plural.List(locks, "and") + "."
	}
	return ""
}
