package sentinel

import "time"

// This file finds the ticks that do nothing. Unlike a rest, leaving them out changes no history.

// Idle must directly follow a Tick. It returns the time within which further ticks would only note that they came, if
// no message arrives and no link, server or clock changes. Each period of Tick needs its deadline here.
func (s *Sentinel) Idle() time.Duration {
	if s.inTilt() || s.isAgreedDown || s.failover.step != idle {
		return 0
	}
	due := s.published.Add(s.Publish)
	for _, p := range s.peers {
		due = min(due, s.nextContact(p))
		if since := p.missedSince(); !p.isDown && !since.IsZero() {
			due = min(due, since.Add(s.DownAfter))
		}
	}
	if m := s.master; !m.isDown && m.isReplica {
		due = min(due, m.roleSince.Add(s.DownAfter+2*s.Info))
	}
	for _, p := range s.others {
		if p.answer != (Answer{}) {
			due = min(due, p.answered.Add(5*s.Ask))
		}
		if s.master.isDown && !p.isRefusing {
			due = min(due, max(p.answered, p.asked).Add(s.Ask))
		}
	}
	return max(0, due.Sub(s.lastTick))
}

// nextContact returns the instant before which contact does nothing.
func (s *Sentinel) nextContact(p *peer) instant {
	if p.isRefusing || p.dialed.IsZero() {
		return p.dialed.Add(s.Ping)
	}
	period := min(s.Ping, s.DownAfter)
	due := max(p.ponged.Add(period), p.pinged.Add(period/2))
	if s.watches(p) {
		due = min(due, max(p.informed.Add(s.infoPeriod(p)), p.infoAsked.Add(min(s.Info, s.Ping))))
	}
	return due
}

// Skipped notes the last of the idle ticks, so that the gap does not cause TILT.
func (s *Sentinel) Skipped(ago time.Duration) { s.lastTick = s.now().Add(-ago) }
