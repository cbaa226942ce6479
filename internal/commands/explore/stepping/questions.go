package stepping

import (
	"math"
	"time"

	"lockchaos/checker/election"
	"lockchaos/internal/client/host"
	"lockchaos/internal/history/tolerance"
)

// questions has the state of a candidate that tells its role when it is asked.
type questions struct {
	question            int64 // the ID of the open one, or 0
	askedAt             time.Duration
	mayHaveChanged      bool // it has got a reply or a rival since
	answers, onlyEvents bool // both are false until its first answer
	asksServer          bool // a question has sent a command
}

// After a stop, a question that goes to the server would only read an old lease, or even renew it.
func (c *candidate) canBeAsked() bool {
	return c.started && !c.dead && !c.onlyEvents && !(c.asksServer && c.Stopping != nil)
}

const never = time.Duration(math.MaxInt64)

// questionDue returns when a candidate is asked next, or when its open question has taken too long.
func (b *ballot) questionDue(c *candidate) time.Duration {
	leaders := b.state.Leaders()
	switch {
	case !c.canBeAsked(), c.question != 0 && c.Elected == nil:
		return never
	case c.question != 0:
		return c.askedAt + tolerance.Instant/2
	case c.mayHaveChanged:
		return c.askedAt
	case len(leaders) > 1 && c.Leads(): // a long overlap needs less precision
		return c.askedAt + max(b.round/100, (c.askedAt-leaders[1].Elected.T)/20)
	case c.Leads() && c.Hindered():
		return c.askedAt + b.round/50
	case c.Stopped != nil:
		return c.askedAt + b.round
	}
	return c.askedAt + b.round/4
}

// askRoles asks the candidates that are due, and reports whether there were any.
func (b *ballot) askRoles() (asked bool) {
	for _, c := range b.candidates {
		switch {
		case b.questionDue(c) > b.elapsed():
			continue
		case c.question != 0: // its program waits for the answer, and does no work meanwhile
			b.tell(c, election.Disturbed, "")
			b.tell(c, election.Follows, "cannot say whether it leads")
		default:
			c.question = b.request(c, host.OpCheck)
			c.askedAt, c.mayHaveChanged = b.elapsed(), false
		}
		asked = true
	}
	return asked
}

func (b *ballot) hearAnswer(c *candidate, r *host.Reply) {
	c.question, c.askedAt = 0, b.elapsed()
	switch {
	case r.OK, r.Error.Code == host.CodeLost:
		c.answers = true
	case r.Error.Code == host.CodeUnsupported:
		c.onlyEvents = true
	default:
		c.lastError = r.Error.Text
	}
	if c.canBeAsked() {
		b.setRole(c, r.OK)
	}
}

// noteSent handles a command as soon as a candidate has sent it.
func (b *ballot) noteSent(m *command) {
	c := b.candidates[m.by.index]
	isQuestion := c.question != 0 && b.elapsed()-c.askedAt < tolerance.Instant
	if m.ours {
		c.activeAt = b.elapsed()
		c.asksServer = c.asksServer || isQuestion
	}
	if m.step != nil {
		m.step.Call = c.job()
		m.step.Asked = isQuestion && !m.step.Writes
	}
}
