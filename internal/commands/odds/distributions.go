package odds

import (
	"math"
	"math/rand/v2"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/mathext"
)

// This file replaces gonum's packages stat and distuv. They import its linear algebra, which slows down each build.

// meanAndMargin returns the mean of a sample, and half the width of its 95 % interval by Student's t.
func meanAndMargin(values []float64) (mean, margin float64) {
	n := float64(len(values))
	mean = floats.Sum(values) / n
	squares := 0.0
	for _, v := range values {
		squares += (v - mean) * (v - mean)
	}
	freedom := n - 1
	t := math.Sqrt(freedom * (1/mathext.InvRegIncBeta(freedom/2, 0.5, 0.05) - 1))
	return mean, t * math.Sqrt(squares/freedom/n)
}

// poisson is the Poisson distribution with this mean.
type poisson float64

// logOdds returns the logarithm of the probability of a count.
func (p poisson) logOdds(count float64) float64 {
	logFactorial, _ := math.Lgamma(count + 1)
	return count*math.Log(float64(p)) - float64(p) - logFactorial
}

func (p poisson) draw(r *rand.Rand) (count int) {
	if p >= 10 {
		return p.drawByRejection(r)
	}
	for at := r.ExpFloat64(); at < float64(p); at += r.ExpFloat64() {
		count++
	}
	return count
}

// drawByRejection takes constant time. It is the method PTRS, with its constants, from Hörmann, "The transformed
// rejection method for generating Poisson random variables" (1993).
func (p poisson) drawByRejection(r *rand.Rand) int {
	mean := float64(p)
	b := 0.931 + 2.53*math.Sqrt(mean)
	a := 0.02483*b - 0.059
	for {
		u, height := r.Float64()-0.5, r.Float64()
		toEdge := 0.5 - math.Abs(u)
		count := math.Floor((2*a/toEdge+b)*u + mean + 0.43)
		surelyBelow := toEdge >= 0.07 && height <= 0.9277-3.6224/(b-2)
		hat := (1.1239 + 1.1328/(b-3.4)) / (a/(toEdge*toEdge) + b)
		if surelyBelow || count >= 0 && math.Log(height*hat) <= p.logOdds(count) {
			return int(count)
		}
	}
}
