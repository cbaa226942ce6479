package bug

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker/election"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/protocol/pgwire"
	"lockchaos/internal/text/lists"
)

// This file explains an advisory lock that stays. PostgreSQL counts how often a session has locked a key, and frees
// it after as many unlocks, or at the end of the session.

// keptAdvisory has the commands of one session for one key, since the session last had no lock on it.
type keptAdvisory struct {
	key            string
	locks, unlocks []*command
}

func (k *keptAdvisory) count() int { return len(k.locks) - len(k.unlocks) }

func (k *keptAdvisory) session() *stepping.SessionState { return k.locks[0].SQL.Session }

func (k *keptAdvisory) String() string {
	released := "never released it"
	if len(k.unlocks) > 0 {
		released = "released it " + times(len(k.unlocks))
	}
	return fmt.Sprintf("The session of %s took the advisory lock %s, and %s", k.locks[0].Host, times(len(k.locks)), released)
}

func times(n int) string {
	return cmp.Or(map[int]string{1: "once", 2: "twice"}[n], fmt.Sprint(n, " times"))
}

func hasEnded(s *stepping.SessionState, by int64) bool { return s.Ended && s.EndedAfter < by }

// keptAdvisories returns the locks that open sessions have at an event. It returns nil if we cannot count them.
func (t *Trace) keptAdvisories(by int64) (all []*keptAdvisory) {
	if t.hitBy(stepping.Pooler) { // a connection is then no session
		return nil
	}
	for _, c := range t.writes {
		if c.SQL == nil || !c.SQL.Done || c.SQL.DoneAfter >= by || hasEnded(c.SQL.Session, by) {
			continue
		}
		inSession := func(k *keptAdvisory) bool { return k.session() == c.SQL.Session }
		for _, call := range c.SQL.Advisories {
			i := slices.IndexFunc(all, func(k *keptAdvisory) bool { return inSession(k) && k.key == call.Key })
			switch {
			case call.Action == pgwire.LockForTransaction:
			case call.Action == pgwire.LockForSession && i < 0:
				all = append(all, &keptAdvisory{key: call.Key, locks: []*command{c}})
			case call.Action == pgwire.LockForSession:
				all[i].locks = append(all[i].locks, c)
			case call.Action == pgwire.Unlock && i >= 0:
				all[i].unlocks = append(all[i].unlocks, c)
			default: // all keys, or one that the client has named in another way
				all = slices.DeleteFunc(all, inSession)
			}
		}
		all = slices.DeleteFunc(all, func(k *keptAdvisory) bool { return k.count() <= 0 || inSession(k) && c.SQL.LeftFree })
	}
	return all
}

// endOfCall returns the answer of the call that has sent a command, or nil. An acquire that waits has several attempts.
func (t *Trace) endOfCall(c *command) *history.Event {
	if c.answer == nil {
		return nil
	}
	return lists.Find(t.events[c.answer.Seq-1:], c.endsCall)
}

// abandoned returns the first command that got the lock after its client had stopped waiting for the reply, or nil.
func (t *Trace) abandoned(k *keptAdvisory) *command {
	for i, c := range k.locks {
		isSlow := t.keptWaiting(c)
		asksAgain := i+1 < len(k.locks) && k.locks[i+1].job() == c.job()
		var gaveUp bool
		switch end := t.endOfCall(c); {
		case c.Call == stepping.Campaign:
			leads := func(e *history.Event) bool { return e.Code == election.Leads && e.Host == c.Host }
			gaveUp = isSlow && (asksAgain || !slices.ContainsFunc(t.events[c.SQL.DoneAfter:], leads))
		case c.Op == 0: // it has waited in a queue of the client, beyond the end of its call
			gaveUp = c.Call == ""
		case !c.acquires() || end == nil:
		case isSuccess(end):
			gaveUp = isSlow && asksAgain && t.isSameCall(c, k.locks[i+1]) && !t.locksTwiceAnyway()
		default:
			gaveUp = isSlow || c.Replied >= end.Seq
		}
		if gaveUp {
			return c
		}
	}
	return nil
}

func (t *Trace) keptWaiting(c *command) bool {
	return c.Blocked || c.RanAt-c.SentAt > t.limits.Slow || t.failedOrSlow(c)
}

// locksTwiceAnyway reports whether an acquire has repeated an advisory lock that it had got at once.
func (t *Trace) locksTwiceAnyway() bool {
	var last *command
	for _, c := range t.writes {
		if c.SQL == nil || !c.SQL.Done || c.SQL.LeftFree || !c.acquires() {
			continue
		}
		if last != nil && last.Op == c.Op && !t.keptWaiting(last) && slices.Equal(last.SQL.Advisories, c.SQL.Advisories) {
			return true
		}
		last = c
	}
	return false
}

// repeated returns the first command with which a holder has taken its own lock again, or nil. A new acquire or campaign
// does not count: it only finds the lock that an earlier hold has left.
func (t *Trace) repeated(k *keptAdvisory) *command {
	for i, c := range k.locks[1:] {
		beginsHold := c.Call == history.Acquire && !t.isSameCall(k.locks[i], c) || c.Call == stepping.Campaign
		if !beginsHold {
			return c
		}
	}
	return nil
}

const countsEachLock = ". PostgreSQL needs one unlock for each, so the session still has the lock"

// tellAbandoned says that a command has got the lock too late.
func tellAbandoned(k *keptAdvisory, c *command) string {
	return fmt.Sprintf("%s stopped waiting for the reply to %s, but kept the connection, and the server granted the lock to that session. %s", c.Host, c.title(), k)
}

// leftInSession reports an advisory lock that a session has, although no worker of its client relies on it.
func (x *Failure) leftInSession() []breach {
	by := x.end
	if x.Hangs() {
		by = int64(len(x.events))
	}
	for _, k := range x.keptAdvisories(by) {
		first := k.locks[0]
		isUsed := func(h *hold) bool { return h.client == first.Client && h.isLive(by, x.events[by-1].T) }
		if k.count() == 1 && slices.ContainsFunc(x.holds, isUsed) {
			continue
		}
		if c := x.abandoned(k); c != nil {
			b := breach{fact: outlivesError, call: string(history.Acquire), step: c, words: tellAbandoned(k, c), kept: k, decisive: true}
			if slices.ContainsFunc(x.Hits, func(h stepping.Hit) bool { return h.Kind == stepping.Cancel && h.Op == c.Op }) {
				b.fact = outlivesCancel
			}
			b.was = nameOf(string(history.Release), leavesLock)
			return []breach{b}
		}
		if answer := x.releaseAfter(first, by); answer != nil {
			b := breach{fact: leavesLock, call: string(history.Release), step: x.mainCommand(answer.Op), answer: answer, kept: k, decisive: true}
			b.words = x.tellCall(answer) + ". " + k.String()
			if len(k.locks) > 1 {
				b.words += countsEachLock
			}
			b.was = x.formerNameOfIdleRelease()
			return []breach{b}
		}
	}
	return nil
}

// releaseAfter returns the answer to the release of the hold that a command belongs to, or nil.
func (t *Trace) releaseAfter(c *command, by int64) *history.Event {
	for _, h := range t.holds {
		if h.host == c.Host && h.release != nil && h.release.Seq > c.Sent && happened(t.returns[h.release.Op], by) {
			return t.returns[h.release.Op]
		}
	}
	return nil
}

// leftInSession explains a vacancy by an advisory lock that a former leader or a candidate has.
func (x campaignFailure) leftInSession() (b breach, found bool) {
	for _, k := range x.keptAdvisories(x.To.Seq) {
		b = breach{fact: outlivesLeader, kept: k, step: x.abandoned(k)}
		if b.step != nil {
			b.words = x.Words() + ". " + tellAbandoned(k, b.step)
			return b, true
		}
		b.step = x.repeated(k)
		if b.step != nil {
			b.words = x.Words() + ". " + k.String() + countsEachLock
			return b, true
		}
	}
	return b, false
}

// endedWithSessions reports whether a lock consists of advisory locks, and all sessions of a client had ended at an event.
func (t *Trace) endedWithSessions(client int, by int64) bool {
	mayKeep := func(c *command) bool {
		if c.SQL == nil {
			return true
		}
		changesRows := c.SQL.Advisories == nil && !c.Idle
		return changesRows || c.Client == client && !hasEnded(c.SQL.Session, by)
	}
	return len(t.writes) > 0 && !slices.ContainsFunc(t.writes, mayKeep)
}

func abandonsAdvisory(x *Failure, b breach) bool { return b.kept != nil && x.abandoned(b.kept) != nil }

func repeatsAdvisory(x *Failure, b breach) bool { return b.kept != nil && x.repeated(b.kept) != nil }

// unlocksAdvisory holds if the step has unlocked on the right session. In an election, any step may have.
func unlocksAdvisory(x *Failure, b breach) bool {
	if x.Can.Election {
		return b.kept != nil && len(b.kept.unlocks) > 0
	}
	isUnlock := func(a pgwire.Advisory) bool { return a.Action == pgwire.Unlock }
	return b.step != nil && b.step.SQL != nil && b.step.SQL.Done && slices.ContainsFunc(b.step.SQL.Advisories, isUnlock)
}
