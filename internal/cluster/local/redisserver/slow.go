package redisserver

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/sys/concurrent"
)

// Slow makes a node slow for all clients, even for those that use no link.
func (n *Node) Slow(ctx context.Context, latency time.Duration) (string, error) {
	addr, err := n.Addr()
	if err != nil {
		return "", err
	}
	if _, err := n.group.Login.Ask(ctx, addr, "DEBUG", "SLEEP", "0"); err != nil {
		return "", fmt.Errorf("node %s: %w", n.Name, err)
	}
	p, err := DialPinger(ctx, n.group.Login, addr) // connect while the node is still fast
	if err != nil {
		return "", fmt.Errorf("node %s: %w", n.Name, err)
	}
	defer p.Close()
	_, err = n.Control(func() (string, error) {
		if n.slow != nil {
			return "", fmt.Errorf("node %s is already slow", n.Name)
		}
		n.slow = NewSlowness(n.group.Login, addr, latency)
		return "", nil
	})
	if err != nil {
		return "", err
	}
	median, err := p.AwaitSlow(latency)
	if err != nil {
		return "", fmt.Errorf("node %s: %w", n.Name, err)
	}
	return fmt.Sprintf("PING took %s (median of %d)", median.Round(time.Millisecond/10), cluster.Pings(latency)), nil
}

// RestoreSpeed ends the effect of Slow.
func (n *Node) RestoreSpeed(ctx context.Context) (string, error) {
	addr, err := n.Addr()
	if err != nil {
		return "", err
	}
	latency := cmp.Or(n.endSlowness(), 2*SettleLimit) // if the node was not slow, AwaitFast accepts up to SettleLimit for a PING
	median, err := AwaitFast(ctx, n.group.Login, addr, latency)
	if err != nil {
		return "", fmt.Errorf("node %s: %w", n.Name, err)
	}
	return fmt.Sprintf("PING took %s (median of %d)", median.Round(10*time.Microsecond), cluster.Pings(latency)), nil
}

// endSlowness returns the latency that the node had, or 0.
func (n *Node) endSlowness() time.Duration {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	s := n.slow
	if s == nil {
		return 0
	}
	n.slow = nil
	s.End()
	return s.Latency
}

// Slowness keeps a server busy. Redis runs one command at a time. Two connections, the hogs,
// send DEBUG SLEEP again and again. So one sleep is always running, and the other one is next.
//
//	hog 1   sleep ──────┐         ┌ sleep ──────┐
//	hog 2        (waits)└ sleep ──┘      (waits)└ sleep ─
//	client        PING ───────────► PONG
//
// A command that arrives during one sleep waits for the end of this sleep and for the next one. So
// the command takes between one and two sleeps, on any machine. The hogs need no processor time.
// They do not touch the server's process, so another fault can stop or kill it.
type Slowness struct {
	Latency time.Duration
	stop    context.CancelFunc
	hogs    sync.WaitGroup
}

const hogs = 2

// NewSlowness makes a server slow until End is called.
func NewSlowness(as wire.Login, addr string, latency time.Duration) *Slowness {
	ctx, cancel := context.WithCancel(context.Background())
	s := &Slowness{Latency: latency, stop: cancel}
	s.hogs.Go(func() {
		for ctx.Err() == nil { // continue after a restart of the server
			_ = s.hog(ctx, as, addr)
			_ = concurrent.Sleep(ctx, process.Tick)
		}
	})
	return s
}

func (s *Slowness) End() {
	s.stop()
	s.hogs.Wait()
}

// hog keeps the server busy until ctx or the server ends.
func (s *Slowness) hog(ctx context.Context, as wire.Login, addr string) (err error) {
	conns := make([]*Pinger, hogs)
	for i := range conns { // connect all hogs first, because a sleep would delay the handshake
		if conns[i], err = DialPinger(ctx, as, addr); err != nil {
			return err
		}
		defer conns[i].Close()
	}
	return concurrent.Each(conns, func(c *Pinger) (err error) {
		for err == nil {
			err = c.Client.Do(ctx, "DEBUG", "SLEEP", s.Latency.Seconds()).Err()
		}
		return err
	})
}

// SettleLimit is how long a server may take to become slow, or fast again. On a busy machine, the
// first PINGs may be answered before the hogs have connected.
const SettleLimit = 3 * time.Second

// AwaitFast waits until the median PING takes at most half the latency.
func AwaitFast(ctx context.Context, as wire.Login, addr string, latency time.Duration) (time.Duration, error) {
	p, err := DialPinger(ctx, as, addr)
	if err != nil {
		return 0, err
	}
	defer p.Close()
	return p.awaitMedian(latency, func(median time.Duration) error {
		if median > latency/2 {
			return fmt.Errorf("the server is still slow: the median PING takes %s, expected %s or less", median, latency/2)
		}
		return nil
	})
}

// Pinger measures PINGs over an open connection.
type Pinger struct {
	*wire.Conn
	ctx context.Context
}

// DialPinger connects to a server. The connection ends with the context.
func DialPinger(ctx context.Context, as wire.Login, addr string) (*Pinger, error) {
	c, err := wire.Connect(ctx, as, addr)
	if err != nil {
		return nil, err
	}
	p := &Pinger{c, ctx}
	if _, err := p.Median(1, 0); err != nil { // the first PING includes the time to connect
		p.Close()
		return nil, err
	}
	return p, nil
}

// Median sends some PINGs, with a pause before each, and returns the median of their times.
func (p *Pinger) Median(pings int, apart time.Duration) (time.Duration, error) {
	var took []time.Duration
	for range pings {
		time.Sleep(apart)
		start := time.Now()
		if err := p.Client.Ping(p.ctx).Err(); err != nil {
			return 0, fmt.Errorf("PING at %s: %w", p.Client.Options().Addr, err)
		}
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	return took[len(took)/2], nil
}

// AwaitSlow waits until the median PING takes at least the latency.
func (p *Pinger) AwaitSlow(latency time.Duration) (time.Duration, error) {
	return p.awaitMedian(latency, func(median time.Duration) error {
		if median < latency {
			return fmt.Errorf("PING took %s at the median, expected %s or more", median, latency)
		}
		return nil
	})
}

// PingPause is the longest pause between a reply and the next PING. The server replies to the hogs
// and to the PING at the same time. Without a pause, the next PING could arrive before the next
// DEBUG SLEEP of the hogs, and the server would answer it at once.
const PingPause = 25 * time.Millisecond

// awaitMedian measures the median until the function wrong accepts it, or until the time is up.
func (p *Pinger) awaitMedian(latency time.Duration, wrong func(median time.Duration) error) (time.Duration, error) {
	end := time.Now().Add(SettleLimit)
	for {
		median, err := p.Median(cluster.Pings(latency), min(latency/2, PingPause))
		if err != nil {
			return 0, err
		}
		if err = wrong(median); err == nil || time.Now().After(end) {
			return median, err
		}
	}
}
