package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/testtier"
	"lockchaos/results"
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

func TestABusyMachineAccusesNoCorrectLock(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	locks := correctLocks(t)
	hammerEach := func(seed int, tolerated int) {
		var wg sync.WaitGroup
		for i, lock := range locks {
			args := []string{"hammer", "--locks", lock, "--seed", fmt.Sprint(100*seed + i), "--results", t.TempDir()}
			if seed%2 == 1 {
				args = append(args, "--faults", "random", "--for", "45s")
			}
			c := within(t, 20*time.Minute, args...)
			wg.Go(func() {
				code := c.run(t)
				t.Logf("%v: exit code %d", args[2:5], code)
				if code != results.ExitExpected && code != tolerated {
					t.Errorf("%v: exit code %d\n%s%s", args, code, c.out.String(), c.errOut.String())
				}
			})
			if tolerated == results.ExitExpected {
				wg.Wait()
			}
		}
		wg.Wait()
	}
	t.Run("quiet", func(*testing.T) {
		hammerEach(0, results.ExitExpected)
		hammerEach(1, results.ExitExpected)
	})
	t.Run("busy", func(t *testing.T) {
		keepBusy(t, 8)
		for seed := range 10 {
			hammerEach(2+seed, results.ExitInconclusive)
		}
	})
}
