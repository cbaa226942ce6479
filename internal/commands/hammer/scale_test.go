package hammer

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/history"
	"lockchaos/internal/report/page"
	"lockchaos/internal/testkit/testtier"
)

// troubled has the stalls of a busy machine. If loses is set, its server also loses the lock again and again.
type troubled struct {
	*sim.Cluster
	loses bool
	ends  time.Time
}

func (c troubled) Record(ctx context.Context, rec *history.Recorder) error {
	go func() {
		for time.Now().Before(c.ends) {
			time.Sleep(23*time.Millisecond + 1)
			rec.Add(history.Event{Kind: history.Stall, Host: "w1", Value: int64(11 * time.Millisecond)})
			if c.loses {
				_, _ = c.Command(ctx, "n1", "DEL", "counter")
			}
		}
	}()
	return c.Cluster.Record(ctx, rec)
}

// savedRound simulates one round of this length, with at most 200 tries a second.
func savedRound(b *testing.B, o request, loses bool) *job {
	c, err := planOf(o)
	if err != nil {
		b.Fatal(err)
	}
	c.isOneCycle = true
	batch, _ := c.Batch()
	batch.Dir, batch.Around = b.TempDir(), func(run func()) { // a bubble needs a test
		all := func(string, string) (bool, error) { return true, nil }
		testing.RunTests(all, []testing.InternalTest{{Name: "simulation", F: func(t *testing.T) { vtime.Bubble(t, run) }}})
	}
	batch.World = runner.WorldOf(func(_ context.Context, spec cluster.Spec) (troubled, error) {
		return troubled{sim.Up(spec, sim.DefaultLatency), loses, time.Now().Add(o.For.Value)}, nil
	})
	for r := range c.scripted().rounds {
		jobs := c.jobsOf(r)
		s, err := c.experiment(jobs[0].lock, r, "hammer", o.Guards.Value...)
		if err != nil {
			b.Fatal(err)
		}
		jobs[0].assign(s, 1)
		jobs[0].scenario.Workload.Spacing = locks.Duration(25 * time.Millisecond)
		if err := runAndCheck(b.Context(), batch, jobs); err != nil || jobs[0].run.Error != "" {
			b.Fatal(err, jobs[0].run.Error)
		}
		return jobs[0]
	}
	return nil
}

// fastest returns the shortest of three times.
func fastest(b *testing.B, f func() error) float64 {
	var all []time.Duration
	for range 3 {
		runtime.GC()
		start := time.Now()
		if err := f(); err != nil {
			b.Fatal(err)
		}
		all = append(all, time.Since(start))
	}
	return min(all[0], all[1], all[2]).Seconds()
}

// timesForEvent returns the seconds for each event: to judge and count a saved run, and to draw its page.
func timesForEvent(b *testing.B, j *job) (judge, draw float64) {
	judge = fastest(b, func() error {
		j.history = nil
		if _, err := results.Judge(j.run.Dir); err != nil {
			return err
		}
		return j.count()
	})
	events := float64(len(j.history.Events))
	j.history = nil
	dirOfCall := strings.TrimSuffix(j.run.Dir, j.key.Path())
	draw = fastest(b, func() error { return j.savePage(dirOfCall) })
	if _, err := os.Stat(filepath.Join(j.run.Dir, page.File)); err != nil {
		b.Fatal("no page was drawn: ", err)
	}
	b.Logf("%.0f events: %.2f s to judge, %.2f s to draw", events, judge, draw)
	return judge / events, draw / events
}

// BenchmarkTenTimesTheHistory reports how much longer ten times the events take.
func BenchmarkTenTimesTheHistory(b *testing.B) {
	testtier.In(b, testtier.Hammer)
	for _, c := range []struct {
		name, lock, guard, faults string
		loses                     bool
	}{
		{"single", "single", "none", "", false},
		{"sentinel", "sentinel", "fence-read", "", false},
		{"redlock", "redlock:tries=1", "fence-read", "", false},
		{"broken", "single-bare-del", "none", noFaults, true},
	} {
		b.Run(c.name, func(b *testing.B) {
			var judge, draw [2]float64
			for i, length := range []time.Duration{30 * time.Second, 300 * time.Second} {
				o := options(length, c.faults, c.lock)
				o.Guards.Value, o.Work.Value, o.Rest.Value = []string{c.guard}, "2ms", 0
				judge[i], draw[i] = timesForEvent(b, savedRound(b, o, c.loses))
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(10*judge[1]/judge[0], "judge")
			b.ReportMetric(10*draw[1]/draw[0], "draw")
		})
	}
}
