package twins

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// A wrong count does no harm while the hosts take turns. It shows only when they all want the lock.
func TestWrongCountsAreFound(t *testing.T) {
	testtier.In(t, testtier.Long)
	const (
		reclaim = clock + `local all = call('HGETALL', key)
for i = 1, #all, 2 do
  if tonumber(all[i + 1]) < now then call('HDEL', key, all[i]) call('DECR', key .. ':n') end
end local used = tonumber(call('GET', key .. ':n') or 0) `
		count   = "call('INCR', key .. ':n') "
		uncount = "call('HDEL', key, me) call('DECR', key .. ':n') return 1"
		permit  = reclaim + "if used >= 2 then return 0 end " + count
		extend  = reclaim + ifField + hold
	)
	two := history.Abilities{Permits: 2}
	for name, c := range map[string]struct {
		counted
		want string
	}{
		"a correct semaphore":        {counted{two, []string{permit + hold}, extend, []string{ifField + uncount}}, ""},
		"a permit is lost":           {counted{two, []string{permit + "return 1", clock + hold}, extend, []string{ifField + uncount}}, checker.Lockout},
		"correct, without an extend": {counted{two, []string{permit + hold}, "", []string{ifField + uncount}}, ""},
		"lost, without an extend":    {counted{two, []string{permit + "return 1", clock + hold}, "", []string{ifField + uncount}}, checker.Lockout},
		"a permit is returned twice": {counted{two, []string{permit + hold}, extend, []string{ifField + "return 1", uncount}}, checker.DoubleGrant},
	} {
		t.Run(name, func(t *testing.T) {
			expectFault(t, locks.System{Name: "counted", Nodes: 1, Can: c.can, New: locks.Constructor(func(config locks.Config) (locks.Locker, error) {
				return countedClient{c.counted, config}, nil
			})}, c.want)
		})
	}
}

// counted is a lock whose acquire and release can have several scripts.
type counted struct {
	can     history.Abilities
	take    []string
	extend  string // empty if the lock has none
	release []string
}

type countedClient struct {
	counted
	config locks.Config
}

func (c countedClient) Acquire(ctx context.Context) (*locks.Grant, error) {
	h := &holder{client: client{Config: c.config}, ttl: c.config.TTL, owner: fmt.Sprintf("%s-%016x", c.config.Host, time.Now().UnixNano())}
	all := func(ctx context.Context, no error, scripts ...string) (time.Time, error) {
		until := time.Now().Add(h.ttl)
		for _, script := range scripts {
			if _, err := h.run(ctx, script, no); err != nil {
				return until, err
			}
		}
		return until, nil
	}
	until, err := all(ctx, locks.ErrRefused, c.take...)
	switch {
	case err != nil:
		return nil, err
	case !time.Now().Before(until):
		return nil, &locks.Error{Kind: locks.ErrTooLate}
	}
	return locks.NewGrant(until,
		func(ctx context.Context) (time.Time, error) {
			if c.extend == "" {
				return until, errors.ErrUnsupported
			}
			return inTime(all(ctx, locks.ErrLost, c.extend))
		},
		func(ctx context.Context) error { _, err := all(ctx, locks.ErrLost, c.release...); return err }), nil
}
