package hammer

import (
	"cmp"
	"math"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/text/lists"
)

// This file gives each lock of the estimate the fixes that exist for its client and its servers.

// fixesOf returns a column for each fix that a measured lock may need.
func (p *Plan) fixesOf(x *yearLock) []*yearLock {
	if x.Unmeasured != "" {
		return nil
	}
	all := append(p.curesOf(x), lists.NonZero(p.handoverOf(x))...)
	for _, fixed := range all {
		fixed.Name = x.Name + " with " + fixed.Fixes()
	}
	return all
}

// handoverText returns the lock in text with planned failovers that pause the writes, or "" if they cannot or already do.
func (p *Plan) handoverText(x *yearLock, text string) string {
	spec, err := lockspec.Parse(text)
	if own := x.lab.Lock; err != nil || own.System.Sentinels == 0 || own.Setup.PauseWrites || p.year.AssumptionOf(annual.Upgrade.Name).Rate == 0 {
		return ""
	}
	return spec.With(lockspec.Set(lockspec.PauseWrites, true)).String()
}

// withHandover returns the column for the lock in text, with the safe handover if it can get one.
func (p *Plan) withHandover(x *yearLock, text string) *yearLock {
	safe := p.handoverText(x, text)
	fixed := p.yearLockOf(x.of, cmp.Or(safe, text))
	fixed.Handover = safe != ""
	return fixed
}

// handoverOf returns the lock with the safe handover alone, or nil. That changes only the cost of an upgrade.
func (p *Plan) handoverOf(x *yearLock) *yearLock {
	if p.handoverText(x, x.Lock) == "" {
		return nil
	}
	fixed := p.withHandover(x, x.Lock)
	fixed.like, fixed.assumed = x, []annual.Assumption{p.year.AssumptionOf(annual.Upgrade.Name)}
	return fixed
}

// curesOf returns a column for each client setting against a needless outage, those with the fewest settings first.
func (p *Plan) curesOf(x *yearLock) (all []*yearLock) {
	if !x.lab.HasNeedlessOutage(x.Column) {
		return nil
	}
	if x.IsManaged {
		return p.managedCures(x)
	}
	for _, cure := range x.lab.Lock.Cures(x.lab.Lock.Trouble()) {
		if cure.Lock == "" {
			x.Untried = &cure.Advice
			continue
		}
		cured := p.withHandover(x, cure.Lock)
		cured.Cure = &cure.Advice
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
	cured.Cure = advice[0]
	if len(advice) > 1 {
		cured.SecondCure = advice[1]
	}
	return []*yearLock{cured}
}

// bestFix returns the first cure that leaves no needless outage, or else the best one. A later one must save a quarter of
// the minutes. If no cure helps, it returns the safe handover alone. Without that, it returns the cure, which may help
// with other assumptions, and until then is not advised.
func (p *yearPlan) bestFix(x *yearLock, fixed []*yearLock) (best *yearLock) {
	most := math.Inf(1)
	for _, other := range fixed {
		if other.of != x.of || other.Unmeasured != "" || other.Cure == nil || p.Downtime(other.Column).Mean >= most {
			continue
		}
		best, most = other, 0.75*p.Downtime(other.Column).Mean
		if !other.lab.HasNeedlessOutage(other.Column) {
			break
		}
	}
	if best != nil && p.Saves(x.Column, best.Column) {
		return best
	}
	return cmp.Or(lists.Find(fixed, func(other *yearLock) bool { return other.like == x && other.Unmeasured == "" }), best)
}
