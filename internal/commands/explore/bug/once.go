package bug

import (
	"slices"

	"lockchaos/internal/history"
)

// Rule 2: a command takes effect once.
func takesEffectOnce(x *Failure) (all []breach) {
	const twice = "was sent again, and both copies ran"
	for _, c := range x.ran {
		switch {
		case x.isRepeated(c) && x.met(c).whose == itsOwn:
			all = append(all, suspected(c, runsTwice, "%s. One %s", twice, x.met(c).words))
		case !x.mayBlock(c):
		case c.isUnanswered() && x.isCopy(c) && x.onlyOneTook(c):
			all = append(all, suspected(c, runsTwice, "took the lock, but got no reply. The call sent the same command again, which changed nothing, and %s", outcome(c.answer)))
		case c.isUnanswered() && x.isCopy(c), c.endsAs(history.OK) && x.changesTwice(c):
			all = append(all, suspected(c, runsTwice, "%s. The call %s", twice, outcome(c.answer)))
		}
	}
	return all
}

func (x *Failure) isRepeated(c *command) bool { return x.isCopy(c) || x.changesTwice(c) }

// onlyOneTook reports whether a command has taken the lock, and none of its copies has changed it.
func (x *Failure) onlyOneTook(c *command) bool {
	return c.SetsLease() && !slices.ContainsFunc(x.ran, func(o *command) bool { return c.isTwin(o) && o.Change != nil })
}

// isCopy reports whether a call has sent a command again without the reply to it, and both have run.
func (x *Failure) isCopy(c *command) bool {
	return slices.ContainsFunc(x.ran, func(o *command) bool { return c.isTwin(o) && (sentBlindly(o, c) || sentBlindly(c, o)) })
}

// ranBefore reports whether a command is the later one of two such copies.
func (x *Failure) ranBefore(c *command) bool {
	return x.isCopy(c) && slices.ContainsFunc(x.writes[:c.place], c.isTwin)
}

// changesTwice reports whether a command and its copy have both changed the lock, and one of them was late. The client
// may have given up that reply, although it got it.
func (x *Failure) changesTwice(c *command) bool {
	return c.Change != nil && slices.ContainsFunc(x.ran, func(o *command) bool {
		inARow := o.Change != nil && (o.Met == c.Change || c.Met == o.Change)
		return inARow && c.isTwin(o) && (x.failedOrSlow(c) || x.failedOrSlow(o))
	})
}

func (c *command) isTwin(o *command) bool {
	return c != o && c.Op != 0 && c.Op == o.Op && c.Node == o.Node && c.Text == o.Text
}

func sentBlindly(first, again *command) bool {
	return first.SentAt <= again.SentAt && first.Sent <= again.Sent && (first.Replied == 0 || first.Replied > again.Sent)
}
