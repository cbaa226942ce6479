package node

import (
	"slices"
	"strings"

	"lockchaos/internal/cluster/sim/node/resp"
)

// Session is the state of one connection: its transaction and its subscriptions.
type Session struct {
	n    *Node
	push func(message any)

	multi    bool       // MULTI has begun a transaction
	queued   [][]string // the commands of the transaction
	rejected bool       // a command could not be queued, so EXEC fails
	watched  []string
	changed  bool // a watched key has changed, so EXEC runs nothing
	channels []string
	unknown  string
}

// Connect begins a session. push gets each message that is not the reply to a command. It must
// neither block nor call the node.
func (n *Node) Connect(push func(message any)) *Session { return &Session{n: n, push: push} }

// Run executes one command. The reply is an int64, a string, nil, a type of package resp, or an
// []any of these. A node that is down replies ErrDown.
func (s *Session) Run(argv ...string) any {
	n := s.n
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.up {
		return ErrDown
	}
	n.tick()
	n.session = s
	c, err := n.resolve(argv)
	switch {
	case err != "":
		s.rejected = s.multi
		return err
	case len(s.channels) > 0 && !slices.Contains([]string{"subscribe", "unsubscribe", "ping"}, c.name):
		return resp.Error("ERR Can't execute '" + c.name + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context")
	case s.multi && !slices.Contains([]string{"multi", "exec", "discard", "watch"}, c.name):
		s.queued = append(s.queued, argv)
		return resp.Status("QUEUED")
	}
	return c.run(n, argv)
}

// Unknown describes the last feature of Redis that the client has used and the node lacks, or returns "".
func (s *Session) Unknown() string { return s.unknown }

// Close ends the session.
func (s *Session) Close() {
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	s.n.listeners = slices.DeleteFunc(s.n.listeners, func(x *Session) bool { return x == s })
}

func (s *Session) listen() {
	if !slices.Contains(s.n.listeners, s) {
		s.n.listeners = append(s.n.listeners, s)
	}
}

// sessionCommands is a function, because Go rejects a variable as an initialization cycle.
func sessionCommands() []*command {
	return []*command{
		{name: "multi", arity: 1, noScript: true, run: doMulti},
		{name: "exec", arity: 1, noScript: true, run: doExec},
		{name: "discard", arity: 1, noScript: true, run: doDiscard},
		{name: "watch", arity: -2, noScript: true, run: doWatch},
		{name: "unwatch", arity: 1, noScript: true, run: doUnwatch},
		{name: "subscribe", arity: -2, noScript: true, run: doSubscribe},
		{name: "unsubscribe", arity: -1, noScript: true, run: doUnsubscribe},
		{name: "publish", arity: 3, run: doPublish},
	}
}

func doMulti(n *Node, _ []string) any {
	if n.session.multi {
		return resp.Error("ERR MULTI calls can not be nested")
	}
	n.session.multi = true
	return ok
}

func doExec(n *Node, _ []string) any {
	s := n.session
	if !s.multi {
		return resp.Error("ERR EXEC without MULTI")
	}
	defer doDiscard(n, nil)
	for _, argv := range s.queued {
		if _, refusal := n.resolve(argv); refusal != "" { // the role has changed since the command was queued
			return "EXECABORT Transaction discarded because of: " + refusal
		}
	}
	for _, key := range s.watched {
		n.find(key) // an expiry counts as a change
	}
	switch {
	case s.rejected:
		return resp.Error("EXECABORT Transaction discarded because of previous errors.")
	case s.changed:
		return resp.NilArray{}
	}
	replies := make([]any, len(s.queued))
	for i, argv := range s.queued {
		replies[i] = n.dispatch(argv)
	}
	return replies
}

func doDiscard(n *Node, _ []string) any {
	s := n.session
	if !s.multi {
		return resp.Error("ERR DISCARD without MULTI")
	}
	s.multi, s.queued, s.rejected = false, nil, false
	return doUnwatch(n, nil)
}

func doWatch(n *Node, argv []string) any {
	s := n.session
	if s.multi {
		return resp.Error("ERR WATCH inside MULTI is not allowed")
	}
	for _, key := range argv[1:] {
		n.find(key) // an earlier expiry does not count as a change
		s.watched = append(s.watched, key)
	}
	s.listen()
	return ok
}

func doUnwatch(n *Node, _ []string) any {
	n.session.watched, n.session.changed = nil, false
	return ok
}

func doSubscribe(n *Node, argv []string) any {
	s := n.session
	s.listen()
	var replies resp.Several
	for _, channel := range argv[1:] {
		if !slices.Contains(s.channels, channel) {
			s.channels = append(s.channels, channel)
		}
		replies = append(replies, []any{"subscribe", channel, int64(len(s.channels))})
	}
	return replies
}

func doUnsubscribe(n *Node, argv []string) any {
	s, channels := n.session, argv[1:]
	if len(channels) == 0 {
		channels = slices.Clone(s.channels)
	}
	if len(channels) == 0 {
		return []any{"unsubscribe", nil, int64(0)}
	}
	var replies resp.Several
	for _, channel := range channels {
		s.channels = slices.DeleteFunc(s.channels, func(x string) bool { return x == channel })
		replies = append(replies, []any{"unsubscribe", channel, int64(len(s.channels))})
	}
	return replies
}

func doPublish(n *Node, argv []string) any {
	receivers := int64(0)
	for _, s := range n.listeners {
		if slices.Contains(s.channels, argv[1]) {
			s.push([]any{"message", argv[1], argv[2]})
			receivers++
		}
	}
	return receivers
}

func doPing(n *Node, argv []string) any {
	switch {
	case len(argv) > 2:
		return errArity("ping")
	case len(n.session.channels) > 0:
		return []any{"pong", strings.Join(argv[1:], "")}
	case len(argv) == 2:
		return argv[1]
	}
	return resp.Status("PONG")
}
