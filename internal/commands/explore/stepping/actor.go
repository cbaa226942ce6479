package stepping

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
)

// actor is a host during one schedule.
type actor struct {
	index   int
	client  int    // its number on the stage; a second thread has that of the first
	peer    *actor // the other thread of its client, or nil
	name    string
	booting bool
	bootErr error

	program  []act
	at       int            // the current act
	op       *history.Event // the open call, or nil
	grant    int64
	released int64      // its last grant that it has released
	other    int64      // its grant of the lock with another name
	aside    history.Do // what op stands for, if the history has it only as a note
	gotAt    int        // the act of the last grant
	lost     bool       // the host knows that it has lost its grant
	entered  int        // open re-entries
	tries    int        // failed acquires of the current act
	triedAt  int        // play.progress at the last of them
	hasty    bool       // the last acquire failed, and is repeated at once

	busyUntil     int  // the tick at which its work ends
	expiredAt     int  // at this tick, a hold or an overrun stops waiting for the end of the lease
	checkDue      bool // it must say whether it still holds the lock
	dead          bool
	lingers       bool  // its program has ended, but its process may go on
	interrupted   bool  // its next call is cancelled
	skewed        bool  // its wall clock is wrong
	shaken        bool  // a renewal in the background or a release has failed, or may have
	wasReset      bool  // its pool may have a broken connection
	resets        int   // connections that unreachable nodes have reset in this tick
	watchesItself bool  // its library has promised to report the loss of its grant
	sessionless   int64 // its grant whose session has ended
	course
	block block

	hold    *hold                // set while its messages are held back
	overrun *history.FaultStep   // set while it works past its lease
	slow    *history.FaultStep   // set while its replies are slow
	hit     []*history.FaultStep // faults that end with the operation
	pending []pending
	counts  []count
}

// course is what has happened to a host since its last call.
type course struct {
	waits     bool // the call is an acquire that may wait
	sentAt    int  // the tick of its last command
	try       try
	lookUntil time.Time // see letTry
	asleep    bool      // it waits for another host, so all others go first
	slept     bool
	wasHeld   bool
	cancelled bool
	woken     bool      // see command
	refused   int       // commands to unreachable nodes
	unawaited int       // see maxUnawaited
	lastShape string    // of its last command
	patience  time.Time // when a silent host counts as asleep
}

func (h *actor) opID() int64 {
	if h.op == nil {
		return 0
	}
	return h.op.Op
}

func (h *actor) finished() bool { return h.dead || h.at == len(h.program) }

// waitLeases is how many TTLs a waiting acquire may take.
const waitLeases = 4

// begin starts the next act of a host.
func (p *play) begin(h *actor) {
	if p.keepsPermit(h) {
		h.program = slices.Insert(h.program, h.at, work, extend)
	}
	if p.awaitsNews(h) {
		h.program = slices.Insert(h.program, h.at, extend, work)
	}
	a := h.program[h.at]
	switch {
	case a == work:
		h.at, h.busyUntil = h.at+1, p.tick.count+1
		p.yield(h)
	case a == pause:
		p.awaitRival(h)
	case a == lull:
		p.awaitExpiry(h)
	case a == die:
		p.die(h)
	case a == end:
		p.end(h)
	case asideWords[a.do] != "":
		if !p.callAside(h, a.do) {
			h.at++
		}
	case h.skips(a):
		h.at++
	case h.overrun != nil && p.leaseLasts(h, p.tick.count):
		h.busyUntil = p.tick.count + 1
	case h.overrun != nil:
		p.log.heal(h.overrun)
		h.overrun = nil
		p.call(h, a)
	case h.grant == 0 || !p.deviateAtRest(h, "holds"):
		p.call(h, a)
	}
}

// skips reports whether an act has lost its sense after an earlier failure.
func (h *actor) skips(a act) bool {
	return a.do == history.Leave && h.entered == 0 || h.lost && (a.do == history.Extend || a.do == history.Reenter)
}

// call sends an operation to a host.
func (p *play) call(h *actor, a act) {
	p.readLogs()
	e := history.Event{Kind: history.Call, Do: a.do, Host: h.name, Lock: LockName, Op: p.log.NextOp(), Grant: h.grant}
	if a.read || a.downgrades {
		e.Mode = history.ModeRead
	}
	if a.wait && h.tries == 0 {
		e.Wait = p.waitOf(a)
	}
	if a.short {
		e.TTL = p.subject.TTL / 4
	}
	for _, o := range p.hosts {
		o.woken = o.woken || a.do == history.Release && o.isWaiter()
	}
	p.log.Put(&e)
	p.ask(h, &e, p.log.name)
}

func (p *play) waitOf(a act) time.Duration {
	switch {
	case a.hurry:
		return p.tick.length / 2
	case a.timed:
		return p.subject.TTL
	case a.endless:
		return history.EndlessWait
	}
	return waitLeases * p.subject.TTL
}

// ask sends the request for a call of the lock with this name.
func (p *play) ask(h *actor, call *history.Event, name string) {
	h.op, h.course = call, course{}
	h.waits = call.Wait > 0 || p.subject.Waits && call.Do == history.Acquire && h.aside == ""
	r := host.RequestFor(*call, name)
	if h.peer != nil {
		r.Thread = h.name
	}
	if call.Do != history.Check {
		r.Cancelled, h.interrupted = h.interrupted, false
	}
	r.ID += p.requests
	if r.Grant != 0 {
		r.Grant = p.requestOf(r.Grant)
	}
	p.stage.Ask(h.client, r)
}

// hear handles a line from a host, or its end.
func (p *play) hear(in *Input) {
	h := &p.actors[in.Host]
	switch {
	case h.booting && in.Ended != nil:
		h.booting, h.bootErr = false, in.Ended
	case h.booting && in.Reply != nil:
		h.booting = false
		if in.Reply.Error != nil {
			h.bootErr = host.Rejection(h.name, in.Reply.Error)
		} else if in.Reply.Can != nil {
			p.can = *in.Reply.Can
		}
		p.can.SeveralKeys = p.can.SeveralKeys || p.subject.ByGrants || p.subject.Server == Postgres // we know no schema
		p.can.SilentLoss = p.can.SilentLoss || p.can.Block && p.subject.Lasts
	case in.Event != nil && in.Event.Event == host.EventRaised:
		p.noteRaised(h, in.Event)
	case errors.Is(in.Ended, host.ErrProtocol), in.Ended != nil && !p.log.begun():
		p.err = fmt.Errorf("%w: %w", ErrHost, in.Ended)
	case p.ballot != nil && in.Host < len(p.hosts):
		p.ballot.hearCandidate(p.ballot.candidates[in.Host], in)
	default:
		for _, t := range h.threads() {
			p.hearAs(t, in)
		}
	}
}

// hearAs handles what concerns one thread of a client that has started.
func (p *play) hearAs(h *actor, in *Input) {
	switch {
	case in.Ended != nil:
		p.ended(h, in.Ended)
	case in.Event != nil:
		p.reportedLoss(h, in.Event)
	case h.op == nil || in.Reply.ID != p.requestOf(h.op.Op):
	case h.aside != "":
		p.returnedAside(h, in.Reply)
	default:
		p.returned(h, p.withLease(h, in.Reply))
	}
}

// ended records that the process of a host has ended by itself. In a used process, an earlier schedule may
// be the reason.
func (p *play) ended(h *actor, why error) {
	if !h.dead {
		p.log.Add(history.Event{Kind: history.Exit, Host: h.name, Text: why.Error()})
		p.Untested, p.Crashed = why.Error(), true
		if p.Reuse {
			p.Doubt = why.Error()
		}
	}
	h.dead = true
	p.kill(h)
}

// reportedLoss records that a host has lost its lock, unless the event is about an earlier grant.
func (p *play) reportedLoss(h *actor, e *host.Event) {
	current := e.Grant == 0 || e.Grant == p.requestOf(h.grant)
	if h.grant != 0 && !h.dead && current && e.Event == host.EventLost {
		h.lost = true
		p.log.Add(history.Event{Kind: history.Lost, Host: h.name, Lock: LockName, Grant: h.grant, Text: e.Text})
	}
}

// endCall applies a reply to the state of a host, and returns its event.
func (h *actor) endCall(r *host.Reply) history.Event {
	e := *h.op
	e.Kind, e.Result, e.Validity = history.Return, history.OK, r.Validity()
	h.op, h.asleep = nil, false
	switch {
	case r.Error != nil:
		e.Result, e.Code, e.Text = host.ResultOf(e.Do, r.Error), r.Error.Code, r.Error.Text
		h.lost = h.lost || e.Result == history.Gone
	case e.Do == history.Acquire:
		e.Owner, e.Token = r.Owner, r.Token
		e.Grant, e.Exact = e.Op, r.Exact
		h.grant, h.gotAt, h.lost = e.Op, h.at, false
		h.watchesItself = r.Exact && e.Validity == 0
	}
	switch {
	case e.Do == history.Reenter && r.OK:
		h.entered++
	case e.Do == history.Leave:
		h.entered--
	case e.Do == history.Release:
		h.grant, h.released = 0, h.grant
	}
	return e
}

// returned records the reply to an operation, and moves the host on in its program.
func (p *play) returned(h *actor, r *host.Reply) {
	e := h.endCall(r)
	if e.Do == history.Acquire && r.OK && !p.free {
		p.eachSession(h, func(c *connection, s Session) {
			c.hasLock = s.Keeps()
			p.inSession = p.inSession || c.hasLock
		})
	}
	if h.dead || p.free {
		return
	}
	p.traceMisses(h)
	p.log.Put(&e)
	if e.Do == history.Check {
		return
	}
	p.log.healHits(h)
	if h.program[h.at].joinsCrowd() {
		p.answerInCrowd(r.OK)
	}
	if e.Do == history.Extend && e.Code == history.CodeUnsupported {
		p.renewInCrowd(h)
	}
	if e.Wait > 0 || h.waits && r.OK {
		p.tick.endBarren()
		p.endExpiry(h, r.OK, p.subject.Waits, p.tick.count)
	}
	if e.Do == history.Acquire && !r.OK {
		p.tryAgain(h, e.Result)
		return
	}
	p.finishAct(h, &e, r.OK)
}

// tryAgain lets a host repeat an acquire that has failed.
func (p *play) tryAgain(h *actor, result history.Result) {
	if p.route.RivalAfter > 0 { // only its first try counts
		h.at = len(h.program)
	}
	p.excuseSlow(h, result)
	// The first error may come from a broken connection in the client's pool. A host that was held may
	// have left something behind that its next try meets.
	h.hasty = (result != history.Refused || h.wasHeld) && !h.hasty && !h.cancelled
	p.tick.noteFailure()
	h.tries++
	h.triedAt = p.tick.progress
	if !h.hasty {
		p.yield(h)
	}
}

// finishAct moves a host on to its next act. e is the return of the current one.
func (p *play) finishAct(h *actor, e *history.Event, ok bool) {
	switch e.Do {
	case history.Acquire:
		p.route.passLock(h.index)
	case history.Release:
		p.route.passLock(h.index)
		p.log.speedUp(h)
		h.shaken = h.shaken || !ok
		if exclusive := p.can.Permits <= 1 && !p.can.Read; ok && exclusive { // no lease runs that a stall could end
			p.stalls.inLease = 0
		}
	}
	if h.shaken && h.program[h.at].last && e.Validity == 0 { // the lock renews itself, and must show that it still does
		h.shaken = false
		h.program = slices.Insert(h.program, h.at+1, work, extend, work)
	}
	h.at++
	h.tries, h.hasty = 0, false
	h.checkDue = true
	if e.Do == history.Acquire && !Observed(p.can) {
		p.checkAll() // no record shows who holds such a lock, so the other holders must say it now
	}
	p.changes++
	p.tick.advance()
	if !h.program[h.at-1].brief {
		p.yield(h)
	}
}
