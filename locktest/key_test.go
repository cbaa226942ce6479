package locktest_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/testtier"
	"lockchaos/locktest"
)

// prefixed has a prefix that contains the name of the lock in most scenarios.
func prefixed(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
	return redlock([]*redis.Client{c}, "counters:"+key, ttl)
}

// logged also writes a key that outlives the release.
type logged struct {
	locktest.Lock
	c   *redis.Client
	key string
}

func (l logged) Acquire(ctx context.Context) error {
	l.c.Set(ctx, "tried:"+l.key, 1, 0)
	return l.Lock.Acquire(ctx)
}

// inChild runs the subtests that match a pattern in a child process, and returns its output. There, it calls test,
// and isChild is set.
func inChild(t *testing.T, test func(), subtests string, flags ...string) (output string, isChild bool) {
	if os.Getenv(wrong) != "" {
		test()
		return "", true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.v", "-test.run", "^"+t.Name()+"$/"+subtests)...)
	cmd.Env = append(os.Environ(), wrong+"=1", "TMPDIR="+t.TempDir())
	out, _ := cmd.CombinedOutput()
	return string(out), false
}

func TestRunFindsTheKey(t *testing.T) {
	for name, servers := range map[string]bool{"simulated": false, "real": true} {
		t.Run(name, func(t *testing.T) {
			if servers {
				testtier.Needs(t, testtier.Redis)
			}
			out, isChild := inChild(t, func() {
				locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
					return logged{prefixed(c, key, ttl), c, key}
				})
			}, "^baseline$", fmt.Sprint("-locktest.servers=", servers))
			if isChild {
				return
			}
			if !strings.Contains(out, "--- PASS: "+t.Name()+"/baseline") || !strings.Contains(out, `"counters:{lock}"`) {
				t.Error(out)
			}
		})
	}
}

// Only the record of the key can tell this bug from an ordinary overlap after the lease.
func TestExploreFindsTheKey(t *testing.T) {
	expectBroken(t, func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
		return getThenDel{prefixed(c, key, ttl).(mutex), c}
	}, "1. release-checks-too-early: two holders", "DEL counters:lock → 1: removes the lock of w2")
}

func withHashedKey(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
	return redlock([]*redis.Client{c}, fmt.Sprintf("%x", sha256.Sum256([]byte(key))), ttl)
}

func TestUnseenKeyGetsOneAdvice(t *testing.T) {
	out, isChild := inChild(t, func() { locktest.Run(t, locktest.Redis(1), withHashedKey) }, "")
	if isChild {
		return
	}
	if strings.Count(out, "--- FAIL") != 1 || strings.Count(out, "locktest.Abilities{SeveralKeys: true}") != 1 || strings.Contains(out, "several_keys") {
		t.Error(out)
	}
}

func TestAdviceForUnseenKeyWorks(t *testing.T) {
	out, isChild := inChild(t, func() { locktest.Run(t, locktest.Redis(1).With(locktest.Abilities{SeveralKeys: true}), withHashedKey) }, "^overrun$")
	if isChild {
		return
	}
	if !strings.Contains(out, "--- PASS: "+t.Name()+"/overrun") {
		t.Error(out)
	}
}
