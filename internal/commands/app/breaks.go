package app

import (
	"net"
	"slices"
	"sync/atomic"
	"time"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/sys/halfclose"
)

// This file breaks a connection after its server has executed a write. The proxies of PostgreSQL and of other services
// do that themselves.

// target is the step at which a gate breaks a connection.
type target struct {
	verdict.Step
	from *sender // nil until the step has come
}

// aim lets the gate break the connection at a step. Like a stop, that closes g.reached, and waits until the gate opens.
func (g *gate) aim(at verdict.Step) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.breakAt = &target{Step: at}
}

// executed counts a write or a request of the first copy, whose reply the client does not have yet. mu is held.
func (g *gate) executed(s verdict.Step, from *sender) (beforeBreak func()) {
	isChecked := g.hasCheck && slices.ContainsFunc(s.Tables, state.IsRequest) // --check may show the effect of a request that is not compared
	if g.counts == nil || verdict.Phase(g.phase.Load()) != verdict.First || g.names.ignoreAll(s.Tables) && !isChecked {
		return nil
	}
	g.executions[s.Class]++
	s.Number, s.Held = g.executions[s.Class], g.held()
	g.effects = append(g.effects, s)
	if at := g.breakAt; at == nil || at.from != nil || at.Class != s.Class || at.Number != s.Number {
		return nil
	}
	g.breakAt.from = from
	return func() {
		g.phase.Store(int64(verdict.Resumed))
		close(g.reached)
		select {
		case <-g.opened:
		case <-g.ctx.Done():
		}
	}
}

// breakable is the connection of a client to Redis, which can withhold all further replies.
type breakable struct {
	net.Conn
	unanswered  atomic.Int64 // the commands whose effect the observer still has to record
	beforeBreak func()       // nil until the replies are withheld; only the goroutine that reads uses it
}

// withhold drops the current reply and all later ones. The connection breaks when the server has executed the rest of
// the pipeline.
func (b *breakable) withhold(beforeBreak func()) {
	const discarded = time.Second // the commands before a DISCARD are never executed
	b.beforeBreak = beforeBreak
	_ = b.SetReadDeadline(time.Now().Add(discarded)) // the next read reports a closed connection
}

func (b *breakable) Read(p []byte) (int, error) {
	for {
		n, err := b.Conn.Read(p)
		if b.beforeBreak == nil {
			return n, err
		}
		if err != nil || b.unanswered.Load() <= 0 {
			b.beforeBreak()
			return 0, errCut
		}
	}
}

// CloseWrite ends the client's side of the connection.
func (b *breakable) CloseWrite() error { return halfclose.Write(b.Conn) }

// noteExecuted tells the observer's user that Redis has executed a command. Commands on locks are no writes.
func (r *redisConn) noteExecuted(uses []use, reply []byte) {
	r.replies.unanswered.Add(-1)
	for _, u := range uses {
		if u.write == nil || isRefusal(reply) || r.replies.beforeBreak != nil {
			continue
		}
		r.mu.Lock()
		beforeBreak := r.user.executed(u.write.step(), r.from)
		r.mu.Unlock()
		if beforeBreak != nil {
			r.replies.withhold(beforeBreak)
		}
		if !r.names.ignoreAll(u.write.tables) { // one command is one step
			return
		}
	}
}
