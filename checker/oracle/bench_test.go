package oracle

import (
	"runtime"
	"testing"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/workloads/counter"
)

// million is the number of operations in each benchmark.
const million = 1_000_000

// bigLock returns a lock with n/2 grants. Each grant has an acquire, a release, a token and an
// increment. Ten hosts always wait for the lock.
func bigLock(n int) *facts.Run {
	rules := counter.Workload()
	l := &facts.Lock{Name: "lock", Resource: &facts.Resource{Rules: &rules}}
	r := &facts.Run{History: &history.History{}, Locks: []*facts.Lock{l}}
	for i := range n / 2 {
		p := int64(20 * (i + 10))
		t := time.Duration(p) * time.Microsecond
		s := facts.Interval{Call: p - 150, Start: p, End: p + 15, StartT: t, EndT: t + 15, Grant: i}
		l.Promises = append(l.Promises, s)
		w := &facts.Op{Call: &history.Event{Seq: (p + 2) / 2}, Ret: &history.Event{Seq: (p + 10) / 2, Result: history.OK}}
		l.Resource.Accepted = append(l.Resource.Accepted, &facts.Entry{Op: w, Event: &history.Event{Before: int64(i), Value: int64(i) + 1}})
	}
	l.Beliefs = l.Promises
	return r
}

func tokensOf(l *facts.Lock) []step {
	steps := make([]step, len(l.Promises))
	for i, s := range l.Promises {
		steps[i] = step{call: s.Call, ret: s.Start, key: int64(i) + 1}
	}
	return steps
}

// peak samples the heap while f runs. It returns the maximum growth in MB.
func peak(f func()) float64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	before, top := m.HeapAlloc, m.HeapAlloc
	stop, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				return
			case <-tick.C:
				runtime.ReadMemStats(&m)
				top = max(top, m.HeapAlloc)
			}
		}
	}()
	f()
	close(stop)
	<-done
	runtime.ReadMemStats(&m)
	return float64(max(top, m.HeapAlloc)-before) / 1e6
}

// BenchmarkSweep1M makes and sweeps a history of a million operations, for all
// four properties.
func BenchmarkSweep1M(b *testing.B) {
	for b.Loop() {
		mb := peak(func() {
			l := bigLock(million).Locks[0]
			b.StartTimer()
			ok := facts.Exclusive(l.Promises).Legal() && facts.Exclusive(l.Beliefs).Legal() && ordered(tokensOf(l)) && l.Resource.Legal()
			pairs, more := facts.Overlapping(l.Promises, 100)
			if !ok || len(pairs)+more > 0 {
				b.Fatal("illegal")
			}
		})
		b.ReportMetric(mb, "peak-MB")
	}
}

// BenchmarkPorcupine1M checks the same operations with Porcupine, in chunks, for mutual exclusion,
// tokens and the counter.
func BenchmarkPorcupine1M(b *testing.B) {
	l := bigLock(million).Locks[0]
	c := &consultation{o: Limits{}.withDefaults(), deadline: time.Now().Add(time.Hour)}
	tokens := tokensOf(l)
	for b.Loop() {
		mb := peak(func() {
			n := 0
			for _, chunks := range []func(func(chunk) bool){
				holderChunks(facts.Exclusive(l.Promises), c.o.ChunkOps),
				stepChunks(tokens, c.o.ChunkOps, 1<<62),
				chunks(l.Resource, c.o.ChunkOps),
			} {
				for ch := range chunks {
					n++
					if a := c.check(ch); a != AnswerOK {
						b.Fatal(a)
					}
				}
			}
			b.ReportMetric(float64(n), "chunks")
		})
		b.ReportMetric(mb, "peak-MB")
	}
}
