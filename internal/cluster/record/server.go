package record

import (
	"bytes"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/protocol/resp"
)

// Observer reads the changes that a server sends to its replicas.
type Observer interface {
	// Drain reads all available data, and passes it to the Server.
	Drain()
	// Settle makes the server send its pending changes, and then calls Drain. wait is the time
	// limit. If the server has ended, Settle returns at once.
	Settle(wait time.Duration)
}

// Server records the changes of a lock at one server, and the hosts that made them.
type Server struct {
	Target
	observer Observer

	// Only the goroutine that feeds the stream uses these fields.
	lock   Lock
	stream resp.Stream
	words  [][]byte
	offset int64
	start  int
	// Replica is set if the server is a replica, so all changes come from its master. It must not
	// change while Feed runs.
	Replica bool
	// shifting is set while a fault sets the server's clock, or simulates that by changing the TTLs of
	// the keys.
	shifting atomic.Bool
	// evicting is set while the server may delete the lock because its memory is full.
	evicting atomic.Bool
	taker    string // the host that took the lock last

	// before is the state of the lock before a transaction or script, while its effects are being
	// read. Otherwise it is nil.
	before *Lock

	turn     turn
	expected atomic.Pointer[Lock] // see Expect
	gaveUp   sync.Once

	looking sync.Mutex // locked by RecordLooks
	looks   []*Looks   // looks that are not handled yet
	looked  time.Time  // when the last looks were taken
	skipped time.Time  // ignore looks taken before this time: the record already has a gap there
	after   int64      // the latest observed command was sent after the event with this number
	doubt   time.Duration

	others *otherKeys // nil if they are not noted, or no longer

	mu      sync.Mutex
	held    []*request     // requests that were read from a host, but not delivered
	pending []*request     // requests that were delivered to the server, in this order
	leaving sync.WaitGroup // disconnected clients whose last requests the server may still run
	closed  bool
	// busySince is the time of the run since which pending has not been empty.
	busySince time.Duration
}

// Target is the lock that a Server records, and the history that gets its changes.
type Target struct {
	Rec     *history.Recorder
	Node    string
	Lock    string // the name of the lock in the history
	Key     string // the key of the lock at the server
	Scripts *Scripts
	Clock   func() time.Time // the clock of the server
	TTL     time.Duration    // the length of a lease, or 0
}

// NewServer returns a Server that records the lock. o feeds it the replication stream of the
// server.
func NewServer(of Target, o Observer) *Server {
	return &Server{Target: of, observer: o, lock: Lock{Key: of.Key}, turn: turn{usual: tolerance.Of(tolerance.Run{TTL: of.TTL}).Delay}}
}

// BeginRecord begins a new record with the state of the lock at an offset of the server's stream.
// start is how often the server has started.
func (s *Server) BeginRecord(l Lock, offset int64, start int, after int64) {
	l.Key = s.Key
	s.lock, s.before, s.stream, s.offset, s.start = l, nil, resp.Stream{}, offset, start
	s.put(history.ChangeFound, l.Owner, after)
}

// RecordGap records that changes may have been missed.
func (s *Server) RecordGap(after int64) {
	s.lock = Lock{Key: s.Key}
	s.put(history.ChangeBlind, "", after)
}

// Shifting is called with true before a fault sets the server's clock, or simulates that by
// changing the TTLs of the keys. It is called with false after the fault has done so. Between the
// two calls, a change that no host made comes from the fault.
func (s *Server) Shifting(now bool) { s.shifting.Store(now) }

// Evicting is called with true before the server's memory is limited, and with false when the limit
// is removed. Between the two calls, the server may delete keys just before it runs a command. The
// stream then looks as if the command had removed the lock of another host.
func (s *Server) Evicting(now bool) { s.evicting.Store(now) }

// Offset returns the position in the stream after the last byte that was fed.
func (s *Server) Offset() int64 { return s.offset + int64(s.stream.Rest()) }

// Start returns how often the server has started.
func (s *Server) Start() int { return s.start }

// Feed handles bytes of the stream. after is the number of an event. All changes in b happened
// after this event.
func (s *Server) Feed(b []byte, after int64) {
	if s.stream.Lost() {
		return
	}
	s.stream.Each(b, func(b []byte) (n int, err error) {
		if s.words, n, err = resp.Command(b, s.words[:0]); n > 0 {
			s.offset += int64(n)
			s.take(after)
		}
		return n, err
	})
	if s.stream.Lost() {
		s.RecordGap(after)
	}
}

// take handles the command in s.words.
func (s *Server) take(after int64) {
	if len(s.words) == 1 {
		switch string(s.words[0]) {
		case "MULTI":
			before := s.lock
			s.before = &before
			return
		case "EXEC":
			if s.before != nil {
				steps := s.before.Observe(s.lock, s.Clock().UnixMilli())
				switch {
				case s.lock.unknown:
					steps = []Step{{How: history.ChangeBlind}}
				case s.before.members != nil:
					steps = []Step{{How: history.ChangeFound, Owner: s.lock.Owner}}
				}
				for i, step := range steps {
					if step.How == history.ChangeExpire && i+1 < len(steps) { // no host ended the old lease: it was over before the command took the lock
						s.write(s.event(step.How, step.Owner, after))
						continue
					}
					s.put(step.How, step.Owner, after)
				}
				s.before = nil
			}
			return
		}
	}
	if !slices.ContainsFunc(s.words, func(w []byte) bool { return string(w) == s.Key || bytes.HasPrefix(w, flush) }) {
		s.noteOtherKey()
		return
	}
	command := texts(s.words)
	if s.arrives(command) {
		s.put(history.ChangeFound, s.lock.Owner, after)
		return
	}
	parsed := rediscmd.Parse(command)
	how, owner := s.lock.Apply(command, s.ranAt(parsed))
	if how == history.ChangeBlind {
		s.giveUp(unknownPart(parsed))
	}
	if how != "" && s.before == nil {
		s.put(how, owner, after)
	}
}

// flush is the prefix of commands that delete all keys without naming them.
var flush = []byte("FLUSH")

func (s *Server) put(how, owner string, after int64) {
	e := s.event(how, owner, after)
	if how != history.ChangeFound && how != history.ChangeBlind && !s.Replica {
		evicted := how == history.ChangeDelete && s.before == nil && s.evicting.Load()
		mayBeShifted := how != history.ChangeSet && s.shifting.Load() // the fault sends PEXPIRE and DEL itself
		s.blame(&e, func(r *request) bool {
			isOwnersChange := slices.Contains(r.args, owner) && !r.blamed
			return (!evicted || r.client.host == s.taker) && (!mayBeShifted || isOwnersChange)
		})
	}
	if how == history.ChangeSet {
		s.taker, s.others = e.Host, nil
	}
	s.write(e)
}

func (s *Server) event(how, owner string, after int64) history.Event {
	return history.Event{
		Kind: history.Record, Node: s.Node, Lock: s.Lock, Owner: owner,
		Change: &history.Change{How: how, After: after, Start: s.start, Offset: s.offset},
	}
}

// write adds the end of the lease to an event, and records it. While shifting is set, a change
// without a host comes from the clock.
func (s *Server) write(e history.Event) {
	how := &e.Change.How
	if s.shifting.Load() && e.Host == "" && e.Change.Maybe == nil {
		switch *how {
		case history.ChangeExtend: // a shifted TTL does not change the lease that the server promised
			return
		case history.ChangeDelete:
			*how = history.ChangeExpire
		}
	}
	if s.lock.Until != 0 && *how != history.ChangeDelete && *how != history.ChangeExpire {
		now, clock := s.clocks()
		e.Change.Until = now + time.UnixMilli(s.lock.Until+1).Sub(clock)
	}
	s.Rec.Put(&e)
}

// clocks reads the time of the run, then the server's clock. On a busy machine, much time may pass
// between the two reads. Leases would then seem shorter than they are, so clocks reads both again.
func (s *Server) clocks() (now time.Duration, clock time.Time) {
	for range 10 {
		_, now = s.Rec.Last()
		clock = s.Clock()
		if _, after := s.Rec.Last(); after-now < time.Millisecond {
			break
		}
	}
	return now, clock
}
