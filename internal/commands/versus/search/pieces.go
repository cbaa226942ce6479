package search

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/stats"
)

// This file divides the simulation among processes, so that they end at about the same time.

// Sample is the result of one piece: a cell, or the sets or the schedules of a lock.
type Sample struct {
	Lock, Row string
	Found     Found
	Remedy    *result.Remedy
	Rate      *stats.Rate
	Fewest    *result.Fewest
	Sets      *result.Smallest
}

// piece is work that one process does alone. Its weight estimates the time, in cells of a single server.
type piece struct {
	weight int
	do     func() (Sample, error)
}

// The weights of the pieces of a lock with several servers. Sets are many only if a lock needs a majority: any other
// fails on a single fault.
const (
	cellWeight   = 3
	setsWeight   = 30
	fewestWeight = 100
	splitsWeight = 100 // a remedy for Sentinel must pass each split
)

func weightIf(isHeavy bool, weight int) int {
	if isHeavy {
		return weight
	}
	return 1
}

func (c *Cell) weight() int {
	if c.row.id == splitRow && c.lock.Changed && c.lock.System.Sentinels > 0 {
		return splitsWeight
	}
	return weightIf(c.lock.Servers > 1, cellWeight)
}

// pieces lists the cells by column, so that each process gets some cells of each lock.
func (p *Plan) pieces(bubble func(func())) (all []piece) {
	for _, l := range p.locks {
		if !p.isSimulated(l) {
			continue
		}
		needsMajority := l.System.Quorum() > 1
		if l.hasSchedules() {
			all = append(all, piece{weightIf(needsMajority, fewestWeight), func() (Sample, error) {
				fewest, err := l.fewest(bubble)
				return Sample{Lock: l.Name, Fewest: fewest}, err
			}})
		}
		all = append(all, piece{weightIf(needsMajority, setsWeight), func() (Sample, error) {
			sets, err := searchSets(bubble, p.rows, l)
			return Sample{Lock: l.Name, Sets: sets}, err
		}})
		for _, c := range p.Cells {
			if c.lock == l && c.isSimulated() {
				all = append(all, piece{c.weight(), func() (Sample, error) { return c.Simulate(bubble) }})
			}
		}
	}
	return all
}

// share returns the pieces of one part. The heaviest come first, and each goes to the part that has the least.
func share(all []piece, part results.Shard) (ours []piece) {
	loads := make([]int, part.Of)
	for _, p := range slices.SortedStableFunc(slices.Values(all), func(a, b piece) int { return cmp.Compare(b.weight, a.weight) }) {
		least := slices.Index(loads, slices.Min(loads))
		loads[least] += p.weight
		if least == part.Index {
			ours = append(ours, p)
		}
	}
	return ours
}

// Pieces returns the number of samples of all parts.
func (p *Plan) Pieces() int { return len(p.pieces(nil)) }

// Simulate does one part of the searches and random moments of all locks that the simulation has. It begins with the
// short ones, so that the user sees progress.
func (p *Plan) Simulate(bubble func(func()), part results.Shard, take func(Sample) error) error {
	for _, piece := range slices.Backward(share(p.pieces(bubble), part)) {
		s, err := piece.do()
		if err != nil {
			return err
		}
		if err := take(s); err != nil {
			return err
		}
	}
	return nil
}

// Simulate searches a cell and its remedy, and tries random moments. A run that proves nothing is in no rate.
func (c *Cell) Simulate(bubble func(func())) (s Sample, err error) {
	s.Lock, s.Row = c.Lock, c.row.id
	if s.Found, err = search(bubble, c.row, c.lock); err != nil {
		return s, err
	}
	failed, of := 0, 0
	for seed := int64(1); seed <= int64(c.Settings.Seeds); seed++ {
		run, err := atRandom(c.row, c.lock, seed).simulate(bubble, seed)
		if err != nil {
			return s, fmt.Errorf("simulate %s on %s with the seed %d: %w", c.row.id, c.Lock, seed, err)
		}
		if run.answer.Failed() {
			failed++
		}
		if run.answer != result.Unclear {
			of++
		}
	}
	if of > 0 {
		s.Rate = new(stats.NewRate(failed, of))
	}
	s.Remedy, err = c.searchRemedy(bubble, s.Found)
	return s, err
}

// Take adds the samples of all parts. A cell whose search has broken the lock then runs that way.
func (p *Plan) Take(samples []Sample) (err error) {
	for _, s := range samples {
		for _, l := range p.locks {
			if s.Lock == l.Name {
				l.Fewest, l.Smallest = cmp.Or(s.Fewest, l.Fewest), cmp.Or(s.Sets, l.Smallest)
			}
		}
		for _, c := range p.Cells {
			if s.Lock == c.Lock && s.Row == c.row.id {
				err = errors.Join(err, c.take(s))
			}
		}
	}
	for _, c := range p.Cells {
		if c.row.id == result.Dies {
			err = errors.Join(err, c.planTogether(p.proposed(c.lock)))
		}
	}
	return err
}

func (c *Cell) take(s Sample) error {
	c.Simulated, c.Search.Simulated, c.Rate = s.Found.Answer, s.Found.Ways, s.Rate
	if !s.Found.Answer.Failed() {
		return nil
	}
	return errors.Join(c.stage(confirming(c.row, c.lock, s.Found.Picks)...), c.propose(s))
}
