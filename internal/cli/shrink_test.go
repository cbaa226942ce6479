package cli

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/replay"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// savedRunOf runs a scenario in the simulation and returns the run's directory.
func savedRunOf(t *testing.T, scenario, guard string, flags ...string) string {
	t.Helper()
	root := t.TempDir()
	command(t, append([]string{"run", "--on", "sim", scenario, "--guard", guard, "--results", root}, flags...)...).
		expect(t, results.ExitExpected)
	dirs, err := filepath.Glob(filepath.Join(root, "*", "*", guard, "t1"))
	if err != nil || len(dirs) != 1 {
		t.Fatal(dirs, err)
	}
	return dirs[0]
}

func hasFewerFaults(line string) bool {
	m := fewer.FindStringSubmatch(line)
	return m != nil && m[1] != m[2]
}

func TestALogHasALineForEachRemoval(t *testing.T) {
	with := func(n, hosts int) *scenario.Scenario {
		return &scenario.Scenario{Hosts: hosts, Faults: make([]faults.Spec, n)}
	}
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		d := show.Progress(&log)
		tried := followShrinking(d, "lost-update", with(22, 5))
		tried(10, with(22, 5))
		tried(12, with(11, 5))
		tried(13, with(11, 5))
		time.Sleep(31 * time.Second)
		tried(114, with(11, 4))
		d.Clear()
		const want = "shrinking a run with 22 faults and 5 workers that shows lost-update\n" +
			"11 of 22 faults and 5 workers left after 12 runs\n" +
			"11 of 22 faults and 5 workers left after 13 runs\n" +
			"11 of 22 faults and 4 workers left after 114 runs\n"
		if log.String() != want {
			t.Errorf("got\n%swant\n%s", &log, want)
		}
	})
}

// An interrupted search saves the smallest schedule so far. The printed command runs it, and the
// output says that a smaller schedule may exist.
func TestShrinkInterrupted(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		dir := savedRunOf(t, "redlock/hammer", "none", "--seed", "25")
		c := command(t, "shrink", dir)
		lines := c.start(t)
		for line := ""; !hasFewerFaults(line); {
			var err error
			if line, err = lines.ReadString('\n'); err != nil {
				t.Fatalf("it does not start: %v: %s", err, c.errOut.String())
			}
		}
		if err := c.cmd.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		rest, err := io.ReadAll(lines)
		if err != nil {
			t.Fatal(err)
		}
		if code := c.wait(t); code != results.ExitInterrupted || !strings.Contains(c.errOut.String(), "chaos: interrupted after ") {
			t.Errorf("%s: exit code %d: %s", signal, code, c.errOut.String())
		}
		if !strings.Contains(string(rest), "interrupted after ") {
			t.Errorf("%s: it does not say that it was broken off:\n%s", signal, rest)
		}
		_, again, found := strings.Cut(string(rest), "repeat: ./chaos ")
		if !found {
			t.Fatalf("%s: nothing is left:\n%s", signal, rest)
		}
		command(t, append(strings.Fields(again), "--results", t.TempDir())...).expect(t, results.ExitExpected, "lost-update")
	}
}

// If the search reacts too late to a signal, the result is saved while the search still runs. It is
// saved only once, although the search may still end by itself.
func TestShrinkInterruptedLate(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	dir := savedRunOf(t, "single/overrun", "none")
	saved, err := replay.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	k := &runner.Shrinker{Bubble: func(f func()) { vtime.Bubble(t, f) }, World: runner.Simulated, Guard: "none",
		Seed: 1, Seeds: 1, Kind: "lost-update", Budget: 8}
	var out bytes.Buffer
	nothing := &shrinking{saved: saved, k: k, out: &out, progress: show.Progress(&out)}
	if err := nothing.end(exit.ErrInterrupted); exit.Finish(err) != results.ExitInterrupted || !strings.Contains(out.String(), "nothing was removed (runs tried: 0)") {
		t.Errorf("before the first run: %v: %s", err, out.String())
	}
	if _, err := os.Stat(filepath.Join(dir, hostcmd.ShrunkFile)); err == nil {
		t.Error("it has saved a schedule that it does not have")
	}
	out.Reset()
	s := &shrinking{saved: saved, k: k, out: &out, progress: show.Progress(&out)}
	if err := k.Shrink(t.Context(), saved.Scenario); err != nil {
		t.Fatal(err)
	}
	late, ended := s.end(exit.ErrInterrupted), s.end(nil)
	if exit.Finish(late) != results.ExitInterrupted || ended != late || strings.Count(out.String(), "interrupted after 8 runs") != 1 {
		t.Errorf("it ends with %v and %v: %s", late, ended, out.String())
	}
	command(t, "run", filepath.Join(dir, hostcmd.ShrunkFile), "--on", "sim", "--results", t.TempDir()).expect(t, results.ExitExpected, "lost-update")
}
