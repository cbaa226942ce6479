package counter

import (
	"iter"

	"github.com/anishathalye/porcupine"
)

// model returns the state machine of a counter that starts at a value. An increment must read the current value,
// and write the next one.
func model(start int64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return start },
		Step: func(state, input, _ any) (bool, any) {
			value, in := state.(int64), input.(*Increment)
			return in.Read == value && in.Wrote == value+1, in.Wrote
		},
	}
}

func operations(c Counter) []porcupine.Operation {
	ops := make([]porcupine.Operation, len(c))
	for i, in := range c {
		ops[i] = porcupine.Operation{Input: in, Call: in.First.Seq, Return: in.Last.Seq}
	}
	return ops
}

// Chunk is a part of a counter that Porcupine can check by itself. The counter is linearizable if and only if each
// chunk is.
type Chunk struct {
	counter    Counter
	from, to   int
	latestCall int64 // of the increments before from
}

// Chunks cuts the counter into chunks of size increments.
//
// It cuts by value, not by time, because a paused increment can span thousands of others. In a legal order, the nth
// increment writes n. So the next chunk needs only the number of the earlier increments, and their latest call.
func (c Counter) Chunks(size int) iter.Seq[Chunk] {
	return Chunk{counter: c, to: len(c)}.split(size)
}

func (ch Chunk) split(size int) iter.Seq[Chunk] {
	return func(yield func(Chunk) bool) {
		latestCall := ch.latestCall
		for from := ch.from; from < ch.to; from += size {
			to := min(from+size, ch.to)
			if !yield(Chunk{ch.counter, from, to, latestCall}) {
				return
			}
			for _, in := range ch.counter[from:to] {
				latestCall = max(latestCall, in.First.Seq)
			}
		}
	}
}

// Problem returns the model and the operations for Porcupine.
//
// It repeats the last increment before the chunk, which stands for all earlier ones: it has their latest call.
func (ch Chunk) Problem() (porcupine.Model, []porcupine.Operation) {
	if ch.from == 0 {
		return model(0), operations(ch.counter[:ch.to])
	}
	ops := operations(ch.counter[ch.from-1 : ch.to])
	ops[0].Call = ch.latestCall
	ops[0].Return = max(ops[0].Return, ch.latestCall)
	return model(int64(ch.from - 1)), ops
}
