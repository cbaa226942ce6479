package counter

import (
	"go/build"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"lockchaos/internal/history"
)

func TestSharesNoCodeWithTheOtherChecker(t *testing.T) {
	p, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range p.Imports {
		if strings.HasPrefix(path, "lockchaos/") && path != "lockchaos/internal/history" {
			t.Errorf("the package imports %s", path)
		}
	}
}

// script writes a history without a ledger.
type script struct {
	history.History
}

func (s *script) add(e history.Event) history.Event {
	e.Seq = int64(len(s.Events)) + 1
	s.Events = append(s.Events, e)
	return e
}

func (s *script) call(worker string, do history.Do, value int64) history.Event {
	return s.add(history.Event{Kind: history.Call, Host: worker, Do: do, Op: int64(len(s.Events)) + 1, Value: value})
}

func (s *script) reply(call history.Event, value int64) {
	s.add(history.Event{Kind: history.Return, Host: call.Host, Do: call.Do, Op: call.Op, Result: history.OK, Value: value})
}

func (s *script) read(worker string, value int64) { s.reply(s.call(worker, history.Read, 0), value) }
func (s *script) write(worker string, value int64) {
	s.reply(s.call(worker, history.Write, value), value)
}

func legal(c Counter, size int) bool {
	for ch := range c.Chunks(size) {
		if !porcupine.CheckOperations(ch.Problem()) {
			return false
		}
	}
	return true
}

// Chunks and filled gaps are short cuts. Porcupine must give the same answer without them, when it tries each subset
// of the writes without a reply.
func TestShortCutsChangeNoAnswer(t *testing.T) {
	seen := map[bool]int{}
	for seed := range uint64(5000) {
		rnd := rand.New(rand.NewPCG(1, seed))
		h, ops := randomWrites(rnd)
		want := porcupine.CheckOperations(plainModel(h.Header.Guard == atomicGuard), ops)
		if got := legal(Read(h)[""], 1+rnd.IntN(3)); got != want {
			t.Fatalf("seed %d: legal is %t for %+v", seed, got, ops)
		}
		seen[want]++
	}
	if min(seen[true], seen[false]) < 500 {
		t.Errorf("the cases are one-sided: %v", seen)
	}
}

// randomWrites returns overlapping writes with nearly rising values. The input of an operation is its value, and
// the output says whether it has a reply.
func randomWrites(rnd *rand.Rand) (*history.History, []porcupine.Operation) {
	s := &script{}
	if rnd.IntN(2) == 0 {
		s.Header.Guard = atomicGuard
	}
	values := []int64{1, 2, 3, 4, 5, 6, 1 + rnd.Int64N(7)}
	for range rnd.IntN(3) {
		i, k := rnd.IntN(len(values)), rnd.IntN(len(values))
		values[i], values[k] = values[k], values[i]
	}
	var ops []porcupine.Operation
	var open []history.Event
	for len(values)+len(open) > 0 {
		if len(values) > 0 && (len(open) == 0 || rnd.IntN(2) == 0) {
			open = append(open, s.call("w1", history.Write, values[0]))
			values = values[1:]
			continue
		}
		i := rnd.IntN(len(open))
		op := porcupine.Operation{Input: open[i].Value, Output: false, Call: open[i].Seq, Return: 1000}
		if rnd.IntN(3) > 0 {
			s.reply(open[i], open[i].Value)
			op.Output, op.Return = true, int64(len(s.Events))
		}
		ops = append(ops, op)
		open = slices.Delete(open, i, i+1)
	}
	return &s.History, ops
}

func plainModel(atomic bool) porcupine.Model {
	m := porcupine.NondeterministicModel{
		Init: func() []any { return []any{int64(0)} },
		Step: func(state, value, answered any) (next []any) {
			if answered == false {
				next = append(next, state)
			}
			if value == state.(int64)+1 || atomic && answered == false {
				next = append(next, state.(int64)+1)
			}
			return next
		},
	}
	return m.ToModel()
}

// withPauses returns a legal history of n increments. Ten of them wait for their reply until the end.
func withPauses(n int64) *history.History {
	s := &script{}
	var paused []history.Event
	for value := range n {
		s.read("w1", value)
		if value%(n/10) == 0 {
			paused = append(paused, s.call("w1", history.Write, value+1))
			continue
		}
		s.write("w1", value+1)
	}
	for _, call := range paused {
		s.reply(call, call.Value)
	}
	return &s.History
}

func TestPausedIncrementsLeaveChunksSmall(t *testing.T) {
	c := Read(withPauses(5000))[""]
	for ch := range c.Chunks(100) {
		if _, ops := ch.Problem(); len(ops) > 101 {
			t.Fatalf("a chunk has %d operations", len(ops))
		}
	}
	if len(c) != 5000 || !legal(c, 100) {
		t.Errorf("the %d increments are illegal", len(c))
	}
}

// BenchmarkCounter1M reads and checks a million operations: half are reads, and half are writes.
func BenchmarkCounter1M(b *testing.B) {
	h := withPauses(500_000)
	for b.Loop() {
		if !legal(Read(h)[""], 500) {
			b.Fatal("illegal")
		}
	}
}
