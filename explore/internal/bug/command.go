package bug

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// command is a step with its call and its effect.
type command struct {
	*stepping.Step
	call, answer *history.Event // nil in the background, and without a return
	place        int            // in Trace.writes
	renews       bool           // it is a renewal, although it may seem to belong to a call that is under way

	made, before *history.Event // its change of the lock, and the last one before it at its node; both may be nil
	met          *command       // has taken the lock that it has changed; nil if that was free
}

func asTheyRan(a, b *command) int {
	return cmp.Or(cmp.Compare(a.RanAt, b.RanAt), cmp.Compare(a.Turn, b.Turn))
}

func (c *command) ranAfter(o *command) bool { return asTheyRan(c, o) > 0 }

func (t *Trace) findEffects() {
	takers := map[string]*command{} // by node
	for place, c := range t.writes {
		c.place = place
		c.made, c.before = t.changeOf(c)
		if c.made == nil {
			continue
		}
		if keepsLock(c.before, c.RanAt) {
			c.met = takers[c.Node]
		}
		if c.made.Change.How == history.ChangeSet {
			takers[c.Node] = c
		}
	}
}

func (t *Trace) changeOf(c *command) (made, before *history.Event) {
	for i := c.UpTo - 1; i >= 0; i-- {
		switch e := &t.events[i]; {
		case e.Kind != history.Record || e.Node != c.Node:
		case e.Seq <= c.After || e.Change.How == history.ChangeExpire:
			return made, e
		case made == nil:
			made = e
		}
	}
	return made, nil
}

// keepsLock reports whether a change has left a lock that lasts beyond a time. The change may be nil.
func keepsLock(e *history.Event, at time.Duration) bool {
	taken := e != nil && (e.Change.How == history.ChangeSet || e.Change.How == history.ChangeExtend)
	return taken && (e.Change.Until == 0 || e.Change.Until > at)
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

func (c *command) removes() bool { return c.made != nil && c.made.Change.How == history.ChangeDelete }

func (c *command) setsLease() bool { return c.made != nil && !c.removes() }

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
	return !c.Ran || c.Replied == 0 || t.events[c.Replied-1].T-c.SentAt > t.ttl/10
}

// mainCommand returns the last command of a call that has changed the lock, or else its last write, or its last
// command, or nil.
func (t *Trace) mainCommand(op int64) *command {
	return cmp.Or(
		lastOf(t.writes, func(c *command) bool { return c.Op == op && c.made != nil && !t.isSuperseded(c) }),
		lastOf(t.commands, func(c *command) bool { return c.Op == op && c.Writes && c.Title != "COMMIT" }),
		lastOf(t.commands, func(c *command) bool { return c.Op == op }),
	)
}

// changedNothing reports whether the servers' log or their replies show that a call has left the lock as it was.
func (t *Trace) changedNothing(op int64) bool {
	if t.Threaded && !t.observed { // a command may seem to come from the other thread
		return false
	}
	return !slices.ContainsFunc(t.writes, func(c *command) bool {
		return c.Op == op && (c.made != nil || !t.observed && !c.Idle) && !t.isSuperseded(c)
	})
}

// isSuperseded reports whether an extend has repeated a command, and got the copy's reply after the lease had ended.
// The answer of the call then rests on the copy.
func (t *Trace) isSuperseded(c *command) bool {
	return c.Call == history.Extend && c.setsLease() && slices.ContainsFunc(t.writes[c.place:], func(again *command) bool {
		return c.isTwin(again) && !again.isUnanswered() && !keepsLock(c.made, again.RanAt)
	})
}
