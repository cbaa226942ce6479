// Package draws draws random times for the events of a simulation, so that no two events happen at
// the same instant.
package draws

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// Stream is a stream of random times. It depends only on the seed and on its names, so draws for
// one link do not affect the draws for another link.
//
// Events at the same instant in a bubble have no order. So each stream has its own slot: one
// nanosecond in every Span nanoseconds. A stream draws only instants in its slot, so the timers of
// two streams never fire at the same instant.
type Stream struct {
	Slot int64 // does not change

	mu    sync.Mutex
	pcg   rand.PCG
	rng   *rand.Rand // draws from pcg
	given []int64    // drawn instants that are still in the future, in nanoseconds since 1970
	open  *batch     // the latest batch
}

// Span is the number of slots. Each slot is one nanosecond long, and comes again after Span
// nanoseconds.
const Span = 4096

// New returns a stream. Streams with different names draw different times.
func New(seed, slot int64, names ...string) *Stream {
	h := fnv.New64a()
	for _, n := range names {
		_, _ = h.Write([]byte(n)) // a hash never returns an error
		_, _ = h.Write([]byte{0})
	}
	d := &Stream{Slot: slot % Span}
	d.pcg.Seed(uint64(seed), h.Sum64())
	d.rng = rand.New(&d.pcg)
	return d
}

// Number draws a number from 0 up to, but not including, n.
func (d *Stream) Number(n time.Duration) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.pick(n)
}

func (d *Stream) pick(n time.Duration) time.Duration {
	return time.Duration(d.rng.Int64N(max(int64(n), 1)))
}

// Between draws a waiting time from low to high, and extends it so that it ends in the slot.
func (d *Stream) Between(low, high time.Duration) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.place(low + d.pick(high-low))
}

// Align extends a waiting time so that it ends in the slot, at an instant that this stream has not
// used yet.
func (d *Stream) Align(wait time.Duration) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.place(wait)
}

// InSlot returns the first instant of the slot from t on. Both are in nanoseconds since 1970. Unlike Align, it does
// not keep two events of the stream apart.
func (d *Stream) InSlot(t int64) int64 { return t + (d.Slot-t%Span+Span)%Span }

// Mark is a position in the numbers of a stream.
type Mark struct{ pcg rand.PCG }

// Mark returns the current position.
func (d *Stream) Mark() Mark {
	d.mu.Lock()
	defer d.mu.Unlock()
	return Mark{d.pcg}
}

// Rewind makes the stream draw the numbers since a mark again.
func (d *Stream) Rewind(to Mark) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pcg = to.pcg
}

func (d *Stream) place(wait time.Duration) time.Duration {
	now := time.Now().UnixNano()
	end := d.InSlot(now + int64(wait))
	past, _ := slices.BinarySearch(d.given, now)
	d.given = slices.Delete(d.given, 0, past)
	i, _ := slices.BinarySearch(d.given, end)
	for ; i < len(d.given) && d.given[i] == end; i++ { // all instants of a stream are a multiple of Span apart
		end += Span
	}
	d.given = slices.Insert(d.given, i, end)
	return time.Duration(end - now)
}

// Uint64 draws any number.
func (d *Stream) Uint64() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.rng.Uint64()
}
