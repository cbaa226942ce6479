package tally

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/accept"
	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// Mistake fails a call, unless the user accepts it. It is a finding that the checker blames on the client, or two
// valid leases without a fault.
type Mistake struct {
	// Name is a finding, with its cause if it has one, as in double-grant-overwrite.
	Name  string `json:"name"`
	Words string `json:"words"`
	Run   string `json:"run"`
	// From and To enclose its findings.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	// Known names the mistake in the list of known bugs. IsStock is set if the library has it with its default settings.
	Known   string `json:"known,omitempty"`
	IsStock bool   `json:"is_stock,omitempty"`
	// Exhibit is set only in Counts.Mistakes.
	Exhibit *Exhibit `json:"exhibit,omitempty"`
}

// redsyncUse says whether a lock is redsync, and how it is set.
type redsyncUse int

const (
	noRedsync redsyncUse = iota
	stockRedsync
	hastyRedsync // it does not wait for each reply
)

func redsyncUseOf(l scenario.Lock) redsyncUse {
	switch {
	case l.System == locks.External || !l.Topology().Redsync || l.Breaker:
		return noRedsync
	case l.FailFast || l.ContextTimeout || l.ReadTimeout != 0:
		return hastyRedsync
	}
	return stockRedsync
}

func nameOf(f checker.Finding) string { return strings.ReplaceAll(f.Kind(), "/", "-") }

// Accepts reports whether the user has accepted a mistake, by its name or by its finding. A known bug of a library with
// its default settings needs no such entry.
func (r *Result) Accepts(m Mistake) bool {
	return m.IsStock || slices.ContainsFunc(r.Accept, m.isNamed)
}

func (m Mistake) isNamed(name string) bool {
	hasCauses := name == checker.DoubleGrant || name == checker.EarlyLoss
	return name == m.Name || hasCauses && strings.HasPrefix(m.Name, name)
}

// If a run has this many excused findings of one name, the answer reports them as a doubt.
const recurs = 3

// countMistakes finds the mistakes of a run. On a busy machine, the checker excuses most findings. Such a finding
// accuses nobody, but it is a doubt if it recurs, or if the machine did not stall around it.
func (c *analyser) countMistakes(n *Counts) {
	excused := map[string]int{}
	for _, f := range c.Verdict.Findings {
		if c.mayFollowFaults(f) {
			continue
		}
		m := c.mistakeOf(f)
		if f.Blame == checker.BlameLibrary || f.Blame == checker.BlameClient || f.ID == checker.LongLease {
			addByName(&n.Noted, m)
		}
		switch {
		case !c.blamesClient(f) || c.isEndedSession(f):
		case !f.Excused:
			addByName(&n.Mistakes, m)
		case f.ID != checker.DoubleGrant: // the table has a line for those of a stall
			excused[m.Name]++
			if excused[m.Name] == recurs || c.r.LongestStall(f.At-c.ttl(), f.At+f.Lasted) < c.r.Tolerance.Delay {
				addByName(&n.Doubts, m)
			}
		}
	}
}

// confirmLongLease makes a mistake of a lease that the checker only suspects. A living holder may renew its lock in
// another key, but a paused or dead one does not.
func (c *analyser) confirmLongLease(n *Counts) {
	blocked := Cell(n.Tries).WithWork(Down, Stuck).Where(func(t Try) bool { return KindNamed(t.Kind).OfHolder && !t.StuckFence })
	i := slices.IndexFunc(n.Noted, func(m Mistake) bool { return m.Name == checker.LongLease })
	if i >= 0 && len(blocked) > 0 && c.Verdict.Disturbed == "" {
		m := n.Noted[i]
		m.Words = fmt.Sprintf("the key of the lock outlasts its lease of %s, and jobs were late for %s after %s",
			duration.Exact(c.ttl()), duration.Seconds(blocked[0].Longest), One(KindNamed(blocked[0].Kind).Noun))
		addByName(&n.Mistakes, m)
	}
}

// blameKeptKey reports a key that none of its worker's releases has removed. The checker reports only the last of those
// releases as an orphan, so one mistake for the whole time replaces that.
func (c *analyser) blameKeptKey(n *Counts) {
	t := c.ending.kept
	if t == nil {
		return
	}
	m := Mistake{Name: checker.Orphan, Run: c.Dir, From: t.Set.T, To: t.Grants[1].Got() + c.ttl()}
	m.Words = fmt.Sprintf("%s never got the lock again%s. Each release of %s left the key, and its next acquire came within the lease",
		plural.List(c.ending.waiting, "and"), c.afterTry(n.LastTry, c.end()), t.Grants[0].Host)
	isOrphan := func(old Mistake) bool { return old.Name == m.Name && old.From >= m.From }
	n.Mistakes, n.Doubts = slices.DeleteFunc(n.Mistakes, isOrphan), slices.DeleteFunc(n.Doubts, isOrphan)
	addByName(&n.Mistakes, c.asListed(m))
}

// blamesClient leaves out the consequences of another mistake, so that one name accepts them all. A stuck lock has an
// exit code of its own, and so has one that never worked.
func (c *analyser) blamesClient(f checker.Finding) bool {
	isSummary := f.More > 0
	followsMistake := f.Follows > 0 && c.Verdict.Findings[f.Follows-1].LibraryFault()
	hasOwnCode := f.ID == checker.Wedge || len(c.lock.Grants) == 0
	f.Excused = false
	return f.LibraryFault() && !isSummary && !followsMistake && !hasOwnCode
}

// mayFollowFaults reports whether a finding is only a wait, during or soon after random faults. Overlapping faults can
// keep any client from a clean-up, in more ways than the checker knows. So can a staged failover, in which a clean-up may
// reach the other master.
func (c *analyser) mayFollowFaults(f checker.Finding) bool {
	waits := []string{checker.Orphan, checker.Lockout, checker.SleepingWaiter, checker.NeedlessError, checker.FalseLoss}
	from := f.At - c.ttl()
	if !c.isRandom {
		replacesMaster := func(x *fault) bool {
			return x.kind.Replaces || x.kind.Alone && !x.kind.Moves && x.kind != plan.LateCommand
		}
		return f.ID == checker.Orphan && c.r.FailsOver() && slices.ContainsFunc(c.faultsBetween(from, f.At), replacesMaster)
	}
	if c.r.FailsOver() { // Sentinels can need minutes to recover
		from = 0
	}
	return slices.Contains(waits, f.ID) && len(c.faultsBetween(from, f.At+f.Lasted)) > 0
}

// isEndedSession reports whether a client only relied on a session that its servers ended around a fault. A session
// has no deadline that a client could watch, so each client learns that late.
func (c *analyser) isEndedSession(f checker.Finding) bool {
	if f.ID != checker.FalseLease {
		return false
	}
	g := c.r.ByGrant[f.Grants[0]]
	from := g.Call().T - c.ttl() // an earlier fault may have kept the renewals away
	return g.Session() && slices.ContainsFunc(c.faults, func(x *fault) bool { return c.actedBetween(x, from, f.At) })
}

func (c *analyser) mistakeOf(f checker.Finding) Mistake {
	words, rest, _ := strings.Cut(f.Words, ". ") // the page of the run has the rest, such as the times of the grants
	if why, _, _ := strings.Cut(rest, " (unused from"); f.ID == checker.Orphan && why != "" {
		words += ". " + why
	}
	if f.ID == checker.DoubleGrant {
		words = strings.Replace(words, ": ", ", because ", 1)
	}
	if c.isRandom {
		words, _, _ = strings.Cut(words, " (fault ") // the checker names only the latest of several
		words += activeWords(c.faultsBetween(f.At, f.At))
	} else if i := slices.IndexFunc(c.faults, func(x *fault) bool { return c.actedBetween(x, f.At, f.At) }); i >= 0 {
		words += ". The active fault: " + c.faults[i].kind.Noun
	}
	m := Mistake{Name: nameOf(f), Words: words, Run: c.Dir, From: f.At, To: f.At + f.Lasted}
	if c.redsync != noRedsync && f.Cause == checker.CauseStaleMessage {
		m.Known, m.IsStock = "late-release", c.redsync == stockRedsync
	}
	return c.asListed(m)
}

// listedBugs returns those of a library at its defaults. The settings own_* keep these.
func listedBugs(s *scenario.Scenario) []*bugs.Bug {
	for name := range s.Lock.Settings {
		if !strings.HasPrefix(name, "own_") {
			return nil
		}
	}
	return bugs.OfHost(s.Lock.Command, len(s.DataNodes()), bugs.Unchecked)
}

// asListed names a library's known bug if a fault has aimed at the moment that shows it, or if an acquire that timed out
// has left the key. The user cannot fix that.
func (c *analyser) asListed(m Mistake) Mistake {
	isShown := func(name string) bool { return slices.Contains(accept.Findings(name), m.Name) }
	isLate := m.Name == checker.Orphan && c.hasLateAcquire(m.From)
	i := slices.IndexFunc(c.listed, func(b *bugs.Bug) bool {
		isAimedAt := c.hasFixedTurns() && (slices.ContainsFunc(b.Shows, isShown) || m.isNamed(strings.ReplaceAll(b.Finding, "/", "-")))
		return isAimedAt || isLate && slices.Contains(b.Shows, "acquire-outlives-error")
	})
	if i >= 0 {
		m.Known, m.IsStock = c.listed[i].Library.Name+"/"+c.listed[i].Name(), true
	}
	return m
}

// hasLateAcquire reports whether the key at a time may come from an acquire that had timed out. That is so if its worker
// had a timeout before the key appeared, and no grant since.
func (c *analyser) hasLateAcquire(at time.Duration) bool {
	return slices.ContainsFunc(c.r.Tenures, func(t *facts.Tenure) bool {
		isLate := false
		if t.Set.T > at || t.End != nil && t.End.T < at {
			return false
		}
		for _, o := range c.lock.Acquires {
			if o.Call.Host == t.Host && o.Ret != nil && o.Ret.Seq < t.Set.Seq {
				isLate = o.Result() == history.Unknown || isLate && o.Result() != history.OK
			}
		}
		return isLate
	})
}

// addTwoLeases adds two valid leases without a fault as a mistake, unless one of the client explains them. The checker
// may blame a server for them. If it excuses them, they are only a doubt.
func (c *analyser) addTwoLeases(n *Counts, x *conflict) {
	explains := func(m Mistake) bool {
		return strings.HasPrefix(m.Name, checker.DoubleGrant) || m.Name == checker.ForeignRelease
	}
	how, _, _ := strings.Cut(x.Words, ". ")
	m := Mistake{Name: checker.DoubleGrant, Words: how + ", although no server had failed", Run: c.Dir, From: x.from, To: x.to}
	switch {
	case slices.ContainsFunc(n.Mistakes, explains):
	case x.Excused:
		addByName(&n.Doubts, m)
	default:
		addByName(&n.Mistakes, m)
	}
}

func addByName(all *[]Mistake, m Mistake) (isNew bool) {
	switch i := slices.IndexFunc(*all, func(old Mistake) bool { return old.Name == m.Name }); {
	case i < 0:
		*all = append(*all, m)
	case (*all)[i].IsStock && !m.IsStock: // a known bug hides no other of its name
		(*all)[i] = m
	default:
		return false
	}
	return true
}

// OpenDoubts returns the doubts about a lock that no run has confirmed, and that the user has not accepted.
func (r *Result) OpenDoubts(l *Lock) (open []Mistake) {
	known := l.Mistakes()
	for _, row := range l.Rows {
		for _, m := range row.Doubts {
			if !r.Accepts(m) && addByName(&known, m) {
				open = append(open, m)
			}
		}
	}
	return open
}

// Noted returns the findings about the client that are neither a mistake nor an open doubt.
func (r *Result) Noted(l *Lock) (rest []Mistake) {
	known := append(l.Mistakes(), r.OpenDoubts(l)...)
	for _, row := range l.Rows {
		for _, m := range row.Noted {
			if addByName(&known, m) {
				rest = append(rest, m)
			}
		}
	}
	return rest
}

// DoubtAbout words a doubt.
func DoubtAbout(l *Lock, m Mistake) string {
	return fmt.Sprintf("%s may have the bug %s, but this machine was too busy to tell. Repeat the test on a less busy machine", l.Name, m.Name)
}
