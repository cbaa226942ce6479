package sentinel

import "time"

// Info is what a Redis server says of itself.
type Info struct {
	RunID    string
	Master   string // "" if it is one
	IsLinked bool
	// LinkDown is for how long a replica has been without its master.
	LinkDown    time.Duration
	Offset      int64
	IsPreferred bool // by replica-priority
}

// peer is a Sentinel's view of a server, or of another Sentinel.
type peer struct {
	name string
	link Link

	isRefusing     bool
	dialed         instant
	pinged, ponged instant
	silentSince    instant // the oldest PING without a reply; zero if there is none
	isDown         bool    // SDOWN
	downAt         instant

	// These fields are for a server.
	info                   Info
	infoAsked, informed    instant
	isReplica              bool
	roleSince, masterSince instant // when its role, and the master that it follows, were first seen
	reconf                 reconf
	reconfSent             instant

	// These fields are for a Sentinel.
	answer          Answer
	asked, answered instant
}

func (s *Sentinel) newPeer(name string) *peer {
	now := s.now()
	return &peer{name: name, link: s.net.LinkTo(name), ponged: now, silentSince: now, roleSince: now, masterSince: now}
}

// contact dials, and sends PING and INFO, when they are due. It goes by the wall clock. So after a jump back, the
// Sentinel sends nothing for that long, and cannot notice a silent master.
func (s *Sentinel) contact(p *peer, now instant) {
	refuses := p.link.Refuses()
	p.isRefusing = p.isRefusing || refuses
	dials := p.isRefusing || p.dialed.IsZero()
	if dials && now.Sub(p.dialed) < s.Ping {
		return
	}
	if dials {
		p.isRefusing, p.dialed = refuses, now
	}
	period := min(s.Ping, s.DownAfter)
	pings := dials || now.Sub(p.ponged) > period && now.Sub(p.pinged) > period/2
	if pings {
		p.pinged = now
	}
	if pings && p.silentSince.IsZero() {
		p.silentSince = now
	}
	asks := now.Sub(p.informed) > s.infoPeriod(p) && now.Sub(p.infoAsked) > min(s.Info, s.Ping) && s.watches(p)
	if p.isRefusing || !pings && !asks {
		return
	}
	if asks {
		p.infoAsked = now
	}
	if p.link.AnswersAtOnce() {
		s.takeReplies(p, pings, asks, now)
	} else {
		p.link.Ping(func() { s.takeReplies(p, pings, asks, s.now()) })
	}
}

func (s *Sentinel) takeReplies(p *peer, toPing, toInfo bool, now instant) {
	if toPing {
		p.ponged, p.silentSince = now, never
	}
	if toInfo && s.watches(p) {
		s.learn(p, p.link.Info(), now)
	}
}

func (s *Sentinel) infoPeriod(p *peer) time.Duration {
	mayBeNeeded := s.isAgreedDown || s.failover.step != idle || p.info.Master != "" && !p.info.IsLinked
	if p != s.master && mayBeNeeded {
		return time.Second
	}
	return s.Info
}

// missedSince returns the time from which down-after counts. It is zero if the peer answers.
func (p *peer) missedSince() instant {
	if p.silentSince.IsZero() && p.isRefusing {
		return p.ponged
	}
	return p.silentSince
}

func (s *Sentinel) checkDown(p *peer, now instant) {
	since := p.missedSince()
	isSilent := !since.IsZero() && now.Sub(since) > s.DownAfter
	hasAbdicated := p == s.master && p.isReplica && now.Sub(p.roleSince) > s.DownAfter+2*s.Info
	wasDown := p.isDown
	p.isDown = isSilent || hasAbdicated
	if p.isDown && !wasDown {
		p.downAt = now
	}
}

// learn takes the reply to INFO.
func (s *Sentinel) learn(p *peer, info Info, now instant) {
	if isReplica := info.Master != ""; isReplica != p.isReplica {
		p.isReplica, p.roleSince = isReplica, now
	}
	if info.Master != p.info.Master {
		p.masterSince = now
	}
	p.info, p.informed = info, now
	if s.inTilt() || p == s.master {
		return
	}
	s.followFailover(p, now)
	if p != s.failover.promoted && s.mustCorrect(p, now) {
		s.net.ReplicaOf(p.name, s.Master)
	}
}

// mustCorrect reports whether a server has had the wrong role for so long that no news of a failover can explain it.
// A second master gets a few hellos of time. A replica that follows another master gets the whole failover timeout.
func (s *Sentinel) mustCorrect(p *peer, now instant) bool {
	m := s.master
	isMasterSane := !m.isReplica && !m.isDown && now.Sub(m.informed) < 2*s.Info
	wait, since := s.FailoverTimeout, p.masterSince
	if !p.isReplica {
		wait, since = 4*s.Publish, p.roleSince
	}
	return isMasterSane && p.info.Master != s.Master && now.Sub(since) > wait && now.Sub(p.downAt) > wait
}
