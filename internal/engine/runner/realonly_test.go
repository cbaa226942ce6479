package runner

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// Runs that the simulation cannot repeat: a Redis Cluster, and toxics.
func TestOnlyOnRealServers(t *testing.T) {
	t.Parallel()
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	run := func(t *testing.T, name string, change func(*scenario.Scenario)) *results.Assessment {
		t.Parallel()
		s, err := scenario.NewCatalogue(scenarios.Files).Get(name)
		if err != nil || s.RunsOn(scenario.Simulation) {
			t.Fatal("want a scenario for real servers:", err)
		}
		s = s.Only(s.Guards[:1])
		s.Control = scenario.NoControl
		change(s)
		return assess(t, WorldOf(m.Up), scenario.Local, s)
	}
	for name, shows := range map[string]func(history.Event) bool{
		"cluster/lost-lock":           func(e history.Event) bool { return e.Kind == history.Master && e.Node == "n4" },
		"cluster/minority-master":     func(e history.Event) bool { return e.Kind == history.Record && e.Node == "n4" && e.Host == "w2" },
		"cluster/planned-failover":    func(e history.Event) bool { return e.Kind == history.Record && e.Node == "n4" && e.Host == "w1" },
		"cluster-redlock/no-majority": func(e history.Event) bool { return strings.Count(e.Text, "MOVED") == 2 },
		"single/sliced-replies":       func(e history.Event) bool { return e.Fault != nil && strings.HasSuffix(e.Fault.Proof, " pieces") },
		"cluster/moving-slot": func(e history.Event) bool {
			return e.Kind == history.Record && e.Node == "n2" && e.Change.How == history.ChangeFound && e.Owner != "" && e.Change.Until > e.T
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := run(t, name, func(s *scenario.Scenario) {
				if slices.Contains([]string{"cluster/moving-slot", "cluster-redlock/no-majority"}, name) { // a stall must not replace a master
					s.Nodes.DownAfter = locks.Duration(time.Minute)
				}
			})
			h, err := history.Open(results.HistoryPath(a.Dir))
			if err != nil {
				t.Fatal(err)
			}
			if shown := slices.ContainsFunc(h.Events, shows); !shown || a.ExitCode() != results.ExitExpected {
				t.Errorf("the history shows the case: %t; %v, %q", shown, a.Differences, a.Verdict.Reasons)
			}
		})
	}
	t.Run("a toxic without an effect proves nothing", func(t *testing.T) {
		a := run(t, "single/sliced-replies", func(s *scenario.Scenario) { s.Faults[0].Attributes = map[string]int64{"average_size": 1 << 20} })
		if reasons := strings.Join(a.Verdict.Reasons, "; "); a.Verdict.Outcome != checker.Inconclusive || !strings.Contains(reasons, "slicer had no effect") {
			t.Errorf("%s: %s", a.Verdict.Outcome, reasons)
		}
	})
}
