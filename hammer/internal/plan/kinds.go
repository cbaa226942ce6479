package plan

import (
	"slices"
	"time"
)

// Kind is one kind of trouble, and one row of the answer. It consists of one or more faults of a scenario.
type Kind struct {
	Name string // as in --faults
	// Row goes on from "the holder was late" or "a server failed". Noun and Nouns name the kind in a sentence.
	Row, Noun, Nouns string
	About            string
	// Default is set if a hammer has this kind unless the user chooses others.
	Default bool
	// OfHolder is set if the kind keeps one holder from finishing its work. The other kinds hit servers.
	OfHolder bool
	// Replaces is set if the kind takes a master away for long enough that a replica takes over.
	Replaces bool
	// Moves is set for a failover behind one address.
	Moves bool

	empties bool // a server may lose its data
	size    func(Times) (least, most time.Duration)
	lasts   func(Fault, Times) time.Duration // from its first step to the end of the fault and of the hold
	specs   func(Fault, Times, Target) []spec
}

// The kinds.
var (
	Pause = &Kind{
		Name: "pause", Row: "it was paused", Noun: "pause", Nouns: "pauses", Default: true, OfHolder: true,
		About: "The holder stops after it has checked its lease, for longer than the lease.",
		size:  beyondLease, lasts: itsSize, specs: pause,
	}
	LateWrite = &Kind{
		Name: "late-write", Row: "its write was delayed", Noun: "delayed write", Nouns: "delayed writes", Default: true, OfHolder: true,
		About: "The holder's network fails as it sends its write. The write arrives after the lease has ended.",
		size:  beyondLease, lasts: itsSize, specs: lateWrite,
	}
	Restart = &Kind{
		Name: "restart", Row: "it restarted empty", Noun: "empty restart", Nouns: "empty restarts", Default: true,
		About:   "A server with the lock is killed, and comes back without its data.",
		empties: true, size: restartDelay, lasts: throughHold, specs: restart,
	}
	MinorityRestart = &Kind{
		Name: "minority-restart", Row: "the same, with a minority cut off", Default: true,
		Noun: "empty restart with a minority cut off", Nouns: "empty restarts with a minority cut off",
		About:   "A minority of the servers is unreachable while the holder gets the lock. Then a server with the lock restarts empty.",
		empties: true, size: restartDelay, lasts: throughCutAndHold, specs: minorityRestart,
	}
	ClockJump = &Kind{
		Name: "clock-jump", Row: "its clock jumped", Noun: "clock jump", Nouns: "clock jumps", Default: true,
		About: "The clock of a server with the lock jumps forward by more than a lease.",
		size:  func(t Times) (least, most time.Duration) { return t.TTL * 5 / 4, 2 * t.TTL },
		lasts: func(_ Fault, t Times) time.Duration { return t.Hold() },
		specs: clockJump,
	}
	Crash = &Kind{
		Name: "crash", Row: "it died", Noun: "dead server", Nouns: "dead servers", Default: true, Replaces: true,
		About:   "A server with the lock is killed. It stays down for longer than a lease and a failover.",
		empties: true, size: beyondFailover, lasts: throughHold, specs: ofServer("crash-node"),
	}
	ServerPause = &Kind{
		Name: "server-pause", Row: "it hung", Noun: "hung server", Nouns: "hung servers", Replaces: true,
		About: "A server with the lock stops for longer than a lease and a failover. Its connections stay open.",
		size:  beyondFailover, lasts: throughHold, specs: ofServer("pause-node"),
	}
	Delay = &Kind{
		Name: "delay", Row: "it was slow", Noun: "slow server", Nouns: "slow servers", Default: true,
		About: "Toxiproxy slows down the links to a server with the lock, by a fiftieth of a lease each way, up to 50 ms.",
		size:  func(t Times) (least, most time.Duration) { return t.TTL / 2, t.TTL },
		lasts: throughHold, specs: delay,
	}
	Partition = &Kind{
		Name: "partition", Row: "the network split", Noun: "network split", Nouns: "network splits", Default: true, Replaces: true,
		About: "One side has the holder and a server with the lock, and the other side has all the rest. The split outlasts a lease and a failover.",
		size:  beyondFailover, lasts: throughHold, specs: partition,
	}
)

// Kinds returns all kinds, in the order of an answer.
func Kinds() []*Kind {
	return []*Kind{Pause, LateWrite, Restart, MinorityRestart, ClockJump, Crash, ServerPause, Delay, Partition, Dropped, Demoted, Silent, TwoPrimaries}
}

// Find returns the kind of that name, or nil.
func Find(name string) *Kind {
	if i := slices.IndexFunc(Kinds(), func(k *Kind) bool { return k.Name == name }); i >= 0 {
		return Kinds()[i]
	}
	return nil
}

// AppliesTo reports whether the servers of a lock have the parts that the kind hits.
func (k *Kind) AppliesTo(on Target) bool {
	if on.OneAddress {
		return !k.StartsFailover()
	}
	return !k.Moves && (k != MinorityRestart || on.HasMinority)
}

// StartsFailover reports whether a managed service would answer the kind with a failover.
func (k *Kind) StartsFailover() bool { return k.Replaces || k.empties }

// Needs says which locks the kind applies to.
func (k *Kind) Needs() string {
	switch {
	case k.Moves:
		return "servers behind one address: use the lock managed, or add :nodes=managed to a lock"
	case k == MinorityRestart:
		return "a lock with at least three servers, such as redlock"
	}
	return "a lock that is not behind one address. There, use dropped, demoted, silent or two-primaries"
}

// stage orders the faults of a round. An empty server gives its tokens anew, and a fence then refuses each holder
// for a long time. So the kinds that need a write come first, and those that empty a server last.
func (k *Kind) stage() int {
	switch {
	case k.OfHolder:
		return 0
	case k.empties:
		return 2
	}
	return 1
}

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

func restartDelay(t Times) (least, most time.Duration) { return t.Restart, t.Restart }

func itsSize(f Fault, _ Times) time.Duration { return f.Size }

func throughHold(f Fault, t Times) time.Duration { return max(f.Moment+f.Size, t.Hold()) }

func throughCutAndHold(f Fault, t Times) time.Duration {
	return max(t.cut()+f.Moment+f.Size, t.Hold())
}
