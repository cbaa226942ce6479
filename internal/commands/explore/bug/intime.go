package bug

import (
	"lockchaos/checker"
	"lockchaos/internal/history"
)

// Rule 8: each call ends in time, without a crash or a flood.
func callsEndInTime(x *Failure) []breach {
	switch {
	case x.Runaway:
		return []breach{x.asFound(floodsServer)}
	case x.Hangs():
		return []breach{x.asFound(neverReturns)}
	case x.GaveUpEarly():
		return []breach{x.asFound(endsEarly)}
	case x.is(checker.Overstay):
		return []breach{x.asFound(endsLate)}
	case x.is(checker.Crash):
		return []breach{{fact: crashes, words: x.Words}}
	case x.is(checker.NeedlessError):
		return []breach{{fact: raises, call: string(x.events[x.Events[0]-1].Do), words: x.Words}}
	}
	return nil
}

// Hangs reports whether the finding is a call that did not return.
func (x *Failure) Hangs() bool {
	onlyCall := len(x.Events) == 1 && x.events[x.Events[0]-1].Kind == history.Call
	return x.is(checker.Wedge) && (onlyCall || x.Runaway)
}

// GaveUpEarly reports whether the finding is a wait that ended long before its time.
func (x *Failure) GaveUpEarly() bool { return x.is(checker.Lockout) && x.Count == 1 && x.Lasted == 0 }
