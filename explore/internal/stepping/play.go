package stepping

import (
	"context"
	"fmt"
	"slices"
	"time"

	"lockchaos/history"
	"lockchaos/internal/tolerance"
)

// play is a schedule that is under way. By default, the hosts take turns with one operation each.
type play struct {
	*Lane
	Result
	ctx  context.Context
	job  Job
	rec  *history.Recorder // nil while the hosts start
	name string            // of the lock, for the hosts
	all  NodeSet
	err  error
	free bool // the schedule is over, and all commands pass

	epilogue []act

	actors  [MaxHosts]actor
	hosts   []*actor // those with a program
	turn    int
	stepped *actor // the host of the last step
	polls   int    // steps that this host has taken in a row while it was asleep

	progress int    // grows when a refused host has a reason to try again
	changes  int    // finished acts
	state    uint32 // see Point
	steps    int    // commands that needed a decision
	done     int    // deviations that have happened
	points   []Point
	hits     []hit     // for each deviation
	marks    []NodeSet // the nodes of each deviation
	faults   int
	cuts     []*cut
	lates    []*lateness
	effects  []effect
	crowd    crowd
	lag      *lag
	tookOver bool

	tick     time.Duration
	ticks    int
	barren   int       // ticks since the last act or fault
	tickEnd  time.Time // zero while hosts can go on
	firstCut time.Time // when a host first met an unreachable node

	// Real time that the machine has taken for the steps themselves.
	measured        time.Time
	waited, stalled time.Duration
	totalStall      time.Duration // the sum of all stalls of the schedule
	polled          time.Time     // when the last step began, if it only filled the wait for a tick
	waitedThen      time.Duration // waited at that time
}

// maxTotalStall is the time that a schedule may lose on a busy machine. Below this limit, the schedule
// runs to its end even without a verdict, so that the next schedule can use the same processes.
const maxTotalStall = 15 * time.Second

// run plays the programs, and reports whether all hosts came to their end.
func (p *play) run() bool {
	p.measured, p.waited = p.stage.Now(), 0
	for p.listen(0); p.err == nil; p.listen(0) {
		if p.Runaway { // the host has taken the time of the last step, so that is no stall
			p.Untested = "a call sent commands without waiting for replies"
			return false
		}
		p.measure()
		if p.Busy && p.totalStall > maxTotalStall {
			return false
		}
		p.endFaults()
		p.endLag()
		if p.arrive() {
			continue
		}
		if h := p.next(false); h != nil {
			p.step(h)
			continue
		}
		if p.over() {
			break
		}
		if p.landOvertaken() {
			continue
		}
		if p.tickEnd.IsZero() {
			p.tickEnd = p.stage.Now().Add(p.tick)
		}
		if left := p.until(p.tickEnd); left <= 0 {
			p.nextTick()
			if p.barren > p.ticksToFail()+2 {
				break
			}
		} else if h := p.next(true); h != nil {
			p.poll(h)
		} else {
			p.listen(left)
		}
	}
	for _, h := range p.hosts {
		p.healHits(h)
		if !h.finished() {
			p.rec.Add(history.Event{Kind: history.Fault, Fault: &history.FaultStep{
				ID: history.Deadline, Name: history.Deadline, Step: history.FaultError,
				Proof: fmt.Sprintf("%s did not finish its %s within %s", h.name, h.program[h.at].do, time.Duration(p.barren)*p.tick),
			}})
			return false
		}
	}
	return true
}

// ticksToFail is how long hosts must try in vain until the checker calls a lock unavailable.
func (p *play) ticksToFail() int {
	limits := tolerance.Of(tolerance.Run{TTL: p.subject.TTL})
	return 2 + int(max(limits.Lockout, limits.Reconnect+time.Second)/p.tick)
}

func (p *play) over() bool {
	return !slices.ContainsFunc(p.hosts, func(h *actor) bool { return !h.finished() || h.hold != nil })
}

// next returns the host that goes on now, or nil. Checks and renewals do not wait for their turn.
func (p *play) next(asleep bool) *actor {
	for _, h := range p.hosts {
		renews := p.head(h) != nil && h.op == nil && h.held() == nil
		if h.mustCheck() || renews {
			return h
		}
	}
	for i := range p.hosts {
		if h := p.hosts[(p.turn+i)%len(p.hosts)]; h.asleep == asleep && p.ready(h) {
			p.turn = h.index
			return h
		}
	}
	return nil
}

// checkAll lets each holder say whether it still has the lock.
func (p *play) checkAll() {
	for _, h := range p.hosts {
		h.checkDue = true
	}
}

func (h *actor) mustCheck() bool {
	return h.checkDue && h.grant != 0 && h.op == nil && !h.dead && !h.lost && h.overrun == nil
}

// head returns the first connection of a host with a command that can go on, or nil.
func (p *play) head(h *actor) *connection {
	for _, c := range p.conns {
		canSend := c.host == h.client && c.ready() && !h.dead
		if canSend && c.carries(h) && p.needsDecision(c) {
			return c
		}
	}
	return nil
}

func (p *play) ready(h *actor) bool {
	switch {
	case h.dead:
		return false
	case h.hold != nil:
		return h.hold.due <= p.ticks
	case h.held() != nil:
		return false
	case h.op != nil:
		return !h.asleep || p.head(h) != nil
	case h.finished() || h.busyUntil > p.ticks || p.waitsForOthers(h.program[h.at]):
		return false
	}
	return h.tries == 0 || h.hasty || h.triedAt != p.progress
}

func (p *play) waitsForOthers(a act) bool {
	return a.patient && p.unsettled() || a.joinsCrowd() && !p.gathered()
}

// step lets a host do one thing.
func (p *play) step(h *actor) {
	p.stepped = h
	switch c := p.head(h); {
	case h.mustCheck():
		h.checkDue = false
		p.call(h, act{do: history.Check})
	case h.hold != nil:
		p.lift(h)
	case c != nil:
		h.patience = time.Time{}
		if h.op == nil || h.lastShape != "" {
			p.stage.Pace()
		}
		p.command(c.queue[0].by, c)
	case h.op == nil:
		p.stage.Pace()
		p.begin(h)
	default:
		p.awaitSilent(h)
	}
}

// pollsInTurn is how many commands a sleeping host may send to each node in one turn. One try should fit.
const pollsInTurn = 8

// poll lets a sleeping host do one thing while the tick lasts. A host that polls without a pause must not
// keep the turn, because another waiter may be the only one that can take the lock.
func (p *play) poll(h *actor) {
	if p.stepped != h {
		p.polls = 0
	}
	p.polled, p.waitedThen = p.stage.Now(), p.waited
	p.step(h)
	p.polls++
	starves := func(o *actor) bool { return o != h && o.asleep && p.ready(o) }
	if h.asleep && p.polls >= pollsInTurn*p.subject.Nodes && slices.ContainsFunc(p.hosts, starves) {
		p.yield(h)
	}
}

// awaitSilent waits for a host whose operation has neither an answer nor a command. It may pause before a
// retry, so it keeps its turn for a while, unless it clearly waits for somebody else.
func (p *play) awaitSilent(h *actor) {
	if h.patience.IsZero() {
		h.patience = p.stage.Now().Add(p.tick / 2)
	}
	blocked := slices.ContainsFunc(p.conns, func(c *connection) bool { return c.host == h.client && !c.gone && (c.blocked || c.late != nil) })
	if left := p.until(h.patience); left > 0 && !blocked && h.op.Wait == 0 {
		p.listen(left)
		return
	}
	p.sleep(h)
}

// sleep lets all other hosts go before a host that waits.
func (p *play) sleep(h *actor) {
	h.asleep = true
	p.yield(h)
	if h.op.Wait > 0 && !h.slept {
		h.slept = true
		p.deviateAtRest(h, "waits")
	}
}

func (p *play) yield(h *actor) {
	if p.turn == h.index {
		p.turn++
	}
}

// advance notes that something has changed, so that refused hosts try again and the tick starts anew.
func (p *play) advance() { p.progress, p.barren, p.tickEnd = p.progress+1, 0, time.Time{} }

// nextTick ends a tick. Without hold.goesFirst, the rivals go first, so that a late host meets the next holder.
func (p *play) nextTick() {
	p.ticks, p.progress, p.barren, p.tickEnd, p.stalled = p.ticks+1, p.progress+1, p.barren+1, time.Time{}, 0
	for _, h := range p.hosts {
		h.resets = 0
	}
	p.checkAll()
	p.turn = 1 + slices.IndexFunc(p.hosts, func(h *actor) bool { return h.hold != nil || h.overrun != nil })
	if p.turn == 0 {
		p.turn = 1 + slices.IndexFunc(p.hosts, func(h *actor) bool { return h.grant != 0 && !h.dead })
	}
	for _, h := range p.hosts {
		if h.hold != nil && h.hold.goesFirst {
			p.turn = h.index
		}
	}
}

// measure records the real time that the steps have taken as a stall. Beyond half a tick, a lease may
// have ended in an earlier tick than planned.
func (p *play) measure() {
	limits := tolerance.Of(tolerance.Run{TTL: p.subject.TTL})
	poll := p.since(p.polled)
	if poll < limits.Delay && !p.tickEnd.IsZero() { // a waiter may poll without a pause, but delays nothing
		p.waited = p.waitedThen + poll
	}
	p.polled = time.Time{}
	took := p.since(p.measured) - p.waited
	if took < limits.LeastStall || !p.subject.InRealTime() {
		return
	}
	p.rec.Add(history.Event{Kind: history.Stall, Value: int64(took)})
	p.measured, p.waited = p.stage.Now(), 0
	if !slices.ContainsFunc(p.hosts, func(h *actor) bool { return h.grant != 0 }) { // many short holds may follow each other in one tick
		p.stalled = 0
	}
	p.stalled += took
	p.totalStall += took
	if p.stalled > p.tick/2 {
		p.Busy, p.Doubt = true, fmt.Sprintf("the machine was too busy for a lease of %s: try a longer one with --ttl", p.subject.TTL)
	}
}
