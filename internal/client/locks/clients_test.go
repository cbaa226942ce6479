package locks_test

import (
	"context"
	"errors"
	"testing"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
)

var errAway = errors.New("this node is away")

// hookBefore returns a client of a node that calls hook just before its n-th command.
func hookBefore(t *testing.T, addr string, n int, hook func()) *redis.Client {
	commands := 0
	return redistest.Between(t, addr, func(ctx context.Context, cmd redis.Cmder, next redis.ProcessHook) error {
		if cmd.Name() != "eval" { // do not count EVAL: it repeats an EVALSHA of an unknown script
			commands++
		}
		if commands == n && cmd.Name() != "eval" {
			hook()
		}
		return next(ctx, cmd)
	})
}

// onlyOnce returns a client of a node that is down after the first command.
func onlyOnce(t *testing.T, addr string) *redis.Client {
	used := false
	return redistest.Between(t, addr, func(ctx context.Context, cmd redis.Cmder, next redis.ProcessHook) error {
		if used {
			cmd.SetErr(errAway)
			return errAway
		}
		used = true
		return next(ctx, cmd)
	})
}
