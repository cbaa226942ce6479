package distribution

import (
	"math"
	"math/rand/v2"
	"testing"

	"gonum.org/v1/gonum/mathext"
)

// The share of draws below each time matches the gamma law.
func TestGaps(t *testing.T) {
	const draws = 20_000
	r := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{1, 2, 9, 15_000} {
		for _, share := range []float64{0.05, 0.5, 0.95} {
			limit, below := mathext.GammaIncRegInv(float64(n), share), 0.0
			for range draws {
				if gaps(n, r) < limit {
					below++
				}
			}
			if math.Abs(below/draws-share) > 0.012 {
				t.Errorf("%d gaps: %.3f are below the quantile %.2f", n, below/draws, share)
			}
		}
	}
}
