package sim

import (
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/sys/standstill"
)

// The first Sentinel dies while its answer is under way. go-redis then retries a command inside a sync.Once, and the
// answer of the second Sentinel arrives meanwhile.
func TestASentinelDiesAfterItsAnswer(t *testing.T) {
	err := standstill.Catch(func() {
		vtime.Bubble(t, func() {
			w := newWorld(t, cluster.Spec{})
			defer w.Close()
			for name, latency := range map[string]time.Duration{"s1": 100, "s2": 110, "s3": 110} {
				_ = w.link("w1", name).Delay(w.ctx, "slow", latency*time.Millisecond, 0)
			}
			time.AfterFunc(350*time.Millisecond, func() { _, _ = w.CrashNode(w.ctx, "s1") })
			w.want(w.from("w1", "SET", "k", "v"), "OK")
		})
	})
	if err != nil {
		t.Fatal(err)
	}
}
