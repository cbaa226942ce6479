package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/testtier"
)

// TestVersusCallsAgree compares real servers with these cells.
func TestVersus(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	root := t.TempDir()
	c := command(t, "versus", "--on", "sim", "--seeds", "1", "--results", root)
	c.expect(t, results.ExitExpected, "versus.html")
	if !strings.HasPrefix(c.out.String(), "1. If two holders at once would damage data, a lock is not enough") {
		t.Errorf("the standard output does not begin with the conclusion:\n%s", c.out.String())
	}
	if lines := strings.Count(c.out.String(), "\n"); lines > 100 || !strings.Contains(c.out.String(), "which lock: ") {
		t.Errorf("expected the command of hammer in at most 100 lines, got %d:\n%s", lines, c.out.String())
	}
	for line := range strings.SplitSeq(c.out.String(), "\n") {
		isCopied := strings.Contains(line, " --locks ") || strings.HasPrefix(line, "page: ")
		if utf8.RuneCountInString(line) > 100 && !isCopied {
			t.Fatalf("a line has more than 100 columns: %s", line)
		}
	}
	dir, err := results.Latest(root)
	if err != nil {
		t.Fatal(err)
	}
	var table struct {
		Guards []struct{ Name string }
		Locks  []struct {
			Name     string
			Fewest   *struct{ Deviations int } `json:"fewest_deviations"`
			Smallest struct{ Sets [][]string } `json:"smallest_sets"`
		}
		Rows []struct {
			ID    string
			Cells []struct {
				Lock, Answer, Page string
				Data               map[string]struct{ Damage int }
				TokensFell         bool `json:"tokens_fell"`
				Skip               any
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
			for _, g := range table.Guards {
				if c.Data[g.Name].Damage > 0 {
					fmt.Fprintf(&cells, ", damage with %s", g.Name)
				}
			}
			if c.TokensFell {
				cells.WriteString(", tokens fell")
			}
			cells.WriteByte('\n')
			if c.Skip != nil {
				continue
			}
			_, err := os.ReadFile(filepath.Join(dir, c.Page))
			if saved := err == nil; saved != (c.Answer != "one-holder") || c.Rate == nil || c.Rate.Of != 1 {
				t.Errorf("%s, %s: timeline: %v; rate: %v", r.ID, c.Lock, err, c.Rate)
			}
		}
	}
	for _, l := range table.Locks {
		if l.Fewest != nil {
			fmt.Fprintf(&cells, "fewest deviations  %-17s %d\n", l.Name, l.Fewest.Deviations)
		}
		for _, set := range l.Smallest.Sets {
			fmt.Fprintf(&cells, "smallest set       %-17s %s\n", l.Name, strings.Join(set, " + "))
		}
	}
	golden.Check(t, "testdata/versus.golden", cells.String())
	if runs, err := results.Runs(dir); err != nil || len(runs) > 100 {
		t.Errorf("%d runs are saved, expected only those that the page shows: %v", len(runs), err)
	}
	command(t, "compare", dir, dir, "--fail-on", "new").expect(t, results.ExitExpected)
	command(t, "run", filepath.Join(dir, "redlock.versus-minority-clock/none/t1", results.ScenarioFile), "--on", "sim", "--guard", "none", "--results", t.TempDir()).
		expect(t, results.ExitExpected, "both had the lock")
}

func TestVersusSeesWorkThatCrawls(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	root := t.TempDir()
	c := command(t, "versus", "--on", "sim", "--seeds", "1", "--locks", "redsync-single,redlock", "--ttl", "8s", "--results", root)
	c.expect(t, results.ExitExpected, "till fixed")
	dir, err := results.Latest(root)
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(dir, "versus.html"))
	if err != nil || strings.Contains(string(page), "is less safe") {
		t.Errorf("a row that does not apply to one Redis ranks the locks (%v)", err)
	}
}

func TestVersusRefuses(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	for args, says := range map[string]string{
		"--work 3s":                "--work 3s: expected less than 2.7s",
		"--workload paymnt":        "payment",
		"--locks single,single":    "listed twice",
		"--locks etcd --on sim":    "etcd cannot run with --on sim",
		"--locks sentinel:waitt=1": "did you mean wait?",
		"--nodes 5":                "--nodes needs --lock",
		"--lock redlock --nodes 3": "redlock has its own nodes",
		"--lock ./absent":          "cannot start your adapter",
	} {
		command(t, append([]string{"versus", "--results", t.TempDir()}, strings.Fields(args)...)...).expect(t, results.ExitUsage, says)
	}
}
