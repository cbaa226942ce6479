package oracle

import (
	"math/rand/v2"
	"testing"
	"time"

	"lockchaos/checker/facts"
)

// For each N, both oracles agree with a count at every position. The limit of a chunk is low, so a
// legal history must also be cut if it always has a holder.
func TestHolders(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 3000 {
		h, want := facts.Holders{N: 1 + rng.IntN(3)}, AnswerOK
		count := map[int64]int{}
		for start := int64(10); start < 50; start += 2 + rng.Int64N(3) {
			s := facts.Interval{Call: start - rng.Int64N(10), Start: start, End: start + 1 + rng.Int64N(3*int64(h.N))}
			h.Intervals = append(h.Intervals, s)
			for p := s.Start; p < s.End; p++ {
				if count[p]++; count[p] > h.N {
					want = AnswerIllegal
				}
			}
		}
		r := &facts.Run{Locks: []*facts.Lock{{Resource: &facts.Resource{Slots: h}}}}
		c := consultation{r: r, o: Limits{ChunkOps: 1 + rng.IntN(6), MaxChunkOps: 12}, deadline: time.Now().Add(time.Hour)}
		if got := c.judge(PropertyResource); got.Sweep != want || got.Porcupine != want {
			t.Fatalf("%+v, want %s for %v", got, want, h)
		}
	}
}

// Both oracles agree with a comparison of all pairs: only readers may overlap.
func TestReadersAndWriters(t *testing.T) {
	rng, seen := rand.New(rand.NewPCG(2, 2)), map[string]int{}
	for range 1000 {
		l, want := &facts.Lock{}, AnswerOK
		for start := int64(10); start < 35; start += 2 + rng.Int64N(3) {
			s := facts.Interval{Call: start - rng.Int64N(10), Start: start, End: start + 1 + rng.Int64N(5), Shared: rng.IntN(4) > 0}
			for _, o := range l.Promises {
				if o.End > s.Start && !(o.Shared && s.Shared) {
					want = AnswerIllegal
				}
			}
			l.Promises = append(l.Promises, s)
		}
		c := consultation{r: &facts.Run{Locks: []*facts.Lock{l}}, o: Limits{ChunkOps: 1 + rng.IntN(6), MaxChunkOps: 100}, deadline: time.Now().Add(time.Hour)}
		if got := c.judge(PropertyMutex); got.Sweep != want || got.Porcupine != want {
			t.Fatalf("%+v, want %s for %v", got, want, l.Promises)
		}
		seen[want]++
	}
	if min(seen[AnswerOK], seen[AnswerIllegal]) < 100 {
		t.Errorf("the cases are one-sided: %v", seen)
	}
}
