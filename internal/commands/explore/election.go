package explore

import (
	"context"

	"lockchaos/internal/commands/explore/search"
)

// understandElection fits a plan to an election, whoever has written its host: only a run can tell its round.
func (o Options) understandElection(ctx context.Context, site *site, plan *search.Search) (notes []string, err error) {
	if plan.Scout != nil { // the round of the real lease would take too long to measure
		plan.Subject, plan.Scout = plan.Scout.Subject, nil
	}
	plan.Callers = false
	hasLease := o.TTL != 0 || !isUsersHost(plan.Subject)
	return plan.UnderstandElection(ctx, hasLease, func() error { return site.equip(ctx, plan, o.Jobs) })
}
