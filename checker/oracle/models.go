package oracle

import (
	"fmt"
	"slices"

	"lockchaos/checker/facts"

	"github.com/anishathalye/porcupine"
)

// The models use pointers for inputs and most states to avoid copies.

// locking and unlocking are the outputs of the operations of a holder. Each is the change of the
// number of holders.
const (
	locking   = 1
	unlocking = -1
)

// holdersModel returns the model of "at most n holders, or any number of readers". Its state is the
// number of holders, or minus the number of readers. It needs no owners, because each interval unlocks
// only after its lock has returned.
func holdersModel(n int) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			holders, change := state.(int), output.(int)
			if input.(*facts.Interval).Shared {
				return holders <= 0, holders - change
			}
			return holders >= 0 && holders+change <= n, holders + change
		},
	}
}

// holderOperations returns two operations for each interval. The first locks between its call and its
// start, but not before floor if possible. The second unlocks exactly at its end.
func holderOperations(intervals []*facts.Interval, floor int64) []porcupine.Operation {
	ops := make([]porcupine.Operation, 0, 2*len(intervals))
	for _, s := range intervals {
		ops = append(ops,
			porcupine.Operation{Input: s, Output: locking, Call: min(max(s.Call, floor), s.Start), Return: s.Start},
			porcupine.Operation{Input: s, Output: unlocking, Call: s.End, Return: s.End})
	}
	return ops
}

// orderModel returns the model of a value that only increases, as fencing tokens must. Its
// state is the last step taken.
//
// A step must not skip the key of another one in ops, which could never follow then. Without this rule, Porcupine
// tries each subset of the hosts that wait.
func orderModel(init int64, ops []porcupine.Operation) porcupine.Model {
	first := &step{key: init}
	keys := make([]int64, len(ops))
	for i, op := range ops {
		keys[i] = op.Input.(*step).key
	}
	slices.Sort(keys)
	return porcupine.Model{
		Init: func() any { return first },
		Step: func(state, input, _ any) (bool, any) {
			last, next := state.(*step), input.(*step)
			lower, _ := slices.BinarySearch(keys, next.key)
			skips := lower > 0 && keys[lower-1] > last.key
			return next.key > last.key && !skips, next
		},
	}
}

func orderOperations(steps []step) []porcupine.Operation {
	ops := make([]porcupine.Operation, len(steps))
	for i := range steps {
		ops[i] = porcupine.Operation{Input: &steps[i], Call: steps[i].call, Return: steps[i].ret}
	}
	return ops
}

// model returns the state machine of the workload. Its state is the value.
func model(x *facts.Resource, init int64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return init },
		Step: func(state, input, _ any) (bool, any) {
			e := input.(*facts.Entry)
			return x.Keeps(state.(int64), e), e.Event.Value
		},
	}
}

// describe makes the operations and states of a model readable.
func describe(m porcupine.Model, r *facts.Run) porcupine.Model {
	m.DescribeOperation = func(input, output any) string {
		switch in := input.(type) {
		case *facts.Interval:
			g := r.Grants[in.Grant]
			if output == locking {
				return fmt.Sprintf("%s locks (grant %d)", g.Host, g.ID())
			}
			return fmt.Sprintf("%s free (grant %d)", g.Host, g.ID())
		case *step:
			return fmt.Sprintf("%s %s -> %d", in.op.Call.Host, in.op.Call.Do, in.key)
		case *facts.Entry:
			return fmt.Sprintf("%s writes %d over %d", in.Op.Call.Host, in.Event.Value, in.Event.Before)
		}
		return ""
	}
	m.DescribeState = func(state any) string {
		switch s := state.(type) {
		case int:
			if s < 0 {
				return fmt.Sprintf("readers: %d", -s)
			}
			return fmt.Sprintf("holders: %d", s)
		case *step:
			return fmt.Sprint(s.key)
		case int64:
			return fmt.Sprint(s)
		}
		return ""
	}
	return m
}

// step is the grant of a token. It took effect in [call, ret]. Steps must take effect in the
// order of their keys.
type step struct {
	call, ret int64
	key       int64
	op        *facts.Op
}

// tokens returns a step for each grant of the lock that got a token of its own, see
// facts.Grant.Minted.
func tokens(l *facts.Lock) []step {
	var steps []step
	for _, g := range l.Grants {
		if g.Minted() {
			steps = append(steps, step{g.Called(), g.Returned(), g.Token(), g.Acquire})
		}
	}
	return steps
}
