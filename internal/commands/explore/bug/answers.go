package bug

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
)

// wrongAnswers has the findings that are a wrong answer by themselves.
var wrongAnswers = map[string]fact{
	checker.TokenRegression: goesBack, checker.RefusedHolder: refusesHolder, checker.FalseLoss: looksExpired, checker.HiddenLoss: hidesLoss,
}

// Rule 5: answers are true, and tokens rise.
func answersAreTrue(x *Failure) (all []breach) {
	if f := wrongAnswers[x.ID]; f != "" {
		b := x.asFound(f)
		if key := x.lastExpired(); key != nil && f == goesBack {
			b.words += fmt.Sprintf(". The key %s had expired in between, after %s", key.Key, key.Lasts())
		}
		return []breach{b}
	}
	for _, h := range x.parties {
		answer := h.promise(x.end)
		isIdleExtend := answer.Do == history.Extend && answer.Validity > 0 && x.changedNothing(answer.Op)
		if isIdleExtend && x.is(checker.DoubleGrant, checker.SilentReacquire) {
			b := x.emptyPromise(answer)
			b.decisive = true // the server never had this lease, so no command has ended it
			return []breach{b}
		}
	}
	if !x.isUnprotected() && !x.is(checker.NoGrant) {
		return nil
	}
	if apart := x.usedOtherKeys(); apart != nil {
		return apart
	}
	if x.isUnprotected() && x.hitBy(stepping.Takeover) {
		all = append(all, breach{fact: ignoresReplica, words: "a replica that lagged took over. " + sentence(x.Headline())})
	}
	all = append(all, x.racedSideWrites()...)
	broken := x.brokenPromise()
	if x.is(checker.FalseLease) && broken.step != nil && broken.step.isUnsure { // the delay has only made room for the race
		return append(all, broken)
	}
	for _, h := range x.parties {
		switch promise, last := h.promise(x.end), x.mainCommand(h.grant.Op); {
		case x.is(checker.NoGrant):
			all = append(all, x.emptyPromise(h.grant))
		case x.is(checker.FalseLease) && x.isOnlyLate(promise):
			all = append(all, x.lateSuccess(h, promise))
		case x.is(checker.FalseLease):
			all = append(all, x.emptyPromise(promise))
		case h.isOpenEnded() && h.call.Wait == 0 && x.took(h.grant) >= h.asked:
			all = append(all, x.lateSuccess(h, h.grant))
		case x.changedNothing(h.grant.Op) && (x.records != nil || last != nil), last != nil && last.FoundNoKey:
			all = append(all, x.emptyPromise(h.grant))
		case promise.Validity > 0 && x.changedNothing(promise.Op):
			all = append(all, x.emptyPromise(promise))
		}
	}
	return append(all, broken)
}

// isOnlyLate reports whether a delay explains a false success. It does not explain an extend that has changed nothing.
func (x *Failure) isOnlyLate(answer *history.Event) bool {
	if answer.Do == history.Extend && x.changedNothing(answer.Op) {
		return false
	}
	return x.cameLate(answer) || answer.Validity == 0 && x.took(answer) > x.limits.MostOfLease
}

// cameLate reports whether most of a lease has passed between the last write of a call and its answer.
func (x *Failure) cameLate(answer *history.Event) bool {
	var last *command
	for _, c := range x.ran {
		if c.Op == answer.Op && (c.Change != nil || last == nil) {
			last = c
		}
	}
	if last == nil {
		return false
	}
	waitedForOthers := last.call.Wait > 0 && last.Replied != 0 && x.events[last.Replied-1].T-last.RanAt < x.limits.MostOfLease
	return answer.T-last.RanAt > x.limits.MostOfLease && !waitedForOthers
}

func (x *Failure) lateSuccess(h *hold, answer *history.Event) breach {
	words := fmt.Sprintf("%s reported success after %s, with a lease of %s", callWords(answer.Do, h.host), duration.Rounded(x.took(answer)), duration.Rounded(h.asked))
	if answer.Validity > 0 {
		words += ". It claimed that " + duration.Rounded(answer.Validity) + " were left"
	}
	if renewsTooLate(x, breach{answer: answer}) {
		words += ". No renewal followed before that lease ended"
	}
	step := x.mainCommand(answer.Op)
	if late := x.lateAfter(step); late != nil {
		words += ". It had got the lock in time, but then waited for " + late.title()
		step = late
	}
	return breach{fact: comesTooLate, step: step, answer: answer, words: words}
}

// lateAfter returns the command of another kind for which a call has waited after it had taken the lock in time, or nil.
func (x *Failure) lateAfter(take *command) *command {
	if take == nil || take.Change == nil || take.answer == nil || take.isUnanswered() {
		return nil
	}
	taken := x.events[take.Replied-1].T
	leaseEnds := take.call.T + x.ttl
	endsAfterTake := taken < leaseEnds && leaseEnds <= take.answer.T
	if x.failedOrSlow(take) && !endsAfterTake {
		return nil
	}
	later := x.commands[slices.Index(x.commands, take):]
	isOther := func(c *command) bool { return c.Op == take.Op && c.Shape != take.Shape }
	return cmp.Or(
		lastOf(later, func(c *command) bool { return isOther(c) && c.Ran && x.failedOrSlow(c) }),
		lastOf(later, func(c *command) bool { return isOther(c) && (!c.Ran || c.SentAt-taken > x.limits.Slow) }), // in an outage
	)
}

// emptyPromise returns the breach of a success that the servers do not back.
func (x *Failure) emptyPromise(answer *history.Event) breach {
	b := breach{fact: claimsTooMuch, call: string(answer.Do), answer: answer, step: x.mainCommand(answer.Op), words: x.tellCall(answer) + ". " + sentence(x.Headline())}
	if lacksMajority(x, b) && !x.is(checker.NoGrant) { // that finding counts the servers itself
		b.words = fmt.Sprintf("%s, but only %d of the %d servers that it needs had confirmed it", x.tellCall(answer), x.votesFor(answer.Op), x.History.Header.Quorum)
	}
	switch {
	case x.is(checker.SilentReacquire): // the text of that finding assumes that the extend has worked
		b.words, b.was = x.tellCall(answer), retakesLock.row().name
	case !x.is(checker.NoGrant, checker.FalseLease):
		b.was = ignoresHolder.row().name
	}
	return b
}

// assumedLease warns if the lease of the first holder may have ended. A block reports none, and no log shows it.
func (x *Failure) assumedLease() string {
	if x.records != nil || !x.Can.Block || len(x.parties) == 0 {
		return ""
	}
	h := x.parties[0]
	age := x.At - h.promise(x.end).T
	if h.isOpenEnded() || age < x.limits.Slow {
		return ""
	}
	return fmt.Sprintf(". The lease of %s was %s old. We assumed %s for each lease, so check whether this one was shorter", h.host, duration.Rounded(age), duration.Rounded(x.ttl))
}
