package odds

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestMarginFollowsTheTableOfStudent(t *testing.T) {
	for _, c := range []struct {
		values       []float64
		mean, margin float64
	}{
		{[]float64{1, 3}, 2, 12.706},
		{[]float64{1, 2, 3, 4, 5}, 3, 2.776 * math.Sqrt(0.5)},
	} {
		if mean, margin := meanAndMargin(c.values); mean != c.mean || math.Abs(margin-c.margin) > 0.001 {
			t.Errorf("%v: %g ± %g, want %g ± %g", c.values, mean, margin, c.mean, c.margin)
		}
	}
}

func TestPoissonDrawsEachCountWithItsProbability(t *testing.T) {
	const draws = 200_000
	r := rand.New(rand.NewPCG(1, 2))
	for _, mean := range []poisson{0.01, 3, 10, 40, 500} {
		seen := map[int]float64{}
		for range draws {
			seen[mean.draw(r)]++
		}
		odds := math.Exp(-float64(mean))
		for count := range 2*int(mean) + 10 {
			if want := draws * odds; math.Abs(seen[count]-want) > 5*math.Sqrt(want)+2 {
				t.Errorf("mean %g: %d came %g times, want about %.0f", mean, count, seen[count], want)
			}
			odds *= float64(mean) / float64(count+1)
		}
	}
}
