// Package sentinel is the state machine of one Redis Sentinel, as of Redis 7.0. It has the rules that decide an outage,
// and does no I/O.
//
//	watch.go     PING and INFO: which servers are down, and which have the wrong role
//	election.go  whether a quorum misses the master, and who leads the failover
//	failover.go  the steps of the leader
//	idle.go      the ticks that do nothing
//	rest.go      the ticks that a long simulation may leave out
package sentinel

import (
	"slices"
	"time"

	"lockchaos/internal/cluster/timers"
)

// Network connects a Sentinel to its peers. It may call done later or never.
type Network interface {
	// Now reads the wall clock of the Sentinel.
	Now() time.Time
	// Jitter draws a time below most.
	Jitter(most time.Duration) time.Duration
	LinkTo(peer string) Link
	Ask(sentinel string, q Question, done func(Answer))
	// ReplicaOf makes a server follow a master, or be one if master is "".
	ReplicaOf(server, master string)
	Publish(Hello)
	// Switched tells the clients of a new master.
	Switched(from, to string)
}

// Link leads from a Sentinel to one peer.
type Link interface {
	// Refuses reports whether a connection fails at once.
	Refuses() bool
	// AnswersAtOnce reports whether a PING would meet no delay. It then counts as sent and answered.
	AnswersAtOnce() bool
	// Ping calls done with the reply, later or never.
	Ping(done func())
	// Info returns what the server says of itself now.
	Info() Info
}

// Config is what a Sentinel keeps across a restart.
type Config struct {
	timers.Group
	Name            string
	Servers, Others []string // all Redis servers, and the other Sentinels
	Master          string
	Epoch           int // the latest election that it knows of
	MasterEpoch     int // the election that chose the master
	vote            vote
}

// Sentinel watches one master.
type Sentinel struct {
	Config
	net Network

	master           *peer
	replicas, others []*peer
	peers            []*peer // all of these, in this order
	lastTick         instant
	rest             time.Duration // by which the next tick is put off
	tiltSince        instant       // zero outside TILT
	published        instant
	isAgreedDown     bool // ODOWN: a quorum misses the master
	failover         failover
	// lastAttempt is when this Sentinel began a failover, or voted for that of another.
	lastAttempt instant
}

// New returns a Sentinel that has just started.
func New(c Config, net Network) *Sentinel {
	s := &Sentinel{Config: c, net: net}
	s.lastTick = s.now()
	for _, name := range c.Others {
		s.others = append(s.others, s.newPeer(name))
	}
	s.monitor(c.Master)
	return s
}

// monitor forgets all that the Sentinel knows of the servers and of a failover.
func (s *Sentinel) monitor(master string) {
	s.Master, s.master = master, s.newPeer(master)
	s.replicas = nil
	for _, name := range s.Servers {
		if name != master {
			replica := s.newPeer(name)
			replica.isReplica = true
			s.replicas = append(s.replicas, replica)
		}
	}
	s.peers = slices.Concat([]*peer{s.master}, s.replicas, s.others)
	s.isAgreedDown = false
	s.failover, s.lastAttempt = failover{}, never
	s.vote.leader = ""
}

func (s *Sentinel) switchTo(master string) {
	s.net.Switched(s.Master, master)
	s.monitor(master)
}

// NextTick draws the time until the next Tick. It varies, so that two Sentinels rarely begin an election together.
func (s *Sentinel) NextTick() time.Duration { return time.Second / (10 + s.net.Jitter(10)) }

// Tick does the periodic work. In TILT, a Sentinel still listens and votes, but judges nobody.
func (s *Sentinel) Tick() {
	now := s.now()
	if gap := now.Sub(s.lastTick); gap < 0 || gap > timers.TiltTrigger+s.rest {
		s.tiltSince = now
	}
	s.lastTick = now
	for _, p := range s.peers {
		s.contact(p, now)
	}
	if now.Sub(s.published) > s.Publish {
		s.published = now
		s.net.Publish(Hello{s.Epoch, s.MasterEpoch, s.Address()})
	}
	if s.inTilt() && now.Sub(s.tiltSince) < s.Tilt {
		return
	}
	s.tiltSince = never
	for _, p := range s.peers {
		s.checkDown(p, now)
	}
	s.checkQuorum()
	mayLead := s.isAgreedDown && s.failover.step == idle && now.Sub(s.lastAttempt) >= 2*s.FailoverTimeout
	if mayLead {
		s.beginFailover()
	}
	s.askOthers(now, mayLead)
	s.advanceFailover(now)
}

func (s *Sentinel) inTilt() bool { return !s.tiltSince.IsZero() }

func (s *Sentinel) watches(server *peer) bool {
	return server == s.master || slices.Contains(s.replicas, server)
}

// Address returns the master that the Sentinel names to a client.
func (s *Sentinel) Address() string {
	if s.failover.step == reconfiguring {
		return s.failover.promoted.name
	}
	return s.Master
}

// Hello is the view that each Sentinel publishes.
type Hello struct {
	Epoch, MasterEpoch int
	Master             string
}

// IsNews reports whether Hear would change anything.
func (s *Sentinel) IsNews(h Hello) bool { return h.Epoch > s.Epoch || h.MasterEpoch > s.MasterEpoch }

// Hear adopts the master of a later election.
func (s *Sentinel) Hear(h Hello) {
	s.Epoch = max(s.Epoch, h.Epoch)
	if h.MasterEpoch <= s.MasterEpoch {
		return
	}
	s.MasterEpoch = h.MasterEpoch
	if h.Master != s.Master {
		s.switchTo(h.Master)
	}
}
