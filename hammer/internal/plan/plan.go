// Package plan draws faults by role. A plan names no host and no server, so one seed gives each lock the same faults.
package plan

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Times are the times of the locks under test. They decide how long a fault must last to matter.
type Times struct {
	TTL  time.Duration
	Work time.Duration // the longest work of a holder
	// Failover is the time after which the slowest lock has replaced a server. Restart is the longest time that a
	// restart waits.
	Failover, Restart time.Duration
	// Gap is the longest time in which an address leads nowhere.
	Gap time.Duration
}

// Hold is how long a holder works whose server fails. Its lease is still valid when it writes.
func (t Times) Hold() time.Duration { return (t.TTL * 85 / 100).Round(time.Millisecond) }

// latestMoment leaves the rivals half a lease to try.
func (t Times) latestMoment() time.Duration { return t.Hold() - t.TTL/2 }

// cut is the longest time for which a minority is cut off. It outlasts one try of redsync, which would otherwise
// reach the minority with a retry.
func (t Times) cut() time.Duration { return max(t.TTL/5, 320*time.Millisecond).Round(time.Millisecond) }

// lag is how long the replica behind an address gets nothing. The first lease of that time ends a lock that the replica
// still has. The failover then meets the next holder. A lock that waits for its replica has none until the lag is over.
func (t Times) lag() time.Duration { return 2*t.TTL + time.Second }

// linger is how long the fault of a server goes on after a rival has worked. Two masters then have time to show.
func (t Times) linger() time.Duration { return time.Second + t.Work }

// grace is the time that a fault of a server may last beyond its size, if no rival works. With it, a client that has
// a timeout of 5 s comes back in time. If the fault ends sooner, the old master rejoins its group in this time.
const grace = 3 * time.Second

// BeyondFailover returns the times with a lease that outlasts a failover.
func (t Times) BeyondFailover() Times {
	t.TTL = max(t.TTL, t.Failover+time.Second)
	return t
}

// Latency is the delay of a slow server, in each direction.
func (t Times) Latency() time.Duration {
	return min(t.TTL/50, 50*time.Millisecond).Round(time.Millisecond)
}

// Fault is one planned fault. Its fields are free: a caller may change them, or make a Fault without Draw.
type Fault struct {
	Kind *Kind
	// At is the time from which the fault waits for a holder. It first lets Rounds holds pass, and a fault of the
	// holder also Writes writes.
	At             time.Duration
	Rounds, Writes int
	// Moment is the time from the holder's read to a fault of its server.
	Moment time.Duration
	// Size is how long the fault lasts, or how far a clock jumps.
	Size time.Duration
	// IsTight is set if a late holder comes back between the read and the write of its first rival. A fence that checks
	// only writes cannot refuse it then.
	IsTight bool
}

// End returns the time at which the fault and its hold are over, if it finds a holder at once.
func (f Fault) End(t Times) time.Duration { return f.At + f.Kind.lasts(f, t) }

// Stream draws an endless series of faults. Each kind comes once before any comes again.
// The first fault has the first kind.
type Stream struct {
	kinds []*Kind
	times Times
	every time.Duration
	rng   *rand.Rand
	deck  []*Kind
	drawn map[*Kind]int
	next  Fault // its time counts from the start of the next round
}

// Draw returns the faults of a seed. every is the time from the start of one fault to the start of the next. A
// fault never starts before the lock has had a short rest, so 0 means as often as possible.
func Draw(seed int64, kinds []*Kind, t Times, every time.Duration) *Stream {
	s := &Stream{kinds: kinds, times: t, every: every, drawn: map[*Kind]int{}, rng: rand.New(rand.NewPCG(uint64(seed), 0x726f6c6573))}
	if len(kinds) > 0 {
		s.deck = append([]*Kind{kinds[0]}, s.shuffled(kinds[1:])...)
		s.drawNext(s.rest())
	}
	return s
}

// DrawAlone returns the fault of a round that has no other.
func DrawAlone(k *Kind, seed int64, round int, t Times) Fault {
	s := &Stream{times: t, rng: rand.New(rand.NewPCG(uint64(seed), uint64(round)))}
	f := Fault{Kind: k, At: time.Second, Moment: s.between(3*time.Millisecond, t.latestMoment())}
	f.Size = s.between(k.size(t))
	return f
}

// Round returns the next faults that fit into a round, with times from its start.
func (s *Stream) Round(length time.Duration) (round []Fault) {
	for s.next.Kind != nil && s.needs(round == nil) <= length {
		round = append(round, s.take())
	}
	s.next.At = max(s.next.At-length, s.rest())
	return round
}

// Length returns the length of a round that has exactly the next n faults.
func (s *Stream) Length(n int) (length time.Duration) {
	for i := range n {
		length = s.needs(i == 0)
		s.take()
	}
	return length
}

// needs returns the shortest round that has the next fault, and one lease after it. A round always lasts until its
// faults have healed, so a single fault needs no room for that.
func (s *Stream) needs(isFirst bool) time.Duration {
	end := s.next.End(s.times) + s.times.TTL
	if isFirst {
		return end
	}
	return end + graceOf(s.next.Kind)
}

func (s *Stream) take() Fault {
	f := s.next
	free := f.End(s.times) + graceOf(f.Kind) + s.rest()
	s.drawNext(max(f.At+s.every, free))
	return f
}

func graceOf(k *Kind) time.Duration {
	if k.Replaces {
		return grace
	}
	return 0
}

func (s *Stream) drawNext(at time.Duration) {
	if len(s.deck) == 0 {
		s.deck = s.shuffled(s.kinds)
	}
	k := s.deck[0]
	s.deck = s.deck[1:]
	s.next = Fault{Kind: k, At: at, Size: s.between(k.size(s.times))}
	s.drawn[k]++
	isEven := s.drawn[k]%2 == 0
	s.next.IsTight = k == Pause && isEven || k == LateWrite && !isEven
	if !k.OfHolder {
		s.next.Moment = s.between(3*time.Millisecond, s.times.latestMoment())
	}
}

func (s *Stream) shuffled(kinds []*Kind) []*Kind {
	deck := slices.Clone(kinds)
	s.rng.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	return deck
}

// rest draws the time without faults between two of them. It is at most one lease.
func (s *Stream) rest() time.Duration { return s.between(s.times.TTL/2, s.times.TTL) }

func (s *Stream) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(s.rng.Int64N(int64(most-least)+1))).Truncate(time.Millisecond)
}

// Needs returns the length of a round that has each of the kinds, whatever the seed, if they come as often as possible.
func Needs(kinds []*Kind, t Times) time.Duration {
	sum := t.TTL
	for _, k := range kinds {
		_, most := k.size(t)
		sum += Fault{Kind: k, At: t.TTL, Moment: t.latestMoment(), Size: most}.End(t)
		if len(kinds) > 1 {
			sum += graceOf(k)
		}
	}
	return sum
}
