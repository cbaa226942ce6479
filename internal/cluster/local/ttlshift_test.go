package local

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/testkit/testtier"
)

// shifted returns a cluster that shifts TTLs instead of using libfaketime.
func shifted(t *testing.T) *Cluster {
	t.Helper()
	m := open(t)
	m.clocks = clock.Method{}
	c, err := m.Up(deadline(t), cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Clock: true}}})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// checkTTL checks that a key has the TTL want, less the time that has passed since begin.
func checkTTL(t *testing.T, c *Cluster, key string, want time.Duration, begin time.Time) {
	t.Helper()
	left := pttl(t, c, key)
	least := want - time.Since(begin) - time.Second
	if left > want || left < least {
		t.Fatalf("%s has %s left, want %s to %s", key, left, least, want)
	}
}

func TestShiftedTTLs(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	c := shifted(t)
	ctx := deadline(t)
	if proof, err := c.JumpClock(ctx, "n1", time.Second); err == nil || !strings.Contains(err.Error(), clock.ErrNoTTL.Error()) {
		t.Fatalf("without a key: %q, %v", proof, err)
	}
	const keys = 3000
	const many = "for i = 0, ARGV[1] - 1 do redis.call('SET', 'long' .. i, i, 'PX', 600000) end"
	begin := time.Now()
	for _, args := range [][]any{{"EVAL", many, 0, keys}, {"SET", "short", 1, "PX", 60_000}, {"SET", "for ever", 1}} {
		if _, err := c.Command(ctx, "n1", args...); err != nil {
			t.Fatal(err)
		}
	}
	proof := jump(t, c, 100*time.Second)
	if want := fmt.Sprintf("%d key(s), 1 of them", keys+1); !strings.Contains(proof, want) {
		t.Errorf("proof %q, want %q in it", proof, want)
	}
	jump(t, c, -50*time.Second)
	for i := range keys {
		checkTTL(t, c, fmt.Sprint("long", i), 550*time.Second, begin)
	}
	if v := get(t, c, "n1", "short"); v != "" {
		t.Errorf("the short one is still %q", v)
	}
	if left := pttl(t, c, "for ever"); left != -time.Millisecond {
		t.Errorf("the key without a TTL has %s", left)
	}
}

// Special characters in a prefix have no effect, and keys without the prefix do not change.
func TestShiftedTTLsOfAPrefix(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	const prefix = `a[b]*?^\:{1}:`
	m := open(t)
	m.clocks = clock.Method{}
	ctx := deadline(t)
	c, err := m.Up(ctx, cluster.Spec{KeyPrefix: prefix, Nodes: []cluster.NodeSpec{{Name: "n1", Clock: true}}})
	if err != nil {
		t.Fatal(err)
	}
	others := []string{`ab*?^\:{1}:counter`, `a[b]xx^\:{1}:counter`, `a[b]*?^:{1}:counter`, "counter", "x" + prefix + "counter"}
	begin := time.Now()
	for _, key := range append(others, prefix+"counter") {
		if _, err := c.Command(ctx, "n1", "SET", key, 1, "PX", 60_000); err != nil {
			t.Fatal(err)
		}
	}
	if proof := jump(t, c, 20*time.Second); !strings.Contains(proof, ": 1 key(s), 0 of them") {
		t.Errorf("proof %q, want 1 key in it", proof)
	}
	checkTTL(t, c, prefix+"counter", 40*time.Second, begin)
	for _, key := range others {
		checkTTL(t, c, key, 60*time.Second, begin)
	}
}

func TestShiftedTTLsHaveNoRate(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	c := shifted(t)
	_, err := c.SetClockRate(deadline(t), "n1", 1.1)
	if err == nil || !strings.Contains(err.Error(), "apt-get install libfaketime") {
		t.Errorf("got %v", err)
	}
}

func TestClockMethod(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Faketime)
	for value, want := range map[string]string{
		"": "libfaketime /usr/lib/", "libfaketime": "libfaketime /usr/lib/", "ttl-shift": "ttl-shift",
		"sundial": `LOCKCHAOS_CLOCKS is "sundial", expected libfaketime or ttl-shift, or unset`,
	} {
		t.Setenv(clock.Variable, value)
		m, err := openIn(t.TempDir())
		got := fmt.Sprint(err)
		if err == nil {
			got = m.Clocks()
			if err := m.Close(); err != nil {
				t.Error(err)
			}
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s=%q: %s, want %s", clock.Variable, value, got, want)
		}
	}
}
