package oracle

import (
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"lockchaos/checker/facts"
)

// HolderCall is one operation that Porcupine got for a holder: it locks, or it unlocks.
type HolderCall struct {
	Worker string
	Locks  bool
	// To is the position of its end in the history, and At is that time.
	To int64
	At time.Duration
	// Step is its place in the longest legal order that Porcupine found, from 1. It is 0 if that order lacks it.
	Step int
}

// Clash lets Porcupine check only the holders that overlap a rival's grant. The property is PropertyMutex if their
// leases overlap, and otherwise PropertyWork. Clash returns no calls unless Porcupine finds them illegal.
func Clash(r *facts.Run, l *facts.Lock, rival *facts.Grant) (calls []HolderCall, property string) {
	for _, x := range []struct {
		property  string
		intervals []facts.Interval
	}{{PropertyMutex, l.Promises}, {PropertyWork, r.Working(l)}} {
		holders := r.Admits(x.intervals)
		for s, open := range holders.Excess {
			if s.Grant == rival.Index {
				return illegalCalls(r, holders.N, append(slices.Clone(open), s)), x.property
			}
		}
	}
	return nil, ""
}

func illegalCalls(r *facts.Run, permits int, holds []*facts.Interval) (calls []HolderCall) {
	ops := holderOperations(holds, 0)
	answer, info := porcupine.CheckOperationsVerbose(holdersModel(permits), ops, Limits{}.withDefaults().PorcupineLimit)
	if answer != porcupine.Illegal {
		return nil
	}
	var longest []int
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) || len(order) == len(longest) && slices.Compare(order, longest) < 0 {
			longest = order
		}
	}
	for i, op := range ops {
		hold := op.Input.(*facts.Interval)
		call := HolderCall{Worker: r.Grants[hold.Grant].Host, Locks: op.Output == locking, To: op.Return, At: hold.EndT, Step: 1 + slices.Index(longest, i)}
		if call.Locks {
			call.At = hold.StartT
		}
		calls = append(calls, call)
	}
	return calls
}
