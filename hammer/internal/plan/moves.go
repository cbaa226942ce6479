package plan

import (
	"math/rand/v2"
	"time"

	"lockchaos/faults"
)

// This file has the failovers behind one address. Their old connections never heal, so each gets a round of its own.

// The kinds that move an address. Their names are the ways of the fault failover.
var (
	Dropped = moving(Kind{
		Name: "dropped", Row: "dropped connections", Noun: "failover with dropped connections", Nouns: "failovers with dropped connections",
		About: "All connections are closed. After a gap, the address leads to the replica.",
	})
	Demoted = moving(Kind{
		Name: "demoted", Row: "demoted primary", Noun: "failover with a demoted primary", Nouns: "failovers with a demoted primary",
		About: "Old connections stay on the old primary, which now answers READONLY. New ones reach the new primary.",
	})
	Silent = moving(Kind{
		Name: "silent", Row: "silent connections", Noun: "failover with silent connections", Nouns: "failovers with silent connections",
		About: "Old connections get no answer and no reset. New ones reach the new primary.",
	})
	TwoPrimaries = moving(Kind{
		Name: "two-primaries", Row: "two primaries", Noun: "failover with two primaries", Nouns: "failovers with two primaries",
		About: "Old connections stay on the old primary, which still takes writes. One worker connects anew, and reaches the new primary.",
	})
)

func moving(k Kind) *Kind {
	k.Default, k.Moves = true, true
	k.lasts = func(f Fault, t Times) time.Duration { return t.lag() + t.Gap + t.TTL }
	k.specs = failover
	return &k
}

// DrawMove returns the fault of a round in which an address moves.
func DrawMove(k *Kind, seed int64, round int, t Times) Fault {
	s := &Stream{times: t, rng: rand.New(rand.NewPCG(uint64(seed), uint64(round)))}
	return Fault{Kind: k, At: time.Second, Moment: s.between(3*time.Millisecond, t.latestMoment())}
}

// lag is how long a replica gets nothing. The first lease of that time ends a lock that the replica still has. The
// failover then meets the next holder. A lock that waits for its replica has none until the lag is over.
func (t Times) lag() time.Duration { return 2*t.TTL + time.Second }

func failover(f Fault, t Times, on Target) (all []spec) {
	if on.Lags {
		all = append(all, spec{Kind: "cut-replication", Nodes: []string{"replicas"}, From: faults.At(f.At), For: duration(t.lag())})
	}
	f.At += t.TTL
	move := f.inHold(spec{Kind: "failover", How: f.Kind.Name}, t)
	move.Nodes = nil
	switch move.How {
	case "dropped":
		move.For = duration(on.Gap)
	case "two-primaries":
		move.Hosts = holder
	}
	return append(all, move)
}
