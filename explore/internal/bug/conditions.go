package bug

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// condition is what a trace must show for a "To do".
type condition func(*Failure, breach) bool

func both(a, b condition) condition {
	return func(x *Failure, found breach) bool { return a(x, found) && b(x, found) }
}

func not(c condition) condition { return func(x *Failure, b breach) bool { return !c(x, b) } }

// isTheFinding is for a text that only asks for the opposite of what the rule has seen, such as a flood of commands.
func isTheFinding(*Failure, breach) bool { return true }

// passesWithoutFault holds if the fault tests the design of the lock, see assumptions.
func passesWithoutFault(x *Failure, _ breach) bool { return TestsDesign(x.Hit.Kind) }

func hasStep(_ *Failure, b breach) bool { return b.step != nil }

func stepHasFailed(_ *Failure, b breach) bool { return b.step != nil && !b.step.Ran }

func takesLock(_ *Failure, b breach) bool {
	return b.call == string(history.Acquire) || b.call == string(stepping.Campaign)
}

// sharesValues holds if another client sends all the writes with which one has taken the lock, word for word. A script
// may draw a value of its own, so it counts only if the record shows that it does not.
func sharesValues(x *Failure, _ breach) bool {
	return slices.ContainsFunc(x.holds, func(h *hold) bool {
		take := x.mainCommand(h.grant.Op)
		if take == nil || take.Keys == nil && take.Title != "EXEC" {
			return false
		}
		storesConstant := take.Change != nil && (take.passes(take.Change.Owner) || x.isCommonValue(take.Change.Owner))
		isUnique := func(c *command) bool {
			repeatsIt := func(o *command) bool { return o.Client != c.Client && o.Text == c.Text }
			return c.Op == h.grant.Op && c.Writes && !slices.ContainsFunc(x.commands, repeatsIt)
		}
		return (take.Name != "" || storesConstant) && !slices.ContainsFunc(x.commands, isUnique)
	})
}

// reusesValue holds if another acquire has sent the same command as the step.
func reusesValue(x *Failure, b breach) bool {
	return slices.ContainsFunc(x.commands, func(o *command) bool {
		return o.acquires() && o.Op != b.step.Op && o.Text == b.step.Text && o.Title != "EXEC" && o.Title != "COMMIT"
	})
}

func stepRemoves(_ *Failure, b breach) bool { return b.step != nil && b.step.removes() }

// passesOwner holds if a script has got the owner value of the hold that it has hit.
func passesOwner(_ *Failure, b breach) bool {
	return b.step != nil && b.step.Name == "" && b.step.Met != nil && b.step.passes(b.step.Met.Owner)
}

// hitsNextTry holds if the clean-up of one try has hit a later try of the same acquire.
func hitsNextTry(x *Failure, b breach) bool {
	return passesOwner(x, b) && b.step.taker != nil && b.step.taker.Op == b.step.Op
}

func keysDiffer(x *Failure, _ breach) bool { return x.usedOtherKeys() != nil }

// repliesStaySlow holds if we still delayed each reply at the end. A loop with a limit may then just not have reached it.
func repliesStaySlow(x *Failure, _ breach) bool {
	return slices.ContainsFunc(x.openFaults(x.harmEnds()), func(f *history.FaultStep) bool { return f.Name == string(stepping.Slow) })
}

// lacksCleanUp holds unless the call has sent a release to the server of its step. One that left the lock there has
// named another owner value.
func lacksCleanUp(x *Failure, b breach) bool {
	return b.step != nil && !slices.ContainsFunc(x.commands[slices.Index(x.commands, b.step):], func(o *command) bool {
		hasMissed := o.Ran && o.ranAfter(b.step) && o.Change == nil && !o.isUnsure
		return o.Op == b.step.Op && o.Node == b.step.Node && x.looksLikeRelease(o) && !hasMissed
	})
}

func keyHasExpiry(x *Failure, _ breach) bool {
	last := lastOf(x.records, func(e *history.Event) bool { return e.Seq <= x.end })
	return last != nil && last.Change.Until != 0
}

func sendsWait(x *Failure, _ breach) bool { return x.last(isWait) != nil }

// ignoresWait holds if a WAIT has not confirmed the lock at once.
func ignoresWait(x *Failure, _ breach) bool {
	return x.last(func(e *history.Event) bool {
		return isWait(e) && (strings.HasSuffix(e.Text, history.Arrow+"0") || strings.Contains(e.Text, "(waits)"))
	}) != nil
}

func isWait(e *history.Event) bool {
	return e.Code == history.CodeCommand && strings.HasPrefix(e.Text, "WAIT ")
}

// holderLoggedError holds if a renewal may have failed inside the client, before it sent a command.
func holderLoggedError(x *Failure, _ breach) bool {
	h := x.unrenewed()
	return h != nil && slices.ContainsFunc(x.Logged, func(l stepping.Logged) bool {
		return l.Host == h.host && h.grant.Seq <= l.After && l.After < x.end
	})
}

// findsLockGone holds if the server no longer had the holder's lock when the renewal ran. The renewal itself may be right.
func findsLockGone(x *Failure, b breach) bool {
	if x.records == nil {
		return x.hasFault()
	}
	return b.step.Met == nil || x.holderOn(b.step.Node, b.step.Met) != b.step.Host
}

func errorOutlastsFault(x *Failure, _ breach) bool {
	e := x.lastingError()
	return e != nil && len(x.openFaults(e.T)) == 0
}

func outlastsLease(x *Failure, b breach) bool { return x.took(b.answer) >= x.ttl }

func answersExtend(_ *Failure, b breach) bool { return b.answer.Do == history.Extend }

// renewsTooLate holds if a self-renewing lock reported success within its lease. Its first renewal was then too late.
func renewsTooLate(x *Failure, b breach) bool { return b.answer.Validity == 0 && !outlastsLease(x, b) }

// followsTake holds if the late step of a success is not the one that has taken the lock.
func followsTake(x *Failure, b breach) bool {
	return b.step != nil && b.step != x.mainCommand(b.step.Op)
}

func givesToken(_ *Failure, b breach) bool { return b.answer.Token != 0 }

func ignoresReply(x *Failure, b breach) bool {
	return x.changedNothing(b.answer.Op) || b.step != nil && b.step.FoundNoKey
}

// overstatesLease leaves out a block, whose lease we count ourselves.
func overstatesLease(x *Failure, b breach) bool {
	return x.is(checker.FalseLease) && b.answer.Validity > 0 && !x.Can.Block
}

// tokenIsATime takes a token above the seconds since 1970 for a time. No counter of a search gets that far by itself.
func tokenIsATime(x *Failure, _ breach) bool {
	return x.is(checker.TokenRegression) && x.parties[0].grant.Token >= 1e9 && x.parties[1].grant.Token >= 1e9
}

// drawsTokenApart holds if an acquire has incremented a counter with a command of its own, and a fault came into that call.
func drawsTokenApart(x *Failure, _ breach) bool {
	return slices.ContainsFunc(x.ran, func(c *command) bool {
		isOfParty := slices.Contains(x.parties, x.holdOf(c.Op))
		wasHit := slices.ContainsFunc(x.Hits, func(h stepping.Hit) bool { return h.Op == c.Op })
		return isOfParty && wasHit && strings.Contains(c.Name, "INCR")
	})
}

// counterBeginsAnew holds if the later token is no greater than the first one of the schedule.
func counterBeginsAnew(x *Failure, _ breach) bool {
	return x.parties[1].grant.Token <= x.holds[0].grant.Token
}

// lastError quotes the last error that a client has returned or logged until the harm. It returns "" if there is none.
func (x *Failure) lastError() string {
	var last stepping.Logged
	failed := x.last(func(e *history.Event) bool {
		return e.Kind == history.Return && e.Text != "" && e.Result != history.Refused && e.Result != history.Gone && e.Code != history.CodeUnsupported
	})
	if failed != nil {
		last = stepping.Logged{Host: failed.Host, After: failed.Seq, Text: failed.Text}
	}
	for _, l := range x.Logged {
		if last.After < l.After && l.After < x.end {
			last = l
		}
	}
	if last.Text == "" {
		return ""
	}
	first, _, _ := strings.Cut(last.Text, "\n")
	return fmt.Sprintf("The last error of %s was %.200q.", last.Host, cmp.Or(first, last.Text))
}
