package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// A simulated and a real server record the same changes for the same commands.
func TestRecordsAgree(t *testing.T) {
	t.Parallel()
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	second := stalltest.Lease(time.Second)
	real := recordOf(t, WorldOf(m.Up), second)
	var simulated []string
	vtime.Bubble(t, func() { simulated = recordOf(t, Simulated, second) })
	if !slices.Equal(real, simulated) {
		t.Errorf("a real server:\n  %s\na simulated one:\n  %s", strings.Join(real, "\n  "), strings.Join(simulated, "\n  "))
	}
	if len(real) < 15 {
		t.Errorf("only %q", real)
	}
}

// Typical scripts of lock libraries. KEYS[1] is the lock, ARGV[1] the owner and ARGV[2] the TTL in
// milliseconds.
var (
	acquires = redis.NewScript(`return redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2])`)
	extends  = redis.NewScript(`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("PEXPIRE", KEYS[1], ARGV[2]) end return 0`)
	releases = redis.NewScript(`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`)
	deletes  = redis.NewScript(`return redis.call("DEL", KEYS[1])`)
)

// recordOf counts leases in a unit that is one second on an idle machine.
func recordOf(t *testing.T, w World, unit time.Duration) []string {
	long, longer, short := 5*unit.Milliseconds(), 9*unit.Milliseconds(), unit.Milliseconds()/5
	ctx := context.Background()
	c, err := w.Up(ctx, cluster.Spec{
		Name: "record", Lock: "counter",
		Nodes: []cluster.NodeSpec{{Name: "n1"}, {Name: "n2", Persistence: cluster.PersistAlways}},
		Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	var kept history.History
	rec.Keep(&kept)
	if err := c.Record(ctx, rec); err != nil {
		t.Fatal(err)
	}
	kept.Events = nil // drop the first events, because their order is not fixed
	do := func(host, node string, s *redis.Script, args ...any) {
		if err := s.Run(ctx, c.(Redis).Client(host, node), []string{"counter"}, args...).Err(); err != nil && !errors.Is(err, redis.Nil) {
			t.Fatalf("%s at %s: %v", host, node, err)
		}
	}
	for _, node := range []string{"n1", "n2"} {
		do("w1", node, acquires, "a", long)
		do("w2", node, acquires, "b", long)  // refused, because owner a holds the lock
		do("w2", node, extends, "b", longer) // refused, because owner b does not hold the lock
		do("w1", node, extends, "a", longer)
		do("w2", node, releases, "b")
		do("w1", node, releases, "a")
		do("w1", node, releases, "a") // without effect, because owner a has already released the lock
		do("w2", node, acquires, "c", short)
		stalltest.Until(t, "the lease of c has ended", func() bool { return c.(Redis).Client("w2", node).Exists(ctx, "counter").Val() == 0 })
		do("w2", node, releases, "c") // the lease of owner c is over
		do("w1", node, acquires, "d", long)
		do("w2", node, deletes) // this deletes the lock of another client
		do("w1", node, acquires, "e", long)
		for _, step := range []func(context.Context, string) (string, error){c.CrashNode, c.StartNode} {
			if _, err := step(ctx, node); err != nil {
				t.Fatal(err)
			}
		}
		do("w2", node, acquires, "f", long) // if the server saves its data, owner e still holds the lock
	}
	c.Drain()
	var list []string
	for _, e := range kept.Events {
		left := ""
		if e.Change.Until != 0 {
			left = fmt.Sprintf("for %d units", (e.Change.Until-e.T+unit/2)/unit)
		}
		list = append(list, strings.Join([]string{e.Node, e.Change.How, e.Owner, e.Host, left, fmt.Sprintf("start %d", e.Change.Start)}, " "))
	}
	return list
}
