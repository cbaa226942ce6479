package sim

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/draws"
	"lockchaos/internal/cluster/traffic"
)

// link connects one host to one node.
type link struct {
	c      *Cluster
	host   string
	server *server
	// travel times of messages
	requests, replies *draws.Stream

	timers *draws.Stream // times of errors, retries and the work of slow servers

	numbers atomic.Int64

	// These fields are guarded by the cluster's mutex. The exported methods lock it.
	rules   []rule
	delays  []delay
	streams []*stream  // the open connections of the host
	held    []*waiting // in the order of their arrival
	lost    []*message // dropped messages; their connections are broken when the rule is lifted
	epoch   int        // the number of resets
	used    bool       // a node has sent messages, so it would have a connection
	pushed  time.Time  // when the latest push arrives
	counts  cluster.Counts
	traffic traffic.Totals
	counted []*stream // the streams of traffic that the host may still have
	putOff  []func()  // see afterRepair
}

type rule struct {
	id string
	cluster.Rule
	first *message // the first message that has matched
}

type delay struct {
	id              string
	latency, jitter time.Duration
}

// waiting is a held message and its direction.
type waiting struct {
	m   *message
	way cluster.Direction
}

var _ cluster.Link = (*link)(nil)

// verdict is the effect of the rules on a message.
type verdict int

const (
	pass verdict = iota
	hold
	drop
)

// number returns the next number. Goroutines that wake at the same instant continue in the order of
// these numbers.
func (l *link) number() int64 { return l.numbers.Add(1) }

// judge returns what the rules do to a message in one direction.
func (l *link) judge(m *message, way cluster.Direction) verdict {
	v := pass
	for i := range l.rules {
		r := &l.rules[i]
		if r.Direction != cluster.Both && r.Direction != "" && r.Direction != way {
			continue
		}
		if len(r.Commands) > 0 && (way == cluster.Replies || !m.isOneOf(r.Commands)) {
			continue
		}
		if r.first == nil {
			r.first = m
		}
		if r.Once && r.first != m {
			continue
		}
		if r.Drop || r.Silent {
			return drop
		}
		v = hold
	}
	return v
}

// isCut reports whether a rule holds or drops the messages between nodes. A rule for some commands is meant for a lock.
func (l *link) isCut() bool {
	return slices.ContainsFunc(l.rules, func(r rule) bool { return len(r.Commands) == 0 })
}

// travel draws the travel time of a message.
func (l *link) travel(d *draws.Stream) time.Duration {
	least, most := l.c.latency.Min, l.c.latency.Max
	t := least + d.Number(most-least)
	for _, x := range l.delays {
		t += x.latency
		if x.jitter > 0 {
			t += d.Number(2*x.jitter) - x.jitter
		}
	}
	return d.Align(max(t, 1))
}

// enter reports whether a message may pass, and keeps it if not.
func (l *link) enter(m *message, way cluster.Direction) bool {
	size := m.size
	l.used = l.used || !m.probe && m.stream == nil
	if m.stream != nil && l.isSilent() { // only hosts have streams: between nodes, a silent link drops messages
		m.stream.lose(m, way)
		return false
	}
	switch l.judge(m, way) {
	case hold:
		l.held = append(l.held, &waiting{m, way})
		l.counts.HeldBytes += size
		if way == cluster.Replies {
			l.counts.HeldReplyBytes += size
		}
		if way == cluster.Requests && !m.probe && !m.is("HELLO") {
			l.counts.HeldCommands++
		}
		return false
	case drop:
		l.lost = append(l.lost, m)
		l.counts.DroppedBytes += size
		return false
	}
	if way == cluster.Requests {
		l.counts.RequestBytes += size
	} else {
		l.counts.ReplyBytes += size
	}
	return true
}

func (l *link) send(m *message, way cluster.Direction) {
	if way == cluster.Requests {
		l.request(m)
	} else {
		l.respond(m)
	}
}

// request sends a message to its node.
func (l *link) request(m *message) {
	if l.enter(m, cluster.Requests) {
		l.carry(m, l.travel(l.requests), cluster.Requests)
	}
}

// respond sends a message from the node to the other end of the link.
func (l *link) respond(m *message) {
	if !l.enter(m, cluster.Replies) {
		return
	}
	d := l.travel(l.replies)
	if m.pushed {
		d = l.afterPushes(d)
	}
	if m.stream != nil || m.then != nil { // nobody waits for the reply to an ACK
		l.carry(m, d, cluster.Replies)
	}
}

// afterPushes extends the travel time of a push, so that it arrives after earlier pushes.
func (l *link) afterPushes(d time.Duration) time.Duration {
	if first := time.Until(l.pushed) + 1; d < first {
		d = l.replies.Align(first)
	}
	l.pushed = time.Now().Add(d)
	return d
}

func (l *link) Apply(_ context.Context, id string, r cluster.Rule) error {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	if slices.ContainsFunc(l.rules, func(x rule) bool { return x.id == id }) {
		return fmt.Errorf("rule %s is already active", id)
	}
	l.rules = append(l.rules, rule{id: id, Rule: r})
	l.noteChange()
	for r.Silent && r.Drop && len(l.streams) > 0 {
		l.streams[0].forget()
	}
	return nil
}

func (l *link) Lift(_ context.Context, id string) error {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.rules = slices.DeleteFunc(l.rules, func(r rule) bool { return r.id == id })
	l.noteChange()
	held, lost := l.held, l.lost
	l.held, l.lost = nil, nil
	if slices.ContainsFunc(l.rules, func(r rule) bool { return r.Drop }) {
		l.lost, lost = lost, nil
	}
	var free []*waiting
	for _, w := range held {
		if l.judge(w.m, w.way) == hold {
			l.held = append(l.held, w)
		} else {
			free = append(free, w)
		}
	}
	for _, w := range free {
		l.send(w.m, w.way)
	}
	for _, m := range lost {
		m.failSoon(io.EOF)
	}
	return nil
}

func (l *link) Delay(_ context.Context, id string, latency, jitter time.Duration) error {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.delays = append(l.delays, delay{id, latency, jitter})
	return nil
}

func (l *link) Undelay(_ context.Context, id string) error {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.delays = slices.DeleteFunc(l.delays, func(d delay) bool { return d.id == id })
	return nil
}

// Reset breaks all connections of the link, and returns their number.
func (l *link) Reset(context.Context) (int, error) {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	l.epoch++
	n := len(l.streams)
	if l.used {
		n++
	}
	for len(l.streams) > 0 {
		s := l.streams[0]
		s.end()
		l.c.after(l.timers.Align(1), func() { s.fail(errReset) })
	}
	for _, w := range l.held {
		w.m.failSoon(errReset)
	}
	for _, m := range l.lost {
		m.failSoon(errReset)
	}
	l.held, l.lost = nil, nil
	l.server.queue = slices.DeleteFunc(l.server.queue, func(m *message) bool {
		if m.link == l {
			m.failSoon(errReset)
		}
		return m.link == l
	})
	return n, nil
}

func (l *link) Probe(ctx context.Context) (time.Duration, error) {
	start, done := time.Now(), make(chan error, 1)
	m := newMessage(l, "PING")
	m.probe, m.size, m.then = true, 0, func(err error) { done <- err }
	l.c.mu.Lock()
	l.request(m)
	l.c.mu.Unlock()
	select {
	case err := <-done:
		return time.Since(start), err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

func (l *link) Counts() cluster.Counts {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return l.counts
}
