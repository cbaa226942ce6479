package cli

import (
	"context"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

// On real servers, each call succeeds and has the safety cells of the simulation. That includes calls with bursts of load.
func TestVersusCallsAgree(t *testing.T) {
	testtier.In(t, testtier.Versus)
	quietCalls, disturbedCalls := testtier.Versus.Count(t, "QUIET", 5), testtier.Versus.Count(t, "BURSTS", 5)
	simulated := versusCells(t, "sim")
	for call := range quietCalls + disturbedCalls {
		ctx, stop := context.WithCancel(t.Context())
		var load sync.WaitGroup
		disturbed := call >= quietCalls
		if disturbed {
			load.Go(func() { bursts(ctx, t) })
		}
		start := time.Now()
		cells := versusCells(t, "local")
		stop()
		load.Wait()
		for at, text := range cells {
			if strings.HasPrefix(text, "two holders") != strings.HasPrefix(simulated[at], "two holders") {
				t.Errorf("call %d: %v: %s, but the simulation has %s", call+1, at, text, simulated[at])
			}
		}
		t.Logf("call %d: %s, bursts: %v", call+1, time.Since(start).Round(time.Second), disturbed)
	}
}

// The locks without a simulation have an answer in each row, and the same one in each call.
func TestVersusOfAReview(t *testing.T) {
	testtier.In(t, testtier.Versus)
	lostWithServer := []string{"a machine dies", "a server restarts", "a server restarts empty",
		"a planned failover", "a server loses power", "a server hangs", "a connection breaks", "a network partition", "a write arrives late"}
	broken := map[string][]string{
		"etcd": {
			"the holder is paused", "the holder is suspended", "a write arrives late",
			"a server hangs", "the holder is partitioned", "a network partition", // a known bug of its client
		},
		"postgres":          lostWithServer,
		"postgres-hardened": lostWithServer,
	}
	for at, text := range versusCells(t, "local", "--workload", "payment", "--locks", "etcd,postgres,postgres:hardened") {
		if slices.Contains(broken[at.lock], at.row) != (text == "two holders") || text == "unclear" {
			t.Errorf("%v: %s", at, text)
		}
	}
}

type shownCell struct{ row, lock string }

// versusCells has the word of each fault, without its conditions.
func versusCells(t *testing.T, world string, flags ...string) map[shownCell]string {
	root := t.TempDir()
	c := within(t, time.Hour, append([]string{"versus", "--on", world, "--results", root}, flags...)...)
	admitPostgres(t, c.tmp)
	c.expect(t, results.ExitExpected)
	t.Log("\n" + c.out.String())
	var saved export.File
	dir, err := results.Latest(root)
	if err == nil {
		err = results.Load(dir, "versus.json", &saved)
	}
	if err != nil {
		t.Fatal(err)
	}
	cells := map[shownCell]string{}
	for _, row := range saved.Rows {
		for _, cell := range row.Cells {
			text := strings.ReplaceAll(string(cell.Answer), "-", " ")
			switch {
			case cell.Skip != nil:
				text = "n/a"
			case cell.Failed() && cell.Answer != checker.Broken:
				text = "two holders"
			case cell.Held() && cell.Hammer != nil && cell.Hammer.Work != "":
				text = cell.Hammer.Work
			}
			cells[shownCell{row.Title, cell.Name}] = text
		}
	}
	return cells
}

// bursts runs 30 busy processes for 4 s in each 11 s, until ctx ends.
func bursts(ctx context.Context, t *testing.T) {
	runtime.LockOSThread() // the kernel kills a child when the thread that started it ends
	defer runtime.UnlockOSThread()
	for concurrent.Sleep(ctx, 7*time.Second) == nil {
		burst, end := context.WithTimeout(ctx, 4*time.Second)
		var busy []*exec.Cmd
		for range 30 {
			cmd := exec.CommandContext(burst, "sh", "-c", "while :; do :; done")
			cmd.SysProcAttr = subprocess.Attributes()
			if err := cmd.Start(); err == nil {
				busy = append(busy, cmd)
			} else if burst.Err() == nil {
				t.Error(err)
			}
		}
		for _, cmd := range busy {
			_ = cmd.Wait() // the end of the burst kills it
		}
		end()
	}
}
