package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// batchOf runs a scenario with a stale holder in the simulation. It returns the directory of the
// batch and the output.
func batchOf(t *testing.T, args ...string) (dir, said string) {
	t.Helper()
	root := t.TempDir()
	c := command(t, append([]string{"run", "single/pause-after-acquire", "--on", "sim", "--guard", "none,fence", "--results", root}, args...)...)
	c.expect(t, results.ExitExpected, "as expected")
	dirs, err := filepath.Glob(filepath.Join(root, "*"))
	if err != nil || len(dirs) != 1 {
		t.Fatal(dirs, err)
	}
	return dirs[0], c.out.String()
}

// A run saves its reports and prints the path of the page.
func TestRunWritesReports(t *testing.T) {
	t.Parallel()
	dir, said := batchOf(t)
	if want := "report: " + filepath.Join(dir, "report.html") + "\n"; !strings.Contains(said, want) {
		t.Errorf("it does not say %q:\n%s", want, said)
	}
	for _, r := range show.SavedForms() {
		b, err := os.ReadFile(filepath.Join(dir, r.File))
		if err != nil || !strings.Contains(string(b), "single") {
			t.Errorf("%s: %v, %d bytes", r.File, err, len(b))
		}
	}
	runs, err := results.Runs(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range runs {
		b, err := os.ReadFile(filepath.Join(run, "report.html"))
		if err != nil || strings.Count(string(b), "<svg") != 3 { // the timeline for a screen and for a phone, and the latency
			t.Errorf("%s: %v, %d pictures", run, err, strings.Count(string(b), "<svg"))
		}
	}
	b, err := os.ReadFile(filepath.Join(dir, "report.html"))
	if err != nil {
		t.Fatal(err)
	}
	links := regexp.MustCompile(`href="(\./[^"]+)"`).FindAllStringSubmatch(string(b), -1)
	for _, link := range links {
		if _, err := os.Stat(filepath.Join(dir, link[1])); err != nil {
			t.Error(err)
		}
	}
	if len(links) < 2 {
		t.Errorf("links: %v", links)
	}
}

// A report needs only the verdict, not the history or the scenario, because it judges
// nothing.
func TestReportJudgesNothing(t *testing.T) {
	t.Parallel()
	dir, _ := batchOf(t)
	runs, err := results.Runs(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range runs {
		for _, path := range []string{results.HistoryPath(run), filepath.Join(run, results.ScenarioFile)} {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, r := range show.Renderings() {
		says := []string{"pause-after-acquire", "lost-update"}
		command(t, "report", dir, "--format", r.Format).expect(t, results.ExitExpected, says...)
	}
	file := filepath.Join(t.TempDir(), "x.html")
	command(t, "report", runs[0], runs[1], "--format", "html", "-o", file).expect(t, results.ExitExpected)
	if b, err := os.ReadFile(file); err != nil || !strings.HasSuffix(string(b), "</html>\n") && !strings.Contains(string(b), "</html>") {
		t.Errorf("%v, %d bytes", err, len(b))
	}
}

// The trend of a results directory is one page with a link to each batch.
func TestTrend(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	root := t.TempDir()
	command(t, "run", "--on", "sim", "--guard", "none", "--results", root).expect(t, results.ExitExpected)
	dirs, err := os.ReadDir(root)
	if err != nil || len(dirs) != 1 {
		t.Fatal(dirs, err)
	}
	c := command(t, "report", root, "--trend")
	c.expect(t, results.ExitExpected, `<a class="passed" href="./`+dirs[0].Name()+`/report.html"`)
	if strings.Contains(c.out.String(), `href="/`) {
		t.Error("a link needs a server")
	}
	command(t, "report", root, "--trend", "--format", "json").expect(t, results.ExitUsage, "--trend needs one results directory")
}

// The picture of a run comes from its history, which may be compressed.
func TestReportDraws(t *testing.T) {
	t.Parallel()
	dir, _ := batchOf(t)
	run := filepath.Join(dir, results.Key{Scenario: "single/pause-after-acquire", Guard: "fence", Trial: 1}.Path())
	command(t, "report", run, "--format", "html").expect(t, results.ExitExpected, "<svg")
	unpack(t, run)
	command(t, "report", run, "--format", "html").expect(t, results.ExitExpected, "<svg")
	if err := os.Remove(results.HistoryPath(run)); err != nil {
		t.Fatal(err)
	}
	command(t, "report", run, "--format", "html").expect(t, results.ExitExpected, "There is no picture, because the history of this run is missing")
}

func TestReportWrongCalls(t *testing.T) {
	t.Parallel()
	run := simulated(t)
	unjudged, torn := t.TempDir(), t.TempDir()
	copied(t, run, unjudged, results.ManifestFile, results.HistoryFile)
	copied(t, run, torn, results.ManifestFile, results.VerdictFile)
	if err := os.Truncate(filepath.Join(torn, results.VerdictFile), 50); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		args []string
		says string
	}{
		"nothing":        {[]string{"report"}, "needs"},
		"unknown format": {[]string{"report", run, "--format", "pdf"}, `--format "pdf", expected one of terminal, html, markdown, comment, junit, json`},
		"no runs":        {[]string{"report", t.TempDir()}, "has no runs"},
		"no directory":   {[]string{"report", "/nonsense"}, "/nonsense"},
		"not judged":     {[]string{"report", unjudged}, unjudged + ": not judged yet: run chaos check first"},
		"half a verdict": {[]string{"report", torn}, results.VerdictFile + ": unexpected end"},
		"compare, junit": {[]string{"compare", run, run, "--format", "junit"}, `--format "junit", expected one of terminal, markdown, json, html`},
		"unknown ending": {[]string{"report", run, "-o", filepath.Join(torn, "r.pdf")}, "r.pdf: unknown file extension: use one of .html, .json, .md, .txt, .xml"},
		"missing folder": {[]string{"report", run, "-o", "/nonsense/x.txt"}, "cannot write /nonsense/x.txt: there is no directory /nonsense"},
		"lint no YAML":   {[]string{"lint", "report.go"}, "report.go is not a .yaml file"},
		"compare one":    {[]string{"compare", run}, "two directories"},
		"compare none":   {[]string{"compare", run, "/nonsense"}, "/nonsense"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			command(t, c.args...).expect(t, results.ExitUsage, c.says)
		})
	}
}

func TestCompareRuns(t *testing.T) {
	t.Parallel()
	a, _ := batchOf(t)
	b, _ := batchOf(t, "--seed", "2")
	command(t, "compare", a, a).expect(t, results.ExitExpected, "3 tests compared, 3 the same in both.", "Too few trials")
	none := filepath.Join(b, results.Key{Scenario: "single/pause-after-acquire", Guard: "none", Trial: 1}.Path())
	command(t, "compare", a, a, "--fail-on", "new").expect(t, results.ExitExpected, "Nothing is newly broken.")
	command(t, "compare", a, a, "--fail-on", "old").expect(t, results.ExitUsage, "expected new")
	command(t, "compare", a, none).expect(t, results.ExitExpected, "single × fence, pause-after-acquire", "after: not run")
	for format, says := range map[string]string{
		"markdown": "after: not run in 2 tests: ", "json": `"column": "pause-after-acquire"`, "html": "after: not run in 2 tests: ",
	} {
		command(t, "compare", a, none, "--format", format).expect(t, results.ExitExpected, says)
	}
	file := filepath.Join(t.TempDir(), "x.html")
	command(t, "compare", a, none, "--format", "html", "-o", file).expect(t, results.ExitExpected)
	if b, err := os.ReadFile(file); err != nil || !strings.HasPrefix(string(b), "<!doctype html>") {
		t.Errorf("%v, %d bytes", err, len(b))
	}
}
