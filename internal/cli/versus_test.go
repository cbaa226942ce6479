package cli

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// TestVersusCallsAgree compares real servers with these cells.
func TestVersus(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	root := t.TempDir()
	c := command(t, "versus", "--on", "sim", "--seeds", "1", "--results", root)
	c.expect(t, results.ExitExpected, "versus.html")
	if lines := strings.Count(c.out.String(), "\n"); lines > 90 || !strings.Contains(c.out.String(), "a lock is not enough") {
		t.Errorf("expected the advice in at most 90 lines, got %d:\n%s", lines, c.out.String())
	}
	for line := range strings.SplitSeq(c.out.String(), "\n") {
		isCopied := strings.Contains(line, " --locks ") || strings.HasPrefix(line, "page: ")
		if utf8.RuneCountInString(line) > 132 && !isCopied {
			t.Fatalf("a line has more than 132 columns: %s", line)
		}
	}
	dir, err := results.Latest(root)
	if err != nil {
		t.Fatal(err)
	}
	var table struct {
		Guards []struct{ Name string }
		Rows   []struct {
			ID    string
			Cells []struct {
				Lock, Answer, Page string
				Data               map[string]struct{ Damage int }
				TokensFell         bool `json:"tokens_fell"`
				Skip               any
				Hammer             struct{ Work string }
				Search             struct{ Only struct{ Short string } }
				Rate               *struct{ Of int } `json:"simulated_rate"`
			}
		}
	}
	if err := results.Load(dir, "versus.json", &table); err != nil {
		t.Fatal(err)
	}
	var cells strings.Builder
	for _, r := range table.Rows {
		for _, c := range r.Cells {
			fmt.Fprintf(&cells, "%-18s %-17s %s", r.ID, c.Lock, c.Answer)
			if only := c.Search.Only.Short; only != "" {
				fmt.Fprintf(&cells, " (%s)", only)
			}
			if c.Answer == "one-holder" && c.Hammer.Work != "" {
				cells.WriteString(", " + c.Hammer.Work)
			}
			for _, g := range table.Guards {
				if c.Data[g.Name].Damage > 0 {
					fmt.Fprintf(&cells, ", damage with %s", g.Name)
				}
			}
			if c.TokensFell {
				cells.WriteString(", tokens fell")
			}
			cells.WriteByte('\n')
			if c.Skip != nil || r.ID == "crash-with-settings" {
				continue
			}
			_, err := os.ReadFile(filepath.Join(dir, c.Page))
			if saved := err == nil; saved != (c.Answer != "one-holder") || c.Rate == nil || c.Rate.Of != 1 {
				t.Errorf("%s, %s: timeline: %v; rate: %v", r.ID, c.Lock, err, c.Rate)
			}
		}
	}
	golden.Check(t, "testdata/versus.golden", cells.String())
	runs, err := results.Runs(dir)
	isScripted := func(run string) bool { return !strings.Contains(run, ".versus-") }
	if runs = slices.DeleteFunc(runs, isScripted); err != nil || len(runs) > 120 {
		t.Errorf("%d runs of the search are saved, expected only those that the page shows: %v", len(runs), err)
	}
	command(t, "compare", dir, dir, "--fail-on", "new").expect(t, results.ExitExpected)
	command(t, "run", filepath.Join(dir, "redlock.versus-minority-clock/none/t1", results.ScenarioFile), "--on", "sim", "--guard", "none", "--results", t.TempDir()).
		expect(t, results.ExitExpected, "both had the lock")
}

// Each cell of hammer stands in versus, under the same name.
func TestVersusHasTheCellsOfHammer(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	cells := versusCells(t, "sim", "--locks", "single,single:hardened", "--seeds", "0", "--ttl", "2s", "--hosts", "4")
	root := t.TempDir()
	command(t, "hammer", "--on", "sim", "--locks", "single,single:hardened", "--ttl", "2s", "--workers", "4", "--guard", "none", "--results", root).expect(t, results.ExitExpected)
	var saved hammer.Result
	dir, err := results.Latest(root)
	if err == nil {
		err = results.Load(dir, hammer.File, &saved)
	}
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for _, c := range saved.Describe().Table {
		if got, isFault := cells[shownCell{c.Row, strings.ReplaceAll(c.Lock, "hardened single", "single-hardened")}]; isFault {
			word, _, _ := strings.Cut(got, " in ") // the two commands draw other moments
			if compared++; !strings.HasPrefix(c.Text, word) {
				t.Errorf("%s, %s: hammer says %q, and versus %q", c.Lock, c.Row, c.Text, got)
			}
		}
	}
	if compared < 16 || cells[shownCell{"a server's memory is full", "single"}] != "ok" {
		t.Errorf("%d cells of hammer in %v", compared, cells)
	}
}

// A fault comes with its variants, and only with the locks to which it can happen.
func TestVersusSearchesTheChosenFaults(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	cells := versusCells(t, "sim", "--locks", "single,redlock:hardened", "--seeds", "0", "--faults", "clock-jump,paused")
	want := map[shownCell]string{}
	for row, words := range map[string][2]string{
		"no fault": {"one holder", "one holder"}, "the holder is paused": {"two holders", "two holders"},
		"a server's clock jumps": {"two holders", "two holders"}, "bare majority, then clock jump": {"n/a", "two holders"},
	} {
		want[shownCell{row, "single"}], want[shownCell{row, "redlock-hardened"}] = words[0], words[1]
	}
	if !maps.Equal(cells, want) {
		t.Error(cells)
	}
}

// WAIT for all replicas turns a failover into an outage that lasts. A stock client is down anyway, which must not hide that price.
func TestVersusPricesAllChangesTogether(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	price := regexp.MustCompile(`you now have an outage of [\d.]+ s. With all changes together, you have an outage until the repair`)
	for _, client := range []string{":read_timeout=1s:max_retries=-1", ""} {
		c := command(t, "versus", "--on", "sim", "--seeds", "0", "--locks", "sentinel:down-after-milliseconds=5000:replicas=1"+client, "--results", t.TempDir())
		c.expect(t, results.ExitExpected)
		if !price.MatchString(strings.Join(strings.Fields(c.out.String()), " ")) {
			t.Error(c.out.String())
		}
	}
}

func TestVersusTakesALeaseThatHammerRefuses(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	command(t, "versus", "--on", "sim", "--seeds", "0", "--locks", "single", "--ttl", "61s", "--work", "1s", "--results", t.TempDir()).
		expect(t, results.ExitExpected, "No downtime was measured", "two holders", "one holder")
}

func TestVersusRefuses(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	for args, says := range map[string]string{
		"--work 3s":                 "--work 3s: expected less than 2.7s",
		"--workload paymnt":         "payment",
		"--locks single,single":     "listed twice",
		"--locks etcd --on sim":     "etcd cannot run with --on sim",
		"--locks sentinel:waitt=1":  "did you mean wait?",
		"--faults random":           "versus searches the listed faults",
		"--faults pause+crash":      "combine them with hammer --faults pause+crash",
		"--faults pause-host":       "did you mean pause?",
		"--faults crash,move-slot":  "move-slot: it needs a Redis Cluster",
		"--nodes 5":                 "--nodes needs --lock",
		"--lock sentinel --nodes 3": "sentinel has its own nodes",
		"--lock ./absent":           "cannot start your adapter",
	} {
		command(t, append([]string{"versus", "--results", t.TempDir()}, strings.Fields(args)...)...).expect(t, results.ExitUsage, says)
	}
}

func TestTheReportOfAnInterruptedVersusHasItsTable(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	root := t.TempDir()
	c := command(t, "versus", "--on", "sim", "--locks", "single", "--faults", "pause", "--seeds", "10000", "--results", root)
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "a trial has begun", func() bool {
		runs, _ := filepath.Glob(filepath.Join(root, "*/*/*/t1"))
		return runs != nil
	})
	if err := c.cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if code := c.wait(t); code != results.ExitInterrupted {
		t.Fatalf("exit code %d:\n%s%s", code, &c.out, &c.errOut)
	}
	contains(t, "the report", reported(t, only(t, root)), "the holder is paused", "NOT PROVED")
}
