package stepping

import (
	"maps"
	"math/rand/v2"
	"testing"
)

// Every subset equals exactly one of those that subsets returns, after a renaming of equal nodes.
func TestSubsetsAgainstAll(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		of, marks := NodeSet(rng.IntN(32)), []NodeSet{NodeSet(rng.IntN(32)), NodeSet(rng.IntN(32))}
		profile := func(s NodeSet) (sizes [4]int) {
			for node := range MaxNodes {
				sizes[marks[0]>>node&1*2+marks[1]>>node&1] += int(s >> node & 1)
			}
			return sizes
		}
		got, want := map[[4]int]int{}, map[[4]int]int{}
		for _, s := range of.subsets(marks) {
			got[profile(s)]++
		}
		for s := of; s > 0; s = (s - 1) & of {
			want[profile(s)] = 1
		}
		if !maps.Equal(got, want) {
			t.Fatalf("subsets of %05b with marks %05b: %v, want %v", uint8(of), marks, got, want)
		}
	}
}
