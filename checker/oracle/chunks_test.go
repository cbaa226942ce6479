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

// Up to 50 hosts wait at once. Porcupine decides, and agrees with the sweep, also about the first part of a chunk.
func TestTokensOfManyWaiters(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 3))
	answers := map[string]int{}
	for range 200 {
		steps := make([]step, 200)
		for i := range steps {
			ret := int64(1000 + 10*i)
			steps[i] = step{call: ret - 1 - rng.Int64N(500), ret: ret, key: int64(i)}
		}
		a := rng.IntN(150)
		b := a + rng.IntN(50)
		steps[a].key, steps[b].key = steps[b].key, steps[a].key
		for ch := range stepChunks(steps, len(steps), 1<<40) {
			n := 1 + rng.IntN(len(steps))
			want := map[bool]string{true: AnswerOK, false: AnswerIllegal}[ordered(steps[:n])]
			c := consultation{o: Limits{}.withDefaults(), deadline: time.Now().Add(time.Minute)}
			if got := c.check(ch.with(ch.ops[:n])); got != want {
				t.Fatalf("%s, want %s for the first %d steps with %d and %d swapped", got, want, n, a, b)
			}
			answers[want]++
		}
	}
	if answers[AnswerOK] < 20 || answers[AnswerIllegal] < 20 {
		t.Errorf("too few of one answer: %v", answers)
	}
}
