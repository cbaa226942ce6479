package faultcost

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/lists"
)

// This file turns the trials of a fault into its cost for each length, with an error.

// meanAndMargin returns the mean of some value of the trials, and half the width of its 95 % interval.
func (s *sample) meanAndMargin(of func(*outcome) float64) (mean, margin float64) {
	mean, variance := meanAndVariance(lists.Map(s.tries, of))
	return mean, studentsT(len(s.tries)) * math.Sqrt(variance)
}

// unseen returns the seconds that n trials may have missed, by the rule of three:
//
//	late jobs   3/n × the outage for which one late job stands
//	stranded    3/n × a lease, for a key that its holder could not release
//
// A fault that only delays packets for half of the grace can cause neither.
func (s *sample) unseen(kind *annual.Fault, length time.Duration, mean float64) (lateJobs, stranded float64) {
	if kind == annual.Jump || length <= tolerance.Grace/2 && slices.Contains([]*annual.Fault{annual.Hang, annual.Cut, annual.Split}, kind) {
		return 0, 0
	}
	l, chance := s.lab, annual.UnseenCount/float64(len(s.tries))
	user := cmp.Or(l.user, l)
	return min(chance*l.weightOfAJob(), max(mean, 2*length.Seconds())), min(chance, user.mostStranded(length)) * user.ttl().Seconds()
}

// mostStranded returns the largest share of the keys that a fault can leave locked. A key needs an acquire or a release
// while the fault disturbs it, and a long job has neither for most of its time.
func (l *Lab) mostStranded(length time.Duration) float64 {
	disturbed := 2*length + l.failover() + locks.DefaultReadTimeout.D() // TCP may repeat a command after twice the length
	return l.keyLoad() * min(1, 2*disturbed.Seconds()/l.meanWork().Seconds())
}

// estimate returns the outage of a role for a length. A length without trials of its own is the start of a longer fault,
// and gets the outage that followed the repair of that one. It may as well have that of a shorter fault.
func (x *role) estimate(length time.Duration) annual.Estimate {
	s := x.sampleFor(length)
	mean, margin := s.meanAndMargin(func(o *outcome) float64 { return o.At(length) })
	lateJobs, stranded := s.unseen(x.Kind(), length, mean)
	if length < s.length {
		afterRepair := func(o *outcome) float64 { return o.tail }
		own, _ := s.meanAndMargin(afterRepair)
		shorter := 0.0
		if i := slices.Index(x.samples, s); i > 0 {
			shorter, _ = x.samples[i-1].meanAndMargin(afterRepair)
		}
		margin += math.Abs(own - shorter)
	}
	return annual.Estimate{Mean: mean, Low: max(0, mean-margin-lateJobs), High: mean + margin + lateJobs + stranded}
}

// costOf weighs each role by its share.
func (l *Lab) costOf(a annual.Assumption, all []*role) annual.Cost {
	cost := annual.Cost{Fault: a.Fault, Times: l.times(a)}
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
		e := annual.Sum(lists.Map(all, func(x *role) annual.Estimate { return x.estimate(length).Times(x.share) })...)
		point := func(seconds float64) annual.Point {
			return annual.Point{Length: length, Seconds: math.Round(1000*max(seconds, l.leastDowntime(a.Kind(), length).Seconds())) / 1000}
		}
		cost.Curve, cost.Least, cost.Most = append(cost.Curve, point(e.Mean)), append(cost.Least, point(e.Low)), append(cost.Most, point(e.High))
	}
	if l.leastDowntime(a.Kind(), longestWindow) > 0 {
		cost.Slope, cost.SlopeError = 1, 0
	}
	for _, curve := range [][]annual.Point{cost.Curve, cost.Least, cost.Most} {
		neverFall(curve, a.Length)
	}
	return cost
}

// leastDowntime is known without a trial: while the only server is away, no job can start.
func (l *Lab) leastDowntime(kind *annual.Fault, length time.Duration) time.Duration {
	if l.Lock.Machines > 1 || kind == annual.Jump {
		return 0
	}
	return max(0, length-tolerance.Grace)
}

// neverFall lets no longer fault cost less than a shorter one. The assumed length has the most trials, so it stays.
func neverFall(curve []annual.Point, assumed time.Duration) {
	anchor := slices.IndexFunc(curve, func(p annual.Point) bool { return p.Length >= assumed })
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
