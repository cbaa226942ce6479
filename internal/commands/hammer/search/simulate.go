package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/lists"
)

// Guess returns about how long Simulate takes on a quiet machine.
func (c *Cell) Guess() time.Duration {
	const ofOneServer = 50 * time.Millisecond
	switch {
	case c.row.Fault == catalogue.Partition && c.lock.Changed && c.lock.System.Sentinels > 0:
		return 100 * ofOneServer // a remedy for Sentinel must pass each split
	case c.lock.Servers > 1:
		return 3 * ofOneServer
	}
	return ofOneServer
}

// Simulated returns the cells that the simulation has. The slowest come first, so that all processors end at about the
// same time.
func (p *Plan) Simulated() []*Cell {
	all := lists.Where(p.Cells, (*Cell).isSimulated)
	slices.SortStableFunc(all, func(a, b *Cell) int { return cmp.Compare(b.Guess(), a.Guess()) })
	return all
}

// simulator returns the answer of a run that is not saved.
type simulator func(d *draft, seed int64) (checker.Exclusion, error)

// Simulate searches a cell and its remedy, and tries random moments. If a way breaks the lock, the cell then runs that way.
func (c *Cell) Simulate(ctx context.Context, bubble func(func())) error {
	simulate := func(d *draft, seed int64) (checker.Exclusion, error) {
		if ctx.Err() != nil {
			return checker.Unclear, context.Cause(ctx)
		}
		return d.simulate(bubble, seed)
	}
	found, err := search(simulate, c.row, c.lock)
	if err != nil {
		return err
	}
	c.Simulated, c.Ways.Simulated = found.Answer, found.Ways
	if err := c.tryRandomMoments(simulate); err != nil || !found.Answer.Failed() {
		return err
	}
	return errors.Join(c.stage(confirming(c.row, c.lock, found.Picks)...), c.propose(simulate, found))
}

// tryRandomMoments leaves a run that proves nothing out of the rate.
func (c *Cell) tryRandomMoments(simulate simulator) error {
	failed, of := 0, 0
	for seed := int64(1); seed <= int64(c.lock.settings.Seeds); seed++ {
		answer, err := simulate(atRandom(c.row, c.lock, seed), seed)
		if err != nil {
			return fmt.Errorf("simulate %s on %s with the seed %d: %w", c.row.id, c.Lock.Name, seed, err)
		}
		if answer.Failed() {
			failed++
		}
		if answer != checker.Unclear {
			of++
		}
	}
	if of > 0 {
		c.Rate = new(stats.NewRate(failed, of))
	}
	return nil
}
