package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// After an interrupt only finished runs are reported.
func TestInterruptedBatch(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	root, file := t.TempDir(), filepath.Join(t.TempDir(), "endless.yaml")
	write(t, file, endlessScenario)
	c := command(t, "run", "single/baseline", file, "--guard", "none", "--jobs", "1", "--results", root)
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if !stalltest.Eventually(func() bool { return strings.Contains(histories(t, root), `"step":"proved"`) }) {
		t.Error("the second run does not start")
	}
	if err := c.cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	code := c.wait(t)
	out := c.out.String() + c.errOut.String()
	if code != results.ExitInterrupted || strings.Contains(out, "NOT AS") ||
		!strings.Contains(out, "interrupted: 1 of 2 runs done") || !strings.Contains(out, "1 of 1 run on local servers") {
		t.Errorf("exit code %d, and it says:\n%s", code, out)
	}
	s := summaryOf(t, root)
	// A busy machine may disturb the finished run, which then has a second try.
	if as := s.Runs; len(as) == 0 || slices.ContainsFunc(as, func(a *results.Assessment) bool { return a.Scenario != "single/baseline" }) {
		t.Errorf("the summary holds %v", as)
	}
	// The saved summary says that it is incomplete.
	if s.ExitCode != results.ExitInterrupted || len(s.Doubts) != 1 || s.Doubts[0] != "interrupted: 1 of 2 runs done" {
		t.Errorf("the summary says exit code %d, doubts %q", s.ExitCode, s.Doubts)
	}
	files, err := filepath.Glob(filepath.Join(root, "*", "report.*"))
	if err != nil || len(files) < 5 {
		t.Errorf("reports %v, %v", files, err)
	}
	for _, file := range files {
		if b, err := os.ReadFile(file); err != nil || !strings.Contains(string(b), "nterrupted: 1 of 2 runs done") {
			t.Errorf("%s does not say that it was interrupted: %v", filepath.Base(file), err)
		}
	}
	again := command(t, "report", root, "--format", "markdown")
	again.expect(t, results.ExitExpected, "interrupted: 1 of 2 runs done")
	if strings.Contains(again.out.String(), "failed") {
		t.Errorf("the run that was broken off counts as one that failed:\n%s", again.out.String())
	}
	whole, part := t.TempDir(), filepath.Join(root, "latest")
	command(t, "run", "single/baseline", "single/overrun", "--on", "sim", "--guard", "none", "--results", whole).expect(t, results.ExitExpected)
	command(t, "compare", whole, part, "--fail-on", "new").
		expect(t, results.ExitInconclusive, "INCONCLUSIVE: the second set lacks 2 results of the first", "it lacks 2 results of "+whole)
	// A complete batch with fewer scenarios lacks no results, because the user chose the scenarios.
	few := t.TempDir()
	command(t, "run", "single/baseline", "--on", "sim", "--guard", "none", "--results", few).expect(t, results.ExitExpected)
	command(t, "compare", whole, few, "--fail-on", "new").expect(t, results.ExitExpected, "Nothing is newly broken.", "after: not run")
}

// If a batch was interrupted during its first run, its report says so and shows no result.
func TestInterruptedFirstRun(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	root := t.TempDir()
	c := startEndless(t, root)
	if err := c.cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	c.wait(t)
	again := command(t, "report", filepath.Join(root, "latest"))
	again.expect(t, results.ExitInconclusive, "interrupted: 0 of 1 runs done")
	if out := again.out.String(); out != "" {
		t.Errorf("it looks like a result:\n%s", out)
	}
}

// After an interrupt before the first run, for example while initdb runs, chaos says that no run was
// done.
func TestInterruptedBeforeRuns(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	bin := t.TempDir()
	for dir := bin; strings.HasPrefix(dir, os.TempDir()+"/"); dir = filepath.Dir(dir) { // if the test runs as root, initdb runs as another user
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range map[string]string{"postgres": "echo 'postgres (PostgreSQL) 15.0'", "initdb": "sleep 20"} {
		syscall.ForkLock.RLock() // the kernel cannot run this program while a child of another test has it open for writing
		write(t, filepath.Join(bin, name), "#!/bin/sh\n"+text+"\n")
		syscall.ForkLock.RUnlock()
		if err := os.Chmod(filepath.Join(bin, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	c := command(t, "run", "single/postgres-crash", "single/baseline", "--guard", "none", "--results", t.TempDir())
	admitPostgres(t, c.tmp)
	c.cmd.Env = append(c.cmd.Env, "LOCKCHAOS_POSTGRES_BIN="+bin)
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if !stalltest.Eventually(func() bool { return strings.Contains(strings.Join(c.children(t), "\n"), filepath.Join(bin, "initdb")) }) {
		t.Error("no initdb is begun")
	}
	if err := c.cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if code := c.wait(t); code != results.ExitInterrupted || c.errOut.String() != "chaos: interrupted: 0 of 3 runs done\n" {
		t.Errorf("exit code %d, and it says %q", code, c.errOut.String())
	}
}

// A failure that a signal caused is not reported as an error of the machine. An independent
// or earlier failure is unchanged.
func TestWithSignal(t *testing.T) {
	t.Parallel()
	killed := exit.Harness(errors.New("signal: killed"))
	interrupted, cancel := context.WithCancelCause(t.Context())
	cancel(exit.ErrInterrupted)
	for name, c := range map[string]struct {
		ctx  context.Context
		err  error
		code int
	}{
		"killed by it":        {interrupted, killed, results.ExitInterrupted},
		"of the machine":      {t.Context(), killed, results.ExitHarness},
		"judged before":       {interrupted, exit.Quietly(results.ExitUnexpected), results.ExitUnexpected},
		"a wrong call":        {interrupted, exit.Usage(errors.New("--on mars")), results.ExitUsage},
		"all as it should be": {interrupted, nil, results.ExitExpected},
	} {
		if code := exit.Finish(exit.WithSignal(c.ctx, c.err)); code != c.code {
			t.Errorf("%s: exit code %d, expected %d", name, code, c.code)
		}
	}
}

func summaryOf(t *testing.T, root string) *results.Summary {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "*", results.SummaryFile))
	if err != nil || len(files) != 1 {
		t.Fatalf("summaries %v, %v", files, err)
	}
	var s results.Summary
	if err := results.Load(filepath.Dir(files[0]), results.SummaryFile, &s); err != nil {
		t.Fatal(err)
	}
	return &s
}

// If the reader of the output ends, as in chaos run | head -1, the runs continue. Everything is
// cleaned up, and no error is printed.
func TestReaderGone(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	root := t.TempDir()
	c := command(t, "run", "single/baseline", "--results", root)
	read, written, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	read.Close()
	c.cmd.Stdout = written
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	written.Close()
	if code := c.wait(t); code != exit.Pipe || c.errOut.Len() > 0 {
		t.Errorf("exit code %d (%s), expected %d and no message: %s", code, c.cmd.ProcessState, exit.Pipe, c.errOut.String())
	}
	if n := len(results.NotReplaced(summaryOf(t, root).Runs)); n != 5 {
		t.Errorf("%d runs in the summary, expected 5", n)
	}
	if left, err := filepath.Glob(filepath.Join(c.tmp, "*", "*")); err != nil || len(left) > 0 {
		t.Errorf("files are left over: %v %v", left, err)
	}
}

// Log messages of the Redis client about a server that is down do not reach the terminal.
func TestQuietClient(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "down.yaml")
	write(t, file, `lock: {system: single, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 4, work: 1ms, rest: 5ms}
guards: [none]
control: none
faults:
  - {fault: crash-node, nodes: [resource], from: after w1 released 2, for: 100ms}
expect:
  none: {outcome: safe}
`)
	c := command(t, "run", file, "--results", t.TempDir())
	c.expect(t, results.ExitExpected)
	if c.errOut.Len() > 0 {
		t.Errorf("on standard error:\n%s", c.errOut.String())
	}
}
