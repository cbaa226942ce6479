package oracle

import (
	"iter"
	"math"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// chunk is a part of a history that can be checked by itself.
type chunk struct {
	model porcupine.Model
	ops   []porcupine.Operation
	// partDecides is set if one illegal part makes the whole chunk illegal.
	partDecides bool
	openOps     int // number of operations without a known end
	// modelOf is set if the model depends on the operations.
	modelOf func([]porcupine.Operation) porcupine.Model
}

// with returns the chunk with other operations.
func (ch chunk) with(ops []porcupine.Operation) chunk {
	ch.ops = ops
	if ch.modelOf != nil {
		ch.model = ch.modelOf(ops)
	}
	return ch
}

// holderChunks cuts the intervals into chunks of at least size operations. It cuts before an interval
// that starts while fewer than N others are open. The next chunk repeats these open intervals.
//
// Calls are moved to the last end before the cut. This changes no result, because a legal order stays
// legal if a holder locks later.
func holderChunks(h facts.Holders, size int) iter.Seq[chunk] {
	return func(yield func(chunk) bool) {
		var part, open []*facts.Interval // open is sorted by end
		var floor, end int64
		cut := func() bool {
			return yield(chunk{model: holdersModel(h.N), ops: holderOperations(part, floor), partDecides: true})
		}
		for i := range h.Intervals {
			s := &h.Intervals[i]
			for len(open) > 0 && open[0].End <= s.Start {
				end, open = open[0].End, open[1:]
			}
			if 2*len(part) >= size && len(open) < h.N {
				if !cut() {
					return
				}
				part, floor = append(part[:0], open...), end
			}
			at := sort.Search(len(open), func(k int) bool { return open[k].End > s.End })
			part, open = append(part, s), slices.Insert(open, at, s)
		}
		if len(part) > 0 {
			cut()
		}
	}
}

// stepChunks cuts steps, sorted by return, into chunks of at least size. It cuts where all
// steps above must come before all steps below: either all above had returned before any
// below was called, or every key above is smaller than every key below. No call needs to be
// moved, because a step below can only return after the cut. The next chunk needs only the
// greatest key above the cut.
func stepChunks(steps []step, size int, last int64) iter.Seq[chunk] {
	firstCall, firstKey := suffixMinima(steps)
	return func(yield func(chunk) bool) {
		from, init := 0, int64(math.MinInt64)
		lastRet, lastKey := int64(0), int64(math.MinInt64)
		cut := func(to int) chunk {
			floor := init
			modelOf := func(ops []porcupine.Operation) porcupine.Model { return orderModel(floor, ops) }
			c := chunk{modelOf: modelOf, partDecides: true}.with(orderOperations(steps[from:to]))
			for i := from; i < to; i++ {
				if steps[i].ret >= last {
					c.openOps++
				}
			}
			return c
		}
		for i := range steps {
			if i-from >= size && i > from && (lastRet < firstCall[i] || lastKey < firstKey[i]) {
				if !yield(cut(i)) {
					return
				}
				from, init = i, lastKey
			}
			lastRet, lastKey = max(lastRet, steps[i].ret), max(lastKey, steps[i].key)
		}
		if from < len(steps) {
			yield(cut(len(steps)))
		}
	}
}

// suffixMinima returns for each i the smallest call and the smallest key in steps[i:].
func suffixMinima(steps []step) (call, key []int64) {
	call, key = make([]int64, len(steps)), make([]int64, len(steps))
	c, k := int64(math.MaxInt64), int64(math.MaxInt64)
	for i := len(steps) - 1; i >= 0; i-- {
		c, k = min(c, steps[i].call), min(k, steps[i].key)
		call[i], key[i] = c, k
	}
	return call, key
}

// chunks cuts the accepted writes where all writes above the cut had returned before any
// below was called. The next chunk needs only the value that the last write above left.
// The chunks of the slots follow those of the writes.
func chunks(x *facts.Resource, size int) iter.Seq[chunk] {
	firstCall := make([]int64, len(x.Accepted)+1) // the earliest call among this write and all below it
	firstCall[len(x.Accepted)] = math.MaxInt64
	for i, e := range slices.Backward(x.Accepted) {
		firstCall[i] = min(firstCall[i+1], facts.Pos(e.Op.Call))
	}
	return func(yield func(chunk) bool) {
		c, init, lastRet := chunk{}, int64(0), int64(0)
		for i, e := range x.Accepted {
			ret := e.Before
			if e.Op.Result() != history.Unknown {
				ret = facts.Pos(e.Op.Ret)
			}
			c.ops = append(c.ops, porcupine.Operation{Input: e, Call: facts.Pos(e.Op.Call), Return: ret})
			lastRet = max(lastRet, ret)
			if len(c.ops) < size && i+1 < len(x.Accepted) || lastRet >= firstCall[i+1] {
				continue
			}
			c.model = model(x, init)
			if !yield(c) {
				return
			}
			c, init = chunk{}, e.Event.Value
		}
		holderChunks(x.Slots, size)(yield)
	}
}
