package serve_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"lockchaos/internal/cli/serve"
	"lockchaos/internal/cli/serve/play"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
)

// asPlayer is an environment variable that makes the test binary run as the simulator's child
// process.
const asPlayer = "LOCKCHAOS_TEST_AS_PLAYER"

func TestMain(m *testing.M) {
	if os.Getenv(asPlayer) == "" {
		os.Exit(m.Run())
	}
	vtime.Main(func(bubble func(func())) int {
		fmt.Fprintln(os.Stderr, play.Loop(os.Stdin, os.Stdout, func() { os.Exit(0) }, bubble))
		return 1
	})
}

// simulator returns the real simulator, with the test binary as its child process.
func simulator(t testing.TB) play.Player {
	w := play.NewWorker(func() *exec.Cmd {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), asPlayer+"=1", "GOMAXPROCS=1")
		return cmd
	}, 30*time.Second)
	t.Cleanup(w.Close)
	return play.Player{Simulator: w, Machine: results.ThisMachine("simulated")}
}

// server serves a directory of results.
func server(t testing.TB, root string) *httptest.Server {
	s := httptest.NewServer(serve.New(serve.Options{Root: root, Player: simulator(t)}))
	t.Cleanup(s.Close)
	return s
}

// saveRuns simulates the stale holder without a guard and with a fence, and also the scenarios in
// more. It saves the runs as a batch below root and returns its name.
func saveRuns(t *testing.T, root, suite string, more ...string) string {
	t.Helper()
	var all []*scenario.Scenario
	for _, name := range append([]string{"single/pause-after-acquire"}, more...) {
		s, err := scenario.NewCatalogue(scenarios.Files).Get(name)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	dir, err := results.NewBatch(root, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	batch := runner.Batch{
		World: runner.Simulated, WorldName: scenario.Simulation, Around: func(f func()) { vtime.Bubble(t, f) }, Suite: suite,
		Scenarios: all, Guards: []string{"none", "fence"}, Trials: 1, Jobs: 1, Seed: experiment.DefaultSeed,
		Dir: dir, Machine: results.ThisMachine("simulated"), Progress: runner.NoProgress{},
	}
	done, err := batch.Run(t.Context())
	if err != nil || len(more) == 0 && len(done) != 3 {
		t.Fatal(err, len(done))
	}
	for _, a := range done {
		if _, err := results.JudgeContext(t.Context(), a.Dir); err != nil { // this also creates Porcupine's pages
			t.Fatal(err)
		}
	}
	return filepath.Base(dir)
}
