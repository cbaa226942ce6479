package drawing

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker/timeline"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// scale maps times to x coordinates. It shortens and marks long intervals without steps. All other
// parts have the same scale.
type scale struct {
	parts []part
}

type part struct {
	from, to time.Duration
	x, w     float64
	short    bool
}

// A time without a step is shortened to shortShare of the width, if it is longShare times as long as all unshortened ones.
const (
	longShare  = 4
	shortShare = 0.22
	mostShort  = 2
)

// newScale maps the window of t to the coordinates from x to x+w.
func newScale(t *timeline.Timeline, x, w float64) *scale {
	s := &scale{}
	from, plain := t.From, max(t.To-t.From, 1)
	long := longGaps(t)
	for _, gap := range long {
		s.parts = append(s.parts, part{from: from, to: gap.From}, part{from: gap.From, to: gap.To, short: true})
		from, plain = gap.To, plain-(gap.To-gap.From)
	}
	s.parts = append(s.parts, part{from: from, to: max(t.To, t.From+1)})
	for i := range s.parts {
		p := &s.parts[i]
		p.x, p.w = x, w*shortShare
		if !p.short {
			p.w = w * (1 - shortShare*float64(len(long))) * float64(p.to-p.from) / float64(max(plain, 1))
		}
		x += p.w
	}
	return s
}

// longGaps returns the times to shorten, in their order. Both ends of each stay unshortened.
func longGaps(t *timeline.Timeline) (long []timeline.Interval) {
	length := func(s timeline.Interval) time.Duration { return s.To - s.From }
	times := events(t)
	var gaps []timeline.Interval
	for i := 1; i < len(times); i++ {
		gaps = append(gaps, timeline.Interval{From: times[i-1], To: times[i]})
	}
	slices.SortStableFunc(gaps, func(a, b timeline.Interval) int { return cmp.Compare(length(b), length(a)) })
	rest := t.To - t.From
	for n, gap := range gaps[:min(mostShort, len(gaps))] {
		if rest -= length(gap); rest > 0 && length(gap)/longShare > rest {
			long = nil
			for _, gap := range gaps[:n+1] {
				long = append(long, timeline.Interval{From: gap.From + rest/8, To: gap.To - rest/8})
			}
			break
		}
	}
	slices.SortFunc(long, func(a, b timeline.Interval) int { return cmp.Compare(a.From, b.From) })
	return long
}

// events returns the sorted times of the steps. Without steps, it returns those of the holds and of the faults.
func events(t *timeline.Timeline) []time.Duration {
	times := []time.Duration{t.From, t.To}
	for _, s := range t.Steps {
		times = append(times, s.At)
	}
	if len(t.Steps) == 0 {
		for _, s := range slices.Concat(
			lists.FlatMap(t.Grants, func(g timeline.Grant) []timeline.Interval { return slices.Concat(g.Promise, g.Belief) }),
			lists.Map(t.Faults, func(f timeline.Fault) timeline.Interval { return f.Interval }),
			lists.Map(t.Crowds, func(c timeline.Crowd) timeline.Interval { return c.Interval }),
		) {
			times = append(times, s.From, s.To)
		}
	}
	slices.Sort(times)
	return slices.DeleteFunc(times, func(d time.Duration) bool { return d < t.From || d > t.To })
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
