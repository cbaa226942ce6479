package stepping

import (
	"slices"

	"lockchaos/checker/election"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// sameJob stands for the commands that a host sends from one place in its code.
type sameJob struct {
	host, node int
	job        history.Do
	shape      string
}

// anyHost is the value of sameJob.host that counts for all.
const anyHost = -1

// passCommand passes on the command that has waited longest, and reports whether there was one.
func (b *ballot) passCommand() bool {
	var next *connection
	for _, h := range b.hosts {
		x := b.head(h)
		if x != nil && h.hold == nil && (next == nil || x.queue[0].came.Before(next.queue[0].came)) {
			next = x
		}
	}
	if next == nil {
		return false
	}
	c, m := b.candidates[next.host], next.queue[0]
	b.stage.Pace()
	b.steps++
	c.mayHaveChanged = c.mayHaveChanged || c.question == 0
	var d Deviation
	if c.started && !m.seen {
		d = b.chooseAtCommand(c, next)
	}
	m.seen = true
	b.deviateCandidate(c, next, d)
	b.noteEffect(c, m)
	return true
}

func (b *ballot) chooseAtCommand(c *candidate, x *connection) Deviation {
	m, node := x.queue[0], NodeSet(1)<<x.node
	if m.step != nil {
		m.step.Call = c.job()
	}
	own, all := sameJob{c.index, x.node, c.job(), m.shape()}, sameJob{anyHost, x.node, c.job(), m.shape()}
	b.sent[own]++
	b.sent[all]++
	if b.sent[own] > maxRepeats {
		return Deviation{}
	}
	isCovered := b.offering == noCommands || b.offering == newCommands && b.sent[all] > 1
	offerSwitch := func(offer offer) {
		if !isCovered {
			offer(Switch, node)
		}
	}
	d := b.chooseFor(c, m.shape(), func(offer offer) {
		offerSwitch(offer)
		if !isCovered && b.offering != onlyRaces {
			b.offerForCommand(offer, c, m, node)
		}
	})
	if d.Kind == "" && x.commitsByItself() {
		return b.chooseFor(c, commitOf+m.shape(), offerSwitch)
	}
	return d
}

func (b *ballot) offerForCommand(offer offer, c *candidate, m *command, node NodeSet) {
	for _, kind := range []Kind{Death, LostRequest, ExpireRequest, ExpireReply} {
		offer(kind, node)
	}
	offer(Unreachable, b.all)
	if c.Runs() {
		offer(Cancel, node)
		offer(LateReply, node)
	}
	if m.script != nil {
		offer(NoScript, b.all)
	}
	if !m.writes() {
		return
	}
	offer(LostReply, node)
	for _, kind := range []Kind{ReadOnly, SerializationFailure} {
		if b.dialect.mayRefuse(m, kind) {
			offer(kind, node)
		}
	}
	if b.subject.Replica {
		offer(Takeover, node)
	}
}

// atRest is the point of a candidate between its commands.
func (b *ballot) atRest(c *candidate, role string) {
	if b.isOver() || !c.Runs() || c.Hindered() {
		return
	}
	d := b.chooseFor(c, role, func(offer offer) {
		offer(Unreachable, b.all)
		b.offerSkew(offer)
		b.offerJump(offer, c)
		if c.Leads() || b.subject.Server == Postgres {
			b.offerLoss(offer, []NodeSet{b.all})
		}
	})
	if d.Kind.hitsIdleCandidate() {
		b.deviateCandidate(c, nil, d)
	}
}

// hitsIdleCandidate guards against a schedule from a file.
func (k Kind) hitsIdleCandidate() bool {
	return k.Skews() || slices.Contains([]Kind{Unreachable, Restart, SessionEnd, Takeover, ClockJump}, k)
}

func (b *ballot) chooseFor(c *candidate, at string, list func(offer)) Deviation {
	c.at = slices.Index(jobs, act{do: c.job()})
	d := b.choose(c.actor, at, list)
	if d.Kind.Skews() {
		d.By = d.Skew(max(b.round, b.subject.TTL))
	}
	if d.Kind != "" {
		b.route.hits[b.route.done()-1].Hit = Hit{Kind: d.Kind, During: c.job(), At: b.elapsed(), Skew: d.By}
	}
	return d
}

// deviateCandidate carries out a deviation, or the default if d has no kind. x has the command of the point, or is nil.
func (b *ballot) deviateCandidate(c *candidate, x *connection, d Deviation) {
	b.noteDisturbed(c, d.Kind)
	switch d.Kind {
	case "":
		m := x.queue[0]
		b.execute(x, tracedReply{})
		if !b.stopsAsSuccessor(c, x, m) {
			b.flush(x)
		}
	case Switch, Cancel, LateReply, ExpireRequest, ExpireReply:
		b.holdBack(c, x, d)
	case Unreachable:
		b.cutOff(c)
	case ClockJump:
		b.jumpClocks()
	case Death:
		b.killCandidate(c)
	case Restart, SessionEnd:
		b.deviate(c.actor, nil, d, b.route.done()-1)
		b.joinNext()
	default:
		group := slices.DeleteFunc([]*connection{x}, func(x *connection) bool { return x == nil })
		b.deviate(c.actor, group, d, b.route.done()-1)
	}
	if d.Kind != "" && d.Kind != Cancel { // the try of a candidate that stops must find the lease still free
		b.ensureRival(c)
		for _, o := range b.candidates {
			o.mayHaveChanged = true
		}
	}
	b.state.CatchUp(b.History)
}

// noteDisturbed names the candidates that a deviation can cost their lease. A follower that hangs in a transaction
// also holds up the leader.
func (b *ballot) noteDisturbed(victim *candidate, k Kind) {
	if k == "" || k == Switch || k == Cancel || k.Skews() {
		return
	}
	victim.hitAtStart = victim.job() == Campaign && b.elapsed()-victim.startedAt < tolerance.Instant
	hitsServer := k == Restart || k == Takeover || k == NoScript || k == ClockJump
	for _, c := range b.candidates {
		if c == victim || c.Leads() || c.Runs() && hitsServer {
			b.tell(c, election.Disturbed, "")
		}
	}
}

func (b *ballot) killCandidate(c *candidate) {
	if !c.dead && !b.isOver() {
		b.die(c.actor)
		b.kill(c.actor)
		b.state.CatchUp(b.History)
	}
}

// noteEffect records what a command that has just run means for the rules.
func (b *ballot) noteEffect(c *candidate, m *command) {
	s := m.step
	if s == nil || !s.Ran {
		return
	}
	if !c.Disturbed && (s.Blocked && slices.ContainsFunc(b.hindrances, (*hindrance).isLong) || b.standby.lag != nil) {
		b.tell(c, election.Disturbed, "")
	}
	how, changed := b.changeBy(m)
	switch {
	case !changed || !slices.ContainsFunc(b.candidates, func(o *candidate) bool { return o != c && o.Leads() && !o.Disturbed }):
	case c.Runs() && !c.Disturbed:
		b.routine[m.shape()] = b.routine[m.shape()] || !c.Leads()
	case !b.routine[m.shape()]:
		b.add(history.Event{Kind: history.Note, Code: election.Intrudes, Host: c.name, Text: how, Value: int64(slices.Index(b.Steps, s))})
	}
}

// changeBy returns what a command has done to the key. Without a log of that key, any change of data counts.
func (b *ballot) changeBy(m *command) (how string, changed bool) {
	if !Observed(b.can) || b.subject.Nodes > 1 { // a leader need not have each of several nodes
		return "", m.step.Writes && !m.step.Idle && m.name != "LOCK"
	}
	e := m.step.EffectIn(&b.Result)
	if e.Change == nil {
		return "", e.Kind == effect.Unknown
	}
	return e.Change.Change.How, true
}
