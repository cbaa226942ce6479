package stepping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/history"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
)

// sql is the dialect of PostgreSQL. A step is all that a client sends before it waits for a reply: mostly one
// statement or a COMMIT, perhaps with a BEGIN.
type sql struct{}

// The places of the words of such a command. Its kind is that of the statement that matters most.
const (
	SQLKind = iota // read, write, lock, commit or rollback for a step of a lock
	SQLText        // without its values
	SQLMessages
	SQLWords
)

// SQLSync is the text of the Sync that commits a pipeline.
const SQLSync = "COMMIT of a pipeline"

// Session is a Conn to PostgreSQL.
type Session interface {
	// Keeps reports whether the session has an open transaction or an advisory lock.
	Keeps() bool
	// HasAdvisoryLock asks the server.
	HasAdvisoryLock() bool
	// End ends the server's half, which rolls back and frees its locks.
	End()
	// Terminate tells the host that the server has ended the session.
	Terminate()
	// Refuse lets a command fail with an SQLSTATE, and Mute runs it without an effect. Both return the reply.
	Refuse(command []string, state string) ([]byte, error)
	Mute(command []string) ([]byte, error)
	// Split cuts a write that is a whole transaction into two commands, whose replies together are its reply. It returns
	// nil for any other command.
	Split(command []string) (statement, commit []string)
	// Pool hands the session to the next transaction of another host, unless it is in one.
	Pool()
}

func (sql) lacks() []Kind { return []Kind{NoScript, OutOfMemory, Restart, Lag, Takeover} }

func (sql) shape(m *command) string { return m.words[SQLText] }

func (sql) title(m *command) string {
	verb, _, _ := strings.Cut(m.words[SQLText], " ")
	return strings.ToUpper(verb)
}

var (
	sqlUnlock    = lazy.Compile(`(?i)^SELECT (?:pg_catalog\.)?pg_advisory_unlock(?:_shared)? ?\(`)
	sqlTarget    = lazy.Compile(`(?i)\bpg_\w*advisory\w+|\b(?:UPDATE|INTO|FROM|TABLE) ([\w."]+)`)
	sqlCall      = lazy.Compile(`"([^"'\\]+)" ?\(|([\pL_][\pL\d_$]*) ?\(`)
	sqlCondition = lazy.Compile(`(?i)\b(?:WHERE|AND|OR) \(*(?:\w+\.)?"?(\w+)"? ?(?:[=<>]|IS\b)`)
)

// SQLCalls returns the names in a statement that may be functions. None has a quote or a backslash.
func SQLCalls(text string) (names []string) {
	for _, call := range sqlCall.FindAllStringSubmatch(text, -1) {
		names = append(names, call[1]+call[2])
	}
	return names
}

// A line has the verb of a statement, its table or its function, and the columns that it compares.
func (d sql) line(m *command) string {
	text, words := m.words[SQLText], []string{d.title(m)}
	if target := sqlTarget.FindStringSubmatch(text); target != nil {
		words = append(words, cmp.Or(target[1], target[0]))
	} else if calls := SQLCalls(text); calls != nil {
		words = append(words, calls[0])
	}
	var columns []string
	for _, condition := range sqlCondition.FindAllStringSubmatch(text, -1) {
		columns = lists.AppendNew(columns, strings.ToLower(condition[1]))
	}
	if columns != nil {
		words = append(words, "WHERE", strings.Join(columns, ", "))
	}
	return strings.Join(words, " ")
}

func (sql) identity(m *command) (name, text string) { return "", m.words[SQLMessages] }

func (sql) keys(*command) []string { return nil }

func (sql) arguments(*command) []string { return nil }

func (sql) pushWords(bool) string { return "(its statement goes on)" }

func (sql) writes(m *command) bool { return m.name != "READ" }

// We know no schema, and the name of the lock may be hashed. So the time of a statement tells.
func (sql) concerns(p *play, h *actor, m *command) bool {
	if !slices.Contains([]string{"READ", "WRITE", "LOCK", "COMMIT", "ROLLBACK"}, m.name) {
		return false
	}
	if h.op != nil && h.op.Do != history.Check {
		return h.aside == "" || h.aside == releaseAgain
	}
	return p.can.Election || m.writes() && slices.ContainsFunc(h.threads(), func(t *actor) bool { return t.grant != 0 })
}

var sqlStates = map[Kind]string{ReadOnly: "25006", SerializationFailure: "40001"}

// An advisory lock changes no row, so it also works in a read-only session. A pipeline gets its errors at its statements.
func (sql) mayRefuse(m *command, k Kind) bool {
	return m.name == "WRITE" || m.name == "COMMIT" && k == SerializationFailure && m.words[SQLText] != SQLSync
}

func (sql) refuse(c *connection, m *command, kind Kind) ([]byte, error) {
	return c.Conn.(Session).Refuse(m.words, sqlStates[kind])
}

func (sql) mute(c *connection, m *command, _ func(string) string) ([]byte, error) {
	return c.Conn.(Session).Mute(m.words)
}

// eachSession calls f for each open session of a client.
func (p *play) eachSession(h *actor, f func(*connection, Session)) {
	for _, c := range p.conns {
		if s, isSession := c.Conn.(Session); isSession && c.host == h.client && !c.closed {
			f(c, s)
		}
	}
}

// endSessions lets the server end all sessions of a client, as a timeout or an operator would.
func (p *play) endSessions(h *actor) {
	f := p.log.fault(SessionEnd, h, p.all.names(h.name+">"), "the server ends the sessions of "+h.name, history.BreaksConnections)
	p.eachSession(h, func(c *connection, s Session) {
		c.late = nil
		s.Terminate()
		p.stage.Pace()
		p.reset(c)
	})
	h.hit = append(h.hit, f)
	if h.op == nil {
		p.log.healHits(h)
	}
	p.yield(h)
}

func (p *play) pool(h *actor) {
	p.log.heal(p.log.fault(Pooler, nil, []string{h.name}, fmt.Sprintf("a pooler gives the idle session of %s to the next transaction of another client", h.name)))
	p.eachSession(h, func(_ *connection, s Session) { s.Pool() })
	p.yield(h)
}

// leaveSession notes that the end of a connection may take a lock from its holder. No lock in a session can prevent that.
func (p *play) leaveSession(c *connection) {
	s, isSession := c.Conn.(Session)
	h := &p.actors[c.host]
	holds := slices.ContainsFunc(h.threads(), func(t *actor) bool { return t.grant != 0 && !t.dead && (t.op == nil || t.op.Do != history.Release) })
	if isSession && c.hasLock && holds && p.log.begun() && !p.free && !c.closed && s.Keeps() {
		p.SessionLost = true
		h.sessionless = h.grant
		p.log.heal(p.log.fault(SessionEnd, nil, NodeNames[:1], "the server frees the locks of the session of "+h.name, history.LosesState))
	}
}

// endAbandoned ends the session of a broken connection, unless its last request is still to arrive.
func (p *play) endAbandoned(c *connection) {
	if s, isSession := c.Conn.(Session); isSession && c.gone && c.late != nil && !p.route.arrives(c.late) {
		s.End()
		p.noteSessionEnd(c)
	}
}

// mayArrive reports whether a request can arrive after its connection has broken. A transaction would be rolled back.
func (c *connection) mayArrive() bool {
	s, isSession := c.Conn.(Session)
	return c.queue[0].writes() && (!isSession || !s.Keeps())
}
