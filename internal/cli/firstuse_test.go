package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

func TestHintsNameWhatTheUserMeant(t *testing.T) {
	t.Parallel()
	for args, says := range map[string]string{
		"hammer -for 15s":                    "did you mean --for?",
		"hammer -for=15s":                    "did you mean --for?",
		"hammer --duration 15s":              "did you mean --for?",
		"hammer --hosts 3":                   "did you mean --workers?",
		"run --locks single":                 "did you mean --lock?",
		"explore --faults death":             "did you mean --only?",
		"serve --listen :0":                  "did you mean --addr?",
		"versus --for 1m":                    "It is a flag of hammer, pauses and explore, but not of versus",
		"hammer --lease 1s":                  "did you mean --ttl?",
		"versus --workers 3":                 "did you mean --hosts?",
		"versus --locks sentinel:replica=1":  "did you mean replicas?",
		"explore redis-py":                   "write --lock redis-py",
		"explore --lock python3 my_lock.py":  "write --lock 'python3 my_lock.py'",
		"versus sentinel":                    "write --locks sentinel",
		"hammer --locks single redlock etcd": "write --locks 'single,redlock,etcd'",
		"version":                            "did you mean --version?",
	} {
		command(t, strings.Fields(args)...).expect(t, results.ExitUsage, says)
	}
	c := command(t, "versus", "--duration", "15s")
	if c.expect(t, results.ExitUsage); strings.Contains(c.errOut.String(), "--for") {
		t.Errorf("versus has no --for: %s", &c.errOut)
	}
}

func TestSuiteWithoutItsName(t *testing.T) {
	t.Parallel()
	const lacks = "suite.yaml:1: suite: missing, expected a line such as suite: locks"
	for text, says := range map[string]string{
		"hammers: [{locks: [single]}]\n":               lacks,
		"scenarios: [single/baseline]\n":               lacks,
		"searches: [{lock: single}]\n":                 lacks,
		"comparisons: [{locks: [single]}]\n":           lacks,
		"lock: {system: single}\nhammers: {for: 1s}\n": "did you mean hammer?",
	} {
		file := filepath.Join(t.TempDir(), "suite.yaml")
		write(t, file, text)
		command(t, "lint", file).expect(t, results.ExitUsage, says)
	}
}

// The proposed commands need no other program: with the proposed --on sim, they run without a PATH.
func TestFirstStepsWork(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	start := installed(t, "chaos", t.TempDir())
	start.expect(t, results.ExitExpected, "add --on sim")
	proposed := regexp.MustCompile(`(?m)^  chaos (.+?)  `).FindAllStringSubmatch(start.out.String(), -1)
	if len(proposed) != 3 {
		t.Fatalf("expected three commands:\n%s", &start.out)
	}
	shorter := map[string][]string{"hammer": {"--locks", "single"}, "versus": {"--locks", "single", "--seeds", "0"}}
	for _, m := range proposed {
		args := strings.Fields(m[1] + " --on sim")
		c := command(t, append(args, shorter[args[0]]...)...)
		c.cmd.Dir, c.cmd.Env = t.TempDir(), append(c.cmd.Env, "PATH=")
		if code := c.run(t); code != results.ExitExpected && code != results.ExitUnexpected { // a search may find a bug
			t.Errorf("%s: exit code %d\n%s%s", m[1], code, &c.out, &c.errOut)
		}
	}
}

func TestExampleHostWithoutItsPackage(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	bin := t.TempDir()
	if err := os.Symlink("/usr/bin/false", filepath.Join(bin, "python3")); err != nil { // a Python that can import nothing
		t.Fatal(err)
	}
	c := command(t, "explore", "--lock", "redis-py", "--results", t.TempDir())
	c.cmd.Env = append(c.cmd.Env, "PATH="+bin+":"+os.Getenv("PATH"))
	c.expect(t, results.ExitUsage, "apt-get install python3 python3-redis", "--lock redis-py@")
}

func TestInitSuite(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	dir := t.TempDir()
	installed(t, "chaos", dir, "init", "suite").expect(t, results.ExitExpected, "wrote suite.yaml", "next: chaos run suite.yaml")
	installed(t, "chaos", dir, "run", "suite.yaml", "--on", "sim").expect(t, results.ExitExpected, "5 of 5 tests passed")
}

func TestReleasesHaveTheVersionOfTheProgram(t *testing.T) {
	text, err := os.ReadFile(repo.Path(".goreleaser.yaml"))
	if !strings.Contains(string(text), "version_template: "+release+"}") {
		t.Errorf(".goreleaser.yaml does not build the version %s: %v", release, err)
	}
}

func TestAppFirstNamesItsServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	addr := redistest.Start(t).Addr
	for _, test := range []struct{ env, flag, says string }{
		{"REDIS_URL=redis://" + addr + "/2", "", "servers: a private Redis\nchaos does not use the Redis in REDIS_URL. To test there, and change the data there, pass --redis ADDRESS.\n"},
		{"", "--redis=" + addr, "servers: your Redis at " + addr + " (from --redis)"},
		{"", "", "servers: a private Redis"},
	} {
		c := command(t, strings.Fields("app --only expire "+test.flag+" --results "+t.TempDir()+" -- true")...)
		c.cmd.Env = append(c.cmd.Env, "REDIS_URL=", "REDIS_ADDR=", "REDIS_HOST=", "DATABASE_URL=", "PGHOST=", "LOCKCHAOS_POSTGRES_BIN="+t.TempDir())
		c.cmd.Env = append(c.cmd.Env, strings.Fields(test.env)...)
		if c.run(t); !strings.HasPrefix(c.out.String(), test.says) {
			t.Errorf("it does not begin with %q:\n%s%s", test.says, &c.out, &c.errOut)
		}
	}
}

// A suite with an old failure always ends with 1. Only compare can then tell that something else went wrong.
func TestCompareSeesPastAnOldFailure(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	night := func(more string) string {
		file, root := suiteFile(t, searchOf("single-bare-del")), t.TempDir()
		write(t, filepath.Join(filepath.Dir(file), "own.yaml"), ownScenario(false)+more)
		command(t, "run", file, "--on", "sim", "--results", root).expect(t, results.ExitUnexpected)
		return filepath.Join(root, "latest")
	}
	const tooFew = ": {after: {grants: 1000}}\n"
	before, starved := night(""), night("demand"+tooFew)
	reads(t, 0, compareCommand(), before, night(""), "--fail-on", "new")
	contains(t, "compare", reads(t, 2, compareCommand(), before, night("needs"+tooFew), "--fail-on", "new"), "INCONCLUSIVE")
	contains(t, "compare", reads(t, 1, compareCommand(), before, starved, "--fail-on", "new"), "NEWLY NOT AS EXPECTED")
	reads(t, 0, compareCommand(), starved, night("demand"+tooFew), "--fail-on", "new")
}
