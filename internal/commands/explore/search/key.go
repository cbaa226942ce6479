package search

import (
	"context"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history/lockkey"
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
	key, err := lockkey.Only(unseen.Baseline.OtherKeys, func(key string) (bool, error) {
		plan.Subject.Key = key
		o, err := plan.contendAnew(ctx, equip)
		return err == nil && !o.Baseline.Unseen && o.Baseline.Unreadable == "", err
	})
	if err != nil {
		return nil, err
	}
	plan.Subject.Key = key
	return plan.contendAnew(ctx, equip)
}
