package cli

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

func TestALimitOfMemory(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	program := testtier.Program(t)
	for flags, want := range map[string]struct {
		code int
		says string
	}{
		"--faults random --for 5m":                                       {results.ExitExpected, "page: "},
		"--faults random --for 5m --workers 50 --locks redlock --ttl 8s": {results.ExitHarness, "out of memory: "},
	} {
		dir := t.TempDir()
		cmd := exec.CommandContext(t.Context(), "sh", "-c", `ulimit -d 160000; "$0" hammer --on sim --guard none --results "$1" `+flags, program, dir)
		out, _ := cmd.CombinedOutput() // the exit code tells
		if cmd.ProcessState.ExitCode() != want.code || !strings.Contains(string(out), want.says) || strings.Contains(string(out), "goroutine ") {
			t.Errorf("%s: %s\n%.2000s", flags, cmd.ProcessState, out)
		}
	}
}

func TestATableThatDoesNotFitKeepsItsCounts(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	const line = `ulimit -d 195000; "$0" hammer --on sim --ttl 3s --work 5ms --workers 32 --locks single:hardened,sentinel:hardened; echo "exit $?"
		"$0" report latest`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line, testtier.Program(t))
	cmd.Dir = t.TempDir()
	out, _ := cmd.CombinedOutput() // the text tells
	told, saved, _ := strings.Cut(string(out), "exit 70")
	if !strings.Contains(told, "out of memory: ") || !strings.Contains(saved, "ith the lock alone") {
		t.Errorf("%.3000s", out)
	}
}

// The history of this call takes 100 MB, and the call reads it twice.
func TestALongRoundOfManyWorkersFitsInto500MB(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	const line = `ulimit -d 500000; "$0" hammer --on sim --ttl 30s --down-after 30s --workers 50 --locks sentinel --guard none --faults crash,partition,pause --for 10m`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line, testtier.Program(t))
	cmd.Dir = t.TempDir()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%.3000s", err, out)
	}
}

func TestALargeFileUnderALimitOfTheAddressSpace(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Linux)
	t.Parallel()
	program, dir := testtier.Program(t), t.TempDir()
	write(t, filepath.Join(dir, "work.txt"), strings.Repeat("41ms\n52ms\n63ms\n74ms\n85ms\n", 1_000_000))
	for _, limit := range []string{"-v 900000", "-v 1000000", "-v 1500000", "-d 200000"} {
		for _, call := range []string{"odds --rate 1/s", "hammer --on sim --locks single --faults pause --guard none"} {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", "ulimit "+limit+`; exec "$0" `+call+" --ttl 10s --work work.txt", program)
			cmd.Dir = dir
			out, err := cmd.CombinedOutput()
			if err != nil && (cmd.ProcessState.ExitCode() != results.ExitHarness || !strings.Contains(string(out), "out of memory: ulimit")) {
				t.Errorf("ulimit %s, %s: %v\n%.500s", limit, call, err, out)
			}
		}
	}
}
