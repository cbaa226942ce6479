package stepping

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/election"
	"lockchaos/internal/client/host"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// The values of Step.Call and Hit.During in an election, beside Renewal.
const (
	Campaign history.Do = "campaign"
	Stop     history.Do = "stop"
)

// jobs is the program of each candidate. It gives each point the role that its host has.
var jobs = []act{{do: Campaign}, {do: Renewal}, {do: Stop}}

// candidate is a host of an election.
type candidate struct {
	*actor
	*election.Candidate
	campaign, resignation int64 // the IDs of these requests
	started, resigned     bool  // they have their replies
	startedAt             time.Duration
	activeAt              time.Duration // of its last command or call
	hitAtStart            bool          // a fault has met its first try, and it has not led since
	stopFailed            bool
	lastError             string
	questions
}

func (c *candidate) job() history.Do {
	switch {
	case c.Stopping != nil:
		return Stop
	case c.Elected != nil:
		return Renewal
	}
	return Campaign
}

func (b *ballot) request(c *candidate, op string) int64 {
	id := b.log.NextOp() + b.requests
	b.stage.Ask(c.client, host.Request{ID: id, Op: op, Lock: b.log.name, Grant: c.campaign})
	return id
}

// join starts the campaign of a host, unless it has had one.
func (b *ballot) join(c *candidate) {
	if c.campaign == 0 && !b.isOver() {
		b.tell(c, election.Campaigns, "starts its campaign")
		c.campaign = b.request(c, host.OpCampaign)
	}
}

// joinNext starts one more campaign, if a host is left for it.
func (b *ballot) joinNext() {
	if i := slices.IndexFunc(b.candidates, func(c *candidate) bool { return c.campaign == 0 }); i >= 0 {
		b.join(b.candidates[i])
	}
}

// ensureRival makes sure that another candidate than c can show the state of the election.
func (b *ballot) ensureRival(c *candidate) {
	if !slices.ContainsFunc(b.candidates, func(o *candidate) bool { return o != c && o.Runs() }) {
		b.joinNext()
	}
}

func (b *ballot) stop(c *candidate) {
	if c.Runs() && !b.isOver() {
		b.tell(c, election.Stops, "calls stop")
		b.askToResign(c)
	}
}

func (b *ballot) askToResign(c *candidate) {
	if c.resignation == 0 {
		c.resignation = b.request(c, host.OpResign)
		c.activeAt = b.elapsed()
	}
}

// hearCandidate handles a line from a host, or its end.
func (b *ballot) hearCandidate(c *candidate, in *Input) {
	switch {
	case c.dead:
	case b.free:
		isResignation := in.Reply != nil && in.Reply.ID == c.resignation
		c.resigned = c.resigned || isResignation
		if in.Ended != nil || isResignation && !in.Reply.OK {
			c.dead = true
			b.kill(c.actor)
		}
	case in.Ended != nil && (b.can.Ends || c.hitAtStart || c.Stopping != nil):
		c.lastError = in.Ended.Error()
		b.exit(c, "its program exits")
	case in.Ended != nil:
		c.lastError = in.Ended.Error()
		b.ended(c.actor, in.Ended)
	case in.Event != nil:
		b.hearEvent(c, in.Event)
	case in.Reply.ID == c.campaign && in.Reply.Error != nil:
		b.giveUp("its campaign did not start: " + in.Reply.Error.Text)
	case in.Reply.ID == c.campaign:
		c.started, c.startedAt = true, b.elapsed()
		c.mayHaveChanged = true
	case in.Reply.ID == c.resignation:
		b.hearResignation(c, in.Reply)
	case in.Reply.ID == c.question:
		b.hearAnswer(c, in.Reply)
	}
}

func (b *ballot) hearEvent(c *candidate, e *host.Event) {
	switch {
	case c.campaign == 0 || e.Grant != 0 && e.Grant != c.campaign:
	case e.Event != host.EventEnded && c.answers: // one source of truth is enough
	case e.Event != host.EventEnded:
		b.setRole(c, e.Event == host.EventElected)
	case c.Stopping == nil:
		c.lastError = cmp.Or(e.Text, c.lastError)
		c.mayHaveChanged = true
		b.tell(c, election.Ended, "its campaign ends: "+cmp.Or(e.Text, "it has returned"))
		if b.can.Ends || c.hitAtStart && e.Text != "" { // a program may refuse to start without its server
			b.exit(c, "its program exits")
		}
	case !c.canBeAsked(): // its program has seen the end of the campaign that it has stopped
		b.setRole(c, false)
	}
}

func (b *ballot) hearResignation(c *candidate, r *host.Reply) {
	c.resigned, c.mayHaveChanged = true, true
	switch {
	case r.OK:
		b.tell(c, election.Stopped, "stop: ok")
	case r.Error.Code == host.CodeUnsupported:
		b.exit(c, "has no stop, so its program exits")
	default: // its program has seen that it may still lead
		b.tell(c, election.StopFails, "its stop fails: "+r.Error.Text)
		c.stopFailed = true
		b.exitAfterFailedStop(c)
	}
	if !c.canBeAsked() { // the return of stop tells the program as much as an event
		b.tell(c, election.Follows, "")
	}
}

// exitAfterFailedStop waits for the end of a hold, because a command that has timed out is still on its way.
func (b *ballot) exitAfterFailedStop(c *candidate) {
	if c.stopFailed && c.hold == nil && !c.dead {
		b.exit(c, "its program exits")
	}
}

// exit ends the process of a candidate, as its program would.
func (b *ballot) exit(c *candidate, words string) {
	wasRunning := c.Runs()
	b.tell(c, history.CodeAnswer, words)
	b.add(history.Event{Kind: history.Exit, Host: c.name})
	c.dead = true
	b.kill(c.actor)
	if wasRunning && b.route.Situation != Survey {
		b.ensureRival(c)
	}
}

func (b *ballot) setRole(c *candidate, leads bool) {
	switch {
	case leads == (c.Elected != nil):
	case leads:
		c.hitAtStart = false
		b.tell(c, election.Leads, "leads")
		for _, o := range b.candidates {
			o.mayHaveChanged = o.mayHaveChanged || o != c && o.Leads()
		}
	default:
		b.tell(c, election.Follows, "steps down")
		b.noteAbdication(c)
	}
}

// noteAbdication records that a leader has stepped down although no fault and no rival has touched its lease.
func (b *ballot) noteAbdication(c *candidate) {
	isUntouched := c.Runs() && !c.Disturbed && len(b.route.hits) == 0 && len(b.state.Leaders()) == 0
	if left := b.leaseLeft(c); isUntouched && left >= tolerance.OfSearch(b.subject.TTL).Abandoned {
		b.add(history.Event{Kind: history.Note, Code: election.Abdicates, Host: c.name, Value: int64(left)})
	}
}

// leaseLeft returns 0 unless the last change of the data came from c. Without a record, that must be the command with
// which it has won, because a later one may have been a release.
func (b *ballot) leaseLeft(c *candidate) time.Duration {
	for _, s := range slices.Backward(b.Steps) {
		switch e := s.EffectIn(&b.Result); {
		case e.Kind == effect.Nothing:
		case s.Host != c.name:
			return 0
		case e.SetsLease():
			return e.Change.Change.Until - b.elapsed()
		case e.Kind == effect.Unknown && s.Call == Campaign:
			return s.RanAt + b.subject.TTL - b.elapsed()
		default:
			return 0
		}
	}
	return 0
}
