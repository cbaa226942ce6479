package locktest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/locktest"
)

// myLock is the lock under test: a key with a random owner and a TTL.
type myLock struct {
	client     *redis.Client
	key, owner string
	ttl        time.Duration
}

// The acquire also succeeds for its own owner, because the client sends a command again after a lost reply.
var (
	acquireScript = redis.NewScript(`
		if redis.call("set", KEYS[1], ARGV[1], "nx", "px", ARGV[2]) then return 1 end
		return redis.call("get", KEYS[1]) == ARGV[1] and 1 or 0`)
	releaseScript = redis.NewScript(`
		return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("del", KEYS[1]) or 0`)
)

func (l *myLock) Acquire(ctx context.Context) error {
	began := time.Now()
	taken, err := acquireScript.Run(ctx, l.client, []string{l.key}, l.owner, l.ttl.Milliseconds()).Bool()
	switch {
	case err != nil:
		return err
	case !taken:
		return errors.New("another client has the lock")
	case time.Since(began) >= l.ttl:
		return errors.New("the reply came after the lease")
	}
	return nil
}

func (l *myLock) Release(ctx context.Context) error {
	released, err := releaseScript.Run(ctx, l.client, []string{l.key}, l.owner).Bool()
	if err == nil && !released {
		return errors.New("the lock was lost")
	}
	return err
}

// In your package, name this function TestMyLock, and go test runs it.
func testMyLock(t *testing.T) {
	locktest.Explore(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		return &myLock{client: c, key: key, owner: rand.Text(), ttl: ttl}
	})
}

// This example loses, delays and reorders each command of a small lock, without any server.
func Example() {
	fmt.Println("passed:", goTest(testMyLock))
	// Output: passed: true
}

// goTest stands in for go test, because an example has no testing.T. The log of the test goes to standard error.
func goTest(test func(*testing.T)) (passed bool) {
	stdout := os.Stdout
	defer func() { os.Stdout = stdout }()
	os.Stdout = os.Stderr
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	return testing.RunTests(matchAll, []testing.InternalTest{{Name: "TestMyLock", F: test}})
}
