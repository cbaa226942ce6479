package hammer

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/sys/standstill"
	"lockchaos/internal/testkit/testtier"
)

func TestAStandstillEndsTheCallAndKeepsItsCounts(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	o := randomOptions(5*time.Minute, "single")
	o.Seed.Value = 40
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	batch.Dir, batch.Around = t.TempDir(), func(run func()) { vtime.Bubble(t, run) }
	batch.World = runner.WorldOf(func(_ context.Context, spec cluster.Spec) (*sim.Cluster, error) {
		if spec.Seed == o.Seed.Value+2 {
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Lock)
		}
		return sim.Up(spec, sim.DefaultLatency), nil
	})
	done, err := c.Run(t.Context(), batch, io.Discard, 0)
	if !done || !errors.Is(err, standstill.Err) || !strings.Contains(err.Error(), "one Redis, round 3 of --seed 40") {
		t.Fatal(done, err)
	}
	if c.result.Rounds != 2 || c.result.Rows[0].Won == 0 || c.Describe().ExitCode == 0 {
		t.Errorf("%d rounds:\n%s", c.result.Rounds, said(t, c))
	}
}
