package table

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/workloads"
)

// withRuns returns a table that knows the folder of its runs. It links only to those that a simulation keeps.
func withRuns(t *testing.T, s Settings, rows string, locks ...string) *Table {
	t.Helper()
	table := planned(t, s, scenario.Simulation, rows, locks...)
	run := drive(t, table, func([]*results.Assessment) {})[0]
	table.Dir = strings.TrimSuffix(run.Dir, run.Path())
	table.Trim()
	return table
}

func TestPageIsOneFile(t *testing.T) {
	table := withRuns(t, Defaults(), "dies-unreplicated paused", "sentinel")
	page := written(t, table.HTML)
	for _, link := range regexp.MustCompile(`(?:href|src)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		id, within := strings.CutPrefix(link[1], "#")
		if !within || id != "closed" && strings.Count(page, ` id="`+id+`"`) != 1 {
			t.Errorf("the link %s leads to no place in the page", link[1])
		}
	}
	first, rest, _ := strings.Cut(page, `class="sheet"`)
	for _, words := range []string{"no lock is enough", "Can two clients", "1 update is lost", "its write is refused", "In 1 of 2 runs, a fence on reads and writes also refused"} {
		if !strings.Contains(first, words) {
			t.Errorf("the first sheet lacks %q", words)
		}
	}
	fence := regexp.MustCompile(`href="#([^"]*)">right \*`).FindStringSubmatch(first)
	if fence == nil {
		t.Fatal("the answer of the fence has no link")
	}
	_, run, _ := strings.Cut(rest, `id="`+fence[1]+`"`)
	run, _, _ = strings.Cut(run, "</section>")
	if !strings.Contains(run, "was refused although") || !strings.Contains(run, "n1 is the master") {
		t.Errorf("the run of the fence lacks the refusal or the master:\n%s", run)
	}
}

func TestPageReadsNoRunOutsideItsFolder(t *testing.T) {
	table := withRuns(t, Defaults(), "paused", "single")
	c := table.Rows[0].Cells[0]
	table.Dir, c.Page = filepath.Join(table.Dir, "other"), "../"+c.Page
	if page := written(t, table.HTML); strings.Contains(page, "href=") || strings.Contains(page, "One failure") {
		t.Error("the page shows a run")
	}
}

func TestEachWorkloadHasAnExample(t *testing.T) {
	for _, name := range workloads.Names() {
		s := Defaults()
		s.Workload = name
		x := withRuns(t, s, "paused", "single").evidence().example()
		if x == nil || x.Sketches[0].Result.Text != dataWrong || x.Sketches[1].Result.Text != dataRight {
			t.Fatalf("%s: %+v", name, x)
		}
		var steps [2]string
		for i, sketch := range x.Sketches {
			for _, step := range sketch.Steps {
				steps[i] += sketch.Hosts[step.Side] + " " + step.Words + "; "
			}
		}
		t.Log(name, steps[0], x.Sketches[0].Result.Detail, "\n", steps[1])
		if steps[0] == steps[1] {
			t.Errorf("%s: the drawing does not show what the guard did: %s", name, steps[0])
		}
	}
}
