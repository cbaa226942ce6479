package runner

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/testkit/testtier"
)

// busyWorld simulates a busy machine: in the first runs, the host w1 waits for a processor.
type busyWorld struct {
	World
	runs atomic.Int32 // number of runs that will still be disturbed
}

func (w *busyWorld) Up(ctx context.Context, spec cluster.Spec) (Cluster, error) {
	c, err := w.World.Up(ctx, spec)
	return &busyCluster{Cluster: c, Redis: c.(Redis), late: w.runs.Add(-1) >= 0}, err
}

type busyCluster struct {
	Cluster
	Redis
	late   bool
	waited time.Duration
}

func (c *busyCluster) Waited() (cluster.Waits, error) {
	if c.late {
		c.waited += time.Minute
	}
	return cluster.Waits{Hosts: map[string]time.Duration{"w1": c.waited}}, nil
}

// A try that the machine disturbed is repeated, whatever its result. All tries are saved and can be
// judged again. Findings that a busy machine cannot cause count in every try.
func TestDisturbedTries(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	for name, c := range map[string]struct {
		scenario string
		late     int32
		outcomes []checker.Outcome
		code     int
	}{
		"a quiet machine":        {"single/baseline", 0, []checker.Outcome{"safe"}, results.ExitExpected},
		"safe":                   {"single/baseline", 2, []checker.Outcome{"inconclusive", "inconclusive", "safe"}, results.ExitExpected},
		"violated, as expected":  {"single/overrun", 1, []checker.Outcome{"inconclusive", "violated"}, results.ExitExpected},
		"always":                 {"single/baseline", 99, slices.Repeat([]checker.Outcome{"inconclusive"}, maxTries), results.ExitInconclusive},
		"the library does wrong": {"single-bare-del/overrun", 1, []checker.Outcome{"violated", "violated"}, results.ExitUnexpected},
	} {
		t.Run(name, func(t *testing.T) {
			s := named(t, c.scenario)
			s.Guards, s.Control = []string{"none"}, scenario.NoControl
			if c.code == results.ExitUnexpected {
				s.Expect["none"] = scenario.Expect{Outcome: "safe"}
			}
			w := &busyWorld{World: WorldOf(m.Up)}
			w.runs.Store(c.late)
			b := batch(t, w, scenario.Local, s)
			as, err := b.Run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var got []checker.Outcome
			for i, a := range as {
				got = append(got, a.Verdict.Outcome)
				if last := i == len(as)-1; a.Replaced == last || a.Disturbed() != (int32(i) < c.late) {
					t.Errorf("%s: replaced %t, disturbed %q", a.Key, a.Replaced, a.Verdict.Disturbed)
				}
				if _, err := os.Stat(results.HistoryPath(filepath.Join(b.Dir, a.Path()))); err != nil {
					t.Error(err)
				}
				again, err := results.Judge(a.Dir)
				if err != nil || again.Replaced != a.Replaced || again.AsExpected != a.AsExpected || again.Verdict.Outcome != a.Verdict.Outcome {
					t.Errorf("judged again: %+v, %v; was %+v", again, err, a)
				}
			}
			var sum results.Summary
			if err := results.Load(b.Dir, results.SummaryFile, &sum); err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(got, c.outcomes) || sum.ExitCode != c.code || len(sum.Runs) != len(as) || sum.Replaced != len(as)-1 {
				t.Errorf("outcomes %v, exit code %d, %d runs and %d replaced in the summary", got, sum.ExitCode, len(sum.Runs), sum.Replaced)
			}
		})
	}
}

// named returns a scenario of the catalogue, which the test may change.
func named(t *testing.T, name string) *scenario.Scenario {
	t.Helper()
	all, err := scenario.NewCatalogue(scenarios.Files).Find(name)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}
