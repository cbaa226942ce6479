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

	"lockchaos/internal/engine/results"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

// On real servers, each call succeeds and has the safety cells of the simulation. Bursts of load add no outage.
func TestVersusCallsAgree(t *testing.T) {
	testtier.In(t, testtier.Versus)
	quietCalls, disturbedCalls := testtier.Versus.Count(t, "QUIET", 5), testtier.Versus.Count(t, "BURSTS", 5)
	const outage = "How long is the outage?"
	simulated, quiet := versusCells(t, "sim"), map[shownCell]bool{}
	for call := range quietCalls + disturbedCalls {
		ctx, stop := context.WithCancel(t.Context())
		var load sync.WaitGroup
		disturbed := call >= quietCalls
		if disturbed {
			load.Go(func() { bursts(ctx, t) })
		}
		start, withheld := time.Now(), 0
		cells := versusCells(t, "local")
		stop()
		load.Wait()
		held := map[string]bool{}
		for at, text := range cells {
			held[at.lock] = held[at.lock] || text == "YES (sim)"
		}
		for at, text := range cells {
			switch {
			case text == "too busy":
				withheld++
			case at.question == "What does it cost?":
			case text == "YES (sim)" && strings.HasPrefix(simulated[at], "YES"): // a real failover does not always meet the moment
				t.Logf("call %d: %v: real servers held", call+1, at)
			case text == "right (so far)" && simulated[at] == "right" && held[at.lock]:
			case at.question != outage:
				if text != simulated[at] {
					t.Errorf("call %d: %v: %s, but the simulation has %s", call+1, at, text, simulated[at])
				}
			case text == "no outage" || text == "n/a":
			case !disturbed:
				quiet[at] = true
			case !quiet[at] && simulated[at] == "no outage":
				t.Errorf("call %d: %v: an outage that no quiet call has: %s", call+1, at, text)
			}
		}
		t.Logf("call %d: %s, bursts: %v, figures left out: %d", call+1, time.Since(start).Round(time.Second), disturbed, withheld)
	}
}

// The locks without a simulation have an answer in each row, and the same one in each call.
func TestVersusOfAReview(t *testing.T) {
	testtier.In(t, testtier.Versus)
	lostWithServer := []string{"a server dies", "a master dies, replicas lag", "a server restarts", "a server restarts empty",
		"a planned failover", "a server loses power", "a server hangs", "a connection breaks", "the network splits", "a write arrives late"}
	broken := map[string]map[string][]string{
		"etcd": {
			"YES":       {"holder checks, then pauses", "the holder is suspended", "a write arrives late"},
			"YES (bug)": {"a server hangs", "the holder is cut off", "the network splits"},
		},
		"postgres":          {"YES": lostWithServer},
		"postgres-hardened": {"YES": lostWithServer},
	}
	for at, text := range versusCells(t, "local", "--workload", "payment", "--locks", "etcd,postgres,postgres:hardened") {
		if at.question != "Can two clients have the lock?" {
			continue
		}
		want := []string{"no", "n/a", "prevented"}
		for answer, rows := range broken[at.lock] {
			if slices.Contains(rows, at.line) {
				want = []string{answer}
			}
		}
		if !slices.Contains(want, text) {
			t.Errorf("%v: %s, expected %q", at, text, want)
		}
	}
}

type shownCell struct{ question, line, lock string }

func versusCells(t *testing.T, world string, flags ...string) map[shownCell]string {
	root := t.TempDir()
	c := within(t, time.Hour, append([]string{"versus", "--on", world, "--results", root}, flags...)...)
	admitPostgres(t, c.tmp)
	c.expect(t, results.ExitExpected)
	t.Log("\n" + c.out.String())
	var saved struct {
		Locks  []struct{ Name string }
		Tables []struct {
			Question string
			Lines    []struct {
				Title string
				Cells []struct{ Text string }
			}
		}
	}
	dir, err := results.Latest(root)
	if err == nil {
		err = results.Load(dir, "versus.json", &saved)
	}
	if err != nil {
		t.Fatal(err)
	}
	cells := map[shownCell]string{}
	for _, table := range saved.Tables {
		for _, line := range table.Lines {
			for i, cell := range line.Cells {
				cells[shownCell{table.Question, line.Title, saved.Locks[i].Name}] = cell.Text
			}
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
