package stepping

import "lockchaos/internal/history"

// act is one step in the program of a host. calls.go has its notation.
type act struct {
	do    history.Do
	read  bool // the acquire shares the lock with other readers
	wait  bool // the acquire waits
	hurry bool // the wait ends within the tick, and only the commands that end it have deviations
	short bool // the acquire asks for a quarter of the TTL
	brief bool // the host keeps its turn after the act

	timed      bool // the wait ends after one TTL
	endless    bool // the wait has no limit
	downgrades bool // the leave releases the write lock, and keeps the read lock that was taken inside it
	patient    bool // the acquire begins only when no host waits, because its release would wake a forgotten waiter

	hit      bool // any deviation can hit the act
	renewals bool // any deviation can hit the background of its grant
	only     Kind // this deviation can hit both

	last    bool // the acquire shows that the lock works after all deviations
	crowded bool // the act belongs to the crowd of a semaphore
}

var (
	acquire = act{do: history.Acquire}
	extend  = act{do: history.Extend}
	reenter = act{do: history.Reenter}
	leave   = act{do: history.Leave}
	release = act{do: history.Release}
	work    = act{do: "work"} // lasts one tick
	die     = act{do: "die"}
	end     = act{do: "end"} // the program ends in an orderly way, but without a release
)

// fixed reports whether no deviation hits the act.
func (a act) fixed() bool { return !a.hit && a.only == "" }

// calm reports whether no deviation hits the background of its grant.
func (a act) calm() bool { return !a.renewals && a.only == "" }

// epilogue ends the program of every host. It has no reader if a host downgrades: the history shows that host as
// a writer, so all its rivals must be writers.
func epilogue(can history.Abilities, downgrades bool) []act {
	last := act{do: history.Acquire, patient: true, last: true}
	acts := []act{last, release}
	if can.Permits > 1 {
		acts = append(acts, crowded(last), crowded(release))
	}
	last.read = true
	if can.Read && !downgrades { // readers go first, because a writer may clear what keeps them out
		return append([]act{last, release}, acts...)
	}
	return acts
}

func crowded(a act) act {
	a.crowded = true
	return a
}
