package table

import (
	"cmp"
	"errors"
	"fmt"

	"lockchaos/report/stats"
	"lockchaos/results"
)

// Sample is the result of one piece of the simulation. The seed 0 stands for the search of a cell.
type Sample struct {
	Cell   string
	Seed   int64
	Answer Answer
	// Ways counts the ways of a search that had an answer. Picks is the way that broke the lock.
	Ways  int
	Picks []int
	// Remedy is set if that way broke the Redis of a user.
	Remedy *Remedy
	// Fewest and Sets are the results for a whole column instead. Cell is then the name of its lock.
	Fewest *Fewest
	Sets   *Smallest
}

// Simulate does one part of the searches and random moments of all locks that the simulation has.
func (t *Table) Simulate(bubble func(func()), part results.Shard) ([]Sample, error) {
	var all []Sample
	for _, p := range share(t.pieces(bubble), part) {
		samples, err := p.do()
		if err != nil {
			return nil, err
		}
		all = append(all, samples...)
	}
	return all, nil
}

func (t *Table) simulateCell(bubble func(func()), c *Cell) ([]Sample, error) {
	found, err := t.search(bubble, c.row, c.lock)
	if err != nil {
		return nil, err
	}
	found.Cell = c.worst.Name
	found.Remedy, err = t.searchRemedy(bubble, c, found)
	if err != nil {
		return nil, err
	}
	all := []Sample{found}
	for seed := int64(1); seed <= int64(t.Settings.Seeds); seed++ {
		run, err := t.random(c.row, c.lock, seed).simulate(bubble, seed)
		if err != nil {
			return nil, fmt.Errorf("simulate %s with the seed %d: %w", c.worst.Name, seed, err)
		}
		all = append(all, Sample{Cell: c.worst.Name, Seed: seed, Answer: run.answer})
	}
	return all, nil
}

// Count adds the samples of all parts to the cells. A run that proves nothing is in no rate. A cell whose search
// has broken the lock then runs that way, so call Count before Scenarios and Next.
func (t *Table) Count(samples []Sample) (err error) {
	for _, l := range t.Locks {
		for _, s := range samples {
			if s.Cell == l.Name {
				l.Fewest, l.Smallest = cmp.Or(s.Fewest, l.Fewest), cmp.Or(s.Sets, l.Smallest)
			}
		}
	}
	for c := range t.cells() {
		failed, of := 0, 0
		for _, s := range samples {
			switch {
			case s.Cell != c.worst.Name:
			case s.Seed == 0:
				err = errors.Join(err, t.takeRemedy(c, s))
				c.Simulated, c.Search.Simulated = s.Answer, s.Ways
				if s.Picks != nil {
					err = errors.Join(err, t.stage(c, t.confirming(c, s.Picks)...))
				}
			case s.Answer.failed():
				failed, of = failed+1, of+1
			case s.Answer == OneHolder:
				of++
			}
		}
		if of > 0 {
			c.Rate = new(stats.NewRate(failed, of))
		}
	}
	return err
}

// leastSeeds is the number of runs with which two rates that differ by a factor of two are usually told apart.
const leastSeeds = 200

// ratesGrid shows rates only if there are enough seeds to compare them.
func (t *Table) ratesGrid() Grid {
	g := Grid{Question: "How often, at a random moment?", About: "In the simulation, the fault strikes at a random moment, with the same seeds for each lock. " +
		"Each cell has the share of runs in which the lock failed, and its 95 % interval. A fault of a client hits one client, whether or not it has the lock."}
	if t.Settings.Seeds < leastSeeds || t.Unfinished != "" {
		return g
	}
	for _, r := range t.Rows {
		g.Lines = append(g.Lines, t.rowLine(r, "", func(c *Cell) Entry {
			if c.Rate == nil {
				return Entry{Text: "not simulated"}
			}
			return Entry{Text: fmt.Sprintf("%.1f %%", 100*float64(c.Rate.N)/float64(c.Rate.Of)), Detail: fmt.Sprintf("%.1f to %.1f %%", 100*c.Rate.Low, 100*c.Rate.High)}
		}))
	}
	return g
}
