package hammer

import (
	"math"

	"lockchaos/internal/engine/deployment"
)

// This file finds the fewest settings of a client that end a needless outage.

const withSettings = " with client settings"

// curesOf returns a column for each cure that a measured lock may need, those with the fewest settings first.
func (p *Plan) curesOf(x *yearLock) (all []*yearLock) {
	if x.Unmeasured != "" || !x.lab.HasNeedlessOutage(x.Column) {
		return nil
	}
	if x.IsManaged {
		return p.managedCures(x)
	}
	against := x.lab.Lock.Trouble()
	for _, cure := range x.lab.Lock.Cures(against) {
		if cure.Lock == "" {
			x.Untried = &cure.Advice
			continue
		}
		cured := p.yearLockOf(x.of, cure.Lock)
		cured.Name, cured.Cure = x.Name+withSettings, &cure.Advice
		if against == deployment.LostMinority {
			cured.Name = x.Name + " with our redsync wrapper"
		}
		all = append(all, cured)
	}
	return all
}

// managedCures returns one column, which has a setting against each failover that keeps the client away.
func (p *Plan) managedCures(x *yearLock) []*yearLock {
	cured := x
	var advice []*deployment.Advice
	for _, against := range x.lab.ManagedTroubles(x.Column) {
		cures := cured.lab.Lock.Cures(against)
		if len(cures) == 0 || cures[0].Lock == "" {
			for _, cure := range cures {
				x.Untried = &cure.Advice
			}
			continue
		}
		if cured = p.yearLockOf(x.of, cures[0].Lock); cured.Unmeasured != "" {
			return nil
		}
		advice = append(advice, &cures[0].Advice)
	}
	if advice == nil {
		return nil
	}
	cured.Name, cured.Cure = x.Name+withSettings, advice[0]
	if len(advice) > 1 {
		cured.SecondCure = advice[1]
	}
	return []*yearLock{cured}
}

// bestCure returns the first cure that leaves no needless outage, or else the best one. A later one must save a quarter of
// the minutes. A cure that does not help is returned, too: it may with other assumptions, and until then is not advised.
func (p *yearPlan) bestCure(x *yearLock, cured []*yearLock) (best *yearLock) {
	most := math.Inf(1)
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
