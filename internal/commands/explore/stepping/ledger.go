package stepping

import (
	"bytes"
	"slices"
	"time"

	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/history"
)

// Step is a command of the lock, as a client has sent it to one node. Its numbers are those of events.
type Step struct {
	ID        StepID
	Host      string
	Client    int // threads share it
	Node      string
	Op        int64      // 0 in the background
	Call      history.Do // of Op; Renewal, or "" in the background of a client without a grant
	Name      string     // of the command; "" for a script or a transaction
	Shape     string     // as in ID, but also if it never ran
	Title     string     // names it in a sentence
	Text      string     // equal for two copies of one command
	Keys      []string   // the first key of a command, or those of a script; nil for SQL
	Arguments []string   // after Keys, if one of them may be an owner value
	SQL       *SQLStep   // nil for Redis, and before the step has run
	Reply     string     // the start of the server's reply; "" without a Note
	Writes    bool
	Asked     bool // a candidate has sent it to tell us whether it leads

	Sent          int64 // the last event before the client sent it
	After, UpTo   int64 // its changes at the node
	Replied       int64 // the last event before the client got the reply; 0 if it never did
	Note          int64 // shows it in a trace
	SentAt, RanAt time.Duration
	Turn          int  // counts the commands as they ran, because several can have the same RanAt
	Ran           bool // the node has run it without an error
	Blocked       bool // its reply had to wait for another client
	Idle          bool // it has certainly changed nothing by itself
	LacksScript   bool // the node does not know its script
	FoundNoKey    bool // it was to set the expiry of a key, and its reply says that the key is missing
}

// EffectIn returns what the step has done to the lock.
func (s *Step) EffectIn(r *Result) effect.Effect {
	c := effect.Command{Node: s.Node, After: s.After, UpTo: s.UpTo, RanAt: s.RanAt, MayHaveChanged: s.Ran && s.Writes && !s.Idle}
	return effect.Of(c, r.History.Events, r.IsRecorded())
}

// IsRecorded reports whether the record shows the holders of the lock. One that has never seen the lock cannot show
// that a command has changed nothing.
func (r *Result) IsRecorded() bool {
	return Observed(r.Can) && slices.ContainsFunc(r.History.Events, func(e history.Event) bool {
		return e.Kind == history.Record && e.Change.How != history.ChangeFound
	})
}

// StepID names a step in each run of a schedule, on all nodes. See Point for its fields.
type StepID struct {
	Host  int    `json:"host"`
	Act   int    `json:"act"`
	Try   int    `json:"try"`
	Shape string `json:"shape"`
	Nth   int    `json:"nth"`
}

// SecondRelease is the value of Step.Call for the release of a grant that was released before.
const SecondRelease history.Do = "second-release"

// enter adds a command to the ledger as soon as its client has sent it.
func (p *play) enter(m *command, node int) {
	p.dropAnsweredMiss(m)
	h := m.by
	otherLock := h.aside == takeOther || h.aside == releaseOther
	if p.free || otherLock || !m.ours && m.name != "EXEC" {
		return
	}
	s := &Step{ID: StepID{Host: h.index, Act: h.at, Try: h.tries}, Host: h.name, Client: h.client, Node: p.standby.serverAt(node), Writes: m.writes()}
	s.Sent, _ = p.log.Last()
	s.SentAt = p.elapsed()
	s.Name, s.Text = p.dialect.identity(m)
	s.Title = m.title()
	withScript := *m // a command gets its script only when its turn comes
	p.scripts[node].find(&withScript)
	s.Shape = withScript.shape()
	s.Keys, s.Arguments = p.dialect.keys(m), p.dialect.arguments(m)
	switch {
	case h.aside == releaseAgain:
		s.Op, s.Call = m.op, SecondRelease
	case h.op != nil && h.op.Do != history.Check:
		s.Op, s.Call = m.op, h.op.Do
	case s.Writes && slices.ContainsFunc(h.threads(), func(t *actor) bool { return t.grant != 0 }):
		s.Call = Renewal
	}
	if s.Op == 0 {
		s.ID.Act, s.ID.Try = h.gotAt, background
	}
	m.step = s
	p.Steps = append(p.Steps, s)
}

func (p *play) elapsed() time.Duration { return p.since(p.log.began) }

// runStep lets a node run a command. If the job mutes it, it has no effect on the lock.
func (p *play) runStep(c *connection, m *command) ([]byte, error) {
	s := m.step
	if s == nil || p.free {
		return c.Run(m.words)
	}
	s.ID.Shape = m.shape()
	same := sameCommand{s.Node, s.ID}
	s.ID.Nth = p.ran[same]
	p.ran[same]++
	s.After, _ = p.log.Last()
	version := p.dataVersion(c, m)
	reply, err := p.runUnlessMuted(c, m)
	s.UpTo, _ = p.log.Last()
	s.RanAt = p.elapsed()
	p.turns++
	s.Turn = p.turns
	s.Ran = err == nil && !p.dialect.failed(reply)
	s.Blocked = reply == nil
	sameData := version != "" && !s.Blocked && version == p.dataVersion(c, m)
	s.Idle = sameData || !p.dialect.mayHaveChanged(m, reply)
	s.FoundNoKey = (m.name == "EXPIRE" || m.name == "PEXPIRE") && len(m.words) == 3 && string(reply) == ":0\r\n"
	s.LacksScript = bytes.HasPrefix(reply, []byte("-NOSCRIPT"))
	p.noteStatement(c, m, reply)
	c.followTransaction(m, reply)
	c.unanswered = append(c.unanswered, s)
	return reply, err
}

// followTransaction marks the queued steps as idle if their EXEC has changed nothing.
func (c *connection) followTransaction(m *command, reply []byte) {
	switch {
	case string(reply) == "+QUEUED\r\n":
		c.beforeExec = append(c.beforeExec, m.step)
	case m.name == "EXEC":
		for _, s := range c.beforeExec {
			s.Idle = s.Idle || m.step.Idle
		}
		c.beforeExec = nil
	}
}

// sameCommand stands for the steps that differ only in StepID.Nth.
type sameCommand struct {
	node string
	id   StepID
}

func (p *play) runUnlessMuted(c *connection, m *command) ([]byte, error) {
	if p.route.Mute == nil || *p.route.Mute != m.step.ID {
		return c.Run(m.words)
	}
	return p.dialect.mute(c, m, p.elsewhere)
}

// noteReplies records that a client gets the replies that have waited on a connection.
func (p *play) noteReplies(c *connection) {
	for _, s := range c.unanswered {
		if p.log.begun() && !p.free {
			s.Replied, _ = p.log.Last()
		}
	}
	c.unanswered = nil
}
