package answer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	remedies "lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/workloads/workload"
)

// This file has the sentences that follow from the table. It advises only what stayed right and kept working.

func (t table) sound() []*tally.Lock {
	return lists.Where(t.locks, t.r.IsSound)
}

func names(locks []*tally.Lock, fits func(*tally.Lock) bool) []string {
	return lists.Map(lists.Where(locks, fits), func(l *tally.Lock) string { return l.Name })
}

func hadTwoHolders(l *tally.Lock) bool {
	return slices.ContainsFunc(l.Rows, func(row *tally.Row) bool { return row.TwoHolders > 0 || row.Holders == checker.NotLinearizable })
}

// lostLock reports whether the servers gave a lock to two workers, even if only one of them learnt of it.
func lostLock(l *tally.Lock) bool { return hadTwoHolders(l) || len(l.Trials().LockLost()) > 0 }

func kindsOf(tries tally.Cell) []*catalogue.Fault {
	names := lists.Map(tries, func(t tally.Trials) string { return t.Kind })
	return lists.Where(append(catalogue.InOrder(names), tally.Failover, plan.Random), func(k *catalogue.Fault) bool { return slices.Contains(names, k.Name) })
}

// nouns lists the kinds of some tries.
func nouns(tries tally.Cell) string { return oneOf(kindsOf(tries)) }

func oneOf(kinds []*catalogue.Fault) string { return anyOf(lists.Map(kinds, (*catalogue.Fault).One)) }

// nounsWithLease also names the lease of a kind that did not have the user's lease.
func (t table) nounsWithLease(tries tally.Cell) string {
	var all []string
	for _, k := range kindsOf(tries) {
		if k.Combines != nil && slices.Contains(t.r.Kinds(), k.Of) { // the note of its cell names the variant
			k = k.Of
		}
		noun := k.One()
		if t.hasLongerLease(k) {
			noun += " (tested with a lease of " + duration.Exact(t.r.Settings.LaggingTTL) + ")"
		}
		all = append(all, noun)
	}
	return anyOf(lists.Distinct(all))
}

func anyOf(all []string) string {
	if len(all) > 2 { // a noun may have several words
		all[len(all)-2] += ","
	}
	return plural.List(all, "or")
}

// onLockAlone names the locks that had two holders, and compares them. For each other sound lock, it names the worst outage.
func (t table) onLockAlone() (sentences []string) {
	if broken := names(t.locks, hadTwoHolders); broken != nil {
		brokeEach := func(x tally.Trial) bool {
			holds := func(l *tally.Lock) bool {
				return hadTwoHolders(l) && l.Cell(tally.KindNamed(x.Kind)).Worst() != trial.Broke
			}
			return !slices.ContainsFunc(t.locks, holds)
		}
		words := "Mutual exclusion was violated with " + plural.List(broken, "and") + "."
		first := t.locks[slices.IndexFunc(t.locks, hadTwoHolders)]
		common := first.Trials().Where(brokeEach)
		switch {
		case len(common) > 0 && len(broken) > 1 && len(broken) == len(t.locks):
			words = "No lock kept mutual exclusion after " + t.nounsWithLease(common) + "."
		case len(common) > 0:
			words = "With " + plural.List(broken, "and") + ", mutual exclusion was violated after " + t.nounsWithLease(common) + "."
		}
		sentences = append(sentences, words)
		for _, l := range lists.Where(t.sound(), hadTwoHolders) {
			if t.comparesSetUps() {
				sentences = append(sentences, t.onSetUp(l, kindsOf(common)))
			}
		}
	}
	for _, l := range t.sound() {
		hasReservations := slices.ContainsFunc(t.r.Kinds(), func(k *catalogue.Fault) bool { return t.r.Reservations(l, k).Any() })
		switch lost := t.lockTries(l).LockLost(); {
		case hadTwoHolders(l), t.r.HitsOnlyDatabase():
		case len(lost) > 0:
			sentences = append(sentences, fmt.Sprintf("With %s, a server gave the lock to a second worker after %s. Only lucky timing prevented a violation.", l.Name, nouns(lost)))
		case len(t.r.Untested(l)) > 0:
			sentences = append(sentences, fmt.Sprintf("With %s, no trial had two holders%s. That leaves out the untested faults.", l.Name, t.priceOf(t.lockTries(l))))
		case hasReservations:
			sentences = append(sentences, fmt.Sprintf("With %s, no trial had two holders%s. That leaves out the cases in the notes below the table.", l.Name, t.priceOf(t.lockTries(l))))
		default:
			sentences = append(sentences, fmt.Sprintf("With %s, mutual exclusion held%s.", l.Name, t.priceOf(t.lockTries(l))))
		}
	}
	isSuspect := func(l *tally.Lock) bool { return !t.r.IsSound(l) && l.End() == nil && !t.needsOnlySettings(l) } // ends has the others
	if unsound := names(t.locks, isSuspect); unsound != nil {
		sentences = append(sentences, "Because of the problems above, this test gives no reason to trust "+plural.List(unsound, "or")+". "+t.nextStep())
	}
	return sentences
}

// onUntested says what the untested cells take out of the answer, or returns "".
func (t table) onUntested() string {
	locks := names(t.locks, func(l *tally.Lock) bool { return len(t.r.Untested(l)) > 0 })
	if locks == nil {
		return ""
	}
	words := "The test is inconclusive for the untested faults of " + plural.List(locks, "and")
	if y := t.r.Year; y != nil && len(y.Candidates()) == 0 {
		words += ", so the estimate recommends no set-up"
	}
	return words + "."
}

// needsOnlySettings reports whether the estimate has seen client settings remove the only problem of a lock.
func (t table) needsOnlySettings(l *tally.Lock) bool {
	y := t.r.Year
	if y == nil || t.r.IsSound(l) {
		return false
	}
	cured := withFixes(y, y.Find(l.Name))
	return cured.IsFixed() && cured.Unmeasured == "" && !cured.IsSuspect && !y.NeverRecovers(cured)
}

// nextStep asks for a fix only if the test has proven a defect.
func (t table) nextStep() string {
	switch code := t.r.Describe().ExitCode; {
	case code == results.ExitUnexpected || code == results.ExitAvailability:
		return "Fix these problems, and repeat the test."
	case slices.ContainsFunc(t.r.Rows, func(row *tally.Row) bool { return row.Disturbed > 0 }):
		return "This machine was busy: repeat the test on a quiet one."
	}
	return "The test does not prove a bug either."
}

func (t table) lockTries(l *tally.Lock) tally.Cell {
	return lists.FlatMap(append(t.r.Kinds(), tally.Failover), l.Cell)
}

func (t table) priceOf(tries tally.Cell) string {
	switch worst := tries.WorstWork(); worst {
	case trial.Held, trial.Untested:
		return ""
	case trial.Back:
		return ", but the outage lasted up to " + duration.Seconds(tries.WithWork(worst).Longest())
	default:
		return fmt.Sprintf(", but the work %s after %s", t.whatTheWorkDid(tries), nouns(tries.WithWork(worst)))
	}
}

// guardNoun says exactly what a guard checks.
func (t table) guardNoun(row *tally.Row) string {
	switch form := t.r.FormOf(row); {
	case form.Relies != workload.Tokens:
		return cmp.Or(form.Noun, "the guard "+row.Guard)
	case form.Fence.Reads:
		return "a fencing token that is checked on each read and write"
	}
	return "a fencing token that only writes check (" + row.Guard + ")"
}

// shortGuardNoun fits into a table.
func (t table) shortGuardNoun(row *tally.Row) string {
	form := t.r.FormOf(row)
	if form.Relies == workload.Tokens {
		return "a fencing token"
	}
	return cmp.Or(form.ShortNoun, t.guardNoun(row))
}

// rowsLike returns the rows of some locks that have the guard of a row.
func rowsLike(like *tally.Row, locks []*tally.Lock) (all []*tally.Row) {
	for _, l := range locks {
		if i := slices.IndexFunc(l.Rows, func(row *tally.Row) bool { return row.Guard == like.Guard }); i >= 0 {
			all = append(all, l.Rows[i])
		}
	}
	return all
}

func locksIn(rows []*tally.Row) []string {
	return lists.Map(rows, func(row *tally.Row) string { return row.Lock })
}

// someLocks lists some names, or says "each lock" if they are all of several.
func (t table) someLocks(names []string) string {
	if len(names) > 1 && len(names) == len(t.locks) {
		return "each lock"
	}
	return plural.List(names, "and")
}

// advised returns the rows of the best guard, or nil. It must have met two holders or a repeated job, and must never have been wrong or
// stuck. A guard that needs no token comes first, because a server cannot lose what it relies on.
func (t table) advised() (best []*tally.Row) {
	for _, g := range t.guards() {
		rows := lists.Where(rowsLike(g, t.sound()), func(row *tally.Row) bool { return row.TwoHolders > 0 || hasKeptJobs(row) })
		failed := slices.ContainsFunc(rowsLike(g, t.locks), func(row *tally.Row) bool {
			return row.Wrong != nil || len(row.StuckFences()) > 0 || t.caughtUpByLuck(row) || t.harmOf(row) != nil
		})
		form := t.r.FormOf(g)
		isWeak := form.Relies == workload.Tokens && !form.Fence.Reads // it was only lucky
		if g.Guarded && len(rows) > 0 && !failed && !isWeak && (best == nil || form.Relies == workload.Itself) {
			best = rows
		}
	}
	return best
}

// caughtUpByLuck reports whether a fence met tokens that had fallen, and did not get stuck. A counter that has been in
// use for longer would not catch up.
func (t table) caughtUpByLuck(row *tally.Row) bool {
	hasFallen := row.Rightful > 0 || row.FallenTokens > 0
	return t.r.FormOf(row).Relies == workload.Tokens && hasFallen && len(row.StuckFences()) == 0
}

// onGuards returns the limits of the guard apart if the estimate leaves a terminal no room for them.
func (t table) onGuards() (words, limits string) {
	rows := t.advised()
	switch {
	case rows != nil && (hasKeptJobs(rows[0]) || t.r.FormOf(rows[0]).Idempotent):
		return t.onSurvivor(rows), ""
	case rows == nil && t.onRepeatedJobs() != "":
		return t.onRepeatedJobs(), ""
	case rows != nil:
		proof := " With " + t.someLocks(locksIn(rows)) + ", " + t.shortGuardNoun(rows[0]) + " kept our test " + dataName(t.r) + " correct and never blocked the work."
		if hasCosts(t.r.Year) && len(rows) == len(t.locks) { // the table says so, and the year needs the room
			proof = ""
		}
		words, limits = "Protect the data with "+t.guardNoun(rows[0])+"."+proof, strings.TrimSpace(remedies.LimitsOf(rows[0].Guard))
		if hasCosts(t.r.Year) {
			return words, limits
		}
		return joined(words, limits), ""
	}
	hasGuard := slices.ContainsFunc(t.r.Rows, func(row *tally.Row) bool { return t.r.FormOf(row).Relies == workload.Itself })
	if !hasGuard && slices.ContainsFunc(t.sound(), lostLock) {
		words = "To also test whether compare-and-set keeps the data correct, leave out --guard."
		if slices.ContainsFunc(t.r.Rows, func(row *tally.Row) bool { return row.Guarded }) {
			words = "No fencing token in this test kept the data correct without blocking the work. " + words
		}
		return words, ""
	}
	return "", ""
}

// onWrongGuards has a sentence for each guard that let the data go wrong.
func (t table) onWrongGuards() (words string) {
	for _, g := range t.guards() {
		wrong := lists.Where(rowsLike(g, t.locks), func(row *tally.Row) bool { return row.Guarded && row.Wrong != nil })
		if len(wrong) > 0 {
			words = joined(words, fmt.Sprintf("Do not rely on %s: it did not keep the %s correct with %s.", t.guardNoun(g), dataName(t.r), plural.List(locksIn(wrong), "and")), t.onWeakFence(wrong[0]))
		}
	}
	return words
}

// onStuckFences has a paragraph for each guard that stayed right, but got stuck.
func (t table) onStuckFences() (all []string) {
	for _, g := range t.guards() {
		rows := rowsLike(g, t.locks)
		var stuck []*tally.Row
		var after tally.Cell
		for _, row := range rows {
			if fences := row.StuckFences(); len(fences) > 0 {
				stuck = append(stuck, row)
				after = append(after, fences...)
			}
		}
		if stuck != nil && !slices.ContainsFunc(rows, func(row *tally.Row) bool { return row.Wrong != nil }) {
			all = append(all, fmt.Sprintf("The fencing token kept the %s correct, but blocked the work with %s. After %s, the token counter was reset, so the database rejected every new token. "+
				"To repair that, raise the token counter above the last accepted token: see docs/fencing.md.", dataName(t.r), plural.List(locksIn(stuck), "and"), nouns(after)))
		}
	}
	return all
}

func (t table) whatTheWorkDid(tries tally.Cell) string {
	switch worst := tries.WorstWork(); worst {
	case trial.Held:
		if sum := tries.WithWork(worst).Sum(); sum.WaitedForLease {
			return "waited " + duration.Seconds(sum.Longest) + " for the lease to end"
		}
		return "had no outage"
	case trial.Back:
		return "was back within " + duration.Seconds(tries.WithWork(worst).Longest())
	default:
		return "was " + outcomeCell(worst, tries.WithWork(worst)).Text
	}
}

// untested gives each reason why tries are untested once, with its locks and faults. It has either the cells that are
// untested as a whole, or the others.
func (t table) untested(asAWhole bool) (all []string) {
	locks := map[string][]string{}
	for _, l := range t.locks {
		faults := map[string][]string{}
		for _, k := range t.r.KindsOn(l) {
			tries := l.Cell(k)
			hasUntested := len(tries.With(trial.Untested)) > 0 || tries.Worst() == trial.Untested
			if !hasUntested || l.Unseen != nil || asAWhole != (tries.Worst() == trial.Untested) {
				continue
			}
			why := tries.Explain()
			if asAWhole {
				why += tally.OnErrors(tries.With(trial.Untested).Sum().Errors)
			}
			faults[why] = append(faults[why], k.Name)
		}
		for why, names := range faults {
			locks[why] = append(locks[why], l.Name+" ("+strings.Join(names, ", ")+")")
		}
	}
	for _, why := range slices.Sorted(maps.Keys(locks)) {
		all = append(all, fmt.Sprintf("Some trials with %s do not count: %s.", plural.List(locks[why], "and"), why))
	}
	return all
}

// reach says what the table stands for. Beside a year, which names its own limits, the sentence is folded away.
func (t table) reach() (inSight, folded string) {
	if hasCosts(t.r.Year) {
		return "", t.mode().remarks().reach
	}
	return t.mode().remarks().reach, ""
}
