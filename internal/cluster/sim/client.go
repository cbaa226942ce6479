package sim

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
)

// go-redis has one logger for the whole process, and would print each simulated failover.
func init() { logging.Disable() }

const (
	// poolSize is so large that no command waits for a connection. go-redis shares the timers of such
	// waits between all runs, and Go crashes if two bubbles use one timer.
	poolSize = 1000
	// bufferSize is small, because a run opens many connections.
	bufferSize = 512
)

// backoff draws the time between the retries of one client, from the range of the first two retries
// of go-redis. go-redis would draw it for each retry, but not from the seed.
func (l *link) backoff() time.Duration {
	return 10*time.Millisecond + l.timers.Number(40*time.Millisecond)
}

// newClient returns a go-redis client whose connections use a link. simple means that the thin
// client knows all its commands.
func (l *link) newClient(p *process, o *redis.Options, simple bool) *redis.Client {
	d := &dialer{link: l, process: p, poolSize: o.PoolSize}
	o.Protocol, o.DisableIdentity, o.PoolSize, o.PipelinePoolSize = 2, true, poolSize, -1
	o.ReadBufferSize, o.WriteBufferSize = bufferSize, bufferSize
	o.MinRetryBackoff = l.backoff()
	o.MaxRetryBackoff = o.MinRetryBackoff
	o.Addr = "127.0.0.1:0" // a lock may copy the address, and a name would cause a DNS query
	o.Dialer = func(context.Context, string, string) (net.Conn, error) { return l.dial(p), nil }
	o.OnConnect = func(ctx context.Context, _ *redis.Conn) error { // unlike a Dialer, it gets the context of the command
		l.c.mu.Lock()
		defer l.c.mu.Unlock()
		if err := d.connect(ctx); err != nil {
			return fmt.Errorf("%w", err) // go-redis unwraps it once
		}
		return nil
	}
	bypass := simple && l.c.spec.Thin
	if bypass {
		o.PoolSize = 1
	}
	client := l.c.adopt(redis.NewClient(o), hook{link: l, process: p})
	if bypass {
		client.AddHook(&thin{dialer: d, options: client.Options()})
	}
	return client
}

// adopt adds the hook to a client, and lets Close close the client.
func (c *Cluster) adopt(client *redis.Client, h hook) *redis.Client {
	client.AddHook(h)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.clients = append(c.clients, adopted{client, h})
	return client
}

type adopted struct {
	client *redis.Client
	hook   hook
}

// close waits for the end of a search for the master, see masterSearch.
func (a adopted) close() {
	if a.hook.search != nil {
		defer a.hook.search.begin()()
	}
	_ = a.client.Close() // fails only if the lock has closed the client
}

// Client returns a client of a node over the link of a host. It does not retry, and it waits until
// the deadline of the context.
func (c *Cluster) Client(host, node string) *redis.Client { return c.link(host, node).harnessClient() }

// Direct returns a client whose commands take no time and use no link of a host.
func (c *Cluster) Direct(node string) *redis.Client { return c.operator[node].harnessClient() }

func (l *link) harnessClient() *redis.Client {
	return l.newClient(l.c.harness, host.Options(l.server.name, "", locks.Options{MaxRetries: -1, ReadTimeout: -1, ContextTimeout: true}), l.host != "")
}

// hook makes a client of go-redis repeatable, and stops it together with its host.
type hook struct {
	link    *link
	process *process
	search  *masterSearch // nil without Sentinels
}

func (h hook) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if h.search != nil {
			ctx, end := h.search.beginDial(ctx)
			defer end()
			return next(ctx, network, addr)
		}
		k := h.link.dial(h.process)
		k.pooled, k.direct = true, h.link.host == ""
		return k, nil
	}
}

func (h hook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if cmd.Args()[0] == "hello" { // must take no time, see setupReply
			return next(ctx, cmd)
		}
		return h.run(ctx, func() error { return next(ctx, cmd) })
	}
}

func (h hook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		return h.run(ctx, func() error { return next(ctx, cmds) })
	}
}

func (h hook) run(ctx context.Context, command func() error) error {
	number := h.link.number()
	if h.search != nil {
		defer h.search.admit(number)()
	}
	_ = h.process.pass(h.link.timers, number) // if the host was killed, the command fails
	h.process.putOffProbe(ctx, h.link)
	began := time.Now()
	err := command()
	// One context can end the commands to several nodes, and circuit breakers can refuse several at once.
	if err != nil && (time.Since(began) == 0 || errors.Is(err, ctx.Err())) {
		h.link.timers.InOrder(number)
	}
	return err
}
