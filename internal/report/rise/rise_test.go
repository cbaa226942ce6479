package rise

import (
	"math/rand/v2"
	"slices"
	"testing"

	"lockchaos/internal/report/stats"
	"lockchaos/internal/testkit/testtier"
)

// tables have the true rates of all other cells of a comparison.
var tables = map[string][]float64{
	"alone":   nil,
	"default": slices.Concat(slices.Repeat([]float64{1}, 11), slices.Repeat([]float64{0}, 7), []float64{0.1, 0.1, 0.9, 0.9}),
	"rare":    slices.Repeat([]float64{0.1}, 22),
	"even":    slices.Repeat([]float64{0.5}, 22),
}

func draw(rng *rand.Rand, chance float64) stats.Rate {
	r := stats.Rate{Of: Enough}
	for range Enough {
		if rng.Float64() < chance {
			r.N++
		}
	}
	return r
}

// share returns the part of some drawn comparisons that have a rise. Only the first rate may differ.
func share(draws int, before, after float64, others []float64) float64 {
	rng, found := rand.New(rand.NewPCG(1, 2)), 0
	for range draws {
		pairs := []Pair{{draw(rng, before), draw(rng, after)}}
		for _, chance := range others {
			pairs = append(pairs, Pair{draw(rng, chance), draw(rng, chance)})
		}
		if Among(pairs) != nil {
			found++
		}
	}
	return float64(found) / float64(draws)
}

func TestARiseIsFound(t *testing.T) {
	for name, others := range tables {
		least := 0.95
		if name == "even" { // no real table has so many cells that chance can move
			least = 0.9
		}
		got := share(testtier.Size(testtier.Long, 1000, 4000), 0.1, 0.6, others)
		t.Logf("%s: %.3f", name, got)
		if got < least {
			t.Errorf("%s: found in %.3f of the pairs, expected %.2f", name, got, least)
		}
	}
}

func TestEqualRatesAreNotAccused(t *testing.T) {
	testtier.In(t, testtier.Main)
	for name, others := range tables {
		got := share(testtier.Size(testtier.Long, 3000, 20000), 0.5, 0.5, others)
		t.Logf("%s: %.5f", name, got)
		if got > 0.001 {
			t.Errorf("%s: %.4f of the pairs are accused", name, got)
		}
	}
}

func TestOnlyARiseCounts(t *testing.T) {
	rate := stats.NewRate
	pairs := []Pair{{rate(50, 50), rate(0, 50)}, {rate(0, 4), rate(4, 4)}, {rate(0, 8), rate(8, 8)}, {rate(0, 0), rate(9, 9)}}
	if got := Among(pairs); !slices.Equal(got, []int{2}) {
		t.Errorf("risen: %v", got)
	}
}
