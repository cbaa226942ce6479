// Package stats computes confidence intervals of observed rates, and tests whether two rates
// differ.
package stats

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/combin"
)

// Rate is an observed rate, N of Of, with its 95 % confidence interval (Clopper-Pearson). If N is 0
// or equal to Of, the interval is one-sided.
type Rate struct {
	N    int     `json:"n"`
	Of   int     `json:"of"`
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

// Confidence is the confidence level of the intervals.
const Confidence = 0.95

// NewRate returns the observed rate n/of with its confidence interval.
func NewRate(n, of int) Rate {
	r := Rate{N: n, Of: of, High: 1}
	const tail = (1 - Confidence) / 2
	switch {
	case of == 0:
	case n == 0:
		r.High = 1 - math.Pow(1-Confidence, 1/float64(of))
	case n == of:
		r.Low = math.Pow(1-Confidence, 1/float64(of))
	default:
		k, m := float64(n), float64(of)
		r.Low = mathext.InvRegIncBeta(k, m-k+1, tail)
		r.High = mathext.InvRegIncBeta(k+1, m-k, 1-tail)
	}
	return r
}

func (r Rate) String() string {
	of := fmt.Sprintf("%d of %d", r.N, r.Of)
	switch {
	case r.Of == 0:
		return "no trial"
	case r.Of == 1:
		return of
	case r.N == 0:
		return fmt.Sprintf("%s (95 %% sure: at most %s)", of, percent(r.High))
	case r.N == r.Of:
		return fmt.Sprintf("%s (95 %% sure: at least %s)", of, percent(r.Low))
	}
	return fmt.Sprintf("%s (%s, 95 %% interval: %s to %s)", of, percent(float64(r.N)/float64(r.Of)), percent(r.Low), percent(r.High))
}

// percent formats a share with about two significant digits.
func percent(f float64) string {
	f *= 100
	switch {
	case f >= 10:
		return strconv.FormatFloat(f, 'f', 0, 64) + " %"
	case f >= 1:
		return strings.TrimSuffix(strconv.FormatFloat(f, 'f', 1, 64), ".0") + " %"
	}
	return strconv.FormatFloat(f, 'g', 2, 64) + " %"
}

// Fisher returns the two-sided p-value of Fisher's exact test. It is the probability of a
// difference at least as large as this one if the true rates are equal.
func Fisher(a, b Rate) float64 {
	if a.Of == 0 || b.Of == 0 {
		return 1
	}
	seen := a.N + b.N
	const slack = 1 + 1e-7 // rounding errors must not make equal chances different
	limit, p := Chance(a.N, a, b)*slack, 0.0
	for n := max(0, seen-b.Of); n <= min(seen, a.Of); n++ {
		if c := Chance(n, a, b); c <= limit {
			p += c
		}
	}
	return min(p, 1)
}

// Chance returns the probability that a has n of all cases that a and b have seen, if their true rates are equal.
func Chance(n int, a, b Rate) float64 {
	logChoose := func(n, k int) float64 { return combin.LogGeneralizedBinomial(float64(n), float64(k)) }
	return math.Exp(logChoose(a.Of, n) + logChoose(b.Of, a.N+b.N-n) - logChoose(a.Of+b.Of, a.N+b.N))
}
