package stepping

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// tracedReply is the reply to a command in a trace. See history.Event for the fields after the first.
type tracedReply struct {
	text        string
	remark      string
	waits, held bool
}

// trace adds a command of the lock to the history. The commands of a transaction come with its end, because
// they have no effect before.
func (p *play) trace(c *connection, m *command, reply tracedReply) {
	if c.multi {
		c.queued = append(c.queued, m)
		return
	}
	queued := c.queued
	c.queued = nil
	if !m.ours && m.name != "WAIT" {
		return
	}
	if m.name == "EVALSHA" && m.script == nil && p.scripts[c.node].forgotten == nil {
		p.misses = append(p.misses, miss{c, m, reply})
		return
	}
	for _, q := range queued {
		p.noteCommand(c, q, tracedReply{text: history.Queued})
	}
	p.noteCommand(c, m, reply)
}

// miss is the call of a script that its node never had. A trace leaves it out if the client then sends the script,
// because most clients load their scripts in this way.
type miss struct {
	conn    *connection
	command *command
	reply   tracedReply
}

// dropAnsweredMiss forgets the misses of the script whose text a command has.
func (p *play) dropAnsweredMiss(m *command) {
	p.misses = slices.DeleteFunc(p.misses, func(x miss) bool {
		isScript := func(word string) bool {
			return strings.EqualFold(rediscmd.Digest(word), x.command.words[1])
		}
		return x.command.by.client == m.by.client && slices.ContainsFunc(m.words, isScript)
	})
}

// traceMisses adds the errors that a host has left unanswered until the end of a call.
func (p *play) traceMisses(h *actor) {
	for _, x := range p.misses {
		if x.command.by == h {
			p.noteCommand(x.conn, x.command, x.reply)
		}
	}
	p.misses = slices.DeleteFunc(p.misses, func(x miss) bool { return x.command.by == h })
}

func (p *play) replyText(reply []byte) string {
	switch {
	case reply == nil:
		return "(waits)"
	case len(reply) == 0:
		return "(the node has closed the connection)"
	}
	return p.dialect.replyText(reply)
}

// ownDelay returns a remark if a command has waited for its turn for long, and no deviation says so. A
// library with a short timeout may react to that.
func (p *play) ownDelay(m *command) string {
	if !p.route.Trace || m.wasHeld || m.faults != p.log.faults || p.since(m.came) < p.subject.TTL/50 {
		return ""
	}
	return fmt.Sprintf(" (chaos held it for %d ms)", p.since(m.came).Milliseconds())
}

func (p *play) noteCommand(c *connection, m *command, reply tracedReply) {
	e := p.note(c, m.by, m.op, p.dialect.line(m), reply.text+reply.remark)
	e.Remark, e.Held, e.Waits = reply.remark, reply.held, reply.waits
	e.Source = checkedSource(m.source)
	if p.subject.Server == Postgres {
		e.Script = m.shape()
	}
	if m.script != nil && len(m.words) > 2 {
		e.Script = strings.ToValidUTF8(m.script.text, "?")
		e.Value, _ = strconv.ParseInt(m.words[2], 10, 64) // the node refuses any other word
	}
	if m.step != nil {
		e.Do = m.step.Call
	}
	p.log.Add(e)
	if m.step != nil {
		m.step.Note, _ = p.log.Last()
		m.step.Reply = startOf(p.plain(reply.text))
	}
}

// note returns the event for a command and its reply.
func (p *play) note(c *connection, h *actor, op int64, command, reply string) history.Event {
	return history.Event{
		Kind: history.Note, Code: history.CodeCommand, Host: h.name, Node: p.standby.serverAt(c.node), Op: op,
		Text: p.plain(command + history.Arrow + reply),
	}
}

// plain gives the keys in a text the names that they have in every run.
func (p *play) plain(text string) string {
	names := strings.NewReplacer(p.log.name, LockName, strings.TrimSuffix(p.log.name, LockName)+"other-", "other-")
	return strings.ToValidUTF8(names.Replace(text), "?")
}

// startOf leaves out the explanations that a server adds to an error.
func startOf(reply string) string {
	reply, _, _ = strings.Cut(reply, ". ")
	reply, _, _ = strings.Cut(reply, " (")
	return strings.TrimSuffix(reply, ".")
}
