package draws

import (
	"slices"
	"time"
)

// batch holds the goroutines that wake at one instant and continue in one slot.
type batch struct {
	opened, first int64 // when the goroutines woke, and when the first continues, as UnixNano
	numbers       []int64
	at            []int64 // the instant at which each member continues, in the order of the numbers
}

// InOrder waits for an instant of the slot. If several goroutines call it at the same instant, they
// continue in the order of their numbers. So it does not matter which goroutine runs first. Their
// numbers must differ.
func (d *Stream) InOrder(number int64) {
	b, wait := d.join(number)
	time.Sleep(wait)
	// All goroutines that woke at this instant have joined, because time advances only when none
	// can run.
	time.Sleep(d.rank(b, number))
}

func (d *Stream) join(number int64) (*batch, time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now().UnixNano()
	if d.open == nil || d.open.opened != now {
		d.open = &batch{opened: now, first: now + int64(d.place(1))}
	}
	d.open.numbers = append(d.open.numbers, number)
	return d.open, time.Duration(d.open.first - now)
}

// rank returns how long a member of a batch waits after the batch's first instant.
func (d *Stream) rank(b *batch, number int64) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if b.at == nil {
		slices.Sort(b.numbers)
		b.at = []int64{b.first}
		for i := range b.numbers[1:] {
			b.at = append(b.at, b.first+int64(d.place(time.Duration(i+1)*Span)))
		}
	}
	return time.Duration(b.at[slices.Index(b.numbers, number)] - b.first)
}
