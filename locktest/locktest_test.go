package locktest_test

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	redsyncredigo "github.com/go-redsync/redsync/v4/redis/redigo"
	redigo "github.com/gomodule/redigo/redis"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/locktest"
)

type mutex struct{ *redsync.Mutex }

func (m mutex) Acquire(ctx context.Context) error { return m.TryLockContext(ctx) }

func (m mutex) Release(ctx context.Context) error {
	_, err := m.UnlockContext(ctx)
	return err
}

func (m mutex) Extend(ctx context.Context) error {
	_, err := m.ExtendContext(ctx)
	return err
}

func TestRedsync(t *testing.T) {
	testtier.In(t, testtier.CI)
	locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		return newMutex(goredis.NewPool(c), key, ttl)
	})
}

type obtained struct {
	c    *redislock.Client
	key  string
	ttl  time.Duration
	lock *redislock.Lock
}

func (o *obtained) Acquire(ctx context.Context) (err error) {
	o.lock, err = o.c.Obtain(ctx, o.key, o.ttl, nil)
	return err
}
func (o *obtained) Release(ctx context.Context) error { return o.lock.Release(ctx) }

// A wrong lock fails. The test starts its own binary again to test such a lock.
func TestWrongLock(t *testing.T) {
	testtier.In(t, testtier.CI)
	if os.Getenv(wrong) != "" {
		locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
			return &obtained{c: redislock.New(c), key: key, ttl: ttl}
		})
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestWrongLock$")
	cmd.Env = append(os.Environ(), wrong+"=1", "TMPDIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Error("a lock that does not look at the clock has passed")
	}
	for _, want := range []string{
		"--- FAIL: TestWrongLock/late-answer", "false-lease was found", "timeline: ", "--- FAIL: TestWrongLock/random", "the smallest schedule that reproduces false-lease, with ", "- fault: hold",
	} {
		if !strings.Contains(string(out), want) {
			t.Errorf("the output does not contain %q", want)
		}
	}
	if n := strings.Count(string(out), "--- FAIL"); n != 3 {
		t.Errorf("%d failures, expected 3", n)
	}
	if t.Failed() {
		t.Logf("%s", out)
	}
}

// With a flag, the same test uses real servers.
func TestServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv(testtier.Variable, string(testtier.Any)) // one scenario of the slow test
	out, err := exec.CommandContext(t.Context(), os.Args[0], "-locktest.servers", "-test.v", "-test.run", "^TestRedsync$/^overrun$").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: TestRedsync/overrun") {
		t.Errorf("%v:\n%s", err, out)
	}
}

// A program with Serve is a host for chaos run.
func TestServe(t *testing.T) {
	if os.Getenv(serving) != "" {
		if err := locktest.Serve(func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
			return &obtained{c: redislock.New(c), key: key, ttl: ttl}
		}); err != nil {
			t.Error(err)
		}
		os.Exit(0)
	}
	s := redistest.Start(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestServe$")
	cmd.Env = append(os.Environ(), serving+"=1")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	replies := bufio.NewScanner(out)
	for _, request := range []string{
		`{"id":1,"op":"init","init":{"version":2,"host":"w1","system":"external","nodes":["` + s.Addr + `"],"ttl_ms":60000,"discipline":"trusting"}}`,
		`{"id":2,"op":"acquire","lock":"L"}`,
	} {
		fmt.Fprintln(in, request)
		if !replies.Scan() || !strings.Contains(replies.Text(), `"ok":true`) {
			t.Errorf("%s: %s", request, replies.Text())
		}
	}
	if s.Value(t, "L") == "" {
		t.Error("the server has no lock")
	}
	if err := errors.Join(in.Close(), cmd.Wait()); err != nil {
		t.Error(err)
	}
}

const serving = "LOCKTEST_SERVING"

const wrong = "LOCKTEST_WRONG"

// watched is a correct lock that releases in a transaction.
type watched struct {
	mutex
	c *redis.Client
}

func (w watched) Release(ctx context.Context) error {
	return w.c.Watch(ctx, func(tx *redis.Tx) error {
		if tx.Get(ctx, w.Name()).Val() != w.Value() {
			return errors.New("the lock was lost")
		}
		_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Del(ctx, w.Name()).Err() })
		return err
	}, w.Name())
}

func newMutex(pool redsyncredis.Pool, key string, ttl time.Duration) mutex {
	return mutex{redsync.New(pool).NewMutex(key, redsync.WithExpiry(ttl), redsync.WithTries(1))}
}

// The lock acquires and extends with another client library, and releases with WATCH and MULTI.
func TestOtherClientAndTransaction(t *testing.T) {
	testtier.In(t, testtier.Long)
	locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		pool := &redigo.Pool{Dial: func() (redigo.Conn, error) {
			o := c.Options()
			return redigo.Dial("tcp", o.Addr, redigo.DialContextFunc(o.Dialer), redigo.DialPassword(o.Password))
		}}
		return watched{newMutex(redsyncredigo.NewPool(pool), key, ttl), c}
	})
}

// counted is a correct lock that also counts its owners.
type counted watched

func (l counted) Release(ctx context.Context) error {
	return errors.Join(l.mutex.Release(ctx), l.c.PFAdd(ctx, "owners", l.Value()).Err())
}

// A lock gets no verdict if the simulation lacks one of its commands. It passes on real servers.
func TestUnsupportedCommand(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	if os.Getenv(wrong) != "" {
		locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
			return counted{newMutex(goredis.NewPool(c), key, ttl), c}
		})
		return
	}
	for servers, want := range map[string]string{"false": "the simulation does not support the command pfadd", "true": "--- PASS: TestUnsupportedCommand/baseline"} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-locktest.servers="+servers, "-test.v", "-test.run", "^TestUnsupportedCommand$/^baseline$")
		cmd.Env = append(os.Environ(), wrong+"=1", "TMPDIR="+t.TempDir())
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) || strings.Contains(string(out), "blame") {
			t.Errorf("want %q and no blame, got:\n%s", want, out)
		}
	}
}

// hashed is a correct lock in a hash. Its subscription never ends.
type hashed struct {
	c          *redis.Client
	key, owner string
	ttl        time.Duration
	failOpen   bool // a mistake: an error of the server counts as success
}

func (l *hashed) Acquire(ctx context.Context) error {
	if _, known := subscribed.LoadOrStore(l.c, true); !known {
		o := l.c.Options()
		redis.NewClient(&redis.Options{Addr: o.Addr, Dialer: o.Dialer}).Subscribe(ctx, "news").Channel()
	}
	err := l.c.Eval(ctx, `return redis.call("EXISTS", KEYS[1]) == 0 and redis.call("HSET", KEYS[1], ARGV[1], 1)
		and redis.call("PEXPIRE", KEYS[1], ARGV[2])`, []string{l.key}, l.owner, l.ttl.Milliseconds()).Err()
	if l.failOpen && err != redis.Nil {
		return nil
	}
	return err
}

func (l *hashed) Release(ctx context.Context) error {
	return l.c.Eval(ctx, `return redis.call("HDEL", KEYS[1], ARGV[1]) == 1`, []string{l.key}, l.owner).Err()
}

var subscribed sync.Map

// Two locks get their own verdicts, although the names of their tests are alike.
func TestTwoLocks(t *testing.T) {
	if os.Getenv(wrong) != "" {
		for i, name := range []string{"a_b", "a-b"} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
					return &hashed{c, key, rand.Text(), ttl, i == 1}
				})
			})
		}
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", "^TestTwoLocks$//read-only|^TestTwoLocks$//clock-jump")
	cmd.Env = append(os.Environ(), wrong+"=1", "TMPDIR="+t.TempDir())
	out, _ := cmd.CombinedOutput()
	for _, want := range []string{"PASS: TestTwoLocks/a_b/clock-jump", "PASS: TestTwoLocks/a_b/read-only", "FAIL: TestTwoLocks/a-b/read-only"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("want %q, got:\n%s", want, out)
		}
	}
}

// stopsClock holds a mutex during its call, and needs it from a second goroutine.
type stopsClock struct {
	locktest.Lock
	mu sync.Mutex
}

func (g *stopsClock) Acquire(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	go func() {
		g.mu.Lock()
		defer g.mu.Unlock()
	}()
	return g.Lock.Acquire(ctx)
}

func TestALockThatStopsTheClockFails(t *testing.T) {
	testtier.In(t, testtier.CI)
	if os.Getenv(wrong) != "" {
		locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
			return &stopsClock{Lock: newMutex(goredis.NewPool(c), key, ttl)}
		})
		return
	}
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), wrong+"=1", "TMPDIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	for _, want := range []string{"--- FAIL", "stands still", "(*stopsClock).Acquire", "sync.Mutex.Lock", "-locktest.servers"} {
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%v, and the output lacks %q:\n%s", err, want, out)
		}
	}
}
