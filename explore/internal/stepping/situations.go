package stepping

import (
	"slices"
	"sync"

	"lockchaos/history"
)

// act is one step in the program of a host.
type act struct {
	do    history.Do
	read  bool // the acquire shares the lock with other readers
	wait  bool // the acquire waits
	hurry bool // the wait ends within the tick, and only the commands that end it have deviations
	calm  bool // no deviation hits the background of the grant either
	short bool // the acquire asks for a quarter of the TTL
	brief bool // the host keeps its turn after the act
	fixed bool // no deviation hits the act, because another situation covers it
	last  bool // the acquire shows that the lock works after all deviations

	timed      bool // the wait ends after one TTL
	endless    bool // the wait has no limit
	downgrades bool // the leave releases the write lock, and keeps the read lock that was taken inside it
	only       Kind // if set, no other deviation hits the act or the background of its grant

	patient bool // the acquire begins only when no host waits, because its release would wake a forgotten waiter
	crowded bool // the act belongs to the crowd of a semaphore
}

var (
	acquire = act{do: history.Acquire}
	await   = act{do: history.Acquire, wait: true}
	read    = act{do: history.Acquire, read: true}
	keep    = calm(acquire)
	extend  = act{do: history.Extend}
	reenter = act{do: history.Reenter}
	leave   = act{do: history.Leave}
	release = act{do: history.Release}
	work    = act{do: "work"} // lasts one tick
	die     = act{do: "die"}
)

// epilogue ends the program of every host. It has no reader if a host downgrades: the history shows that host as
// a writer, so all its rivals must be writers.
func epilogue(can history.Abilities, downgrades bool) []act {
	last := patient(keep)
	last.last = true
	acts := []act{last, fixed(release)}
	if can.Permits > 1 {
		acts = append(acts, crowded(last), crowded(fixed(release)))
	}
	last.read = true
	if can.Read && !downgrades { // readers go first, because a writer may clear what keeps them out
		return append([]act{last, fixed(release)}, acts...)
	}
	return acts
}

// long returns a program that begins with the acts, and then works for one tick more than it renews.
func long(renewals int, first ...act) []act {
	return slices.Concat(first, slices.Repeat([]act{work, fixed(extend)}, renewals), []act{work, fixed(release)})
}

func calm(a act) act {
	a.fixed, a.calm = true, true
	return a
}

func patient(a act) act {
	a.patient = true
	return a
}

func crowded(a act) act {
	a.crowded = true
	return a
}

func fixed(a act) act {
	a.fixed = true
	return a
}

// situation has a program for each host. It says what the hosts want, and nothing about faults.
type situation struct {
	name     string
	programs [][]act
}

// Contention is the situation that every lock has.
const Contention = "contention"

// knownSituations keeps the results of situations, because every schedule of a search asks for the same.
var knownSituations sync.Map

// situations returns the situations for a lock. The caller must not change them.
func situations(can history.Abilities, hosts int) []situation {
	type key struct {
		can   history.Abilities
		hosts int
	}
	all, ok := knownSituations.Load(key{can, hosts})
	if !ok {
		all, _ = knownSituations.LoadOrStore(key{can, hosts}, newSituations(can, hosts))
	}
	return all.([]situation)
}

// newSituations builds the situations for a lock. In each, more hosts want the lock than may have it.
func newSituations(can history.Abilities, hosts int) []situation {
	permits := max(can.Permits, 1)
	rivals := max(permits, hosts-1)
	times := func(n int, program ...act) [][]act { return slices.Repeat([][]act{program}, n) }
	share := act{do: history.Acquire, read: true, wait: can.Wait}
	briefRival := times(1, act{do: history.Acquire, fixed: true, brief: true}, fixed(release))
	var all []situation
	add := func(offered bool, name string, programs ...[][]act) {
		if offered {
			all = append(all, situation{name, slices.Concat(programs...)})
		}
	}
	add(true, Contention, times(1, acquire, extend, release), times(rivals, acquire, release))
	add(true, "long-work", times(1, fixed(acquire), work, extend, work, fixed(release)), times(permits-1, long(2, keep)...), times(1, fixed(acquire), fixed(release)))
	add(true, "many-renewals", times(permits, long(3, keep)...), times(1, keep, fixed(release)))
	add(true, "brief-rival", times(1, fixed(acquire), extend, fixed(release)), times(permits-1, long(2, keep)...), briefRival)
	add(can.Read, "brief-writer", times(1, fixed(read), extend, fixed(release)), briefRival)
	add(true, "dead-holder", times(1, fixed(acquire), die), times(permits+1, work, work, acquire, fixed(release)))
	add(can.Wait, "waiter", times(permits, fixed(acquire), release, patient(keep), fixed(release)), times(1, await, fixed(release), calm(await), fixed(release)))
	add(can.Wait, "long-wait", times(permits, fixed(acquire), work, fixed(extend), work, fixed(release)), times(1, await, fixed(release)), times(1, fixed(await), fixed(release)))
	add(can.Wait, "after-wait", times(permits, keep, fixed(release)), times(1, long(2, calm(await))...), times(1, work, keep, fixed(release)))
	add(can.Wait, "timeout", times(permits, keep, work, fixed(release)),
		times(1, act{do: history.Acquire, wait: true, hurry: true, calm: true}, fixed(release), calm(await), fixed(release)),
		times(1, work, keep, fixed(release)))
	add(can.Reentry, "reentry", times(1, fixed(acquire), reenter, leave, release), times(permits, fixed(acquire), fixed(release)))
	add(can.Reentry, "late-reentry", times(1, fixed(acquire), work, fixed(reenter), work, fixed(leave), fixed(release)), times(permits, fixed(acquire), fixed(release)))
	add(can.Reentry, "after-reentry", times(1, long(2, keep, fixed(reenter), fixed(leave))...), times(permits-1, long(2, keep)...), times(1, keep, fixed(release)))
	add(can.Read, "readers", times(1, fixed(read), extend, release), times(1, read, release), times(1, acquire, fixed(release)))
	add(can.Read, "reader-first", times(1, read, extend, fixed(release)), times(1, fixed(acquire), fixed(release)))
	add(can.Read, "writer-first", times(1, acquire, extend, release), times(1, share, fixed(release)))
	add(can.Read && can.Wait, "waiting-writer", times(1, fixed(read), release), times(1, await, fixed(release)))
	add(can.Read && can.Reentry, "reader-reentry", times(1, long(1, calm(read), fixed(reenter), fixed(leave))...), times(1, calm(read), fixed(release)), times(1, keep, fixed(release)))
	add(can.Read, "two-readers", times(1, keep, fixed(release), work, work, work), times(2, long(2, calm(share))...))
	add(can.Read, "long-read", times(1, long(1, fixed(read), work, extend)...), times(1, keep, fixed(release)))
	add(can.Read, "late-reader", times(1, fixed(read), work, work, fixed(release)), times(1, work, fixed(read), work, fixed(release)), times(1, fixed(acquire), fixed(release)))
	add(permits > 1, "late-holder", times(1, keep, work, work, fixed(release)), times(1, work, keep, work, fixed(release)), times(permits-1, work, work, keep, fixed(release)))
	add(can.TTL, "short-lease", times(1, act{do: history.Acquire, read: can.Read, fixed: true}, work, fixed(release)),
		times(1, act{do: history.Acquire, read: can.Read, short: true, fixed: true}, die), times(permits, fixed(acquire), work, fixed(release)))
	return slices.Concat(all, silences(can), mixed(can))
}
