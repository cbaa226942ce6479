package year

import (
	"cmp"
	"math"
	"slices"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/stats"
)

// This file chooses the moments of the faults, by stratified sampling. Two holders need a rare moment, so that stratum
// gets more tries than its share of the time, and each of them weighs less.

// sample has the tries of one fault in one stratum, on the machines with one role.
type sample struct {
	Assumption
	stratum         int
	first, machines int
	// cutsHolder is set if a split has the holder on the side of the machine.
	cutsHolder bool
	// share is that of all faults in the stratum for which the sample stands.
	share float64
	// isLong is set if the tries last longer than assumed. They show only how the cost grows with the length.
	isLong bool
	tries  []*try
}

// weight is the share of all faults of its kind for which a sample stands.
func (x *sample) weight(c *calm) float64 {
	if x.isLong {
		return x.share
	}
	return x.share * c.share(x.stratum)
}

// draw adds some tries, evenly over the time of the stratum. An offset from 0 to 1 tells them from earlier ones.
func (x *sample) draw(c *calm, n int, offset float64) (added []*try) {
	for i := 0; i < n && c.strata[x.stratum].total > 0; i++ {
		t := &try{fault: x.Kind(), length: x.Length, machine: x.first + (len(x.tries)+i)%x.machines, worker: scenario.HostName(0)}
		t.moment = c.strata[x.stratum].at((float64(i) + offset) / float64(n))
		switch {
		case x.cutsHolder:
			t.worker = t.holder
		case t.worker == t.holder:
			t.worker = scenario.HostName(1)
		}
		added = append(added, t)
	}
	x.tries = append(x.tries, added...)
	return added
}

// samplesOf plans the first tries of a fault. The master has samples of its own.
func (l *Lab) samplesOf(a Assumption, c *calm) (all []*sample) {
	const leastTries, mostTries, longFactor = 6, 40, 8
	add := func(x sample, tries int) {
		x.draw(c, min(tries, x.machines*len(c.strata[x.stratum].starts)), 0.5)
		all = append(all, &x)
	}
	roles := []sample{{machines: l.Lock.Machines}}
	if l.Lock.System.Sentinels > 0 && a.Kind() != Upgrade {
		roles = []sample{{machines: 1}, {first: 1, machines: l.Lock.Machines - 1}}
	}
	window := endOf(a.Kind().specs(strike{lock: l.Lock, in: l.Scenario, length: min(a.Length, l.horizon())})) + l.recovery()
	for _, role := range roles {
		role.Assumption, role.share = a, float64(role.machines)/float64(l.Lock.Machines)
		tries := l.affordable(1, l.warmUp()+2*l.pace()+window, leastTries, mostTries)
		if role.first > 0 { // a replica rarely matters
			tries = leastTries / 2
		}
		for s := range strata {
			x, share := role, c.share(s)/2
			x.stratum = s
			if s == exposed {
				share += 0.5
			}
			if a.Kind() == Split && s != free {
				withHolder := x
				withHolder.cutsHolder, withHolder.share = true, x.share/float64(l.Scenario.Hosts)
				add(withHolder, 1)
				x.share -= withHolder.share
			}
			add(x, int(math.Ceil(share*float64(tries))))
		}
		if a.Length < l.horizon() && a.Kind() != Jump {
			role.stratum, role.isLong, role.Length = free, true, longFactor*l.horizon()
			add(role, 1)
		}
	}
	return all
}

// times returns how often a year multiplies the rate of a fault.
func (l *Lab) times(a Assumption) int {
	if a.Kind() == Upgrade {
		return 1
	}
	return l.Lock.Machines
}

// refine triples each sample whose standard error matters for the year, such as one that met a rare and long outage.
func (l *Lab) refine(all []*sample, c *calm, offset float64) (added []*try) {
	const leastError, leastShare = 5.0, 0.05 // seconds in a year, and of all of them
	const fewBroken = 16                     // tries, which give a wide interval for two holders
	var total float64
	errorOf := map[*sample]float64{}
	for _, x := range all {
		var mean, square float64
		n := float64(len(x.tries))
		for _, t := range x.tries {
			mean += t.loss / n
			square += t.loss * t.loss / n
		}
		if each := x.Rate * float64(l.times(x.Assumption)) * x.weight(c); !x.isLong && n > 0 {
			total += each * mean
			errorOf[x] = each * math.Sqrt(max(0, square-mean*mean)/max(1, n-1))
		}
	}
	for _, x := range all {
		matters := x.stratum == exposed || c.share(x.stratum) > 0.2
		isRough := len(x.tries) < fewBroken && matters && !x.isLong && slices.ContainsFunc(x.tries, (*try).mayBreak)
		if errorOf[x] > max(leastError, leastShare*total) || isRough {
			added = append(added, x.draw(c, 2*len(x.tries), offset)...)
		}
	}
	return added
}

// Measure fills a column with the cost of each fault that has a rate.
func (l *Lab) Measure(col *Column, assumed []Assumption, each Each) error {
	c, err := l.watchCalm(each)
	if err != nil {
		return err
	}
	assumed = slices.DeleteFunc(slices.Clone(assumed), func(a Assumption) bool { return a.Rate == 0 })
	var samples []*sample
	var tries []*try
	for _, a := range assumed {
		samples = append(samples, l.samplesOf(a, c)...)
	}
	for _, x := range samples {
		tries = append(tries, x.tries...)
	}
	measure := func(i int) error { return l.measure(tries[i]) }
	err = each(len(tries), measure)
	for _, offset := range []float64{0.2, 0.7, 0.4} {
		tries = l.refine(samples, c, offset)
		err = cmp.Or(err, each(len(tries), measure))
	}
	if err != nil {
		return err
	}
	col.Jobs = float64(c.jobs) / c.total.Seconds()
	for _, a := range assumed {
		col.Costs = append(col.Costs, l.costOf(a, c, samples))
	}
	return nil
}

// costOf weighs each try by the share of its machines, and by that of its stratum.
func (l *Lab) costOf(a Assumption, c *calm, samples []*sample) Cost {
	cost := Cost{Fault: a.Fault, Times: l.times(a), Horizon: l.horizon()}
	var chances []Estimate
	for _, x := range samples {
		if x.Fault != a.Fault {
			continue
		}
		var loss, slope float64
		for _, t := range x.tries {
			weight := x.weight(c) / float64(len(x.tries))
			loss += weight * t.loss
			slope += weight * t.slope
		}
		cost.Slope.Without += slope
		if x.isLong {
			cost.AtHorizon.Without += loss + slope*(cost.Horizon-x.Length).Seconds()
			continue
		}
		cost.Without += loss
		cost.Tries += len(x.tries)
		chances = append(chances, l.chanceIn(x, c).times(x.share))
	}
	cost.TwoHolders = new(sum(chances))
	return cost
}

// chanceIn returns the chance that a fault strikes in the stratum of a sample, and causes two holders. If no try has
// shown that, the bound rests on what two holders need: an exposed moment, or a reply that leaves less of the lease
// than a job takes. A failover can leave two masters, whatever the moment was.
func (l *Lab) chanceIn(x *sample, c *calm) Estimate {
	broken := 0
	for _, t := range x.tries {
		if t.hasBroke {
			broken++
		}
	}
	share := c.share(x.stratum)
	weight, rate := Estimate{share, share, share}, stats.NewRate(broken, len(x.tries))
	if x.stratum == exposed {
		weight = c.exposure()
	}
	switch {
	case x.stratum == exposed, slices.ContainsFunc(x.tries, (*try).mayBreak):
	case slices.ContainsFunc(x.tries, func(t *try) bool { return t.isClose }):
		rate.High = min(rate.High, 2*l.work().Seconds()/l.ttl().Seconds())
	default:
		return Estimate{}
	}
	return Estimate{weight.Mean * float64(broken) / float64(max(1, len(x.tries))), weight.Low * rate.Low, weight.High * rate.High}
}
