package sim

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/sim/draws"
	"lockchaos/internal/cluster/sim/node/resp"
)

// mostCommands is the number of commands that a failover client has under way at most. The rest of its pool is for
// dials that go on without a caller. So nothing waits for the pool, see poolSize.
const mostCommands = 4

// newMasterClient returns the failover client of go-redis. Its pools have their real size, because the failed dials to
// a dead Sentinel decide when the client asks another one.
func (c *Cluster) newMasterClient(p *process, o *redis.FailoverOptions) *redis.Client {
	search := &masterSearch{c: c, timers: c.group.searches[p.name], turn: make(chan struct{}, 1), commands: make(chan struct{}, mostCommands)}
	h := hook{link: c.link(p.name, c.group.sentinels[0]), process: p, search: search}
	o.Protocol, o.DisableIdentity, o.PipelinePoolSize, o.MaxConcurrentDials = 2, true, -1, o.PoolSize-mostCommands
	o.ReadBufferSize, o.WriteBufferSize = bufferSize, bufferSize
	o.MinRetryBackoff = h.link.backoff()
	o.MaxRetryBackoff = o.MinRetryBackoff
	o.DialTimeout = -1 // beginDial and connect apply it, at instants of their own
	o.Dialer = func(ctx context.Context, _, addr string) (net.Conn, error) {
		name, _, _ := strings.Cut(addr, ":")
		l := c.link(p.name, name)
		c.mu.Lock()
		defer c.mu.Unlock()
		open := l.newConn
		if isSubscription(ctx, l) && l.isInVain() && l.answersDial() != nil {
			open = l.standIn
		} else if err := search.connect(ctx, l, p); err != nil {
			return nil, err
		}
		k := open(p)
		if l.server.monitor != nil {
			k.pooled, k.search = true, search
		}
		return k, nil
	}
	return c.adopt(redis.NewFailoverClient(o), h)
}

// masterSearch guards the search of one go-redis client for its master. go-redis waits for Sentinels while it holds a
// mutex, and inside a sync.Once. Virtual time would stop if a second goroutine waited for either:
//
//   - Other dials and Close need the mutex, so they take turns here.
//   - The messages of a subscription need it, so conn keeps them back during a search.
//   - Each Sentinel that answers enters the Once, so only the first answer gets through.
//
// go-redis holds a mutex during only two other waits. A subscription connects under one, so its dial and
// setupReply take no time. NewScriptServerSHA loads its script under one, and no built-in lock uses it. redsync has no mutex.
type masterSearch struct {
	c              *Cluster
	timers         *draws.Stream
	turn, commands chan struct{}
	isAnswered     atomic.Bool
	// pinged is the subscription whose health check is put off, or nil. The cluster's mutex guards it.
	pinged *conn
}

func (s *masterSearch) begin() (end func()) {
	s.turn <- struct{}{}
	s.isAnswered.Store(false)
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	if s.pinged != nil { // the search may close it
		s.pinged.resumePings()
	}
	return func() { <-s.turn }
}

// admit waits until the pool has room for a command.
func (s *masterSearch) admit(number int64) (end func()) {
	select {
	case s.commands <- struct{}{}:
	default:
		s.commands <- struct{}{}
		s.timers.InOrder(number)
	}
	return func() { <-s.commands }
}

// foundKey has the function that ends the search of a dial.
type foundKey struct{}

// beginDial begins one attempt to connect: go-redis asks for the master, and dials it. One timeout covers both steps.
func (s *masterSearch) beginDial(ctx context.Context) (_ context.Context, end func()) {
	// As on a real clock, this timeout ends just before the read timeout of the question.
	ctx, cancel := context.WithTimeout(ctx, s.timers.Align(dialTimeout-time.Millisecond))
	found := sync.OnceFunc(s.begin())
	time.Sleep(s.timers.Align(1)) // the last search may have ended at this instant
	return context.WithValue(ctx, foundKey{}, found), func() { found(); cancel() }
}

// isSubscription tells its dial from one of the pool of a Sentinel, which has neither context.
func isSubscription(ctx context.Context, l *link) bool {
	_, hasDeadline := ctx.Deadline()
	return l.server.monitor != nil && (hasDeadline || ctx == context.TODO())
}

// connect is one dial of a failover client. The cluster's mutex is held.
func (s *masterSearch) connect(ctx context.Context, l *link, p *process) error {
	if l.server.monitor == nil {
		ctx.Value(foundKey{}).(func())()
	} else if isSubscription(ctx, l) {
		return l.answersDial()
	}
	switch {
	case ctx.Err() != nil:
		return errDialTimeout
	case !l.isSilent():
		return l.answersDial()
	}
	err := p.awaitDial(ctx, func(done func(error)) { l.attempt(dialTimeout, done) })
	if errors.Is(err, context.DeadlineExceeded) {
		return errDialTimeout
	}
	return err
}

func (s *masterSearch) isUnderWay() bool { return len(s.turn) > 0 }

// keepFirstAnswer turns each later answer into an error. go-redis ignores both, and closes their connection.
func (s *masterSearch) keepFirstAnswer(k *conn) {
	if s.isAnswered.Swap(true) {
		k.received.Reset()
		k.receive(resp.Error("ERR another Sentinel has answered first"), k.instant)
	}
}
