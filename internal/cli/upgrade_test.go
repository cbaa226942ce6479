package cli

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/cluster/remote"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

const firstRelease = "3f55fc8"

// earlyReleases saved no searches, no versus, no results of app, and no hosts with abilities.
var earlyReleases = []string{firstRelease, "4139411"}

// beforeNights saved no failure files, no result.json and no nights, and read no accept file.
var beforeNights = append([]string{"37bea4d4"}, earlyReleases...)

// beforeBugs gave no names to bugs, and had no virtual clock and no locks in PostgreSQL.
var beforeBugs = append([]string{"d22906e1"}, beforeNights...)

// beforeHammers had no hammer and no elections, and read no settings of a user's Redis.
var beforeHammers = append([]string{"210ee345"}, beforeBugs...)

// beforeFailovers had no hammer on a managed Redis or on the user's own Redis.
var beforeFailovers = append([]string{"35e96a05"}, beforeHammers...)

// released is the unpacked archive of a release.
type released struct {
	*testing.T
	commit, dir string
}

func eachRelease(t *testing.T, test func(released)) { eachReleaseExcept(t, nil, test) }

func eachReleaseExcept(t *testing.T, commits []string, test func(released)) {
	eachArchive(t, []string{"*.tar.gz"}, commits, test)
}

func eachArchive(t *testing.T, patterns, commits []string, test func(released)) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	var archives []string
	for _, pattern := range patterns {
		archives = append(archives, (released{T: t, dir: "testdata/released"}).glob(pattern)...)
	}
	for _, archive := range archives {
		commit := strings.TrimSuffix(filepath.Base(archive), ".tar.gz")
		if slices.Contains(commits, commit) {
			continue
		}
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			r := released{t, commit, t.TempDir()}
			if out, err := exec.Command("tar", "xzf", archive, "-C", r.dir).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			test(r)
		})
	}
}

func (r released) glob(pattern string) []string {
	paths, _ := filepath.Glob(filepath.Join(r.dir, pattern))
	if len(paths) == 0 {
		r.Fatalf("no file matches %s", pattern)
	}
	return paths
}

func (r released) chaos(code int, says string, args ...string) []byte {
	r.Helper()
	c := command(r.T, args...)
	c.cmd.Dir = r.dir
	c.expect(r.T, code, says)
	return c.out.Bytes()
}

// replays checks that a simulated run keeps its history, or its outcome if its model is older than today's.
func (r released) replays(path string) {
	r.Helper()
	r.chaos(0, "in the simulation", "replay", path)
}

// replaysByChance is for a run whose outcome depends on the timings of its seed, which differ in each model.
func (r released) replaysByChance(path string) {
	r.Helper()
	c := command(r.T, "replay", path)
	c.cmd.Dir = r.dir
	if code := c.run(r.T); code != 0 && (code != results.ExitInconclusive || !strings.Contains(c.errOut.String(), "gives a different outcome")) {
		r.Errorf("replay %s: exit code %d\n%s%s", path, code, c.out.String(), c.errOut.String())
	}
}

func (r released) files() map[string]string {
	all := map[string]string{}
	fs.WalkDir(os.DirFS(r.dir), ".", func(path string, _ fs.DirEntry, _ error) error {
		b, _ := os.ReadFile(filepath.Join(r.dir, path))
		all[path] = string(b)
		return nil
	})
	return all
}

// helps has the help of each command, so that all releases share one call.
var helps sync.Map

func (r released) help(command string) string {
	text, known := helps.Load(command)
	if !known {
		text = string(r.chaos(0, "chaos "+command, command, "--help"))
		helps.Store(command, text)
	}
	return text.(string)
}

func TestReleasedCommandsAndNames(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachRelease(t, func(r released) {
		for line := range strings.Lines(r.files()["commands.txt"]) {
			words := strings.Fields(line)
			help := r.help(words[0])
			for _, flag := range words[1:] {
				if !strings.Contains(help, " "+flag+" ") && !strings.Contains(help, " "+flag+",") {
					r.Errorf("%s has lost %s", words[0], flag)
				}
			}
		}
		files := append(r.glob("scenarios/*/*.yaml"), r.glob("suites/*.yaml")...)
		var scenarioNames []string // one search finds them all, but a suite must stand alone
		for _, file := range files {
			folder, name, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(file, r.dir+"/"), ".yaml"), "/")
			if folder == "scenarios" {
				scenarioNames = append(scenarioNames, name)
			} else if _, err := find([]string{name}, scenario.Local); err != nil {
				r.Error(err)
			}
		}
		if _, err := find(scenarioNames, scenario.Local); err != nil {
			r.Error(err)
		}
		for _, file := range r.glob("*-cluster.yaml") {
			if _, err := remote.ReadMembers(file); err != nil {
				r.Error(err)
			}
		}
		says := "evict.yaml:23: silent-loss is an old name and still works. Today it is early-loss"
		if r.commit != firstRelease {
			says = "correct"
			r.chaos(0, "", "inventory", "code", "--register", "locks.yaml", "--check")
		}
		r.chaos(0, says, append([]string{"lint"}, files...)...)
	})
}

func TestReleasedScenariosHold(t *testing.T) {
	testtier.In(t, testtier.CI)
	corrected := []string{"single-mint-after/pause-between", "single-mint-before/overrun", "single/token-external-lost-between"} // see CHANGELOG.md
	eachRelease(t, func(r released) {
		args := []string{"run", "--on", "sim"}
		for _, file := range r.glob("scenarios/*/*.yaml") {
			s, err := scenario.Load(file)
			if err != nil {
				r.Fatal(err)
			}
			today, _ := os.ReadFile(repo.Root + strings.TrimPrefix(file, r.dir)) // other tests run today's files
			if string(today) != string(s.Source) && s.RunsOn(scenario.Simulation) && s.Hammer == nil && !slices.Contains(corrected, s.Name) {
				args = append(args, file)
			}
		}
		r.chaos(0, "", append(args, "scenarios/redlock/hammer.yaml")...)
	})
}

func TestReleasedRunsReplay(t *testing.T) {
	eachRelease(t, func(r released) {
		for _, dir := range r.glob("sim/*/*/none/t1") {
			r.replays(dir)
		}
	})
}

func TestReleasedRunsOpen(t *testing.T) {
	eachRelease(t, func(r released) {
		before := r.files()
		for _, dir := range r.glob("*/*/*/*/t1") {
			run, err := results.OpenRun(dir)
			if err != nil {
				r.Fatal(err)
			}
			tl := run.Timeline()
			if tl == nil {
				r.Fatalf("%s: no timeline", dir)
			}
			lacksGrants := len(tl.Grants)+len(tl.LockOps) == 0 && run.Verdict.Counts.Grants > 0 // an orphan has only refusals
			lacksKeys := len(tl.Keys) == 0 && run.Verdict.Basis == ""                           // a shared lock is judged without its keys
			if lacksGrants || lacksKeys {
				r.Errorf("%s: incomplete timeline %+v", dir, tl)
			}
			r.isWhole(filepath.Join(dir, results.VerdictFile), run.Assessment)
			r.isWhole(filepath.Join(dir, results.ManifestFile), run.Manifest)
		}
		r.chaos(0, "<svg", "report", "local", "--format", "html")
		r.chaos(0, "", "compare", "sim", "sim")
		if r.commit == firstRelease {
			r.chaos(0, "They keep their saved verdicts", "check", "sim", "local")
			if !maps.Equal(before, r.files()) {
				r.Error("check has changed files")
			}
		}
		r.chaos(0, "", "check", "sim", r.glob("local/*/*/none/t1")[0]+"/history.jsonl")
		r.chaos(0, "2 of 2 shards", "merge", "shards")
		r.chaos(0, "2 of 2 shards", "merge", "sweeps")

		c, url := serving(r.T, "--results", filepath.Join(r.dir, "local"))
		run := "runs" + strings.TrimPrefix(r.glob("local/*/*/none/t1")[0], filepath.Join(r.dir, "local"))
		routes := map[string]string{
			"": "runs/", "trend": "<html", run + "/": "<svg", run + "/history.jsonl": "lockchaos-history",
			"playground/playground.yaml": "expect:",
		}
		if r.commit == firstRelease {
			routes[run+"/timeline.json"] = `"moments"`
		}
		for route, says := range routes {
			if !strings.Contains(get(r.T, strings.TrimSuffix(url, "/")+"/"+route), says) {
				r.Errorf("/%s lacks %q", route, says)
			}
		}
		c.cmd.Process.Signal(os.Interrupt)
		c.wait(r.T)
	})
}

// load reads a JSON file into a value.
func (r released) load(file string, into any) {
	r.Helper()
	err := results.Load(filepath.Dir(file), filepath.Base(file), into)
	if err != nil {
		r.Fatal(err)
	}
}

// isWhole checks that a value, which was read from a JSON file, has all values of that file.
func (r released) isWhole(file string, read any) {
	r.Helper()
	var was, now any
	r.load(file, &was)
	b, err := json.Marshal(read)
	if err == nil {
		err = json.Unmarshal(b, &now)
	}
	if err != nil {
		r.Fatal(err)
	}
	if filepath.Base(file) == "hammer.json" {
		rename := checker.CauseNamed
		if method, _ := was.(map[string]any)["method"].(float64); method >= 5 { // late-command is a fault there, and no cause
			rename = strings.Clone
		}
		was = migrated(was, rename)
	}
	if at := lostValue(file, was, now); at != "" {
		r.Errorf("%s is lost", at)
	}
}

// adviceKeys have advice, which the decoder replaces by today's, because a release may withdraw it.
var adviceKeys = []string{"against_silence", "code", "price", "caveats", "otherwise"}

// migrated renames the causes and the former outcomes in the keys and texts of a hammer's JSON, and drops its advice.
func migrated(value any, rename func(string) string) any {
	switch v := value.(type) {
	case string:
		return rename(v)
	case []any:
		for i := range v {
			v[i] = migrated(v[i], rename)
		}
	case map[string]any:
		renamed := map[string]any{}
		for key, x := range v {
			if (key == "outcome" || key == "work") && (x == "slow" || x == "partly-down") { // their degrees must stay
				x = "down"
			}
			if !slices.Contains(adviceKeys, key) {
				renamed[rename(key)] = migrated(x, rename)
			}
		}
		return renamed
	}
	return value
}

// opensAs checks that today's type T keeps all values of the JSON files that match a pattern.
func opensAs[T any](r released, pattern string) {
	r.Helper()
	for _, file := range r.glob(pattern) {
		var read T
		r.load(file, &read)
		r.isWhole(file, &read)
	}
}

// lostValue returns the path of a JSON value in was that now lacks, or "".
func lostValue(at string, was, now any) string {
	switch was := was.(type) {
	case map[string]any:
		now, _ := now.(map[string]any)
		for key := range was {
			if lost := lostValue(at+"."+key, was[key], now[key]); lost != "" {
				return lost
			}
		}
	case []any:
		now, _ := now.([]any)
		for i := range was {
			if i >= len(now) || lostValue(at, was[i], now[i]) != "" {
				return at
			}
		}
	default:
		if was != now {
			return at
		}
	}
	return ""
}

func TestReleasedHostsRun(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachRelease(t, func(r released) {
		const file = "examples/hosts/my-lock.yaml"                                          // a busy machine does not lengthen the lease of an external host
		ttl := "ttl: " + min(stalltest.Lease(2*time.Second), faults.DefaultMost/2).String() // the pause must outlast it
		write(r.T, filepath.Join(r.dir, file), strings.NewReplacer("ttl: 300ms", ttl, "ttl: 1s", ttl).Replace(r.files()[file]))
		code, says := 0, "as expected"
		if r.commit == firstRelease {
			code, says = results.ExitUsage, "must accept protocol version 2"
		}
		r.chaos(code, says, "run", file, "--guard", "fence")
	})
}

func TestReleasedHostsKeepAbilities(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachReleaseExcept(t, earlyReleases, func(r released) {
		r.chaos(0, "as expected", append([]string{"run"}, r.glob("abilities/*.yaml")...)...)
		r.chaos(0, "as expected", "check", "host-runs")
	})
}

func TestReleasedSearchesOpen(t *testing.T) {
	eachReleaseExcept(t, earlyReleases, func(r released) {
		opensAs[explore.Result](r, "*/*/"+results.SearchFile)
		r.chaos(0, "Found no bug in all", "merge", "search-shards")
		says := choose(slices.Contains(beforeBugs, r.commit), ": 1 bug.", "VIOLATED with 1 fault")
		for _, batch := range r.glob("*searches/*") {
			r.chaos(0, says, "report", batch)
			r.chaos(results.ExitUnexpected, says, "check", batch)
		}
	})
}

func TestReleasedSchedulesReplay(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachReleaseExcept(t, earlyReleases, func(r released) {
		for _, dir := range r.glob("*searches/*/*/none/t1") {
			r.chaos(0, "the outcome is the same as in the saved run", "replay", dir, "--yes")
		}
	})
}

func TestReleasedVersusOpens(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachReleaseExcept(t, earlyReleases, func(r released) {
		opensAs[versus.Comparison](r, "versus/*/versus.json")
		opensAs[results.Summary](r, "*/*/"+results.SummaryFile)
		r.chaos(0, "two holders", "report", "versus")
		for _, dir := range r.glob("versus/*/*/*/t1") {
			r.replays(dir)
		}
	})
}

func TestReleasedVersusComparesWithToday(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachReleaseExcept(t, beforeHammers, func(r released) {
		opensAs[versus.Comparison](r, "versus-settings/*/versus.json")
		for folder, locks := range map[string]string{"versus": "single,redlock", "versus-settings": "single:config=redis.conf"} {
			r.printsEachFormat(folder)
			r.chaos(0, "", "versus", "--on", "sim", "--locks", locks, "--seeds", "0", "--results", "today")
			r.chaos(0, "", "compare", folder+"/latest", "today/latest", "--fail-on", "new")
		}
		for _, dir := range r.glob("versus-settings/*/*/*/t1") {
			r.replays(dir)
		}
	})
}

// printsEachFormat checks that report prints the newest result of a folder in each format.
func (r released) printsEachFormat(folder string) {
	r.Helper()
	for _, format := range []string{"terminal", "html", "markdown", "comment", "junit", "json"} {
		if len(r.chaos(0, "", "report", folder+"/latest", "--format", format)) == 0 {
			r.Errorf("the report of %s in the format %s is empty", folder, format)
		}
	}
}

func TestReleasedElectionOpens(t *testing.T) {
	eachReleaseExcept(t, beforeHammers, func(r released) {
		r.printsEachFormat("election")
		r.chaos(results.ExitUnexpected, "stop-ignores-owner", "check", "election")
	})
}

func TestReleasedElectionReplays(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python, testtier.VirtualClock)
	eachReleaseExcept(t, beforeHammers, func(r released) {
		r.chaos(0, "the same as in the saved run", "replay", r.glob("election/*/*/none/t1")[0], "--yes")
	})
}

func TestReleasedAppResultsOpen(t *testing.T) {
	eachReleaseExcept(t, earlyReleases, func(r released) {
		opensAs[app.Report](r, "app/*/report.json")
		opensAs[app.Comparison](r, "app-twice/*/report.json")
		r.chaos(0, "stale-write", "check", r.glob("app/*/expire-1.jsonl")[0])
		r.chaos(0, "work", "odds", "--ttl", "1s", "--rate", "20/s", "--work", r.glob("app/*/work-1.txt")[0])
	})
}

func TestReleasedFailureFilesOpen(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	eachReleaseExcept(t, beforeNights, func(r released) {
		r.replays("failures/scenario.zip")
		r.chaos(0, "cause: foreign-release-in-release", "replay", "failures/schedule.zip")
		r.chaos(0, "The bug is gone on single", "replay", "failures/schedule.zip", "--lock", "single")
		r.chaos(results.ExitUsage, "locks/plain.py", "replay", "failures/host.zip")
		r.chaos(0, "cause: foreign-release-in-reenter", "replay", "failures/host.zip", "--yes")
		for _, file := range r.glob("failures/*.zip") {
			r.chaos(0, "### Versions", "report", file, "--format", "markdown")
		}
	})
}

func TestReleasedNightsOpen(t *testing.T) {
	testtier.In(t, testtier.CI)
	eachReleaseExcept(t, beforeNights, func(r released) {
		opensAs[results.Result](r, "*/*/"+results.ResultFile)
		opensAs[results.Result](r, "nights/*/*/"+results.ResultFile)
		const answer = "FAILED: the suite \"night\". 3 of 4 tests passed. Failed: the search \"broken\"."
		r.chaos(0, answer, "report", "nights/latest")
		r.chaos(results.ExitUnexpected, answer, "run", "night.yaml", "--on", "sim", "--results", "today")
		r.chaos(0, "", "compare", "nights/latest", "today/latest", "--fail-on", "new")
		r.chaos(0, `<a class="known"`, "report", "nights", "--trend")
		r.chaos(results.ExitUnexpected, "0 of 1 test", "run", "--failed", "--results", "nights")
	})
}

func TestReleasedAcceptFileAccepts(t *testing.T) {
	eachReleaseExcept(t, beforeNights, func(r released) {
		search := []string{"explore", "--lock", "single-bare-del", "--only", "overrun"}
		r.chaos(results.ExitUnexpected, "foreign-release-in-release", search...)
		r.chaos(0, "Accepted, and still there", append(search, "--accept", "accepted-causes.txt")...)
	})
}

func TestReleasedNamesOfBugsAccept(t *testing.T) {
	eachReleaseExcept(t, beforeBugs, func(r released) {
		r.chaos(0, "1. release-ignores-owner", "report", "postgres")
		r.chaos(0, "Accepted, and still there", "explore", "--lock", "single-bare-del", "--only", "overrun", "--accept", "accepted-bugs.txt")
	})
}

func TestReleasedSchedulesOnTheClockReplay(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.VirtualClock)
	eachReleaseExcept(t, beforeBugs, func(r released) {
		r.chaos(results.ExitUnexpected, "1. release-ignores-owner", "check", "clock")
		r.chaos(0, "cause: foreign-release-in-release", "replay", r.glob("clock/*/*/none/t1")[0])
	})
}

func TestReleasedSchedulesOnPostgresReplay(t *testing.T) {
	testtier.In(t, testtier.Languages) // the host needs psycopg2
	eachReleaseExcept(t, beforeBugs, func(r released) {
		r.chaos(results.ExitUnexpected, "1. release-ignores-owner", "check", "postgres")
		c := command(r.T, "replay", r.glob("postgres/*/*/none/t1")[0], "--yes")
		c.cmd.Dir = r.dir
		admitPostgres(r.T, c.tmp)
		c.expect(r.T, 0, "cause: double-grant")
	})
}
