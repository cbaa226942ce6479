package stepping

import (
	"slices"

	"lockchaos/history"
)

// Loops have no end, so only their first rounds have points. The count of a waiter starts again
// when another host first releases the lock. So the try that ends the wait has points, too.
const (
	maxRepeats = 2 // of one command in an operation, or in the background of a grant
	maxTries   = 3 // of one acquire
)

// count says how often a host has sent a command to a node at one place of its program.
type count struct {
	act, try, node int
	shape          string
	woken          bool
	n              int
}

// background is the value of Point.Try for commands outside an operation.
const background = -1

func (h *actor) place(c *connection) count {
	if m := c.queue[0]; m.op == 0 {
		return count{act: h.gotAt, try: background, node: c.node, shape: m.shape()}
	}
	return count{act: h.at, try: h.tries, node: c.node, shape: c.queue[0].shape(), woken: c.queue[0].woken}
}

func (h *actor) counter(at count) *int {
	for i := len(h.counts) - 1; i >= 0; i-- {
		at.n = h.counts[i].n
		if at == h.counts[i] {
			return &h.counts[i].n
		}
	}
	at.n = 0
	h.counts = append(h.counts, at)
	return &h.counts[len(h.counts)-1].n
}

// repeats returns how often the host has sent the first command of a connection before.
func (h *actor) repeats(c *connection) int {
	if c.queue[0].seen {
		return *h.counter(h.place(c)) - 1
	}
	return *h.counter(h.place(c))
}

func (h *actor) mayDeviate() bool {
	if h.finished() || h.program[h.at].fixed {
		return false
	}
	if h.program[h.at].hurry {
		return h.tries == 0 && h.slept
	}
	return h.tries < maxTries
}

// offer names a deviation that is possible at a point, once for each set of nodes.
type offer func(Kind, ...NodeSet)

func (p *play) choose(h *actor, at string, list func(offer)) Deviation {
	return p.chooseAt(Point{Host: h.index, Act: h.at, Try: h.tries, At: at}, list)
}

// chooseAt returns the planned deviation for a point, or one without a kind. After the last planned
// deviation, it collects those that list offers.
func (p *play) chooseAt(at Point, list func(offer)) Deviation {
	p.points = append(p.points, at)
	for _, earlier := range p.points[:len(p.points)-1] {
		if earlier == p.points[len(p.points)-1] {
			at.Nth++
		}
	}
	at.State = p.state
	if p.done == len(p.job.Deviations) {
		only := p.onlyKind(at)
		list(func(k Kind, sets ...NodeSet) {
			for _, nodes := range sets {
				if p.offers(k, only) {
					p.Next = append(p.Next, Deviation{Point: at, Kind: k, Nodes: nodes})
				}
			}
		})
	} else if d := p.job.Deviations[p.done]; p.reaches(at, d) {
		d.Nodes &= p.all // the schedule may come from a file
		p.take(d)
		return d
	}
	return Deviation{}
}

// offers reports whether a kind of deviation is planned at a point that allows only one, or any.
func (p *play) offers(k, only Kind) bool {
	if p.tookOver || p.lag != nil { // faults name the first master
		return false
	}
	if only == Restart && p.subject.Replica {
		return k == Takeover || k == Lag
	}
	return k == only || only == "" && k != Slow && k != Cancel
}

// onlyKind returns the one deviation that a generated caller allows at a point, or "".
func (p *play) onlyKind(at Point) Kind {
	if !p.job.Generated() {
		return ""
	}
	return p.hosts[at.Host].program[at.Act].only
}

// reaches reports whether the planned deviation d must happen at the current point. With Job.AnyOrder, it
// ignores the order of the earlier grants, because random pauses and timeouts can change that order.
func (p *play) reaches(at Point, d Deviation) bool {
	if d.Point == at {
		return true
	}
	d.State = at.State
	if d.Kind == Arrival { // two acts can end at once
		d.Nth = max(d.Nth, at.Nth)
	}
	if d.Point != at || !p.job.AnyOrder {
		return false
	}
	p.reorder(at)
	return true
}

// reorder notes that the next deviation happens at another point than planned.
func (p *play) reorder(at Point) {
	if p.Reordered == nil {
		p.Reordered = slices.Clone(p.job.Deviations)
	}
	p.Reordered[p.done].Point = at
}

// take notes that a deviation happens. Every host must get the lock once more after it.
func (p *play) take(d Deviation) {
	p.done, p.marks = p.done+1, append(p.marks, d.Nodes)
	p.hits = append(p.hits, p.hitOf(d))
	p.advance()
	p.crowd = crowd{}
	for _, h := range p.hosts {
		if h.at > len(h.program)-len(p.epilogue) {
			h.program = append(h.program, p.epilogue...)
		}
	}
}

// subsets returns the sets of nodes that a deviation can hit: one node, the largest minority, the
// smallest majority, and all.
func (p *play) subsets(of NodeSet, marks ...NodeSet) []NodeSet {
	return slices.DeleteFunc(of.subsets(append(marks, p.marks...)), func(s NodeSet) bool { return s != of && s.Len() > p.subject.Quorum() })
}

// pending is the rest of a deviation on several nodes, for a host that asks them one after another.
type pending struct {
	Deviation
	index int
	op    int64
}

// command decides about a command of a host, and about the same command to the other nodes.
func (p *play) command(h *actor, first *connection) {
	m, place, repeats := first.queue[0], h.place(first), h.repeats(first)
	if h.polls(m, repeats) {
		p.sleep(h)
		return
	}
	p.steps++
	opens := h.op != nil && h.lastShape == ""
	h.lastShape = m.shape()
	p.noteRepeat(first, m)
	group, asked := p.gather(h, m)
	var unasked NodeSet
	for node := range p.subject.Nodes {
		place.node = node
		if asked.Len() == 1 && *h.counter(place) <= repeats {
			unasked |= 1 << node
		}
	}
	for i := range h.pending {
		if x := &h.pending[i]; x.op == m.op && x.At == m.shape() && x.Nodes&asked != 0 {
			p.deviate(h, group, x.Deviation, x.index)
			x.Nodes &^= asked
			return
		}
	}
	var d Deviation
	if h.hasPoint(m, repeats) {
		d = p.chooseAt(Point{Host: h.index, Act: place.act, Try: place.try, At: place.shape}, func(offer offer) {
			p.offerAtCommand(offer, h, m, asked, unasked, opens)
		})
	} else if h.pollsInHurry(m, repeats) {
		d = p.choose(h, latePoll, func(offer offer) { offer(ExpireRequest, asked) })
	}
	h.shaken = h.shaken || m.op == 0 && d.Kind != ""
	p.deviate(h, group, d, p.done-1)
	if d.At == latePoll && h.hold != nil {
		h.hold.goesFirst = true
	}
	d.Nodes &= unasked
	hitsNodesAtOnce := slices.Contains([]Kind{Restart, Unreachable, NoScript}, d.Kind)
	if d.Nodes != 0 && !hitsNodesAtOnce {
		h.pending = append(h.pending, pending{d, p.done - 1, m.op})
	}
}

// polls reports whether a host repeats a command of its operation because it waits for another host.
func (h *actor) polls(m *command, repeats int) bool {
	if h.op == nil || h.asleep || m.seen {
		return false
	}
	return repeats >= maxRepeats || repeats > 0 && h.op.Wait > 0 && m.shape() == h.lastShape
}

// hasPoint reports whether a deviation may hit a command.
func (h *actor) hasPoint(m *command, repeats int) bool {
	if m.op == 0 {
		return repeats < maxRepeats && !h.program[h.gotAt].calm
	}
	return h.mayDeviate() && (repeats == 0 || repeats < maxRepeats && !h.program[h.at].hurry)
}

// latePoll is the value of Point.At for the first poll of a short wait.
const latePoll = "polls"

// pollsInHurry reports whether m is the first poll of a short wait. If it is late, it wins after the wait is over.
func (h *actor) pollsInHurry(m *command, repeats int) bool {
	return m.op != 0 && repeats == 1 && h.mayDeviate() && h.program[h.at].hurry
}

// gather returns one connection for each node at which a command like m waits, and counts these commands.
func (p *play) gather(h *actor, m *command) (group []*connection, asked NodeSet) {
	for _, c := range p.conns {
		candidate := c.host == h.client && c.ready() && !asked.has(c.node) && c.queue[0].by == h
		if candidate && p.needsDecision(c) && c.queue[0].shape() == m.shape() {
			group, asked = append(group, c), asked|1<<c.node
			if !c.queue[0].seen {
				c.queue[0].seen = true
				*h.counter(h.place(c))++
			}
		}
	}
	return group, asked
}

// offerAtCommand lists the deviations for a command. It waits at the nodes in asked, and may still come
// to those in unasked. opens is set for the first command of an operation.
func (p *play) offerAtCommand(offer offer, h *actor, m *command, asked, unasked NodeSet, opens bool) {
	hit := slices.DeleteFunc(p.subsets(asked|unasked, asked), func(s NodeSet) bool { return s&asked == 0 })
	if slices.ContainsFunc(p.hosts, func(o *actor) bool { return o != h && !o.finished() }) {
		offer(Switch, p.subsets(asked)...)
	}
	if p.survives(h) {
		offer(Death, asked)
	}
	if h.op != nil && h.op.Do == history.Acquire && h.tries == 0 {
		offer(Cancel, asked)
		if opens {
			offer(Slow, asked)
		}
	}
	if unasked != 0 && asked|unasked != p.all { // the first and the last node of a round stand for those between
		return
	}
	offer(ExpireRequest, asked)
	offer(LostRequest, hit...)
	if m.writes() { // for a read, these change nothing at the node
		offer(LostReply, hit...)
		offer(LateRequest, hit...)
		offer(ReadOnly, hit...)
		offer(OutOfMemory, asked|unasked)
	}
	if h.op == nil || h.op.Do != history.Release {
		offer(ExpireReply, asked)
		offer(LateReply, asked)
	}
	if m.script != nil {
		offer(NoScript, p.all)
	}
	if opens || asked|unasked == p.all {
		offer(Unreachable, p.subsets(p.all)...)
	}
	switch {
	case p.subject.Replica && m.writes():
		offer(Lag, asked)
		offer(Takeover, asked)
	case !opens: // the point "holds" covers a restart between two operations
		p.offerLoss(offer, p.subsets(p.all, asked|unasked))
	}
}

// survives reports whether another client lives. One must remain to show the state of the lock.
func (p *play) survives(h *actor) bool {
	return slices.ContainsFunc(p.hosts, func(o *actor) bool { return !o.dead && o.client != h.client })
}

// deviateAtRest is the point of a holder between two operations, or of a sleeping waiter. It reports
// whether a deviation happened.
func (p *play) deviateAtRest(h *actor, state string) bool {
	if !h.mayDeviate() {
		return false
	}
	d := p.choose(h, state, func(offer offer) {
		if h.op == nil {
			offer(Overrun, 0)
		} else {
			offer(Unreachable, p.all)
			offer(Cancel, 0)
		}
		if h.op != nil && p.survives(h) {
			offer(Death, 0)
		}
		p.offerLoss(offer, p.subsets(p.all))
	})
	p.deviate(h, nil, d, p.done-1)
	return d.Kind != ""
}
