package search

import (
	"context"

	"lockchaos/explore/internal/stepping"
)

// findKey observes each key that the hosts wrote in place of the expected one. If just one follows the grants, it
// becomes the key of the subject. findKey takes and returns the outcome of the default schedule.
func (plan *Search) findKey(ctx context.Context, unseen *Outcome, equip func() error) (_ *Outcome, err error) {
	if unseen.Baseline.OtherKeys == nil { // no key has the name of the lock in it
		plan.Subject.SameName = true
		unseen, err = plan.contendAnew(ctx, equip)
		if err != nil {
			return nil, err
		}
		plan.Subject.FixedKeys = unseen.Baseline.OtherKeys
		if !unseen.Baseline.Unseen { // the fixed key happens to be our default
			plan.Subject.FixedKeys = []string{stepping.LockName}
		}
	}
	var fitting []string
	for _, key := range unseen.Baseline.OtherKeys {
		plan.Subject.Key = key
		o, err := plan.contendAnew(ctx, equip)
		if err != nil {
			return nil, err
		}
		if !o.Baseline.Unseen && o.Baseline.Unreadable == "" {
			fitting = append(fitting, key)
		}
	}
	plan.Subject.Key = ""
	if len(fitting) == 1 {
		plan.Subject.Key = fitting[0]
	}
	return plan.contendAnew(ctx, equip)
}
