package locks_test

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/testkit/redistest"
)

// withTokensFrom returns a locker that gets its tokens from a separate service.
func (r *rig) withTokensFrom(t *testing.T, tokens *redis.Client, ttl time.Duration) locks.Locker {
	t.Helper()
	return r.locker(t, func(c *locks.Config) {
		c.Options.Token, c.Tokens = locks.TokenExternal, tokens
		c.TTL = ttl
	})
}

// slowService returns a client of the token service that delays each request by the given time.
func slowService(t *testing.T, addr string, after time.Duration) *redis.Client {
	return redistest.Between(t, addr, func(ctx context.Context, cmd redis.Cmder, next redis.ProcessHook) error {
		<-time.After(after)
		return next(ctx, cmd)
	})
}

// Tokens from a separate service rise even if the lock servers lose their data. If the token
// arrives after the end of the lease, there is no grant.
func TestExternalTokens(t *testing.T) {
	t.Parallel()
	supported := func(s locks.System) bool {
		return locks.Options{Token: locks.TokenExternal}.Check(s) == nil
	}
	eachOf(t, supported, func(t *testing.T, r *rig) {
		service := redistest.Start(t)
		client := redis.NewClient(&redis.Options{Addr: service.Addr, MaxRetries: -1, DialerRetries: 1})
		t.Cleanup(func() { client.Close() })
		for i := range int64(3) {
			if g := r.acquire(t, r.withTokensFrom(t, client, ttl)); g.Token != i+1 {
				t.Errorf("grant %d has the token %d", i+1, g.Token)
			}
			for _, s := range r.servers {
				if err := s.FlushAll(t.Context()).Err(); err != nil {
					t.Fatal(err)
				}
			}
		}
		const brief = 200 * time.Millisecond
		_, err := r.withTokensFrom(t, slowService(t, service.Addr, brief), brief).Acquire(t.Context())
		want(t, "a token after the end of the lease", err, locks.ErrTooLate, false)
		if n := r.held(t, ""); n != len(r.servers) {
			t.Errorf("%d nodes still hold the lock", len(r.servers)-n)
		}
		_, err = r.withTokensFrom(t, redistest.Failing(t, errAway), ttl).Acquire(t.Context())
		want(t, "no service", err, locks.ErrUnavailable, false)
		if n := r.held(t, ""); n != len(r.servers) {
			t.Errorf("without a token, %d nodes hold the lock", len(r.servers)-n)
		}
	})
}
