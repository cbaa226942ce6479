package rounds

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/commands/versus/answer"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/workloads"
)

// withRuns returns a table that knows the folder of its runs. It links only to those that a simulation keeps.
func withRuns(t *testing.T, s result.Settings, rows string, locks ...string) *trial {
	t.Helper()
	table := planned(t, s, scenario.Simulation, rows, locks...)
	run := drive(t, table, func([]*results.Assessment) {})[0]
	table.Dir = strings.TrimSuffix(run.Dir, run.Path())
	answer.Trim(table.Table)
	return table
}

func TestPageIsOneFile(t *testing.T) {
	table := withRuns(t, result.Defaults(), "dies-unreplicated paused", "sentinel")
	page := written(t, table, "html")
	for _, link := range regexp.MustCompile(`(?:href|src)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		id, within := strings.CutPrefix(link[1], "#")
		if !within || strings.Count(page, ` id="`+id+`"`) != 1 {
			t.Errorf("the link %s leads to no place in the page", link[1])
		}
	}
	first, rest, _ := strings.Cut(page, "</figure>")
	for _, words := range []string{"a lock is not enough", "Can two clients", "1 update is lost", "its write is refused"} {
		if !strings.Contains(first, words) {
			t.Errorf("the first sheet lacks %q", words)
		}
	}
	fence := regexp.MustCompile(`href="#([^"]*)"><span class="tag costly">right \[\d+]</span></a> <small>refused a rightful holder in 1 of 2 runs`).FindStringSubmatch(rest)
	if fence == nil {
		t.Fatal("the answer of the fence has no link")
	}
	_, run, _ := strings.Cut(rest, ` id="`+fence[1]+`"`)
	run, _, _ = strings.Cut(run, "</section>")
	if !strings.Contains(run, "was refused although") || !strings.Contains(run, "n1 is the master") {
		t.Errorf("the run of the fence lacks the refusal or the master:\n%s", run)
	}
}

func TestPageReadsNoRunOutsideItsFolder(t *testing.T) {
	table := withRuns(t, result.Defaults(), "paused", "single")
	c := table.cells[0]
	table.Dir, c.Page = filepath.Join(table.Dir, "other"), "../"+c.Page
	if page := written(t, table, "html"); strings.Contains(page, "href=") || strings.Contains(page, "One failure") {
		t.Error("the page shows a run")
	}
}

func TestEachWorkloadHasAnExample(t *testing.T) {
	figure, tag := regexp.MustCompile(`(?s)the steps of two clients">(.*?)</svg>(.*?)</div>`), regexp.MustCompile(`<[^>]*>`)
	for _, name := range workloads.Names() {
		s := result.Defaults()
		s.Workload = name
		found := figure.FindAllStringSubmatch(written(t, withRuns(t, s, "paused", "single"), "html"), -1)
		if len(found) != 2 || !strings.Contains(found[0][2], ">WRONG: ") || !strings.Contains(found[1][2], ">right: ") {
			t.Fatalf("%s: %q", name, found)
		}
		if steps := tag.ReplaceAllString(found[0][1], ""); steps == tag.ReplaceAllString(found[1][1], "") {
			t.Errorf("%s: the drawing does not show what the guard did: %s", name, steps)
		}
	}
}

func TestCaveatsOfAHostAreShown(t *testing.T) {
	const caveat = "the library does not tell of a loss"
	table := planned(t, result.Defaults(), scenario.Local, "paused", "single")
	drive(t, table, func(done []*results.Assessment) {
		for _, a := range done {
			a.Verdict.Caveats = []string{caveat}
		}
	})
	if text := terminal(t, table); strings.Count(text, "single: "+caveat) != 1 {
		t.Errorf("expected the caveat once in:\n%s", text)
	}
}
