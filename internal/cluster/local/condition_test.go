package local

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

func oneNode(t *testing.T) *Cluster {
	t.Helper()
	return up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
}

func TestEvictKeys(t *testing.T) {
	t.Parallel()
	c := oneNode(t)
	ctx := deadline(t)
	if proof, err := c.EvictKeys(ctx, "n1"); !errors.Is(err, cluster.ErrIdle) {
		t.Errorf("without a key: %q, %v", proof, err)
	}
	set(t, c, "n1", "lock", "w1")
	set(t, c, "n1", "token", "7")
	proof, err := c.EvictKeys(ctx, "n1")
	if err != nil || proof != "evicted: lock, token" {
		t.Fatal(proof, err)
	}
	if get(t, c, "n1", "lock")+get(t, c, "n1", "token") != "" {
		t.Error("an evicted key still exists")
	}
	set(t, c, "n1", "new", "v") // after the eviction, there is room for new keys
	for range 2 {
		proof, err = c.FreeMemory(ctx, "n1")
		if err != nil || !strings.Contains(proof, "memory limit removed") {
			t.Fatal(proof, err)
		}
	}
	if n, err := c.Command(ctx, "n1", "DBSIZE"); err != nil || n.(int64) > 1 {
		t.Errorf("%v keys are left, %v", n, err)
	}
	if v, err := c.Command(ctx, "n1", "CONFIG", "GET", "maxmemory*"); err != nil || !strings.Contains(strings.Join(strs(v), " "), "noeviction") {
		t.Errorf("%v, %v", v, err)
	}
}

func strs(v any) []string {
	var out []string
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			out = append(out, x.(string))
		}
	case map[any]any:
		for k, x := range v {
			out = append(out, k.(string), x.(string))
		}
	}
	return out
}

// A deleted key does not count as evicted.
func TestEvictKeysThatAreDeleted(t *testing.T) {
	t.Parallel()
	c := oneNode(t)
	client := wire.Client(&c.clients, c.redis("n1").Port.Addr())
	e, err := redisserver.NewEviction(deadline(t), client, redisserver.FillerPrefix)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	if gone, err := e.Fill(deadline(t), []string{"lock"}); err != nil || len(gone) != 0 {
		t.Errorf("evicted: %v, %v", gone, err)
	}
}

// provableLatency is so long that a PING takes less than half of it on a busy machine, as RestoreSpeed demands.
const provableLatency = 100 * time.Millisecond

func TestSlowNode(t *testing.T) {
	t.Parallel()
	c := oneNode(t)
	ctx := deadline(t)
	const latency = provableLatency
	proof, err := c.SlowNode(ctx, "n1", latency)
	if err != nil || !strings.HasPrefix(proof, "PING took ") {
		t.Fatal(proof, err)
	}
	if _, err := c.SlowNode(ctx, "n1", latency); err == nil {
		t.Error("slowed twice")
	}
	// A client that sends its next command at once is slowed down, too.
	if median, err := medianPing(t, c); err != nil || median < latency {
		t.Error(median, err)
	}
	// A slow server that was killed is slow again after its restart.
	if _, err := c.CrashNode(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	if _, err := c.StartNode(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "it is slow again", func() bool {
		median, err := medianPing(t, c)
		return err == nil && median >= latency
	})
	for range 2 {
		if proof, err = c.RestoreSpeed(ctx, "n1"); err != nil || !strings.HasPrefix(proof, "PING took ") {
			t.Fatal(proof, err)
		}
	}
}

// AwaitSlow waits until the server is slow, even if that happens late.
func TestSlowNodeIsSlowLater(t *testing.T) {
	t.Parallel()
	c := oneNode(t)
	const latency = 50 * time.Millisecond
	late := make(chan *redisserver.Slowness, 1)
	time.AfterFunc(4*latency, func() { late <- redisserver.NewSlowness(c.login, c.redis("n1").Port.Addr(), latency) })
	if median, err := awaitSlow(t, c, latency); err != nil || median < latency {
		t.Error(median, err)
	}
	(<-late).End()
}

// AwaitFast returns an error if the server stays slow.
func TestRestoreSpeedIsProved(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	c := oneNode(t)
	ctx := deadline(t)
	if _, err := c.SlowNode(ctx, "n1", 300*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	if median, err := redisserver.AwaitFast(ctx, c.login, c.redis("n1").Port.Addr(), 300*time.Millisecond); err == nil || !strings.Contains(err.Error(), "still slow") {
		t.Error(median, err)
	}
}

func TestUnknownNodes(t *testing.T) {
	t.Parallel()
	c := oneNode(t)
	ctx := deadline(t)
	for name, err := range map[string]error{
		"sync": errorOf(c.SyncNode(ctx, "n9")), "cut": errorOf(c.CutPower(ctx, "n9")),
		"evict": errorOf(c.EvictKeys(ctx, "n9")), "free": errorOf(c.FreeMemory(ctx, "n9")),
		"slow": errorOf(c.SlowNode(ctx, "n9", time.Second)), "hurry": errorOf(c.RestoreSpeed(ctx, "n9")),
	} {
		if err == nil || !strings.Contains(err.Error(), `unknown node "n9"`) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func errorOf(_ string, err error) error { return err }

// medianPing returns the median time of a PING to n1.
func medianPing(t *testing.T, c *Cluster) (time.Duration, error) {
	t.Helper()
	p, err := redisserver.DialPinger(deadline(t), c.login, c.redis("n1").Port.Addr())
	if err != nil {
		return 0, err
	}
	defer p.Close()
	return p.Median(5, redisserver.PingPause)
}

func awaitSlow(t *testing.T, c *Cluster, latency time.Duration) (time.Duration, error) {
	t.Helper()
	p, err := redisserver.DialPinger(deadline(t), c.login, c.redis("n1").Port.Addr())
	if err != nil {
		return 0, err
	}
	defer p.Close()
	return p.AwaitSlow(latency)
}

// ResumeNode works even while other calls wait for the stopped server. If it waited for them, they would time out.
func TestResumeWaitsForNobody(t *testing.T) {
	t.Parallel()
	for name, ask := range map[string]func(context.Context, *Cluster) (string, error){
		"slow": func(ctx context.Context, c *Cluster) (string, error) {
			return c.SlowNode(ctx, "n1", provableLatency)
		},
		"jump": func(ctx context.Context, c *Cluster) (string, error) { return c.JumpClock(ctx, "n1", time.Second) },
		"rate": func(ctx context.Context, c *Cluster) (string, error) { return c.SetClockRate(ctx, "n1", 1.002) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := clocked(t, "")
			for _, wait := range []time.Duration{0, 20 * time.Millisecond} { // pause the node before and after the query starts
				done := make(chan error, 1)
				go func() { done <- errorOf(ask(deadline(t), c)) }()
				time.Sleep(wait)
				if _, err := c.PauseNode(deadline(t), "n1"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(100 * time.Millisecond)
				if _, err := c.ResumeNode(deadline(t), "n1"); err != nil {
					t.Fatal(err)
				}
				if err := <-done; err != nil && !errors.Is(err, redisserver.ErrHalted) {
					t.Error(err)
				}
				if _, err := c.RestoreSpeed(deadline(t), "n1"); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

func TestClockOfASilentNode(t *testing.T) {
	t.Parallel()
	for name, how := range map[string]struct {
		silence, answer func(*Cluster, context.Context, string) (string, error)
	}{
		"stopped": {(*Cluster).PauseNode, (*Cluster).ResumeNode},
		"down":    {(*Cluster).CrashNode, (*Cluster).StartNode},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, began := clocked(t, ""), time.Now()
			setRate(t, c, 50)
			if _, err := how.silence(c, deadline(t), "n1"); err != nil {
				t.Fatal(err)
			}
			ctx := deadline(t)
			if proof, err := c.SetClockRate(ctx, "n1", 1); err == nil || ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("expected a refusal without a wait: %q, %v", proof, err)
			}
			if proof, err := c.JumpClock(deadline(t), "n1", time.Hour); err == nil {
				t.Error("it jumped:", proof)
			}
			if _, err := how.answer(c, deadline(t), "n1"); err != nil {
				t.Fatal(err)
			}
			a, err := readerOf(t, c).Best()
			time.Sleep(100 * time.Millisecond)
			b, err2 := readerOf(t, c).Best()
			gained := b.Ahead() - a.Ahead()
			isFast := gained.Abs() > 50*time.Millisecond+a.Doubt+b.Doubt
			hasJumped := b.Ahead() > 50*time.Since(began)
			if errors.Join(err, err2) != nil || isFast || hasJumped {
				t.Errorf("it is %s ahead, %s more than before, %v, %v", b.Ahead(), gained, err, err2)
			}
		})
	}
}

func TestEvictKeysByPolicy(t *testing.T) {
	t.Parallel()
	for policy, left := range map[string]string{cluster.EvictVolatile: "7", cluster.EvictNone: "w17"} {
		c, ctx := oneNode(t), deadline(t)
		c.spec.Nodes[0].Eviction = policy
		set(t, c, "n1", "token", "7")
		if _, err := c.Command(ctx, "n1", "SET", "lock", "w1", "EX", "600"); err != nil {
			t.Fatal(err)
		}
		proof, err := c.EvictKeys(ctx, "n1")
		if got := get(t, c, "n1", "lock") + get(t, c, "n1", "token"); err != nil || got != left {
			t.Errorf("%s: the values %q are left after %q, %v", policy, got, proof, err)
		}
	}
}
