// Package plan draws faults by role. A plan names no host and no server, so one seed gives each lock the same faults.
package plan

import (
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/history"
)

// Times are the times of the locks under test. They decide how long a fault must last to matter.
type Times struct {
	TTL  time.Duration
	Work time.Duration // the longest work of a holder
	// Failover is the time after which the slowest lock has replaced a server.
	Failover time.Duration
}

// Fault is one planned fault. Its fields are free: a caller may change them, or make a Fault without Draw.
type Fault struct {
	Kind *Kind
	// At is the time from which the fault waits for a holder. It meets the Nth one that reaches its step; 0 means 1.
	At  time.Duration
	Nth int
	// Size is how long the fault lasts, or how far a clock jumps.
	Size time.Duration
}

// Specs returns the fault as a part of a scenario.
func (f Fault) Specs(t Times) []faults.Spec {
	step := faults.Point{Host: faults.Holder, Do: history.Write, Before: true, Nth: max(f.Nth, 1)}
	if f.Kind.slowProof { // the proof must not cost a holder its lease
		step.Do, step.Before = history.Release, false
	}
	specs := f.Kind.specs(f.Size, t)
	for i := range specs {
		specs[i].From = faults.On(step).StartingAt(f.At)
		// The PING at the end of a fault of links may fail, because a Sentinel closes the connections of a server
		// that it demotes. The fault has had its effect anyway. One without an effect stays unproved.
		specs[i].Optional = slices.Contains([]string{"partition", "hold", "reset", "delay"}, specs[i].Kind)
		specs[i].Most = max(specs[i].For, duration(faults.DefaultMost))
	}
	return specs
}

// End returns the time at which the fault is over, if it finds a holder at once.
func (f Fault) End() time.Duration {
	if f.Kind.instant {
		return f.At
	}
	return f.At + f.Size
}

// Stream draws an endless series of faults. It deals its kinds like cards, so each kind comes once before any
// comes again. The first fault has the first kind.
type Stream struct {
	kinds []*Kind
	times Times
	every time.Duration
	rng   *rand.Rand
	deck  []*Kind
	next  Fault // its time counts from the start of the next round
}

// Draw returns the faults of a seed. every is the time from the start of one fault to the start of the next. A
// fault never starts before the lock has had a short rest, so 0 means as often as possible.
func Draw(seed int64, kinds []*Kind, t Times, every time.Duration) *Stream {
	s := &Stream{kinds: kinds, times: t, every: every, rng: rand.New(rand.NewPCG(uint64(seed), 0x726f6c6573))}
	if len(kinds) > 0 {
		s.deck = append([]*Kind{kinds[0]}, s.shuffled(kinds[1:])...)
		s.deal(s.rest())
	}
	return s
}

// Round returns the next faults that fit into a round, with times from its start.
func (s *Stream) Round(length time.Duration) (round []Fault) {
	for s.next.Kind != nil && s.next.End()+s.times.TTL <= length {
		f := s.next
		round = append(round, f)
		s.deal(max(f.At+s.every, f.End()+s.rest()))
	}
	s.next.At = max(s.next.At-length, s.rest())
	return round
}

func (s *Stream) deal(at time.Duration) {
	if len(s.deck) == 0 {
		s.deck = s.shuffled(s.kinds)
	}
	k := s.deck[0]
	s.deck = s.deck[1:]
	s.next = Fault{Kind: k, At: at, Size: s.between(k.size(s.times))}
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
		sum += Fault{Kind: k, At: t.TTL, Size: most}.End()
	}
	return sum
}
