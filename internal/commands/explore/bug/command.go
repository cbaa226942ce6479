package bug

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// command is a step with its call and its effect.
type command struct {
	*stepping.Step
	call, answer *history.Event // nil in the background, and without a return
	place        int            // in Trace.writes
	renews       bool           // it is a renewal, although it may seem to belong to a call that is under way

	effect.Effect
	isUnsure bool     // it may have changed a hold, but no record tells whose
	taker    *command // has taken the lock that it has changed; nil if that was free or unknown
}

func asTheyRan(a, b *command) int {
	return cmp.Or(cmp.Compare(a.RanAt, b.RanAt), cmp.Compare(a.Turn, b.Turn))
}

func (c *command) ranAfter(o *command) bool { return asTheyRan(c, o) > 0 }

func (t *Trace) findEffects() {
	isRecorded := t.IsRecorded()
	for _, c := range t.commands {
		c.Effect = c.EffectIn(t.Result)
		c.isUnsure = !isRecorded && c.Kind != effect.Nothing
	}
	takers := map[string]*command{} // by node
	for place, c := range t.writes {
		c.place = place
		if c.Change != nil && c.Met != nil {
			c.taker = takers[c.Node]
		}
		if c.Kind == effect.Took {
			takers[c.Node] = c
		}
	}
}

// tidiesUp reports whether a command removes a lock, as a timer or the thread of a release may do in the background.
func (t *Trace) tidiesUp(c *command) bool {
	return rediscmd.Named(c.Name).Action == rediscmd.Delete || slices.ContainsFunc(t.commands, func(o *command) bool {
		return o.removes() && o.ID.Shape == c.ID.Shape && o.Text == c.Text
	})
}

// looksLikeRelease reports whether a command is one with which the lock is removed, whatever its effect was this time.
// A client may send its acquire again during the release, so the call alone does not tell.
func (t *Trace) looksLikeRelease(c *command) bool {
	isOfRelease := func(o *command) bool { return o.Shape == c.Shape && o.Ran && o.releases() && !o.renews }
	takes := func(o *command) bool {
		opensAcquire := o.acquires() && o.call != nil && o.Sent == o.call.Seq
		return o.Shape == c.Shape && (o.Kind == effect.Took || opensAcquire)
	}
	return c.Writes && (t.tidiesUp(c) || slices.ContainsFunc(t.commands, isOfRelease) && !slices.ContainsFunc(t.commands, takes))
}

// findRenewals marks the commands that write in the background, and are no retries of an acquire or a release.
func (t *Trace) findRenewals() {
	shapes := map[string]bool{}
	for _, c := range t.commands {
		if c.Op == 0 && c.Writes {
			shapes[c.ID.Shape] = true
		}
	}
	for _, c := range t.commands {
		if c.call != nil && c.call.Do != history.Extend && c.Sent == c.call.Seq {
			delete(shapes, c.ID.Shape)
		}
	}
	for _, c := range t.commands {
		c.renews = c.Ran && shapes[c.ID.Shape]
	}
}

// job returns the call of a command. A re-entry sends the commands of an acquire, and its end those of a release.
func (c *command) job() string {
	switch c.Call {
	case history.Reenter:
		return string(history.Acquire)
	case history.Leave:
		return string(history.Release)
	}
	return cmp.Or(string(c.Call), "background")
}

func (c *command) acquires() bool { return c.job() == string(history.Acquire) }

func (c *command) releases() bool {
	return c.job() == string(history.Release) || c.Call == stepping.SecondRelease
}

func (c *command) removes() bool { return c.Kind == effect.Removed }

// until returns the end of the lease that a command has set, or 0 if it has none.
func (c *command) until() time.Duration { return c.Change.Change.Until }

// endsCall reports whether an event is the return of a call by the worker that sent c. A failed attempt, after which the
// call keeps waiting, does not count.
func (c *command) endsCall(e *history.Event) bool {
	return e.Kind == history.Return && e.Host == c.Host && !e.Waits
}

// isLate reports whether a command ran after its call had returned.
func (c *command) isLate() bool { return happened(c.answer, c.After) }

// isUnanswered reports whether its call has returned without the reply.
func (c *command) isUnanswered() bool {
	return c.answer != nil && (c.Replied == 0 || c.Replied >= c.answer.Seq)
}

// isRejected reports whether the server itself has answered with an error.
func (c *command) isRejected() bool { return !c.Ran && c.RanAt != 0 }

func (c *command) endsAs(result history.Result) bool {
	return c.answer != nil && c.answer.Result == result
}

func (t *Trace) failedOrSlow(c *command) bool {
	return !c.Ran || c.Replied == 0 || t.events[c.Replied-1].T-c.SentAt > t.limits.Slow
}

// mainCommand returns the last command of a call that has changed the lock, or else its last write, or its last
// command, or nil.
func (t *Trace) mainCommand(op int64) *command {
	return cmp.Or(
		lastOf(t.writes, func(c *command) bool { return c.Op == op && c.Change != nil && !t.isSuperseded(c) }),
		lastOf(t.commands, func(c *command) bool { return c.Op == op && c.Writes && c.Title != "COMMIT" }),
		lastOf(t.commands, func(c *command) bool { return c.Op == op }),
	)
}

// changedNothing reports whether the servers' log or their replies show that a call has left the lock as it was.
func (t *Trace) changedNothing(op int64) bool {
	if t.Threaded && t.records == nil { // a command may seem to come from the other thread
		return false
	}
	return !slices.ContainsFunc(t.writes, func(c *command) bool {
		return c.Op == op && c.Kind != effect.Nothing && !t.isSuperseded(c)
	})
}

// isSuperseded reports whether an extend has repeated a command, and got the copy's reply after the lease had ended.
// The answer of the call then rests on the copy.
func (t *Trace) isSuperseded(c *command) bool {
	return c.Call == history.Extend && c.SetsLease() && slices.ContainsFunc(t.writes[c.place:], func(again *command) bool {
		return c.isTwin(again) && !again.isUnanswered() && !effect.Keeps(c.Change, again.RanAt)
	})
}
