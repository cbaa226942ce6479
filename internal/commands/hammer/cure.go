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
	against := x.lab.Lock.Trouble()
	for _, cure := range column.CuresOf(guessedClient(x.of), against) {
		x.Untried = &year.Cure{Client: cure.Client, Code: cure.Code + ", if your client is " + cure.Client, Price: cure.Price}
	}
	for _, cure := range x.lab.Lock.Cures(against) {
		words := &year.Cure{Client: cure.Client, Code: cure.Code, Price: cure.Price, Caveats: cure.Caveats()}
		if cure.Lock == "" {
			x.Untried = words
			continue
		}
		cured := c.yearLockOf(x.of, cure.Lock)
		cured.Name, cured.Cure = x.Name+" with our settings", words
		if against == column.LostMinority {
			cured.Name = x.Name + " with our recipe"
		}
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
