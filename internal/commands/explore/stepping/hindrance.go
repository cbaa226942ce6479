package stepping

import (
	"slices"
	"time"

	"lockchaos/checker/election"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// raceTime lets a rival finish one try.
const raceTime = 100 * time.Millisecond

// hindrance is a deviation that holds up the messages of a candidate.
type hindrance struct {
	victim *candidate
	kind   Kind
	fault  *history.FaultStep
	until  time.Duration // its earliest end
}

func (x *hindrance) isLong() bool { return x.kind != Switch && x.kind != Cancel }

// LateBy returns the delay of LateReply in an election.
func LateBy(round time.Duration) time.Duration { return round * 2 / 5 }

// holdBack delays a command or its reply, and all later messages of its host.
func (b *ballot) holdBack(c *candidate, x *connection, d Deviation) {
	kind, what := d.Kind, x.queue[0].title()+" of "+c.name
	words, lasts := "the network of "+c.name+" hangs before "+x.queue[0].title(), b.round*5/4
	switch kind {
	case Switch:
		words, lasts = b.makeRoom(x, d, what), raceTime
	case Cancel:
		words, lasts = what+" is still on its way", raceTime
	case LateReply:
		lasts = LateBy(b.round)
		words = "the reply to " + what + " is delayed for " + election.Seconds(lasts)
		b.execute(x, tracedReply{})
	case ExpireReply:
		words = "the network of " + c.name + " hangs before that reply"
		b.execute(x, tracedReply{})
	}
	b.hinder(c, kind, words, lasts)
}

// hinder holds up all messages of a candidate. For Switch, a rival then joins. For Cancel, the candidate is stopped.
func (b *ballot) hinder(c *candidate, kind Kind, words string, lasts time.Duration) {
	c.hold = &hold{fault: b.log.fault(kind, nil, b.all.names(c.name+">"), words, history.DelaysMessages)}
	b.hindrances = append(b.hindrances, &hindrance{c, kind, c.hold.fault, b.elapsed() + lasts})
	switch kind {
	case Switch:
		b.joinNext()
	case Cancel:
		b.stop(c)
	}
}

// cutOff lasts for several rounds, so that a client uses up its own retries.
func (b *ballot) cutOff(c *candidate) {
	b.disconnect(c.actor, b.all)
	b.hindrances = append(b.hindrances, &hindrance{c, Unreachable, b.cuts.active[len(b.cuts.active)-1].fault, b.elapsed() + 3*b.round})
}

// endHindrance ends a deviation that is due, and reports whether there was one. A newcomer then tries at once, and
// meets whatever the late commands have left.
func (b *ballot) endHindrance() bool {
	if lag := b.standby.lag; lag != nil && lag.due <= b.tick.count {
		b.endLag()
		b.joinNext()
		return true
	}
	i := slices.IndexFunc(b.hindrances, b.isDue)
	if i < 0 {
		return false
	}
	x := b.hindrances[i]
	b.hindrances = slices.Delete(b.hindrances, i, i+1)
	b.cuts.active = slices.DeleteFunc(b.cuts.active, func(c *cut) bool { return c.fault == x.fault })
	b.log.heal(x.fault)
	if x.isLong() {
		b.tell(x.victim, history.CodeAnswer, "its network works again")
	}
	x.victim.hold = nil
	b.listen(0)
	x.victim.mayHaveChanged = true
	b.pass(tolerance.Instant)
	b.exitAfterFailedStop(x.victim)
	if x.kind == ExpireRequest || x.kind == ExpireReply {
		b.joinNext()
	}
	b.ensureRival(x.victim)
	return true
}

// isDue keeps a leader cut off for as long as it leads beside another. Otherwise we would choose the length of that overlap.
func (b *ballot) isDue(x *hindrance) bool {
	overlaps := slices.ContainsFunc(b.state.Limits(), func(l election.Limit) bool { return l.Kind == election.EndlessOverlap })
	isOpenEnded := x.isLong() && x.kind != LateReply
	return b.elapsed() >= x.until && !(isOpenEnded && overlaps && x.victim.Leads())
}
