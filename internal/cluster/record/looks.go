package record

import (
	"slices"
	"time"

	"lockchaos/internal/history"
)

// Looks are the states of a lock just before and just after a command.
type Looks struct {
	// From is the address of the connection that sent the command. If the harness itself looked at
	// the lock, this is not the address of a host.
	From          string
	Before, After Lock
	At            time.Time // by the server's clock
	// Doubt is the uncertainty of Until: the lease may end later by up to this time.
	Doubt time.Duration
	taken bool
}

// looksWait is how long RecordLooks waits for missing looks of an earlier command. Only on a very
// busy machine do they take longer.
const looksWait = time.Second

// BeginLooks begins a record of looks, with a free lock. No fault of ours stops such a server. So a connection that
// gets no answer is lost, and must not keep the others waiting.
func (s *Server) BeginLooks() {
	s.turn.longest = looksWait / 2
	s.BeginRecord(Lock{}, 0, 1, 0)
}

// RecordLooks records the changes that looks show. It replaces Feed if the harness cannot read the
// replication stream of the server. Looks from several connections may arrive in the wrong order.
// So if Before is not the last known state, RecordLooks waits for earlier looks.
func (s *Server) RecordLooks(l Looks) {
	s.looking.Lock()
	defer s.looking.Unlock()
	s.looks = append(s.looks, &l)
	slices.SortStableFunc(s.looks, func(a, b *Looks) int { return a.At.Compare(b.At) })
	for start := time.Now(); ; {
		for len(s.looks) > 0 {
			next := s.looks[0]
			switch {
			case s.same(next.Before, next) || s.allSeen():
				s.apply(next)
			case time.Since(start) > looksWait:
				s.skipTo(next)
				s.apply(next)
			}
			if !next.taken {
				break
			}
			s.looks = s.looks[1:]
		}
		if l.taken {
			return
		}
		s.looking.Unlock()
		time.Sleep(100 * time.Microsecond)
		s.looking.Lock()
	}
}

// same reports whether a look shows the last known state. The end of the lease may differ a little.
func (s *Server) same(found Lock, l *Looks) bool {
	d := found.Until - s.lock.Until
	doubt := 2 + max(l.Doubt, s.doubt).Milliseconds()
	return found.Held == s.lock.Held && found.Owner == s.lock.Owner && -doubt <= d && d <= doubt
}

// allSeen reports whether the looks of all commands that were sent have arrived.
func (s *Server) allSeen() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !slices.ContainsFunc(s.pending, func(r *request) bool {
		looked := r.replied || r.queued || r.blamed || r.abandoned
		return !looked && !slices.ContainsFunc(s.looks, func(l *Looks) bool { return l.From == r.client.from })
	})
}

// skipTo begins a new record with the state before a command. It is used if the looks of an earlier
// command are missing, because the changes before this command are then unknown.
func (s *Server) skipTo(l *Looks) {
	s.RecordGap(s.after)
	s.lock, s.doubt, s.skipped = l.Before, l.Doubt, l.At
	s.put(history.ChangeFound, s.lock.Owner, s.after)
}

func (s *Server) apply(l *Looks) {
	l.taken = true
	r := s.oldest(l.From)
	if l.At.Before(s.skipped) || r == nil && l.At.Before(s.looked) { // these looks came too late
		return
	}
	s.looked = l.At
	s.see(l.Before, l, nil)
	s.see(l.After, l, r)
	if r != nil {
		s.after = max(s.after, r.sent) // the next changes come after this command
	}
}

// oldest returns the first unanswered request of a connection. It marks the request as the cause of
// a change.
func (s *Server) oldest(from string) *request {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.pending, func(r *request) bool { return r.client.from == from && !r.replied })
	if i < 0 {
		return nil
	}
	s.pending[i].blamed = true
	return s.pending[i]
}

// see records the changes since the last known state. r is the request that made them. If r is nil,
// the cause may be a command whose connection was closed before its looks came.
func (s *Server) see(found Lock, l *Looks, r *request) {
	if s.same(found, l) {
		return
	}
	s.doubt = l.Doubt
	for _, step := range s.lock.Observe(found, l.At.UnixMilli()) {
		e := s.event(step.How, step.Owner, s.after)
		switch {
		case r == nil:
			s.blame(&e, func(r *request) bool { return r.abandoned })
		case step.How != history.ChangeExpire:
			e.Host, e.Change.Sent, e.Change.After = r.client.host, r.sent, max(s.after, r.sent)
		}
		s.write(e)
	}
}
