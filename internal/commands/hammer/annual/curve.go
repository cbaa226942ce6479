package annual

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lockchaos/checker/outage"
	"lockchaos/internal/client/locks"
)

// This file turns the trials of a fault into its cost for each length, with an error.

// Point has the seconds of outage for a fault of one length.
type Point struct {
	Length  time.Duration `json:"length"`
	Seconds float64       `json:"seconds"`
}

// along returns the seconds for any length. Beyond the last point, each second adds slope.
func along(curve []Point, slope float64, length time.Duration) float64 {
	var last Point
	for _, p := range curve {
		if length < p.Length {
			return last.Seconds + (p.Seconds-last.Seconds)*float64(length-last.Length)/float64(p.Length-last.Length)
		}
		last = p
	}
	return last.Seconds + slope*(length-last.Length).Seconds()
}

// at returns the seconds of outage for a fault of any length.
func (c Cost) at(length time.Duration) float64 { return along(c.Curve, c.Slope, length) }

// LeastAt returns the lower end of a cost that is a range, in which the worker is back just after its run has ended.
func (c Cost) LeastAt(length time.Duration) float64 {
	if c.IsRange {
		return along(c.Curve, 0, length)
	}
	return c.at(length)
}

// errorAt returns how far the true cost may lie below and above that.
func (c Cost) errorAt(length time.Duration) (below, above float64) {
	if len(c.Least) == 0 || len(c.Most) == 0 {
		return 0, 0
	}
	mean, least := c.at(length), 0.0
	if length >= c.Least[0].Length { // a shorter fault may cost nothing
		least = along(c.Least, max(0, c.Slope-c.SlopeError), length)
	}
	return max(0, mean-least), max(0, along(c.Most, min(1, c.Slope+c.SlopeError), length)-mean)
}

// meanAndMargin returns the mean of some value of the trials, and half the width of its 95 % interval.
func (s *sample) meanAndMargin(of func(*outcome) float64) (mean, margin float64) {
	var square float64
	n := float64(len(s.tries))
	for _, o := range s.tries {
		mean, square = mean+of(o)/n, square+of(o)*of(o)/n
	}
	freedom := max(1, n-1)
	studentsT := 2 + 4/freedom // roughly
	return mean, studentsT * math.Sqrt(max(0, square-mean*mean)/freedom)
}

// unseenCount is how often something may be expected to happen in all trials, although it never did.
const unseenCount = 3

// unseen returns the seconds that the trials may have missed: late jobs, and a lock that a holder could not release.
// A fault that only delays packets for half of the grace can cause neither.
func (s *sample) unseen(kind *Fault, length time.Duration, mean float64) float64 {
	if kind == Jump || length <= outage.Grace/2 && slices.Contains([]*Fault{Hang, Cut, Split}, kind) {
		return 0
	}
	l, chance := s.lab, unseenCount/float64(len(s.tries))
	lateJobs := min(chance*l.weightOfAJob(), max(mean, 2*length.Seconds()))
	user := cmp.Or(l.user, l)
	return lateJobs + min(chance, user.mostStranded(length))*user.ttl().Seconds()
}

// mostStranded returns the largest share of the keys that a fault can leave locked. A key needs an acquire or a release
// while the fault disturbs it, and a long job has neither for most of its time.
func (l *Lab) mostStranded(length time.Duration) float64 {
	disturbed := 2*length + l.failover() + locks.DefaultReadTimeout.D() // TCP may repeat a command after twice the length
	return l.keyLoad() * min(1, 2*disturbed.Seconds()/l.meanWork().Seconds())
}

// estimate returns the mean outage of a role for a length, and its error. A length without trials of its own is the start
// of a longer fault, and gets the outage that followed the repair of that one. It may as well have that of a shorter fault.
func (x *role) estimate(length time.Duration) (mean, margin float64) {
	s := x.sampleFor(length)
	mean, margin = s.meanAndMargin(func(o *outcome) float64 { return o.at(length) })
	margin += s.unseen(x.Kind(), length, mean)
	if length >= s.length {
		return mean, margin
	}
	afterRepair := func(o *outcome) float64 { return o.tail }
	own, _ := s.meanAndMargin(afterRepair)
	shorter := 0.0
	if i := slices.Index(x.samples, s); i > 0 {
		shorter, _ = x.samples[i-1].meanAndMargin(afterRepair)
	}
	return mean, margin + math.Abs(own-shorter)
}

// costOf weighs each role by its share.
func (l *Lab) costOf(a Assumption, all []*role) Cost {
	cost := Cost{Fault: a.Fault, Times: l.times(a)}
	all = slices.DeleteFunc(slices.Clone(all), func(x *role) bool { return x.Fault != a.Fault })
	var lengths []time.Duration
	for _, x := range all {
		for _, s := range x.samples {
			cost.Tries += len(s.tries)
			for _, p := range s.tries[0].Curve {
				lengths = append(lengths, p.Length)
			}
		}
		slope, margin := x.samples[len(x.samples)-1].meanAndMargin(func(o *outcome) float64 { return o.Slope })
		cost.Slope, cost.SlopeError = cost.Slope+x.share*min(1, slope), cost.SlopeError+x.share*min(1, margin)
	}
	slices.Sort(lengths)
	for _, length := range slices.Compact(lengths) {
		var seconds, margins float64
		for _, x := range all {
			mean, margin := x.estimate(length)
			seconds, margins = seconds+x.share*mean, math.Hypot(margins, x.share*margin)
		}
		point := func(seconds float64) Point { return Point{length, math.Round(1000*max(0, seconds)) / 1000} }
		cost.Curve, cost.Least, cost.Most = append(cost.Curve, point(seconds)), append(cost.Least, point(seconds-margins)), append(cost.Most, point(seconds+margins))
	}
	for _, curve := range [][]Point{cost.Curve, cost.Least, cost.Most} {
		neverFall(curve, a.Length)
	}
	return cost
}

// neverFall lets no longer fault cost less than a shorter one. The assumed length has the most trials, so it stays.
func neverFall(curve []Point, assumed time.Duration) {
	anchor := slices.IndexFunc(curve, func(p Point) bool { return p.Length >= assumed })
	if anchor < 0 {
		anchor = len(curve) - 1
	}
	for i := anchor + 1; i < len(curve); i++ {
		curve[i].Seconds = max(curve[i].Seconds, curve[i-1].Seconds)
	}
	for i := anchor - 1; i >= 0; i-- {
		curve[i].Seconds = min(curve[i].Seconds, curve[i+1].Seconds)
	}
}
