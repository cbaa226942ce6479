package sim

import (
	"context"
	"slices"
	"time"

	"lockchaos/internal/cluster"
)

// This file has what TCP does on a link that loses each packet. The cluster's mutex guards all of it.

// The retransmissions of Linux. The wait doubles each time, so a connection gives up after about 15 minutes. A closed
// connection still delivers its data, for the last time after 51 s.
const (
	firstRTO      = 200 * time.Millisecond
	longestRTO    = 2 * time.Minute
	openRetries   = 15 // tcp_retries2
	closedRetries = 8  // tcp_orphan_retries
)

var _ cluster.Knocker = (*link)(nil)

func (l *link) isSilent() bool {
	return slices.ContainsFunc(l.rules, func(r rule) bool { return r.Silent })
}

func (l *link) Knock(ctx context.Context) (answered bool, err error) {
	l.c.mu.Lock()
	answered = !l.isSilent()
	l.c.mu.Unlock()
	if !answered {
		<-ctx.Done()
	}
	return answered, nil
}

// lose keeps a message that a silent link has swallowed. All such messages of one direction share a timer.
func (s *stream) lose(m *message, way cluster.Direction) {
	queue := &s.lostRequests
	if way == cluster.Replies {
		queue = &s.lostReplies
	}
	if *queue = append(*queue, m); len(*queue) == 1 {
		s.retransmit(queue, way, 0)
	}
}

func (s *stream) retransmit(queue *[]*message, way cluster.Direction, retries int) {
	l, isRequest := s.conn.link, way == cluster.Requests
	l.c.after(l.timers.Align(min(firstRTO<<retries, longestRTO)), func() {
		switch {
		case s.err != nil, !isRequest && s.forgotten:
		case isRequest && (retries == openRetries || s.conn.closed && retries >= closedRetries):
			s.fail(errUnacknowledged)
		case retries == openRetries:
			s.forget()
		case l.isSilent():
			s.retransmit(queue, way, retries+1)
		default:
			for _, m := range *queue {
				l.send(m, way)
			}
			*queue = nil
		}
	})
}

// forget drops the node's end of a stream, and tells the client nothing.
func (s *stream) forget() {
	s.end()
	s.forgotten = true
	s.flush()
}

// reject answers a request to a forgotten stream with a reset, once the link lets that through.
func (s *stream) reject(m *message) {
	if m.link.isSilent() {
		s.lose(m, cluster.Requests)
	} else {
		s.fail(errReset)
	}
}

// isKnownDown reports whether a server has ended, and its close could cross the link.
func (l *link) isKnownDown(s *server) bool { return s.down && !l.isSilent() }
