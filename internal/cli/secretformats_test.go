package cli

import (
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/serve"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// talkative has a bug, and repeats its secrets when the lock is busy. dying raises an error, and then ends.
const (
	talkative = `env API_KEY=qz41xk python3 my_lock.py --token 'qz42xk <qz43xk>' --dsn=redis://u:qz44xk@db/0`
	dying     = `CODE=482-913-776 python3 dying.py --token qz45xk`
)

// withSecrets returns a user whose repository has secrets in flags, variables, settings, messages and comments.
func withSecrets(t *testing.T) user {
	u := withAdapter(t, 0)
	const start = "    def run(name: str, work: Callable[..., Any]) -> None:\n"
	u.must("cp my_lock.py dying.py")
	edit(t, u.dir, "dying.py", strings.NewReplacer(start, "    calls = []\n"+start+`        calls.append(name)
        if len(calls) == 2: raise ConnectionError("refused: " + os.environ["CODE"] + ", or 482 913 776, or master-open-lock")
        if len(calls) == 4: print("fatal:", sys.argv, os.environ["CODE"], os.environ["BOT"], file=sys.stderr, flush=True); os._exit(3)
`).Replace)
	for name, text := range map[string]string{
		"own.yaml": "# was qz46xk\nlock: {system: external, command: [env, A=qz47xk, python3, my_lock.py, qz48xk], nodes: 1, ttl: 30s, settings: {a: {b: qz49xk}}}\n" +
			"hosts: 2\nworkload: {kind: counter, rounds: 2, work: 20ms}\nguards: [none]\nexpect: {none: {outcome: violated}}\n",
		"suite.yaml": fmt.Sprintf("suite: night\nscenarios: [{scenario: single/baseline, guards: [none]}]\nlocks: [%q]\n", dying) +
			fmt.Sprintf("searches: [{lock: %q, options: {pin: qz50xk}, only: [contention, expire-before-request]}]\n", talkative),
		"sim.yaml":     "# was qz51xk\n" + ownScenario(true),
		"job.sh":       `redis-cli -u "$REDIS_URL" SET lock:1 me NX PX 1000; redis-cli -u "$REDIS_URL" INCR n; redis-cli -u "$REDIS_URL" DEL lock:1; echo "$1" >&2`,
		"code/jobs.py": "import redis\nfrom redlock import Redlock\nRedlock([{'host': 'a', 'password': 'qz52xk'}, 'redis://:qz53xk@b']).lock('a', 1)\nredis.Redis().lock('b', password=\"qz54xk\").acquire()\n",
	} {
		u.must("mkdir -p code")
		write(t, filepath.Join(u.dir, name), text)
	}
	return u
}

// withValues has calls that get secrets, by the kind of their result. The others save no result.
var withValues = map[results.Kind][][]string{
	results.KindRun:     {{"run", "own.yaml"}, {"run", "suite.yaml"}},
	results.KindSweep:   {{"run", "sim.yaml", "--on", "sim", "--seeds", "1-2"}},
	results.KindExplore: {{"explore", "--lock", talkative, "--option", "pin=qz55xk", "--only", "contention,expire-before-request"}},
	results.KindHammer:  {{"hammer", "--locks", dying + "," + talkative, "--faults", "pause", "--guard", "none", "--workers", "2", "--for", "4s"}},
	results.KindVersus:  {{"versus", "--locks", dying, "--seeds", "0", "--ttl", "1s", "--jobs", "8"}},
	results.KindApp: {
		{"app", "--only", "expire", "--quiet", "1", "--", "env", "KEY=qz56xk", "sh", "job.sh", "qz57xk"},
		{"app", "--twice", "--faults", "kill", "--setup", "echo 'qz58xk'", "--env", "A=qz59xk{redis}", "--", "sh", "job.sh", "qz60xk"},
	},
	"": {
		{"inventory", "code"}, {"advise", "payment"}, {"pauses", "--for", "1s"},
		{"odds", "--ttl", "1s", "--rate", "1/min", "--work", "p50=40ms,p99=200ms", "--pauses", "6/h,p50=80ms,p99=400ms"},
	},
}

// readers has the commands that show a saved result, with the number of their arguments.
var readers = map[string]int{"report": 1, "compare": 2}

// formatsOf returns each format that the help of a command names, and that some command writes.
func formatsOf(t *testing.T, name string) (formats []string) {
	cmd, _, err := root().Find([]string{name})
	if err != nil {
		t.Fatal(err)
	}
	flag := cmd.Flags().Lookup("format")
	if flag == nil {
		return nil
	}
	all := slices.Concat(show.Formats(), versusFormats, slices.Collect(maps.Keys(inventoryFormats)))
	listed, _, _ := strings.Cut(flag.Usage, ";")
	for _, word := range regexp.MustCompile(`(?:^|: |, (?:or )?| or )([a-z]+)`).FindAllStringSubmatch(strings.TrimPrefix(listed, "the format"), -1) {
		if slices.Contains(all, word[1]) {
			formats = append(formats, word[1])
		} else {
			t.Errorf("chaos %s has the format %s, which this test does not know", name, word[1])
		}
	}
	return slices.DeleteFunc(formats, func(format string) bool { return format == "terminal" })
}

func expectNoSecretIn(t *testing.T, what string, data []byte) {
	t.Helper()
	data = unpacked(data)
	if at := anySecret.FindIndex(data); at != nil {
		t.Errorf("%s has %q", what, data[max(0, at[0]-120):at[1]])
	}
}

// output returns the standard output of a call, which has no secret. On a CI service, its standard error has none either.
func (u user) output(isCI bool, args ...string) string {
	u.t.Helper()
	c := u.chaos(args...)
	if isCI {
		c.cmd.Env = append(c.cmd.Env, "CI=true")
	}
	if c.run(u.t) == results.ExitUsage {
		u.t.Errorf("%q: %s", args, &c.errOut)
	}
	expectNoSecretIn(u.t, fmt.Sprintf("the output of %q", args), c.out.Bytes())
	if isCI {
		expectNoSecretIn(u.t, fmt.Sprintf("the log of %q", args), c.errOut.Bytes())
	}
	return c.out.String()
}

// eachFile visits the files below a folder of the user. name begins at that folder.
func (u user) eachFile(dir string, visit func(name string, data []byte)) {
	files := os.DirFS(filepath.Join(u.dir, dir))
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		visit(name, data)
		return err
	})
	if err != nil {
		u.t.Fatal(err)
	}
}

// The commands, their formats and the kinds of results come from the code, so a new one fails here until it has a call.
func TestEachFormatGetsSecrets(t *testing.T) {
	for _, k := range resultstore.All() {
		if withValues[k.Kind] == nil {
			t.Errorf("no call makes a result of the kind %s", k.Kind)
		}
	}
	calls := slices.Concat(slices.Collect(maps.Values(withValues))...)
	for _, cmd := range root().Commands() {
		isCalled := readers[cmd.Name()] > 0 || slices.ContainsFunc(calls, func(call []string) bool { return call[0] == cmd.Name() })
		if !isCalled && writesReports(cmd) {
			t.Errorf("no call tries the formats of chaos %s", cmd.Name())
		}
		if formats := formatsOf(t, cmd.Name()); len(formats) == 0 && cmd.Flags().Lookup("format") != nil {
			t.Errorf("the help of chaos %s names no format", cmd.Name())
		}
	}
}

// Promise: no format of any command, and no copy of a result, has an adapter's values.
func TestNoFormatHasASecret(t *testing.T) {
	testtier.In(t, testtier.CI, testtier.Long)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	for kind, calls := range withValues {
		for _, call := range calls {
			t.Run(call[0]+" "+call[1], func(t *testing.T) {
				if kind == results.KindVersus { // it takes minutes on real servers
					testtier.In(t, testtier.Long)
				}
				t.Parallel()
				u := withSecrets(t)
				formats := formatsOf(t, call[0])
				switch {
				case kind == "":
					u.output(true, call...)
					for _, format := range formats {
						u.output(false, append(slices.Clip(call), "--format", format)...)
					}
					return
				case kind == results.KindHammer && !testtier.Long.Chosen(), kind == results.KindVersus: // report writes the others with the same code
					formats = []string{"json"}
				case kind == results.KindSweep, !testtier.Long.Chosen(): // a sweep refuses --format
					formats = nil
				}
				with := func(flags ...string) []string { return slices.Concat(call[:1], flags, call[1:]) }
				for _, format := range formats {
					u.output(false, with("--results", "results/earlier", "--format", format)...)
				}
				u.output(true, with("--results", "results/runs")...)
				u.expectPrivateResult(kind)
			})
		}
	}
}

func writesReports(cmd *cobra.Command) bool {
	return cmd.Flags().Lookup("format") != nil || cmd.Flags().Lookup("output") != nil
}

// expectPrivateResult checks all that can be made of the result in results/runs.
func (u user) expectPrivateResult(kind results.Kind) {
	t := u.t
	dir := only(t, filepath.Join(u.dir, "results/runs"))
	if got := resultstore.Open(dir).Kind; got != kind {
		t.Fatalf("the result has the kind %s", got)
	}
	for name, n := range readers {
		args := append([]string{name}, slices.Repeat([]string{dir}, n)...)
		for _, format := range formatsOf(t, name) {
			u.output(false, append(slices.Clip(args), "--format", format)...)
		}
		u.output(true, args...)
		u.output(false, append(slices.Clip(args), "-o", "out/"+name+".txt")...)
	}
	u.output(true, "report", dir, "--verbose")
	u.output(false, "report", "results/runs", "--trend")
	u.output(false, "report", "results/runs", "--copy", "out/copy")
	runs, _ := results.Runs(dir) // some kinds have none
	for i, run := range runs[:min(len(runs), testtier.Size(testtier.Long, 3, 30))] {
		u.output(false, "report", run, "--format", "markdown")
		u.chaos("report", run, "-o", fmt.Sprintf("out/%d.zip", i)).run(t) // not each run has a failure
	}
	if zips, _ := filepath.Glob(filepath.Join(u.dir, "out/*.zip")); len(runs) > 0 && len(zips) == 0 {
		t.Error("no failure file")
	}
	u.eachFile("out", func(name string, data []byte) { expectNoSecretIn(t, name, append([]byte(name), unpacked(data)...)) })
	if kind != results.KindSweep { // it has no page
		u.expectNoSecret()
	}

	server, hasValues := serve.New(serve.Options{Root: filepath.Dir(dir)}), false
	paths := []string{"/", "/trend"}
	u.eachFile("results/runs", func(name string, data []byte) {
		hasValues = hasValues || anySecret.Match(data)
		paths = append(paths, "/runs/"+name)
	})
	for _, path := range paths {
		w := httptest.NewRecorder()
		server.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil))
		expectNoSecretIn(t, "the page "+path, w.Body.Bytes())
	}
	if !hasValues && kind != results.KindSweep { // a sweep keeps only counts
		t.Error("the local result has lost its values")
	}

	was, copied := resultstore.Open(dir), resultstore.Open(filepath.Join(u.dir, "out/copy", filepath.Base(dir)))
	if was.ExitCode != copied.ExitCode || was.Complete != copied.Complete || len(was.Checks) != len(copied.Checks) {
		t.Errorf("the result is %+v, but its copy is %+v", was, copied)
	}
	itself := u.chaos("compare", dir, dir, "--fail-on", "new").run(t)
	u.chaos("compare", copied.Dir, dir, "--fail-on", "new").expect(t, itself)
	u.chaos("compare", dir, copied.Dir, "--fail-on", "new").expect(t, itself)
}

func TestACopyIsRepeatedWithTheValuesOfItsSuite(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	u := withSecrets(t)
	u.chaos("run", "suite.yaml", "--results", "local").expect(t, results.ExitUnexpected)
	u.must("chaos report local --copy results/runs")
	u.chaos("report", "local", "--copy", "results/runs").expect(t, results.ExitUsage, "exists already")
	runs, err := results.Runs(filepath.Join(u.dir, "results/runs"))
	if err != nil {
		t.Fatal(err)
	}
	u.chaos("replay", runs[0]).expect(t, results.ExitUsage, "is a redacted copy, without the arguments", "-o bug.zip")

	u.must("mv suite.yaml kept.yaml")
	u.chaos("run", "--failed", "--yes").expect(t, results.ExitUsage, "the suite suite.yaml is not here")
	u.must("sed s/--dsn/--url/ kept.yaml >suite.yaml")
	u.chaos("run", "--failed", "--yes").expect(t, results.ExitUsage, "does not have the same lock for search")
	u.must("mv kept.yaml suite.yaml")
	u.chaos("run", "--failed").expect(t, results.ExitUsage, "add --yes")
	u.chaos("run", "--failed", "--yes").expect(t, results.ExitUnexpected, "qz42xk", "pin=qz50xk", "release-ignores-owner")
}
