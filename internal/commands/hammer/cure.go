package hammer

import (
	"lockchaos/internal/commands/hammer/year"
	"lockchaos/internal/engine/column"
)

// This file finds the fewest settings of a client that end a needless outage.

// curesOf returns a column for each cure that a measured lock may need, those with the fewest settings first.
func (c *Call) curesOf(x *yearLock) (all []*yearLock) {
	if x.Unmeasured != "" || !x.lab.HasNeedlessOutage(x.Column) {
		return nil
	}
	text := x.Lock + ":" + column.Hardened
	if hardened, err := column.Parse([]string{text}, c.year.servers); err == nil && hardened[0].Lock.Breaker && !x.of.Lock.Breaker && x.of.target().HasVotes {
		cured := c.yearLockOf(x.of, text)
		cured.Name, cured.Cure = x.Name+" with our recipe", &year.Cure{Client: "redsync", Settings: "our recipe, docs/redsync.md", Price: "a file of Go to keep"}
		all = append(all, cured)
	}
	return all
}

// bestCure returns the first cure that leaves no needless outage, or else the best one. It must save a quarter of the minutes.
func (p *yearPlan) bestCure(x *yearLock, cured []*yearLock) (best *yearLock) {
	most := 0.75 * p.Minutes(x.Column)
	for _, other := range cured {
		if other.of != x.of || other.Unmeasured != "" || p.Minutes(other.Column) >= most {
			continue
		}
		best, most = other, 0.75*p.Minutes(other.Column)
		if !other.lab.HasNeedlessOutage(other.Column) {
			break
		}
	}
	return best
}
