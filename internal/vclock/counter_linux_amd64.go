package vclock

import (
	"math"
	"sync"
	"time"
)

// The time stamp counter follows the virtual time. It keeps its real rate, because a program may take that rate from
// the name of the processor instead of measuring it.

func realCounter() uint64

// counterRate returns the ticks in a microsecond.
var counterRate = sync.OnceValue(func() uint64 {
	first, began := sampleCounter()
	time.Sleep(10 * time.Millisecond)
	last, ended := sampleCounter()
	return uint64(math.Round(float64(last-first) * float64(time.Microsecond) / float64(ended.Sub(began))))
})

// sampleCounter reads the counter and the time together. It takes the quickest of some tries, which nothing has interrupted.
func sampleCounter() (ticks uint64, at time.Time) {
	quickest := uint64(math.MaxUint64)
	for range 20 {
		before := realCounter()
		now := time.Now()
		if took := realCounter() - before; took < quickest {
			quickest = took
			ticks, at = before, now
		}
	}
	return ticks, at
}

// answerCounter handles a fault that the instruction rdtsc or rdtscp has caused, and reports whether it was one.
func (tr *tracer) answerCounter(t *thread) bool {
	c, _ := t.registers()
	switch code := string(t.read(c.Rip, 3)); {
	case code[:2] == "\x0f\x31":
		c.Rip += 2
	case code == "\x0f\x01\xf9":
		c.Rip += 3
		c.Rcx = 0
	default:
		return false
	}
	micros, nanos := uint64(tr.now/time.Microsecond), uint64(tr.now%time.Microsecond)
	ticks := micros*tr.counterRate + nanos*tr.counterRate/1000
	c.Rax, c.Rdx = ticks&math.MaxUint32, ticks>>32
	t.setRegisters(c)
	return true
}
