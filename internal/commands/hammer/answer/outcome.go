package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// This file words the cell of a fault, with its conditions.

// faultCell shows the worst outcome of all moments of a fault.
func (t table) faultCell(l *tally.Lock, k *catalogue.Fault) cell {
	if !l.Applies(k) {
		return cell{Text: notApplicable}
	}
	// An untested moment may hide two holders, so no good outcome stands for it.
	order := slices.Insert(slices.Clone(tally.WorstFirst), slices.Index(tally.WorstFirst, trial.Back), trial.Untested)
	rank := func(m *catalogue.Fault) int { return slices.Index(order, l.Cell(m).Worst()) }
	m := slices.MinFunc(t.r.Moments(l, k), func(a, b *catalogue.Fault) int { return rank(a) - rank(b) })
	worst := l.Cell(m).Worst()
	tries := l.Cell(m).Deciding(worst).With(worst)
	c := cellOfLock(l, worst, tries)
	c.kind, c.outcome, c.redsync = m, worst, redsyncPartIn(l, m, tries)
	c.Notes = append(t.conditionsOf(l, m, tries), t.onRedsync(l, c.redsync)...)
	if worst != trial.Untested && worst != trial.Held && tries.AreDisturbed() {
		c.Notes = append(c.Notes, "No undisturbed trial confirms this: the machine stalled for up to "+duration.Seconds(tries.Sum().Stalled)+".")
	}
	if lost := l.Cell(m).LockLost(); len(lost) > 0 && (worst == trial.Back || worst == trial.Held) {
		c.Text, c.Tone, c.Notes = "lock lost", bad, []string{lost[0].Condition}
		return c
	}
	return withReservations(c, t.r.Reservations(l, k))
}

// withReservations keeps a combination from reading safer than its parts.
func withReservations(c cell, x tally.Reservations) cell {
	isGood := c.outcome == trial.Back || c.outcome == trial.Held
	if isGood && (x.HadPartialViolation || x.Masked != nil) {
		c.Text, c.Tone = "masked", unclear
	}
	switch {
	case c.outcome == trial.Untested:
	case x.HadPartialViolation:
		c.Notes = append(c.Notes, "Not safe: a trial had two holders. It does not count here, because one of its faults had no effect.")
	case x.Masked != nil:
		c.Notes = append(c.Notes, "Not safe: by itself, "+oneOf(x.Masked)+" gives the lock to a second worker. Combined with the other faults, it did not.")
	case x.Unchecked != nil:
		c.Notes = append(c.Notes, "One fault may have prevented the harm of another, because no trial had "+oneOf(x.Unchecked)+" alone.")
	case x.Uncombined != nil:
		c.Notes = append(c.Notes, "Not tested with "+oneOf(x.Uncombined)+", which cannot be combined with the other faults.")
	}
	return c
}

// cellOfLock is like outcomeCell, but has a time only with the user's timeouts. Our short ones would flatter.
func cellOfLock(l *tally.Lock, o trial.Outcome, tries tally.Cell) cell {
	if o == trial.Back && !l.HasOwnTimeouts {
		return cell{Text: "recovers"}
	}
	return outcomeCell(o, tries)
}

// outcomeCell takes the tries with that outcome.
func outcomeCell(o trial.Outcome, tries tally.Cell) cell {
	switch o {
	case trial.Broke:
		return cell{Text: "two holders", Tone: bad}
	case trial.Held:
		return cell{Text: "ok", Tone: good}
	case trial.Back:
		return cell{Text: "back in " + outageInCell(tries.Longest())}
	case trial.Down:
		return cell{Text: string(o), Tone: costly}
	case trial.Untested:
		return untestedCell
	}
	return cell{Text: string(o), Tone: bad}
}

// conditionsOf returns what some tries of one outcome needed besides their fault.
func (t table) conditionsOf(l *tally.Lock, k *catalogue.Fault, tries tally.Cell) (all []string) {
	if len(tries) == 0 {
		return nil
	}
	broke := tries[0].Outcome == trial.Broke
	if l.Group != nil && tries[0].Outcome == trial.Back {
		all = append(all, "Your servers fail over "+l.Group.Condition()+".")
	}
	if broke && !slices.ContainsFunc(tries, func(x tally.Trials) bool { return x.Condition == "" }) {
		all = append(all, tries[0].Condition)
	}
	switch {
	case broke && t.hasLongerLease(k):
		all = append(all, "Violated only if the lease outlasts the failover. Seen with a lease of "+duration.Exact(t.r.Settings.LaggingTTL)+".")
		if work := l.Cell(k).WorstWork(); work == trial.Down || work == trial.Stuck {
			all = append(all, "The lock was also "+string(work)+".")
		}
	case broke && k.Has(catalogue.ReturningMaster) && all == nil:
		all = append(all, fmt.Sprintf("Violated only by a worker that uses the old master. Lease %s, down-after %s.", duration.Exact(t.r.Settings.ReturningTTL), duration.Exact(l.DownAfter)))
	case broke && k.IsMomentOfAnother() && !slices.Contains(t.r.Kinds(), k.Of) && t.r.Settings.LongerTTLs[k.Name] > 0 && all == nil: // in a shared row, see conditions
		all = append(all, "Seen with a lease of "+duration.Exact(t.r.Settings.LongerTTLs[k.Name])+".")
	case !broke && k.Has(catalogue.Evict) && l.NoEviction:
		all = append(all, "Redis refused writes. To let it evict, add :maxmemory=1gb:maxmemory-policy=allkeys-lru to the lock.")
	case k == catalogue.LaggingCrash && tries[0].Outcome == trial.Down && tries[0].Saw == "":
		all = append(all, "Jobs were late until the replicas had caught up.")
	case broke && k.NeedsBareMajority() && l.Voters > 0:
		all = append(all, fmt.Sprintf("Violated only if the holder has the lock on just %s of the %s servers.", inWords(l.Voters/2+1), inWords(l.Voters)))
	case k.NeedsBareMajority():
		all = append(all, "Seen only if a minority of the servers was unreachable just before.")
	}
	if k.SpeedsUpClock() {
		all = append(all, fmt.Sprintf("The clock of one server runs %.0f %% fast.", 100*(catalogue.FastClock-1)))
	}
	return all
}

// redsyncPart is what stock redsync did in the trials of a cell, by the checker's verdicts.
type redsyncPart string

const (
	waitedForAll redsyncPart = "waited for a server"
	hadKnownBug  redsyncPart = "had a known bug"
)

// redsyncPartIn takes some trials of one outcome. It returns "" if no verdict blames the client.
func redsyncPartIn(l *tally.Lock, k *catalogue.Fault, tries tally.Cell) redsyncPart {
	hasWaited := func(d diagnosis.Diagnosis) bool { return d.Cause == diagnosis.WaitedForAll }
	switch {
	case k == catalogue.LateCommand && slices.ContainsFunc(l.Bugs(), func(m tally.Bug) bool { return isInFootnote(l, m) }):
		return hadKnownBug
	case k.Silences && l.Wait == tally.ForEachServer && slices.ContainsFunc(tries.With(trial.Down).Sum().Causes, hasWaited):
		return waitedForAll
	}
	return ""
}

// onRedsync returns the footnote for a part of redsync, or nil.
func (t table) onRedsync(l *tally.Lock, part redsyncPart) []string {
	switch part {
	case hadKnownBug:
		bug := knownbug.LateReleaseEntry()
		return []string{fmt.Sprintf("Known bug %s of the client, also seen with %s. %s fixes it: see docs/bugs.md.", bug.FullName(), bug.With, bug.Setting)}
	case waitedForAll:
		wrapper := "For our redsync wrapper, see "
		if o := l.Cell(catalogue.CrashWithSettings).Worst(); o == trial.Held || o == trial.Back {
			wrapper = "Our redsync wrapper survived a dead server: see "
		}
		return []string{"A majority had answered, but redsync waited for the lost server. " + wrapper + t.manual + "."}
	}
	return nil
}

// isInFootnote reports whether the cell of a late command names a bug and its fix, so that it needs no paragraph.
func isInFootnote(l *tally.Lock, m tally.Bug) bool {
	known := m.KnownBug()
	return m.IsStock && known != nil && known.Name == knownbug.LateRelease && l.Cell(catalogue.LateCommand).Worst() == trial.Broke
}

func inWords(servers int) string {
	if words := strings.Fields("no one two three four five six seven"); servers < len(words) {
		return words[servers]
	}
	return fmt.Sprint(servers)
}

// hasLongerLease reports whether a fault was tried with a longer lease than the user's.
func (t table) hasLongerLease(k *catalogue.Fault) bool {
	return k.Has(catalogue.LaggingCrash) && t.r.Settings.LaggingTTL != t.r.Settings.TTL
}

// footnotes are the conditions of a table, in the order of their first cells.
type footnotes []string

func footnotesOf(blocks ...[]line) (all footnotes) {
	for _, l := range slices.Concat(blocks...) {
		for _, c := range l.Cells {
			all = append(all, c.Notes...)
		}
	}
	return lists.Distinct(all)
}

// marks returns the signs of some conditions. If a table has more conditions than signs, they are numbers.
func (all footnotes) marks(conditions ...string) (text string) {
	signs := []string{"*", "†", "‡", "§", "¶", "‖"}
	for _, c := range conditions {
		if i := slices.Index(all, c); len(all) <= len(signs) {
			text += signs[i]
		} else {
			text += fmt.Sprintf("(%d)", i+1)
		}
	}
	return text
}

// footnotes stand below the first table.
func (t table) footnotes() (lines []string) {
	all := footnotesOf(t.blocks()...)
	for _, condition := range all {
		lines = append(lines, all.marks(condition)+" "+condition)
	}
	return slices.Concat(lines, lists.NonZero(t.mode().remarks().footnote), onGuardsSideBySide(t.r), t.clients(), t.namesakes(), t.byValue(changedDefaults))
}

// outageInCell has two digits, so that three locks with footnotes fit into 80 columns.
func outageInCell(d time.Duration) string {
	if d < 9950*time.Millisecond {
		return duration.Seconds(d)
	}
	return fmt.Sprintf("%.0f s", d.Seconds())
}
