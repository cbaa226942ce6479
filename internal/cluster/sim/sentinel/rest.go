package sentinel

import (
	"slices"
	"time"
)

// This file finds the ticks that a long simulation may leave out. In a stable group, nine of ten ticks do nothing.

// mostPings is the longest rest, in periods of the pings. After five, a planned failover would find no good replica.
const mostPings = 3

// Rest returns how long the next Tick can be put off, or 0 if the Sentinel has more to do than ping. A rest is at most a
// tenth of the down-after, unless that is shorter than the period of the pings. A message or a fault may end it early.
func (s *Sentinel) Rest() time.Duration {
	now, period := s.now(), min(max(s.Ping, s.DownAfter/10), mostPings*s.Ping, s.DownAfter)
	isAboutToChange := func(p *peer) bool {
		since := p.missedSince()
		return !p.isDown && !since.IsZero() && now.Sub(since) > s.DownAfter-2*period
	}
	isAstray := func(p *peer) bool {
		return isAboutToChange(p) || !p.isDown && p.missedSince().IsZero() && p.info.Master != s.Master
	}
	isUp := func(p *peer) bool { return !p.isDown }
	mayElect := s.master.isDown && slices.ContainsFunc(s.others, isUp)
	isBusy := s.failover.step != idle || s.inTilt() || mayElect || s.master.isReplica || isAboutToChange(s.master)
	s.rest = period
	if isBusy || slices.ContainsFunc(s.replicas, isAstray) {
		s.rest = 0
	}
	return s.rest
}

// Wake ends a rest. The next hello comes at a random point of its period, as if the Sentinel had kept sending them.
// Otherwise it would be overdue, and a Sentinel that returns would learn of a failover too soon.
func (s *Sentinel) Wake() {
	if s.rest > 0 {
		s.published = s.now().Add(-s.net.Jitter(s.Publish))
	}
}
