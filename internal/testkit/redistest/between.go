package redistest

import (
	"context"
	"testing"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// Step handles a command between a client and its server. next sends the command to the
// server.
type Step func(ctx context.Context, cmd redis.Cmder, next redis.ProcessHook) error

// Between returns a client that passes each command to s. If addr is empty there is no
// server, and s must answer by itself.
func Between(t *testing.T, addr string, s Step) *redis.Client {
	t.Helper()
	c := redis.NewClient(&redis.Options{
		Addr: addr, MaxRetries: -1, DialerRetries: 1, PipelinePoolSize: -1, Protocol: 2, DisableIdentity: true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
	t.Cleanup(func() { c.Close() })
	c.AddHook(hook{s})
	return c
}

type hook struct{ Step }

func (hook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (h hook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if cmd.Name() == "hello" { // the client sends HELLO on each new connection
			return next(ctx, cmd)
		}
		return h.Step(ctx, cmd, next)
	}
}

func (hook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// Failing returns a client whose commands all fail with err.
func Failing(t *testing.T, err error) *redis.Client {
	t.Helper()
	return Between(t, "", func(_ context.Context, cmd redis.Cmder, _ redis.ProcessHook) error {
		cmd.SetErr(err)
		return err
	})
}

// Granting returns a client that answers each command after a delay, as if the command had taken
// the lock.
func Granting(t *testing.T, delay func()) *redis.Client {
	t.Helper()
	return Between(t, "", func(_ context.Context, cmd redis.Cmder, _ redis.ProcessHook) error {
		delay()
		switch c := cmd.(type) {
		case *redis.Cmd:
			c.SetVal(int64(1))
		case *redis.BoolCmd:
			c.SetVal(true)
		}
		return nil
	})
}
