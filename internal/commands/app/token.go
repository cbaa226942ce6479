package app

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
)

// traceTokens shows where the command stores its fencing tokens: it plays a serial round in which their
// counter is higher. It changes only a private Redis. last is the round whose data that server still has.
func (c *contest) traceTokens(ctx context.Context, last *round) error {
	server, keys := last.lab.redis[0], slices.Collect(maps.Keys(c.lockParts))
	ofLock := len(keys) > 0
	for _, w := range last.trial.Writes {
		if !ofLock && strings.HasPrefix(w.Text, "INCR") {
			verdict.AddOnce(&keys, w.key)
		}
	}
	if !server.private || len(keys) != 1 {
		return nil
	}
	db, key := 0, keys[0]
	_, _ = fmt.Sscanf(key, "db%d:%s", &db, &key) // see keyName
	notCounter := server.in(ctx, db, func(r redis.Cmdable) error { return r.Get(ctx, key).Scan(new(int64)) })
	if notCounter != nil {
		return nil
	}
	r, err := c.play(ctx, c.lanes[0], c.known, false, func(r *round, ctx context.Context) error {
		if err := server.in(ctx, db, func(r redis.Cmdable) error { return r.IncrBy(ctx, key, state.Skip).Err() }); err != nil {
			return fmt.Errorf("private Redis: cannot raise the counter %s: %w", shorten(key), err)
		}
		return r.serial(ctx)
	})
	if err == nil {
		c.record.Raised = &verdict.Raised{End: r.End, OfLock: ofLock}
	}
	return err
}
