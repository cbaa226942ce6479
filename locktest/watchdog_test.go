package locktest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/testtier"
	"lockchaos/locktest"
)

// guarded renews its lease in the background. If lazy is set, it stops after the first renewal.
type guarded struct {
	c          *redis.Client
	key, owner string
	ttl        time.Duration
	lazy       bool
	lost, done chan struct{}
}

func openGuarded(lazy bool) locktest.Open {
	return func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		return &guarded{c, key, rand.Text(), ttl, lazy, make(chan struct{}), make(chan struct{})}
	}
}

func (l *guarded) run(ctx context.Context, script string) error {
	done, err := l.c.Eval(ctx, "local owner = redis.call('GET', KEYS[1]) "+script, []string{l.key}, l.owner, l.ttl.Milliseconds()).Bool()
	if err == nil && !done {
		return errors.New("another host has the lock")
	}
	return err
}

const ifMine = "if owner ~= ARGV[1] then return 0 end "

func (l *guarded) Acquire(ctx context.Context) error {
	end := time.Now().Add(l.ttl * 9 / 10)
	if err := l.run(ctx, "if owner and owner ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1"); err != nil {
		return err
	}
	if time.Now().After(end) {
		return context.DeadlineExceeded
	}
	go l.renew(time.AfterFunc(time.Until(end), func() { close(l.lost) }))
	return nil
}

func (l *guarded) renew(expiry *time.Timer) {
	for {
		select {
		case <-l.done:
			return
		case <-time.After(l.ttl / 3):
		}
		end := time.Now().Add(l.ttl * 9 / 10)
		if l.run(context.Background(), ifMine+"return redis.call('PEXPIRE', KEYS[1], ARGV[2])") != nil || !expiry.Stop() || l.lazy {
			return
		}
		expiry.Reset(time.Until(end))
	}
}

func (l *guarded) Release(ctx context.Context) error {
	close(l.done)
	return l.run(ctx, ifMine+"return redis.call('DEL', KEYS[1])")
}

func (l *guarded) Lost() <-chan struct{} { return l.lost }

func TestWatchdog(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Run("explore", func(t *testing.T) { locktest.Explore(t, locktest.Redis(1), openGuarded(false)) })
	t.Run("run", func(t *testing.T) { locktest.Run(t, locktest.Redis(1), openGuarded(false)) })
}

func TestLazyWatchdog(t *testing.T) {
	expectBroken(t, openGuarded(true), "1. renewal-", "Trigger: no fault")
}
