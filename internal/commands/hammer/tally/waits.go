package tally

import (
	"math"
	"time"
)

// Waits says how long the workers needed to get the lock, from their first try to their grant.
type Waits struct {
	Step time.Duration `json:"step"`
	// Quantiles has the median and the 99th percentile of each step, in microseconds. Both are 0 without a grant.
	Quantiles [][2]int64 `json:"quantiles"`

	steps []histogram // the quantiles of several rounds can only be computed from these
}

// histogram counts times in buckets, of which eight make a factor of two. The first begins at one microsecond.
type histogram [32 * perDoubling]uint32

const (
	perDoubling  = 8
	maxWaitSteps = 120
)

func newWaits(length time.Duration) Waits {
	step := stepFor(length, time.Second, maxWaitSteps)
	return Waits{Step: step, steps: make([]histogram, length/step+1)}
}

func (w *Waits) at(t time.Duration) *histogram { return &w.steps[min(int(t/w.Step), len(w.steps)-1)] }

func (w *Waits) add(t, wait time.Duration) {
	h := w.at(t)
	bucket := int(perDoubling * math.Log2(float64(max(wait.Microseconds(), 1))))
	h[min(bucket, len(h)-1)]++
}

// place adds the waits of a part that begins at start.
func (w *Waits) place(part Waits, start time.Duration) {
	for i, h := range part.steps {
		sum := w.at(start + time.Duration(i)*part.Step + part.Step/2)
		for bucket, n := range h {
			sum[bucket] += n
		}
	}
}

func (w *Waits) summarise() {
	for _, h := range w.steps {
		w.Quantiles = append(w.Quantiles, [2]int64{h.quantile(0.5), h.quantile(0.99)})
	}
}

// quantile returns the middle of the bucket in which a share of the times is reached, in microseconds.
func (h *histogram) quantile(share float64) int64 {
	all, seen := 0.0, 0.0
	for _, n := range h {
		all += float64(n)
	}
	for bucket, n := range h {
		seen += float64(n)
		if n > 0 && seen >= share*all {
			return int64(math.Exp2((float64(bucket) + 0.5) / perDoubling))
		}
	}
	return 0
}
