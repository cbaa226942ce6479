package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file sums up what the findings, incidents and trials of a run say about the code of its lock.

// Bug is a defect of the lock's client, or a sign of one. A verdict has the first of each name and certainty.
type Bug struct {
	// Name is a finding, with its cause if it has one, as in double-grant-overwrite.
	Name      string    `json:"name"`
	Cause     string    `json:"cause,omitempty"`
	Certainty Certainty `json:"certainty"`
	// From and To enclose its findings.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	// Grant is the earliest grant that it involves, or 0.
	Grant int64 `json:"grant,omitempty"`
	// FollowsTimeout is set for a leftover key that may come from an acquire which had timed out.
	FollowsTimeout bool   `json:"follows_timeout,omitempty"`
	Words          string `json:"words"`
	// Steps led to its first finding. They may be missing.
	Steps chain.Chain `json:"steps,omitempty"`
}

// Certainty says how well a run supports a bug.
type Certainty string

// The certainties.
const (
	Proved Certainty = "proved"
	// Doubtful is for a finding that a busy machine may have caused, but that recurs, or lies far from each stall.
	Doubtful Certainty = "doubtful"
	// Noted is for each other finding that blames or suspects the client, such as the consequence of a proved bug.
	Noted Certainty = "noted"
)

// BugName returns the name of the bug behind a finding.
func (f Finding) BugName() string { return strings.ReplaceAll(f.Kind(), "/", "-") }

// bugList collects the bugs of a verdict.
type bugList struct {
	r    *facts.Run
	v    *Verdict
	bugs []Bug
}

// bugsOf needs all other parts of the verdict.
func bugsOf(r *facts.Run, v *Verdict) []Bug {
	l := &bugList{r: r, v: v}
	l.addFindings()
	for _, x := range v.Incidents {
		if x.Unplanned == NoFault {
			l.addTwoLeases(x)
		}
	}
	l.confirmLongLease()
	l.addKeptKey()
	return l.bugs
}

// add keeps the first of each sort. A leftover key after a timeout may be a known bug, so it hides no other.
func (l *bugList) add(b Bug, certainty Certainty) {
	b.Certainty = certainty
	if !l.has(b, certainty) {
		l.bugs = append(l.bugs, b)
	}
}

func (l *bugList) has(b Bug, certainty Certainty) bool {
	return slices.ContainsFunc(l.bugs, func(old Bug) bool {
		return old.Name == b.Name && old.Certainty == certainty && old.FollowsTimeout == b.FollowsTimeout
	})
}

// addFindings accuses nobody of a finding that a busy machine excuses.
func (l *bugList) addFindings() {
	excused := map[string]int{}
	for _, f := range l.v.Findings {
		isClients := f.Blame == BlameLibrary || f.Blame == BlameClient
		if !isClients && f.ID != LongLease || f.More > 0 {
			continue
		}
		b := Bug{Name: f.BugName(), Cause: f.Cause, From: f.At, To: f.At + f.Lasted, Words: f.Words}
		b.FollowsTimeout = f.ID == Orphan && l.hasLateAcquire(f.At)
		if len(f.Grants) > 0 {
			b.Grant = slices.Min(f.Grants)
		}
		switch {
		case !isClients || !l.standsAlone(f):
			l.add(b, Noted)
		case !f.Excused:
			if !l.has(b, Proved) {
				b.Steps = StepsOf(l.r, l.v, f)
			}
			l.add(b, Proved)
		default:
			excused[b.Name]++
			isCalm := !l.r.Stalls.Disturb(facts.Period{From: f.At - l.r.History.Header.TTL, To: b.To}, l.r.Tolerance.Delay)
			if f.ID != DoubleGrant && (excused[b.Name] == tolerance.Recurs || isCalm) { // the incidents have the double grants of a stall
				l.add(b, Doubtful)
			}
			l.add(b, Noted)
		}
	}
}

// standsAlone is false for the consequence of another bug, so that one name accepts them all. It is also false for a lock
// that is stuck or never worked, because Progress has those.
func (l *bugList) standsAlone(f Finding) bool {
	followsBug := f.Follows > 0 && l.v.Findings[f.Follows-1].LibraryFault()
	return !followsBug && f.ID != Wedge && len(l.r.Grants) > 0
}

// addTwoLeases adds two valid leases without a fault, unless another bug explains them.
func (l *bugList) addTwoLeases(x Incident) {
	explains := func(b Bug) bool {
		return b.Certainty == Proved && (strings.HasPrefix(b.Name, DoubleGrant) || b.Name == ForeignRelease)
	}
	b := Bug{Name: DoubleGrant, From: x.At, To: x.Until, Grant: slices.Min(x.Grants), Steps: x.Steps}
	b.Words = fmt.Sprintf("%s got the lock while the lease of %s was still valid, although no server had failed", x.Workers[1], x.Workers[0])
	switch {
	case slices.ContainsFunc(l.bugs, explains):
	case x.Excused:
		l.add(b, Doubtful)
	default:
		l.add(b, Proved)
	}
}

// confirmLongLease proves a lease that the findings only suspect. A living holder may renew its lock in another key, but
// a paused or dead one does not.
func (l *bugList) confirmLongLease() {
	suspected := slices.IndexFunc(l.bugs, func(b Bug) bool { return b.Name == LongLease })
	blocked := slices.IndexFunc(l.v.Trials, func(t trial.Trial) bool {
		return t.Scripted != nil && t.Hold == "" && !t.Disturbed && !t.StuckFence && (t.Work == trial.Down || t.Work == trial.Stuck)
	})
	if suspected < 0 || blocked < 0 {
		return
	}
	b := l.bugs[suspected]
	b.Words = fmt.Sprintf("the lock's key outlives its lease of %s, so jobs were delayed for %s after a fault hit the holder",
		duration.Exact(l.r.History.Header.TTL), duration.Seconds(l.v.Trials[blocked].Outage))
	l.add(b, Proved)
}

// addKeptKey reports a key that none of its worker's releases has removed. The findings have only the last of those
// releases as an orphan, so one bug for the whole time replaces that.
func (l *bugList) addKeptKey() {
	key := l.v.Progress.KeptKey
	if key == nil {
		return
	}
	b := Bug{Name: Orphan, From: key.From, To: key.End(), FollowsTimeout: l.hasLateAcquire(key.From)}
	b.Words = fmt.Sprintf("%s never got the lock again. The releases of %s never deleted the key, and that worker always acquired it again before the lease expired",
		plural.List(key.Waiting, "and"), key.Worker)
	l.bugs = slices.DeleteFunc(l.bugs, func(old Bug) bool { return old.Name == b.Name && old.From >= b.From })
	l.add(b, Proved)
}

// hasLateAcquire reports whether the key at a time may come from an acquire that had timed out. That is so if its worker
// had a timeout before the key appeared, and no grant since.
func (l *bugList) hasLateAcquire(at time.Duration) bool {
	return slices.ContainsFunc(l.r.Tenures, func(t *facts.Tenure) bool {
		isLate := false
		if t.Set.T > at || t.End != nil && t.End.T < at {
			return false
		}
		for _, o := range l.r.FirstLock().Acquires {
			if o.Call.Host == t.Host && o.Ret != nil && o.Ret.Seq < t.Set.Seq {
				isLate = o.Result() == history.Unknown || isLate && o.Result() != history.OK
			}
		}
		return isLate
	})
}
