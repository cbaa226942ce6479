package facts

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSpansFindWhatALoopFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var s spans[int]
		var want []int
		from, to, start := r.Int64N(60), r.Int64N(60), int64(0)
		for i := range r.IntN(20) {
			start += r.Int64N(5)
			end := start + r.Int64N(1<<r.IntN(6))
			s.add(i, start, end)
			if end > from && start < to {
				want = slices.Insert(want, 0, i)
			}
		}
		if got := slices.Collect(s.meeting(from, to)); !slices.Equal(got, want) {
			t.Fatalf("%v between %d and %d: got %v, want %v", s.all, from, to, got, want)
		}
	}
}
