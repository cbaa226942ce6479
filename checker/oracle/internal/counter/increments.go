// Package counter is Porcupine's model of the workload counter. It judges the values that the workers saw, and
// shares no code with the other checker, which judges the ledger of the server.
package counter

import (
	"cmp"
	"slices"

	"lockchaos/internal/history"
)

// Workload is the name of the workload that this package models.
const Workload = "counter"

// atomicGuard is the guard whose server computes the new value. The read of the worker does not matter then.
const atomicGuard = "atomic"

// Increment is one write that took effect, together with the read on which it is based.
type Increment struct {
	Write *history.Event // the call of the write
	First *history.Event // the call of the read, or Write if the write is blind
	// Last is the reply to the write. Without one, it is the last event: the write may have arrived at any time.
	Last *history.Event

	Read, Wrote int64
	// Blind is set if the write has no read of its own, as the second write of a hold. Read is then Wrote less one.
	Blind      bool
	Unanswered bool
}

// Counter lists the increments under one lock, in the order of the values that they wrote.
type Counter []*Increment

// Read returns the counter of each lock, by the name of the lock.
func Read(h *history.History) map[string]Counter {
	r := &reader{
		h: h, calls: map[int64]*history.Event{}, locks: map[int64]string{}, reads: map[hold]read{},
		unanswered: map[int64]*Increment{}, counters: map[string]Counter{},
	}
	for i := range h.Events {
		switch e := &h.Events[i]; e.Kind {
		case history.Call:
			r.addCall(e)
		case history.Return:
			r.addReply(e)
		}
	}
	undecided := r.settle()
	for lock, c := range r.counters {
		c.sort()
		r.counters[lock] = c.fillGaps(undecided[lock], r.atomic())
	}
	return r.counters
}

func (c Counter) sort() {
	slices.SortFunc(c, func(a, b *Increment) int {
		return cmp.Or(cmp.Compare(a.Wrote, b.Wrote), cmp.Compare(a.Last.Seq, b.Last.Seq), cmp.Compare(a.Write.Seq, b.Write.Seq))
	})
}

// reader pairs the reads and writes of a history.
type reader struct {
	h          *history.History
	calls      map[int64]*history.Event // by operation, until its return
	locks      map[int64]string         // by grant
	reads      map[hold]read            // until a write uses it
	unanswered map[int64]*Increment     // by operation
	counters   map[string]Counter       // by lock
}

// hold is one grant of a worker.
type hold struct {
	worker string
	grant  int64
}

func holdOf(call *history.Event) hold { return hold{call.Host, call.Grant} }

type read struct {
	call  *history.Event
	value int64
}

func (r *reader) atomic() bool { return r.h.Header.Guard == atomicGuard }

func (r *reader) addCall(call *history.Event) {
	r.calls[call.Op] = call
	if call.Do != history.Write {
		return
	}
	in := &Increment{Write: call, First: call, Blind: true}
	if seen, ok := r.reads[holdOf(call)]; ok && !r.atomic() {
		in = &Increment{Write: call, First: seen.call, Read: seen.value}
	}
	delete(r.reads, holdOf(call))
	r.unanswered[call.Op] = in
}

func (r *reader) addReply(reply *history.Event) {
	call := r.calls[reply.Op]
	delete(r.calls, reply.Op)
	if call == nil || reply.Result == history.Unknown {
		return
	}
	in := r.unanswered[reply.Op]
	delete(r.unanswered, reply.Op)
	if reply.Result != history.OK {
		return
	}
	switch call.Do {
	case history.Acquire:
		r.locks[call.Op] = call.Lock
	case history.Read:
		r.reads[holdOf(call)] = read{call, reply.Value}
	case history.Write:
		in.Last = reply
		in.setWrote(reply.Value)
		r.count(in)
	}
}

func (in *Increment) setWrote(value int64) {
	in.Wrote = value
	if in.Blind {
		in.Read = value - 1
	}
}

// count adds an increment to the counter of its lock.
func (r *reader) count(in *Increment) {
	lock := r.lockOf(in)
	r.counters[lock] = append(r.counters[lock], in)
}

func (r *reader) lockOf(in *Increment) string {
	if lock, granted := r.locks[in.Write.Grant]; granted {
		return lock
	}
	return in.Write.Lock
}
