package drawing

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker/timeline"
	"lockchaos/internal/text/duration"
)

// scale maps times to x coordinates. It shortens and marks long intervals without events. All other
// parts have the same scale.
type scale struct {
	parts []part
}

type part struct {
	from, to time.Duration
	x, w     float64
	short    bool
}

// An interval without events is drawn with the width shortWidth if it is longer than longShare of
// the window.
const (
	longShare  = 0.14
	shortWidth = 96.0
)

// newScale maps the window of t to the coordinates from x to x+w.
func newScale(t *timeline.Timeline, x, w float64) *scale {
	from, to := t.From, max(t.To, t.From+1)
	times := events(t)
	long := time.Duration(longShare * float64(to-from))
	s := &scale{}
	cut := from
	for i := 1; i < len(times); i++ {
		a, b := times[i-1], times[i]
		if b-a <= long {
			continue
		}
		// Leave a small part at both ends of the interval unshortened.
		a, b = a+(b-a)/30, b-(b-a)/30
		s.parts = append(s.parts, part{from: cut, to: a}, part{from: a, to: b, short: true})
		cut = b
	}
	s.parts = append(s.parts, part{from: cut, to: to})
	var plain time.Duration
	shorts := 0.0
	for _, p := range s.parts {
		if p.short {
			shorts++
		} else {
			plain += p.to - p.from
		}
	}
	for i := range s.parts {
		p := &s.parts[i]
		p.x, p.w = x, shortWidth
		if !p.short {
			p.w = (w - shorts*shortWidth) * float64(p.to-p.from) / float64(max(plain, 1))
		}
		x += p.w
	}
	return s
}

// events returns the sorted times at which something is drawn in the window. It leaves out refused
// acquires, because hosts repeat them all the time while the lock is held.
func events(t *timeline.Timeline) []time.Duration {
	times := []time.Duration{t.From, t.To}
	add := func(all ...time.Duration) {
		for _, d := range all {
			if d > t.From && d < t.To {
				times = append(times, d)
			}
		}
	}
	for _, m := range t.Moments {
		add(m.T)
	}
	for _, g := range t.Grants {
		for _, s := range append(slices.Clone(g.Promise), g.Belief...) {
			add(s.From, s.To)
		}
	}
	for _, e := range t.Effects {
		add(e.From, e.To)
	}
	for _, f := range t.Faults {
		add(f.From, f.To)
	}
	for _, k := range t.Keys {
		add(k.To)
		add(k.Full...)
	}
	slices.Sort(times)
	return times
}

// at returns the x coordinate of a time. A time outside the window is placed at its edge.
func (s *scale) at(d time.Duration) float64 {
	for _, p := range s.parts {
		if d <= p.to {
			share := float64(max(d-p.from, 0)) / float64(max(p.to-p.from, 1))
			return p.x + p.w*share
		}
	}
	last := s.parts[len(s.parts)-1]
	return last.x + last.w
}

// bends returns the two times and the boundaries of the parts between them. A sloping line must bend
// at these boundaries, because the scale changes there.
func (s *scale) bends(from, to time.Duration) []time.Duration {
	all := []time.Duration{from}
	for _, p := range s.parts[:len(s.parts)-1] {
		if p.to > from && p.to < to {
			all = append(all, p.to)
		}
	}
	return append(all, to)
}

// ticks returns the times for the labels of the axis, at least gap pixels apart.
func (s *scale) ticks(gap float64) []time.Duration {
	pixel := 0.0 // nanoseconds for each pixel
	for _, p := range s.parts {
		if !p.short && p.w > 0 {
			pixel = float64(p.to-p.from) / p.w
		}
	}
	step := roundUp(pixel * gap)
	var all []time.Duration
	last := math.Inf(-1)
	for _, p := range s.parts {
		if p.short {
			last = p.x + p.w - gap/2
			continue
		}
		for d := (p.from + step - 1) / step * step; d <= p.to; d += step {
			if x := s.at(d); x-last >= gap*0.9 && p.x+p.w-x > -1 {
				all, last = append(all, d), x
			}
		}
	}
	return all
}

// roundUp returns the smallest number of the series 1, 2, 5, 10, 20, … that is not below n.
func roundUp(n float64) time.Duration {
	p := math.Pow(10, math.Floor(math.Log10(max(n, 1))))
	for _, f := range []float64{1, 2, 5} {
		if f*p >= n {
			return time.Duration(max(f*p, 1))
		}
	}
	return time.Duration(10 * p)
}

// Time formats a time in milliseconds, as in findings, or in seconds if it is 20 s or more.
func Time(d time.Duration) string { return duration.Precise(d) }

func number(f float64, digits int) string {
	s := strconv.FormatFloat(f, 'f', digits, 64)
	if digits > 0 {
		s = strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
	}
	return s
}

// px formats a coordinate with one decimal.
func px(f float64) string { return number(f, 1) }
