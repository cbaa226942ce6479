package cli

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// correctLocks returns the commands of the examples that chaos init writes.
func correctLocks(t *testing.T) []string {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, language := range []string{"go", "python", "node"} {
		command(t, "init", language).expect(t, results.ExitExpected)
	}
	files, _ := filepath.Glob("lockhost/*.go")
	if out, err := exec.Command("go", append([]string{"build", "-o", "lockhost/host"}, files...)...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return []string{"lockhost/host", "python3 my_lock.py", "node my_lock.cjs"}
}

func keepBusy(t *testing.T, processes int) {
	t.Helper()
	for range processes {
		busy := exec.CommandContext(t.Context(), "sh", "-c", "while kill -0 $PPID; do :; done")
		if err := busy.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = busy.Wait() })
	}
}

// Promise: hammer accuses no correct lock on a busy machine.
func TestABusyMachineAccusesNoCorrectLock(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	locks := correctLocks(t)
	t.Run("quiet", func(t *testing.T) {
		hammerAtOnce(t, locks, results.ExitExpected, 0)
		hammerAtOnce(t, locks, results.ExitExpected, 1)
	})
	t.Run("busy", func(t *testing.T) {
		keepBusy(t, 8)
		for seed := 2; seed < 12; seed += 2 {
			hammerAtOnce(t, locks, results.ExitInconclusive, seed, seed+1)
		}
	})
}

// hammerAtOnce expects the exit code 0, or tolerated. An odd seed has random faults.
func hammerAtOnce(t *testing.T, locks []string, tolerated int, seeds ...int) {
	t.Helper()
	var wg sync.WaitGroup
	for _, seed := range seeds {
		for i, lock := range locks {
			args := []string{"hammer", "--locks", lock, "--seed", fmt.Sprint(100*seed + i), "--results", t.TempDir()}
			if seed%2 == 1 {
				args = append(args, "--faults", "random", "--for", "45s")
			} else {
				for _, f := range annual.Faults() { // a year would take minutes
					args = append(args, "--assume", f.Name+"=0")
				}
			}
			c := within(t, 20*time.Minute, args...)
			wg.Go(func() {
				code := c.run(t)
				t.Logf("%v: exit code %d", args[2:5], code)
				if code != results.ExitExpected && code != tolerated {
					t.Errorf("%v: exit code %d\n%s%s", args, code, c.out.String(), c.errOut.String())
				}
			})
		}
	}
	wg.Wait()
}
