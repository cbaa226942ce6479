package explore

import (
	"context"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
)

// start gives a plan its runner. If the virtual clock fails, inRealTime plans anew. noClock says why a search on real
// servers runs in real time. If the plan asks for real time itself, that reason is ownReason.
func (o Options) start(ctx context.Context, site *site, plan *search.Search, ownReason string, inRealTime func() (search.Search, error)) (noClock string, err error) {
	if err := site.equip(ctx, plan, o.Jobs); err != nil || site.pool == nil {
		return "", err
	}
	noClock = ownReason
	if !plan.Subject.InRealTime() {
		trouble := site.pool.CheckClock(ctx)
		if trouble == nil || ctx.Err() != nil {
			return "", nil
		}
		noClock = trouble.Error()
	}
	*plan, err = inRealTime()
	if err != nil {
		return "", err
	}
	return noClock, site.equip(ctx, plan, o.Jobs)
}

// planAnew is like start for the subject of a saved run. It keeps the clock of that run, if this machine has it.
func (o Options) planAnew(ctx context.Context, s *site, saved stepping.Subject) (plan search.Search, noClock string, err error) {
	plan = search.Anew(saved, o.jobs(saved))
	noClock, err = o.start(ctx, s, &plan, "the saved run did so", func() (search.Search, error) {
		saved.Clock = ""
		return search.Anew(saved, o.jobs(saved)), nil
	})
	return plan, noClock, err
}

// planInRealTime keeps the lease and the timeouts that the lock has on the virtual clock. If that lease is a
// library's own, a scout searches with a short one. With a lease of the user, the timeouts are scaled to that.
func (o Options) planInRealTime() (search.Search, error) {
	o.Clock = search.RealClock
	short, err := o.plan()
	if err != nil || o.TTL != 0 {
		return short, err
	}
	o.Clock = stepping.VirtualClock
	plan, err := o.plan()
	plan.Subject.Clock = ""
	if plan.Subject.TTL != short.Subject.TTL {
		plan.Scout = &search.Scout{Subject: short.Subject}
	}
	return plan, err
}
