package bug

import (
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// Failure is a finding with the trace that shows it.
type Failure struct {
	*Trace
	*checker.Finding
	end     int64      // the last event of the evidence
	ran     []*command // the writes until then
	parties []*hold    // of the finding, the earlier first
}

// Failure returns the part of a trace that leads to a finding.
func (t *Trace) Failure(f *checker.Finding) *Failure {
	x := &Failure{Trace: t, Finding: f}
	if e := lastOf(t.events, func(e *history.Event) bool { return e.T <= f.At || slices.Contains(f.Events, e.Seq) }); e != nil {
		x.end = e.Seq
	}
	if x.is(checker.LongLease) { // the finding has only the command, and the harm comes later
		x.end = max(x.end, x.LateRefusal())
	}
	x.ran = slices.DeleteFunc(slices.Clone(t.writes), func(c *command) bool { return c.After > x.end })
	x.parties = lists.NonZero(lists.Map(f.Grants, t.holdOf)...)
	return x
}

func (x *Failure) is(ids ...string) bool { return slices.Contains(ids, x.ID) }

// isUnprotected reports whether a host has relied on a hold that did not keep others out.
func (x *Failure) isUnprotected() bool {
	return x.is(checker.DoubleGrant, checker.EarlyLoss, checker.FalseLease, checker.StaleHolder)
}

// isBlockage reports whether hosts did not get a lock that nobody used.
func (x *Failure) isBlockage() bool {
	return x.is(checker.Orphan, checker.Wedge, checker.Lockout, checker.SleepingWaiter) && !x.Hangs() && !x.GaveUpEarly()
}

// mayFollowFromChange reports whether an earlier change of the lock can lead to such a finding.
func (x *Failure) mayFollowFromChange() bool {
	return !x.is(checker.EndlessOverlap, checker.Crash, checker.NeedlessError, checker.FalseLoss, checker.Overstay, checker.HiddenLoss,
		checker.TokenRegression, checker.SharedOwner, checker.LongLease)
}

// harmEnds returns the last moment of the finding. That of a hang has only the start of the call.
func (x *Failure) harmEnds() time.Duration {
	if x.Hangs() {
		return lastOf(x.events, func(e *history.Event) bool { return e.Kind != history.Fault && e.Kind != history.End }).T
	}
	return x.At + x.Lasted
}

// lastExpired returns the last key for whose expiry the hosts have waited before the harm, or nil.
func (x *Failure) lastExpired() (last *stepping.Expiry) {
	for i, key := range x.Expired {
		if key.Note < x.end {
			last = &x.Expired[i]
		}
	}
	return last
}

// last returns the latest event of the evidence or before it that matches, or nil.
func (x *Failure) last(match func(*history.Event) bool) *history.Event {
	return lastOf(x.events[:x.end], match)
}

// cites returns the first event of the evidence that matches, or nil.
func (x *Failure) cites(match func(*history.Event) bool) *history.Event {
	for _, seq := range x.Events {
		if e := x.events[seq-1]; match(e) {
			return e
		}
	}
	return nil
}

// citesChange reports whether the evidence has a change that a command has made.
func (x *Failure) citesChange(c *command) bool {
	return slices.ContainsFunc(x.Events, func(seq int64) bool { return c.After < seq && seq <= c.UpTo })
}

// asFound returns a breach whose facts the checker has already told.
func (x *Failure) asFound(f fact) breach { return breach{fact: f, words: x.Headline()} }
