package locktest_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/testtier"
	"lockchaos/locktest"
)

func redlock(clients []*redis.Client, key string, ttl time.Duration) locktest.Lock {
	var pools []redsyncredis.Pool
	for _, c := range clients {
		pools = append(pools, goredis.NewPool(c))
	}
	return mutex{redsync.New(pools...).NewMutex(key, redsync.WithExpiry(ttl))}
}

func TestExploreRedlock(t *testing.T) {
	testtier.In(t, testtier.Long)
	locktest.ExploreNodes(t, locktest.Redis(3), redlock)
}

func TestRunRedlock(t *testing.T) {
	testtier.In(t, testtier.Explore)
	locktest.RunNodes(t, locktest.Redis(3), redlock)
}

// getThenDel compares the owner, and deletes the lock with a second command.
type getThenDel struct {
	mutex
	c *redis.Client
}

func (l getThenDel) Release(ctx context.Context) error {
	if l.c.Get(ctx, l.Name()).Val() != l.Value() {
		return errors.New("lost")
	}
	return l.c.Del(ctx, l.Name()).Err()
}

func TestExploreWrongLock(t *testing.T) {
	expectBroken(t, func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		return getThenDel{redlock([]*redis.Client{c}, key, ttl).(mutex), c}
	}, "1. release-checks-too-early: two holders", "DEL lock → 1: removes the lock of w2", "repeat: go test", "report.html")
}

// mintsFirst takes its token before the lock, so a slow host gets the lock with an old token.
type mintsFirst struct {
	locktest.Lock
	c     *redis.Client
	key   string
	token int64
}

func (l *mintsFirst) Acquire(ctx context.Context) (err error) {
	if l.token, err = l.c.Incr(ctx, l.key+":token").Result(); err != nil {
		return err
	}
	return l.Lock.Acquire(ctx)
}

func (l *mintsFirst) Token() int64 { return l.token }

func TestExploreTokens(t *testing.T) {
	expectBroken(t, func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		return &mintsFirst{Lock: redlock([]*redis.Client{c}, key, ttl), c: c, key: key}
	}, "token-goes-back")
}

// expectBroken explores a lock in a child process, whose test must fail with these words.
func expectBroken(t *testing.T, open locktest.Open, words ...string) {
	if os.Getenv(wrong) != "" {
		locktest.Explore(t, locktest.Redis(1), open)
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), wrong+"=1", "TMPDIR="+t.TempDir())
	out, _ := cmd.CombinedOutput()
	for _, want := range append(words, "--- FAIL") {
		if !strings.Contains(strings.Join(strings.Fields(string(out)), " "), want) {
			t.Errorf("%q is missing in:\n%s", want, out)
		}
	}
}
