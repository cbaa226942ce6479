// Package wire connects the harness to the servers of a run.
package wire

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/protocol/resp"
)

// DialFrom connects from a local address. If from is empty, the system chooses the address.
func DialFrom(ctx context.Context, from, addr string) (*net.TCPConn, error) {
	d := net.Dialer{}
	if from != "" {
		d.LocalAddr = &net.TCPAddr{IP: net.ParseIP(from)}
	}
	c, err := d.DialContext(ctx, "tcp4", addr)
	if err != nil {
		return nil, err
	}
	return c.(*net.TCPConn), nil
}

// Clients keeps one Redis client for each address.
//
// No field or method of Clients or Login has a type of go-redis, because each package that uses them would compile
// 3,000 method wrappers of redis.Client.
type Clients struct {
	Login Login
	mu    sync.Mutex
	made  map[string]io.Closer // each is a *redis.Client
}

// Client returns the client of an address.
func Client(p *Clients, addr string) *redis.Client {
	return kept(p, addr, func(ctx context.Context) (net.Conn, error) { return p.Login.dialOrFailLater(ctx, addr) })
}

// ClientThrough is like Client for the address of a link.
func ClientThrough(p *Clients, l *links.Link) *redis.Client {
	return kept(p, l.Addr(), func(context.Context) (net.Conn, error) {
		c, err := l.Dial()
		if err != nil {
			return nil, err
		}
		return &inProcess{c, p.Login.over(c)}, nil
	})
}

func kept(p *Clients, addr string, dial func(context.Context) (net.Conn, error)) *redis.Client {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c, ok := p.made[addr]; ok {
		return c.(*redis.Client)
	}
	if p.made == nil {
		p.made = map[string]io.Closer{}
	}
	c := newClient(addr, dial)
	p.made[addr] = c
	return c
}

// Send sends a command to an address, and drops the reply.
func (p *Clients) Send(ctx context.Context, addr string, command ...any) error {
	return Client(p, addr).Do(ctx, command...).Err()
}

func (p *Clients) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.made {
		_ = c.Close() // an error of Close loses nothing
	}
}

// newClient returns a client that never repeats a command, because a repeated write could take
// effect twice. It waits for a reply as long as the context allows, because a fault may hold the
// reply. It sends no commands of its own except HELLO, so that the counts of a link are exact.
func newClient(addr string, dial func(context.Context) (net.Conn, error)) *redis.Client {
	return redis.NewClient(&redis.Options{
		Addr:                     addr,
		Dialer:                   func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		Protocol:                 2,
		MaxRetries:               -1,
		DialerRetries:            1,
		DialTimeout:              links.DialTimeout,
		ReadTimeout:              -1,
		WriteTimeout:             -1,
		ContextTimeoutEnabled:    true,
		PoolSize:                 64,
		PoolTimeout:              time.Minute,
		PipelinePoolSize:         -1,
		DisableIdentity:          true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
}

// Conn is a Redis client with a single connection. It does not reconnect.
type Conn struct {
	Client *redis.Client // embedding it would compile a wrapper for each of its methods
	cancel context.CancelFunc
}

// Connect connects to a Redis server. The connection ends with ctx, because go-redis ignores a
// cancellation while it waits for a reply.
func Connect(ctx context.Context, p Login, addr string) (*Conn, error) {
	c, err := p.Dial(ctx, "", addr)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { _ = c.Close() })
	return &Conn{newClient(addr, func(context.Context) (net.Conn, error) { return c, nil }), cancel}, nil
}

func (c *Conn) Close() {
	_ = c.Client.Close()
	c.cancel()
}

// Ask sends one command over a new connection, and returns the reply as text.
func (p Login) Ask(ctx context.Context, addr string, command ...any) (string, error) {
	var reply any
	c, err := Connect(ctx, p, addr)
	if err == nil {
		defer c.Close()
		reply, err = c.Client.Do(ctx, command...).Result()
	}
	if err != nil {
		return "", fmt.Errorf("%s at %s: %w", command[0], addr, cmp.Or(ctx.Err(), err))
	}
	return fmt.Sprint(reply), nil
}

// Info returns the fields of one section of a server's INFO.
func (p Login) Info(ctx context.Context, addr, section string) (map[string]string, error) {
	text, err := p.Ask(ctx, addr, "INFO", section)
	return resp.Info(text), err
}

// Ping checks that a server answers. It must take exactly one round trip, because faults measure
// the latency of a link with it. go-redis would need a second round trip for HELLO.
func (p Login) Ping(ctx context.Context, from, addr string) error {
	var reply string
	c, err := p.Dial(ctx, from, addr)
	if err == nil {
		defer c.Close()
		defer context.AfterFunc(ctx, func() { _ = c.Close() })()
		reply, err = Exchange(c, bufio.NewReader(c), "PING")
	}
	if reply != "+PONG" {
		return fmt.Errorf("PING at %s: %w", addr, cmp.Or(ctx.Err(), err, fmt.Errorf("unexpected reply %q", reply)))
	}
	return nil
}

// Exchange sends a command, and returns the first line of its reply. Use it only where go-redis
// does not work, as for PSYNC.
func Exchange(out io.Writer, in *bufio.Reader, command ...string) (string, error) {
	if _, err := out.Write(resp.Encode(command...)); err != nil {
		return "", err
	}
	line, err := in.ReadString('\n')
	return strings.TrimSpace(line), err
}
