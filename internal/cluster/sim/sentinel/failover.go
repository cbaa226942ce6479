package sentinel

import (
	"cmp"
	"errors"
	"slices"
	"time"
)

// failover is the attempt that this Sentinel leads. Its zero value means that there is none.
type failover struct {
	step     step
	since    instant // the start of the step
	epoch    int
	isForced bool // by an operator, so it needs no votes
	promoted *peer
}

// Each step takes at least one tick.
type step int

const (
	idle step = iota
	electing
	selecting
	promoting
	awaitingPromotion
	reconfiguring
)

// reconf is the progress of another replica towards the new master.
type reconf int

const (
	notTold reconf = iota
	told
	syncing
	reconfigured
)

const (
	electionTimeout = 10 * time.Second
	reconfTimeout   = 10 * time.Second
)

// The errors of SENTINEL FAILOVER.
var (
	errInProgress = errors.New("INPROG Failover already in progress")
	errNoReplica  = errors.New("NOGOODSLAVE No suitable replica to promote")
)

// ForceFailover is the command SENTINEL FAILOVER.
func (s *Sentinel) ForceFailover() error {
	switch {
	case s.failover.step != idle:
		return errInProgress
	case s.bestReplica(s.now()) == nil:
		return errNoReplica
	}
	s.beginFailover()
	s.failover.isForced = true
	return nil
}

func (s *Sentinel) beginFailover() {
	now := s.now()
	s.Epoch++
	s.failover = failover{step: electing, since: now, epoch: s.Epoch}
	s.lastAttempt = now.Add(s.net.Jitter(desync))
}

// advanceFailover gives up an attempt that makes no progress. lastAttempt then delays the next one.
func (s *Sentinel) advanceFailover(now instant) {
	f := &s.failover
	isLate := now.Sub(f.since) > s.FailoverTimeout
	switch f.step {
	case electing:
		if s.isElected() || f.isForced {
			f.step, f.since = selecting, now
		} else if now.Sub(s.lastAttempt) > min(electionTimeout, s.FailoverTimeout) {
			*f = failover{}
		}
	case selecting:
		f.promoted = s.bestReplica(now)
		f.step, f.since = promoting, now
		if f.promoted == nil {
			*f = failover{}
		}
	case promoting:
		if !f.promoted.isRefusing {
			s.net.ReplicaOf(f.promoted.name, "")
			f.step, f.since = awaitingPromotion, now
		} else if isLate {
			*f = failover{}
		}
	case awaitingPromotion:
		if isLate {
			*f = failover{}
		}
	case reconfiguring:
		s.reconfigure(now, isLate)
	}
}

// bestReplica returns nil if no replica answers, or if all lost their master long before this Sentinel missed it.
func (s *Sentinel) bestReplica(now instant) *peer {
	mostLinkDown, oldestInfo := 10*s.DownAfter, 3*s.Info
	if s.master.isDown {
		mostLinkDown += now.Sub(s.master.downAt)
		oldestInfo = 5 * s.Ping
	}
	fit := slices.DeleteFunc(slices.Clone(s.replicas), func(p *peer) bool {
		isAway := p.isDown || p.isRefusing || now.Sub(p.ponged) > 5*s.Ping
		return isAway || now.Sub(p.informed) > oldestInfo || p.info.LinkDown > mostLinkDown
	})
	if i := slices.IndexFunc(fit, func(p *peer) bool { return p.info.IsPreferred }); i >= 0 {
		return fit[i]
	}
	if len(fit) == 0 {
		return nil
	}
	return slices.MinFunc(fit, func(a, b *peer) int {
		return cmp.Or(cmp.Compare(b.info.Offset, a.info.Offset), cmp.Compare(a.info.RunID, b.info.RunID))
	})
}

// followFailover takes the news from the INFO of a replica.
func (s *Sentinel) followFailover(p *peer, now instant) {
	f := &s.failover
	if f.step == awaitingPromotion && p == f.promoted && !p.isReplica {
		s.MasterEpoch = f.epoch
		f.step, f.since = reconfiguring, now
		s.published = never // the others hear of it with the next tick
	}
	if p.reconf == told && p.info.Master == f.promoted.name {
		p.reconf = syncing
	}
	if p.reconf == syncing && p.info.IsLinked {
		p.reconf = reconfigured
	}
}

// reconfigure sends the other replicas to the new master, a few at a time. It does not wait for one that is down, and
// the end of a failover discards the commands of its last tick. So that replica can miss the failover.
func (s *Sentinel) reconfigure(now instant, isLate bool) {
	promoted := s.failover.promoted
	rest := slices.DeleteFunc(slices.Clone(s.replicas), func(p *peer) bool { return p == promoted || p.reconf == reconfigured })
	isDone := !slices.ContainsFunc(rest, func(p *peer) bool { return !p.isDown })
	if (isDone || isLate) && !promoted.isDown {
		s.switchTo(promoted.name)
		return
	}
	underWay := 0
	for _, p := range rest {
		if p.reconf != notTold {
			underWay++
		}
	}
	for _, p := range rest {
		switch {
		case underWay >= s.ParallelSyncs:
			return
		case p.reconf == told && now.Sub(p.reconfSent) > reconfTimeout:
			p.reconf = reconfigured
		case p.reconf == notTold && !p.isRefusing:
			s.net.ReplicaOf(p.name, promoted.name)
			p.reconf, p.reconfSent = told, now
			underWay++
		}
	}
}
