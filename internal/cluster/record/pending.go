package record

import (
	"slices"
	"time"
)

const (
	// settleWait is the time limit for a change that a reply reports, but that has not arrived yet.
	// Until then, the host does not get the reply. A busy machine sometimes needs more than 50 ms.
	settleWait = 500 * time.Millisecond
	// leaveWait is the time limit of one Settle after a client has disconnected.
	leaveWait = time.Minute
	// longestPause should be longer than any fault, because a paused server runs the client's last requests only after
	// it is resumed.
	longestPause = 15 * time.Minute
)

// add stores a request that was read from a host.
func (s *Server) add(r *request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = append(s.held, r)
}

// deliver marks the requests of a client up to a position as sent to the server.
func (s *Server) deliver(c *Client, to int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = slices.DeleteFunc(s.held, func(r *request) bool {
		if r.client != c || r.end > to {
			return false
		}
		if len(s.pending) == 0 {
			_, s.busySince = s.Rec.Last()
		}
		s.pending = append(s.pending, r)
		c.held.Add(-1)
		c.pending.Add(1)
		return true
	})
}

// answer stores the reply to the client's request with this number. It returns the requests that
// this reply answers: for EXEC, also those that MULTI has queued.
func (s *Server) answer(c *Client, number int64, reply []byte) (done []*request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.pending, func(r *request) bool { return r.client == c && r.number == number })
	if i < 0 {
		return nil
	}
	r := s.pending[i]
	if reply[0] != '-' { // a library may try a new command, and fall back if the server lacks it
		s.giveUp(r.unknown)
	}
	if string(reply) == "+QUEUED\r\n" {
		r.queued = true
		return nil
	}
	r.replied, r.refused = true, changesNothing(reply)
	r.mayHaveSucceeded = r.script && (string(reply) == "$-1\r\n" || reply[0] == '_')
	done = append(done, r)
	if r.endsTransaction {
		for _, q := range s.pending {
			if q.client == c && q.queued {
				q.replied, q.refused = true, r.refused
				done = append(done, q)
			}
		}
	}
	return done
}

// finish records the changes of answered requests, and removes the requests.
func (s *Server) finish(done []*request) {
	s.observer.Drain()
	if slices.ContainsFunc(done, s.unexplained) {
		s.observer.Settle(settleWait)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forget(func(r *request) bool { return slices.Contains(done, r) })
	for _, r := range done {
		s.pass(r.client)
	}
}

// paused lets other clients send commands if the server runs no request of this client.
func (s *Server) paused(c *Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pass(c)
}

// pass ends the turn of a client if the server has no request of this client, or only requests that
// MULTI has queued. The server does not run these before EXEC. mu must be held.
func (s *Server) pass(c *Client) {
	if !slices.ContainsFunc(s.pending, func(r *request) bool { return r.client == c && !r.queued }) {
		s.turn.pass(c)
	}
}

// unexplained reports whether a request may have changed the lock according to its reply, but no such change
// was recorded.
func (s *Server) unexplained(r *request) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !r.endsTransaction && (!r.refused || r.mayHaveSucceeded) && !r.blamed
}

// forget removes the requests for which over returns true. mu must be held.
func (s *Server) forget(over func(*request) bool) {
	s.pending = slices.DeleteFunc(s.pending, func(r *request) bool {
		if !over(r) {
			return false
		}
		r.client.pending.Add(-1)
		return true
	})
}

// leave removes the requests of a client that has disconnected. Requests that the server has
// received are removed later, after the server has run them. A paused server runs them after it is
// resumed.
func (s *Server) leave(c *Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = slices.DeleteFunc(s.held, func(r *request) bool { return r.client == c })
	if c.pending.Load() == 0 || s.closed {
		s.turn.pass(c)
		return
	}
	for _, r := range s.pending {
		r.abandoned = r.abandoned || r.client == c
	}
	s.leaving.Go(func() {
		s.awaitServer()
		s.observer.Settle(leaveWait) // the server may have answered the first Settle just before it ran the last requests
		s.mu.Lock()
		defer s.mu.Unlock()
		s.forget(func(r *request) bool { return r.client == c })
		s.turn.pass(c)
	})
}

// awaitServer waits until the server has answered or ended. It waits in steps, so that Close need not wait as long.
func (s *Server) awaitServer() {
	for range longestPause / leaveWait {
		began := time.Now()
		s.observer.Settle(leaveWait)
		s.mu.Lock()
		isClosed := s.closed
		s.mu.Unlock()
		if isClosed || time.Since(began) < leaveWait {
			return
		}
	}
}

// Close waits until all changes are recorded. The server must have ended.
func (s *Server) Close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.leaving.Wait()
}
