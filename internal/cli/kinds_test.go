package cli

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/pair"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/serve"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// reads calls a command that only reads results, in this process.
func reads(t *testing.T, code int, cmd *cobra.Command, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	cmd.SetArgs(args)
	cmd.SetOut(&out)
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	err := cmd.ExecuteContext(t.Context())
	if got := exit.Code(err); got != code && code != anyCode {
		t.Errorf("%s %q: exit code %d, expected %d: %v\n%s", cmd.Name(), args, got, code, err, &out)
	}
	if err != nil {
		out.WriteString(err.Error())
	}
	return out.String()
}

const anyCode = -1

func reported(t *testing.T, args ...string) string {
	t.Helper()
	return reads(t, anyCode, withLatest(reportCommand()), args...)
}

func contains(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	unbroken := strings.Join(strings.Fields(text), " ")
	for _, part := range parts {
		if !strings.Contains(unbroken, part) {
			t.Errorf("%s lacks %q:\n%.3000s", what, part, text[strings.LastIndex(text, "</style>")+1:])
		}
	}
}

// junitStatus returns the colour that a CI service gives to a JUnit report.
func junitStatus(t *testing.T, text string) results.Status {
	t.Helper()
	var all struct {
		Tests    int `xml:"tests,attr"`
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
	}
	if err := xml.Unmarshal([]byte(text), &all); err != nil || all.Tests == 0 {
		t.Errorf("no JUnit with tests: %v\n%s", err, text)
	}
	switch {
	case all.Failures > 0:
		return results.Failed
	case all.Errors > 0:
		return results.Unanswered
	}
	return results.Passed
}

var trendMark = regexp.MustCompile(`<a class="(passed|known|failed|incomplete)"`)

// trendOf returns the marks of the first strip of each series.
func trendOf(page string) (marks []string) {
	for line := range strings.Lines(page) {
		if strings.Contains(line, "<b>result</b>") {
			for _, m := range trendMark.FindAllStringSubmatch(line, -1) {
				marks = append(marks, m[1])
			}
		}
	}
	return marks
}

func served(t *testing.T, root, path string) string {
	t.Helper()
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil)
	serve.New(serve.Options{Root: root}).ServeHTTP(w, r)
	if w.Code != http.StatusOK {
		t.Errorf("%s: status %d", path, w.Code)
	}
	return w.Body.String()
}

// sample has two results of one kind. The second has a failure that the first lacks.
type sample struct {
	kind       results.Kind
	data       string // the file with its data
	make       func(t *testing.T, bad bool) (dir string)
	badStatus  results.Status
	failure    string // its name
	replayable bool
}

func madeBy(t *testing.T, code int, args ...string) string {
	t.Helper()
	root := t.TempDir()
	command(t, append(args, "--results", root)...).expect(t, code)
	return only(t, root)
}

func choose[T any](bad bool, ifGood, ifBad T) T {
	if bad {
		return ifBad
	}
	return ifGood
}

// ownScenario is safe unless its holder is paused.
func ownScenario(paused bool) string {
	return "lock: {system: single, ttl: 300ms}\nhosts: 2\nworkload: {kind: counter, rounds: 2, work: 5ms}\nguards: [none]\ncontrol: none\nexpect: {none: {outcome: safe}}\n" +
		choose(paused, "", "faults: [{fault: pause-host, hosts: [w1], from: after w1 read, until: after w2 wrote}]\n")
}

var samples = []sample{
	{results.KindRun, results.SummaryFile, func(t *testing.T, bad bool) string {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "own.yaml"), ownScenario(bad))
		write(t, filepath.Join(dir, "suite.yaml"), "suite: ours\nscenarios: [own.yaml]\n")
		return madeBy(t, choose(bad, 0, 1), "run", filepath.Join(dir, "suite.yaml"), "--on", "sim")
	}, results.Failed, "own", true},
	{results.KindExplore, results.SearchFile, func(t *testing.T, bad bool) string {
		return madeBy(t, choose(bad, 0, 1), "explore", "--lock", choose(bad, "single", "single-bare-del"), "--only", "overrun")
	}, results.Failed, "release-ignores-owner", true},
	{results.KindVersus, versus.File, func(t *testing.T, bad bool) string {
		return madeBy(t, 0, "versus", "--on", "sim", "--locks", "single", "--seeds", "0", "--persistence", choose(bad, "always", "everysec"))
	}, results.Passed, "single: one holder, loses-power", true},
	{results.KindHammer, hammer.File, hammerWithAWeakFence, results.Failed, "single, guard fence", true},
	{results.KindApp, app.File, releasedApp, results.Failed, "two overlapping copies", false},
}

// releasedApp returns the result of a release, because a new one needs servers and takes long.
func releasedApp(t *testing.T, bad bool) string {
	text, err := exec.Command("tar", "xzOf", "testdata/released/37bea4d4.tar.gz", "--wildcards", "*app-twice/*/"+app.File).Output()
	var c app.Comparison
	if err != nil || json.Unmarshal(text, &c) != nil || c.Verdict != app.Damage {
		t.Fatalf("%v: %s", err, text)
	}
	if !bad {
		c.Verdict, c.Stops = app.NoDamage, nil
	}
	r := app.Heading(c.Command, true)
	if err := call.Begin(r, t.TempDir(), ""); err != nil {
		t.Fatal(err)
	}
	if err := call.EndWithReports(t.Context(), r, c.Save(r.Dir)); err != nil {
		t.Fatal(err)
	}
	return r.Dir
}

// copyResult copies a result below root. A later day makes it newer.
func copyResult(t *testing.T, from, root string, day int) string {
	t.Helper()
	to := filepath.Join(root, fmt.Sprintf("202601%02d-030000-1", day))
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
	return to
}

// Each reader gives each kind its true status, also if the call was killed or its data is damaged.
func TestEachReaderKnowsEachKind(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	good, mixed := map[results.Kind]string{}, t.TempDir()
	for _, s := range samples {
		good[s.kind] = s.make(t, false)
	}
	for _, s := range samples {
		t.Run(string(s.kind), func(t *testing.T) {
			bad := s.make(t, true)
			killed, damaged := copyResult(t, good[s.kind], t.TempDir(), 1), copyResult(t, good[s.kind], t.TempDir(), 1)
			if err := resultstore.Begin(resultstore.Open(killed)); err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Join(damaged, s.data), `{"version": `)

			s.isRead(t, good[s.kind], results.Passed, "")
			s.isRead(t, bad, s.badStatus, "")
			s.isRead(t, killed, results.Unanswered, "killed")
			s.isRead(t, damaged, results.Unanswered, "cannot be read")

			reads(t, 0, compareCommand(), good[s.kind], good[s.kind], "--fail-on", "new")
			reads(t, 0, compareCommand(), bad, good[s.kind], "--fail-on", "new")
			reads(t, 0, compareCommand(), bad, bad, "--fail-on", "new")
			for _, incomplete := range []string{killed, damaged} {
				contains(t, "compare", reads(t, 2, compareCommand(), good[s.kind], incomplete, "--fail-on", "new"), "INCONCLUSIVE")
			}
			s.isCompared(t, good[s.kind], bad)
			s.isRepeated(t, bad)
			command(t, "run", "--failed", "--results", filepath.Dir(good[s.kind])).expect(t, 0, allAsExpected)
			contains(t, "merge", reads(t, 64, mergeCommand(), good[s.kind], "--results", t.TempDir()), "has no shard")
		})
	}

	const nights = 3
	for day := range nights * len(samples) {
		copyResult(t, good[samples[day%len(samples)].kind], mixed, day+1)
	}
	contains(t, "clean", reads(t, 0, cleanCommand(), "--keep", "2", "--results", mixed), "5 removed (20260101-030000-1 to 20260105-030000-1), 10 kept")
	contains(t, "the report of all", reported(t, mixed), "scenarios.", `search "single,`, `comparison "single".`, `hammer test "single".`, "application ")
	if marks := trendOf(reported(t, mixed, "--trend")); len(marks) != 2*len(samples) {
		t.Errorf("the trend has %q, expected two marks for each kind", marks)
	}
	for _, s := range samples {
		reads(t, 0, compareCommand(), good[s.kind], filepath.Join(mixed, call.Latest), "--fail-on", "new")
		reads(t, 0, compareCommand(), filepath.Join(mixed, call.Latest), good[s.kind], "--fail-on", "new")
	}
	contains(t, "compare", reads(t, 64, compareCommand(), good[results.KindExplore], good[results.KindVersus]), "compare two of one kind")
}

// isRead checks the readers of one result. gap is a word that each report must have.
func (s sample) isRead(t *testing.T, dir string, want results.Status, gap string) {
	t.Helper()
	root, name := filepath.Split(dir)
	newest := filepath.Join(root, call.Latest)
	for _, format := range show.Formats() {
		text := reported(t, newest, "--format", format)
		contains(t, format, text, gap)
		if len(text) < 40 {
			t.Errorf("%s of %s: %q", format, dir, text)
		}
	}
	if got := junitStatus(t, reported(t, newest, "--format", "junit")); got != want {
		t.Errorf("JUnit of %s is %s, expected %s", dir, got, want)
	}
	var all struct{ Result results.Result }
	err := json.NewDecoder(strings.NewReader(reported(t, newest, "--format", "json"))).Decode(&all)
	if r := all.Result; err != nil || r.Kind != s.kind || r.Subject == "" || r.Answer == "" || r.Complete != (gap == "") || r.Status() != want {
		t.Errorf("JSON of %s: %v: %+v", dir, err, r)
	}
	mark := strings.Replace(string(want), "failed", "known", 1) // a first result is not worse than another
	if marks := trendOf(reported(t, root, "--trend")); len(marks) != 1 || marks[0] != mark {
		t.Errorf("the trend of %s has %q, expected %s", dir, marks, mark)
	}
	index := served(t, root, "/")
	contains(t, "the list", strings.ToLower(index), ">"+strings.Replace(string(want), "incomplete", "inconclusive", 1)+"<")
	link := regexp.MustCompile(`href="(/runs/` + name + `/[^"]*)"`).FindStringSubmatch(index)
	if link == nil {
		t.Fatalf("the list has no link to %s", name)
	}
	if page := served(t, root, link[1]); gap != "" && !slices.Contains([]string{versus.Page, hammer.Page}, path.Base(link[1])) {
		contains(t, link[1], page, gap)
	} else if s.kind == results.KindVersus {
		contains(t, link[1], page, "Updates lost in these cases")
	}
}

// isCompared checks that each format names the new failure, and that its run can be replayed.
func (s sample) isCompared(t *testing.T, good, bad string) {
	t.Helper()
	for _, format := range []string{"terminal", "markdown", "json", "html"} {
		text := reads(t, 1, compareCommand(), good, bad, "--fail-on", "new", "--format", format)
		contains(t, "compare as "+format, text, s.failure, choose(format == "json", "NEWLY BROKEN", "new_failures"))
	}
	x, err := pair.Compare(good, bad)
	failures := max(1, map[results.Kind]int{results.KindVersus: 2}[s.kind]) // everysec also loses the lock in a restart
	if err != nil || len(x.Failures) != failures || (x.Failures[0].Dir != "") != s.replayable {
		t.Fatalf("%v: %+v", err, x)
	}
	if s.replayable {
		command(t, "replay", x.Failures[0].Dir).expect(t, 0)
	}
}

func (s sample) isRepeated(t *testing.T, bad string) {
	t.Helper()
	root := t.TempDir()
	copyResult(t, bad, root, 1)
	again := command(t, "run", "--failed", "--results", root)
	switch {
	case s.badStatus == results.Passed:
		again.expect(t, 0, allAsExpected)
	case s.replayable:
		again.expect(t, 1, s.failure)
	default:
		again.expect(t, 64, "run it again yourself")
	}
}

func TestReleasedResultsHaveTheShape(t *testing.T) {
	eachRelease(t, func(r released) {
		want := map[string]results.Kind{
			"sim": results.KindRun, "local": results.KindRun, "shards": results.KindRun, "host-runs": results.KindRun, "sweeps": results.KindSweep,
			"searches": results.KindExplore, "search-shards": results.KindExplore, "host-searches": results.KindExplore,
			"clock": results.KindExplore, "postgres": results.KindExplore,
			"nights": results.KindRun, "versus": results.KindVersus, "app": results.KindApp, "app-twice": results.KindApp,
			"hammer": results.KindHammer, "hammer-local": results.KindHammer, "hammer-nights": results.KindRun,
			"hammer-managed": results.KindHammer, "hammer-staging": results.KindHammer,
			"election": results.KindExplore, "versus-settings": results.KindVersus,
		}
		for _, dir := range r.glob("*/20*") {
			folder := filepath.Base(filepath.Dir(dir))
			status := results.Passed
			if strings.HasSuffix(folder, "searches") || strings.HasPrefix(folder, "app") || slices.Contains([]string{"nights", "clock", "postgres", "election"}, folder) {
				status = results.Failed
			}
			if got := resultstore.Open(dir); got.Kind != want[folder] || !got.Complete || got.Status() != status {
				r.Errorf("%s: %s, %s: %s %s", dir, got.Kind, got.Status(), got.Answer, got.Gap)
			}
			if got := junitStatus(r.T, reads(r.T, 0, reportCommand(), dir, "--format", "junit")); got != status && folder != "search-shards" {
				r.Errorf("JUnit of %s is %s", dir, got)
			}
			reads(r.T, choose(folder == "search-shards", 0, 2), compareCommand(), dir, dir, "--fail-on", "new")
			served(r.T, filepath.Dir(dir), "/runs/"+filepath.Base(dir)+"/")
		}
	})
}
