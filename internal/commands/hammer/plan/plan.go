// Package plan draws faults by role. A plan names no host and no server, so one seed gives each lock the same faults.
package plan

import (
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/checker/outage"
	"lockchaos/internal/engine/catalogue"
)

// Times are the times of the locks under test. They decide how long a fault must last to matter.
type Times struct {
	TTL time.Duration
	// Work is the longest work of a holder, and Rest the time until its next try.
	Work, Rest time.Duration
	Workers    int
	// Timeout is the longest time for which a client waits for a silent server, as far as we know.
	Timeout time.Duration
	// Failover is the time after which the slowest lock has replaced a server. Restart is the longest time that a
	// restart waits.
	Failover, Restart time.Duration
	// Gap is the longest time in which an address leads nowhere.
	Gap time.Duration
	// WatchesApart is set if the outage of each failover is measured on new servers. An earlier failover may have moved the
	// master away from a client that never follows it, and the next one would move it back.
	WatchesApart bool
}

func (t Times) isWatchedInStream(k *catalogue.Fault) bool {
	return !k.OfHolder && !(t.WatchesApart && k.Replaces)
}

// Hold is the length of a stretched hold, in which a second holder has time to appear. The lease is still valid at its end.
func (t Times) Hold() time.Duration { return (t.TTL * 85 / 100).Round(time.Millisecond) }

// latestMoment leaves the rivals half a lease to try.
func (t Times) latestMoment() time.Duration { return t.Hold() - t.TTL/2 }

// cut is the longest time for which a minority is cut off. It outlasts one try of redsync, which would otherwise
// reach the minority with a retry.
func (t Times) cut() time.Duration { return max(t.TTL/5, 320*time.Millisecond).Round(time.Millisecond) }

// provableLatency keeps the proof of a delay within a fifth of the lease. The proof sends a PING for one worker after the
// other, and the holder and the later entries of a combination wait for it.
func (t Times) provableLatency() time.Duration {
	return max(time.Millisecond, (t.TTL / time.Duration(10*max(1, t.Workers))).Round(time.Millisecond))
}

// lag is how long the replica behind an address gets nothing. The first lease of that time ends a lock that the replica
// still has. The failover then meets the next holder. A lock that waits for its replica has none until the lag is over.
func (t Times) lag() time.Duration { return 2*t.TTL + time.Second }

// linger is how long the fault of a server goes on after a rival has worked. Two masters then have time to show.
func (t Times) linger() time.Duration { return time.Second + t.Work }

// watch returns the times of a fault whose outage is measured. See outage.Times.Watch.
func (t Times) watch(k *catalogue.Fault) (linger, most time.Duration) {
	return outage.Times{TTL: t.TTL, Turn: t.Work + t.Rest, Timeout: t.Timeout}.Watch(k.Silences)
}

// grace is the time that a failover may take beyond Times.Failover. With it, a client that has a timeout of 5 s comes
// back in time.
const grace = 3 * time.Second

// BeyondFailover returns the times with a lease whose stretched hold outlasts the failover of LaggingCrash.
func (t Times) BeyondFailover() Times {
	least := t.Failover * 4 / 3 // the master dies in the first tenth of the lease
	t.TTL = max(t.TTL, (least + time.Second - 1).Truncate(time.Second))
	return t
}

func (t Times) ofCatalogue() catalogue.Times {
	return catalogue.Times{TTL: t.TTL, Work: t.Work, Restart: t.Restart}
}

// Fault is one planned fault. Its fields are free: a caller may change them, or make a Fault without Draw.
type Fault struct {
	Kind *catalogue.Fault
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
	// IsWatched is set if a fault of a server meets the user's own work, so that it shows the outage. Otherwise the
	// hold is stretched, so that it shows a second holder.
	IsWatched bool
	// OnFollower is set if a fault of a server spares the leader.
	OnFollower bool
	// Number counts the rounds of a fault that has rounds of its own, from 0. It selects their order and their targets.
	Number int
}

// Watched returns the same fault for the user's own work.
func (f Fault) Watched() Fault {
	f.IsWatched, f.Moment = true, 0
	return f
}

// Stream draws an endless series of faults, in passes through all kinds. The first fault has the first kind. In each odd
// pass, a fault of a server comes twice: stretched, and then watched. Each even pass leaves out the kinds that last, because
// their watched try can show two holders, too.
type Stream struct {
	kinds  []*catalogue.Fault
	times  Times
	every  time.Duration
	rng    *rand.Rand
	deck   []*catalogue.Fault
	drawn  map[*catalogue.Fault]int
	passes int
	next   []Fault // one fault, or both of a pair; their times count from the start of the next round
}

// Draw returns the faults of a seed. every is the time from the start of one fault to the start of the next. A
// fault never starts before the lock has had a short rest, so 0 means as often as possible.
func Draw(seed int64, kinds []*catalogue.Fault, t Times, every time.Duration) *Stream {
	s := &Stream{kinds: kinds, times: t, every: every, drawn: map[*catalogue.Fault]int{}, rng: rand.New(rand.NewPCG(uint64(seed), 0x726f6c6573))}
	if len(kinds) > 0 {
		s.deck = append([]*catalogue.Fault{kinds[0]}, s.shuffled(kinds[1:])...)
		s.passes = 1
		s.drawNext(s.rest())
	}
	return s
}

// DrawAlone returns the fault of a round that has no other.
func DrawAlone(k *catalogue.Fault, seed int64, round int, t Times) Fault {
	s := &Stream{times: t, rng: rand.New(rand.NewPCG(uint64(seed), uint64(round)))}
	f := Fault{Kind: k, At: time.Second, Moment: s.between(3*time.Millisecond, t.latestMoment())}
	f.Size = s.between(k.Length(t.ofCatalogue()))
	return f
}

// mostVariants keeps a combination of three faults within a minute. A longer test goes on with the others.
const mostVariants = 6

// Variants returns how many rounds a fault of its own needs on some servers, to have each order and target.
func Variants(k *catalogue.Fault, on catalogue.Setup) int {
	switch {
	case !k.AppliesTo(on):
		return 0
	case k.Has(catalogue.WorkerClock), k.Combines != nil && k.OfHolder:
		return min(max(2, len(k.Variants(on))), mostVariants)
	}
	return min(len(k.Variants(on)), mostVariants)
}

// Round returns the next faults that fit into a round, with times from its start.
func (s *Stream) Round(length time.Duration) (round []Fault) {
	for s.next != nil && s.needs(round == nil) <= length {
		round = append(round, s.take()...)
	}
	if s.next == nil {
		return round
	}
	passed := s.next[0].At - max(s.next[0].At-length, s.rest())
	for i := range s.next {
		s.next[i].At -= passed
	}
	return round
}

// Length returns the length of a round that has exactly the first passes.
func (s *Stream) Length(passes int) (length time.Duration) {
	for isFirst := true; s.next != nil && s.passes <= passes; isFirst = false {
		length = s.needs(isFirst)
		s.take()
	}
	return length
}

// needs returns the shortest round that has the next faults, and one lease after them. A round always lasts until its
// faults have healed, so its first fault needs no room for the watched try.
func (s *Stream) needs(isFirst bool) time.Duration {
	last := s.next[len(s.next)-1]
	if isFirst {
		last = s.next[0]
	}
	return last.End(s.times) + s.times.TTL
}

func (s *Stream) take() []Fault {
	taken := s.next
	free := taken[len(taken)-1].End(s.times) + s.rest()
	s.drawNext(max(taken[0].At+s.every, free))
	return taken
}

func (s *Stream) drawNext(at time.Duration) {
	for len(s.deck) == 0 {
		s.passes++
		s.deck = slices.DeleteFunc(s.shuffled(s.kinds), func(k *catalogue.Fault) bool { return s.passes%2 == 0 && k.Lasts() })
	}
	k := s.deck[0]
	s.deck = s.deck[1:]
	f := Fault{Kind: k, At: at, Size: s.between(k.Length(s.times.ofCatalogue()))}
	s.drawn[k]++
	isEven := s.drawn[k]%2 == 0
	f.IsTight = k == catalogue.Pause && isEven || k == catalogue.LateWrite && !isEven
	if !k.OfHolder {
		f.Moment = s.between(3*time.Millisecond, s.times.latestMoment())
	}
	s.next = []Fault{f}
	if s.times.isWatchedInStream(k) && s.passes%2 == 1 {
		watched := f.Watched()
		watched.At = f.End(s.times) + s.rest()
		s.next = append(s.next, watched)
	}
}

func (s *Stream) shuffled(kinds []*catalogue.Fault) []*catalogue.Fault {
	deck := slices.Clone(kinds)
	s.rng.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	return deck
}

// rest draws the time without faults between two of them. It is at most half a lease.
func (s *Stream) rest() time.Duration { return s.between(s.times.TTL/4, s.times.TTL/2) }

func (s *Stream) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(s.rng.Int64N(int64(most-least)+1))).Truncate(time.Millisecond)
}

// Needs returns the length of a round that has each of the kinds, whatever the seed, if they come as often as possible.
func Needs(kinds []*catalogue.Fault, t Times) time.Duration {
	sum := t.TTL
	for _, k := range kinds {
		_, most := k.Length(t.ofCatalogue())
		f := Fault{Kind: k, At: t.TTL / 2, Moment: t.latestMoment(), Size: most}
		sum += f.End(t)
		if len(kinds) > 1 && t.isWatchedInStream(k) {
			sum += f.Watched().End(t)
		}
	}
	return sum
}
