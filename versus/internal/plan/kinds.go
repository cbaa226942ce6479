package plan

import (
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/locks"
)

// Kind is one kind of trouble. It consists of one or more faults of a scenario.
type Kind struct {
	Name        string // as in --faults
	Noun, Nouns string
	About       string
	// Default is set if a hammer has this kind unless the user chooses others.
	Default bool
	// OfHolder is set if the kind keeps one holder from finishing its work. The other kinds hit servers.
	OfHolder bool

	instant   bool // it has no end
	slowProof bool
	size      func(Times) (least, most time.Duration)
	specs     func(size time.Duration, t Times) []faults.Spec
}

// The kinds. The holder is a worker that has read and checked its lease, and is about to write.
var (
	Pause = &Kind{
		Name: "pause", Noun: "pause", Nouns: "pauses", Default: true, OfHolder: true, size: beyondLease,
		About: "The holder stops after it has checked its lease, for longer than the lease.",
		specs: func(size time.Duration, _ Times) []faults.Spec {
			return []faults.Spec{{Kind: "pause-host", Hosts: holder, For: duration(size)}}
		},
	}
	Partition = &Kind{
		Name: "partition", Noun: "partition", Nouns: "partitions", Default: true, size: beyondFailover,
		About: "The network splits. One side has the holder and a server with the lock, the other side has all the rest.",
		specs: func(size time.Duration, _ Times) []faults.Spec {
			return []faults.Spec{{Kind: "partition", How: split, Hosts: holder, Nodes: holder, For: duration(size)}}
		},
	}
	LateWrite = &Kind{
		Name: "late-write", Noun: "late write", Nouns: "late writes", Default: true, OfHolder: true, size: beyondLease, specs: lateWrite,
		About: "The holder's network fails as it sends its write. The write arrives after the lease has ended.",
	}
	ClockJump = &Kind{
		Name: "clock-jump", Noun: "clock jump", Nouns: "clock jumps", Default: true, instant: true,
		About: "The clock of a server with the lock jumps forward by more than a lease.",
		size:  func(t Times) (least, most time.Duration) { return t.TTL * 5 / 4, 2 * t.TTL },
		specs: func(size time.Duration, _ Times) []faults.Spec {
			return []faults.Spec{{Kind: "clock-jump", Nodes: holder, By: duration(size)}}
		},
	}
	Crash = &Kind{
		Name: "crash", Noun: "crash", Nouns: "crashes", Default: true, size: beyondFailover, specs: ofServer("crash-node"),
		About: "A server with the lock is killed. It comes back with its disk, later than a failover.",
	}
	Delay = &Kind{
		Name: "delay", Noun: "delay", Nouns: "delays", Default: true, slowProof: true,
		About: "Toxiproxy slows down the links to a server with the lock, by a fiftieth of a lease each way.",
		size:  func(t Times) (least, most time.Duration) { return t.TTL / 2, t.TTL },
		specs: func(size time.Duration, t Times) []faults.Spec {
			latency := min(t.TTL/50, 50*time.Millisecond).Round(time.Millisecond)
			return []faults.Spec{{Kind: "delay", Nodes: holder, Latency: duration(latency), For: duration(size)}}
		},
	}
	ServerPause = &Kind{
		Name: "server-pause", Noun: "server pause", Nouns: "server pauses", size: beyondFailover, specs: ofServer("pause-node"),
		About: "A server with the lock stops for longer than a lease and a failover. Its connections stay open.",
	}
)

// Kinds returns all kinds, in the order of an answer.
func Kinds() []*Kind {
	return []*Kind{Pause, Partition, LateWrite, ClockJump, Crash, Delay, ServerPause}
}

// Find returns the kind of that name, or nil.
func Find(name string) *Kind {
	if i := slices.IndexFunc(Kinds(), func(k *Kind) bool { return k.Name == name }); i >= 0 {
		return Kinds()[i]
	}
	return nil
}

// KindOf returns the kind to which a fault of a history belongs, or nil. main is set for the first fault of a
// kind. The others follow it directly.
func KindOf(name, how string) (k *Kind, main bool) {
	for _, k := range Kinds() {
		if i := slices.IndexFunc(k.specs(0, Times{}), func(s faults.Spec) bool { return s.Kind == name && s.How == how }); i >= 0 {
			return k, i == 0
		}
	}
	return nil, false
}

const split = "split"

var holder = []string{faults.Holder}

func duration(d time.Duration) locks.Duration { return locks.Duration(d) }

// beyondLease lets the lease end, and then leaves rivals the time to write. Some services look for expired leases
// only twice a second.
func beyondLease(t Times) (least, most time.Duration) {
	least = t.TTL + t.Work + 600*time.Millisecond
	return least, least + t.TTL/2
}

func beyondFailover(t Times) (least, most time.Duration) {
	least = max(t.TTL+600*time.Millisecond, t.Failover)
	return least, least + t.TTL/2
}

func ofServer(fault string) func(time.Duration, Times) []faults.Spec {
	return func(size time.Duration, _ Times) []faults.Spec {
		return []faults.Spec{{Kind: fault, Nodes: holder, For: duration(size)}}
	}
}

// lateWrite also takes the lock servers from the holder. Otherwise a library that renews its lease, or a lock that
// lasts as long as its connection, would get an easier test.
func lateWrite(size time.Duration, _ Times) []faults.Spec {
	return []faults.Spec{
		{Kind: "hold", Hosts: holder, Nodes: []string{cluster.Resource}, Direction: string(cluster.Requests), For: duration(size)},
		{Kind: "reset", Hosts: holder},
		{Kind: "partition", Hosts: holder, For: duration(size)},
	}
}
