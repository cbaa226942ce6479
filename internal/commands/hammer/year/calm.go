package year

import (
	"errors"
	"math"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/report/stats"
)

// This file sorts the time without faults into strata.

// moment is a time in the run of a seed.
type moment struct {
	seed   int64
	at     time.Duration
	holder string // or ""
}

// The strata: the states of the lock when a fault strikes.
const (
	// exposed: a rival will ask before the holder is done. With votes, the holder has a bare majority instead.
	exposed = iota
	held
	free
	strata
)

// stratum has all times of some runs without faults at which the lock was in one state.
type stratum struct {
	starts  []moment
	lengths []time.Duration
	total   time.Duration
}

func (s *stratum) add(seed int64, holder string, p, within outage.Period) {
	p = p.Within(within)
	if p.Length() > 0 {
		s.starts = append(s.starts, moment{seed, p.From, holder})
		s.lengths = append(s.lengths, p.Length())
		s.total += p.Length()
	}
}

// at returns the moment after a share of the stratum's time.
func (s *stratum) at(share float64) moment {
	left := time.Duration(share * float64(s.total))
	i := 0
	for ; left > s.lengths[i]; i++ {
		left -= s.lengths[i]
	}
	m := s.starts[i]
	m.at += left
	return m
}

// calm is what the workers do without faults.
type calm struct {
	strata [strata]stratum
	total  time.Duration
	jobs   int
}

func (c *calm) share(stratum int) float64 {
	return c.strata[stratum].total.Seconds() / c.total.Seconds()
}

// exposure returns the share of the exposed time. Its interval follows from the number of holds.
func (c *calm) exposure() Estimate {
	n := len(c.strata[exposed].starts)
	holds := stats.NewRate(n, max(n, c.jobs))
	if n == 0 {
		return Estimate{High: holds.High * c.share(held)}
	}
	each := c.share(exposed) * float64(holds.Of) / float64(n)
	return Estimate{c.share(exposed), each * holds.Low, each * holds.High}
}

// add sorts the time of a run into the strata.
func (c *calm) add(seed int64, r *facts.Run, seen outage.Period) {
	c.total += seen.Length()
	released := seen.From
	for _, g := range lockOf(r).Grants {
		hold := outage.Period{From: g.Got(), To: seen.To}
		if len(g.Releases) > 0 {
			hold.To = g.Releases[0].Call.T
		}
		if seen.From <= hold.From && hold.From < seen.To {
			c.jobs++
		}
		hold.From = max(hold.From, released)
		safe := max(hold.From, exposedUntil(r, g, hold.To))
		c.strata[free].add(seed, "", outage.Period{From: released, To: hold.From}, seen)
		c.strata[exposed].add(seed, g.Host, outage.Period{From: hold.From, To: safe}, seen)
		c.strata[held].add(seed, g.Host, outage.Period{From: safe, To: hold.To}, seen)
		released = max(released, hold.To)
	}
	c.strata[free].add(seed, "", outage.Period{From: released, To: seen.To}, seen)
}

func exposedUntil(r *facts.Run, g *facts.Grant, end time.Duration) (until time.Duration) {
	if r.Quorum() > 1 && g.Servers() == r.Quorum() {
		return end
	}
	for _, o := range lockOf(r).Acquires {
		if isRival := o.Call.Host != g.Host && o.Call.T < end; isRival && o.Ret != nil && r.Quorum() <= 1 {
			until = max(until, min(o.Ret.T, end))
		}
	}
	return until
}

// Each calls do for each number below n, at the same time if it can.
type Each func(n int, do func(i int) error) error

// effort is the simulated time of all workers together that one measurement may take. It bounds the processor time,
// and unlike a timeout, it leaves the result the same on each machine.
const effort = 1400 * time.Second

// affordable returns how many runs of some length fit into some efforts, within limits.
func (l *Lab) affordable(efforts int, length time.Duration, least, most int) int {
	busy := min(float64(l.Scenario.Hosts), 2*math.Sqrt(float64(l.Scenario.Hosts)))
	return min(max(int(float64(efforts)*effort.Seconds()/length.Seconds()/busy), least), most)
}

// watchCalm runs the workers without faults. Each run is short, because each try repeats its beginning.
func (l *Lab) watchCalm(each Each) (*calm, error) {
	seen := outage.Period{From: l.warmUp(), To: l.warmUp() + max(4*l.pace(), 2*time.Second)}
	runs := make([]*facts.Run, l.affordable(20, seen.To, 16, 120))
	seed := func(i int) int64 { return l.Seed<<10 + int64(i) }
	err := each(len(runs), func(i int) (err error) {
		runs[i], err = l.play(seed(i), nil, seen.To, false)
		return err
	})
	if err != nil {
		return nil, err
	}
	c := new(calm)
	for i, r := range runs {
		c.add(seed(i), r, seen)
	}
	if c.jobs == 0 {
		return nil, errors.New("no worker got the lock, even without a fault")
	}
	return c, nil
}
