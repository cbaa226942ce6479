package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// user is somebody with an empty folder and an empty cache of libraries.
type user struct {
	t   *testing.T
	dir string
	env []string
}

func newUser(t *testing.T) user {
	builds, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	return user{t, t.TempDir(), []string{"XDG_CACHE_HOME=" + t.TempDir(), "GOCACHE=" + strings.TrimSpace(string(builds))}}
}

func (u user) chaos(args ...string) *chaos {
	c := command(u.t, args...)
	c.cmd.Dir, c.cmd.Env = u.dir, append(c.cmd.Env, u.env...)
	return c
}

// withTools returns the user with scripts in place of some programs.
func (u user) withTools(script string, names ...string) user {
	dir := u.t.TempDir()
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			u.t.Fatal(err)
		}
	}
	u.env = append(u.env[:len(u.env):len(u.env)], "PATH="+dir+":"+os.Getenv("PATH"))
	return u
}

// suited returns a built-in scenario with times that suit the machine. chaos itself does not lengthen the lease
// of an external host.
func suited(t *testing.T, name string) (file string) {
	s, err := scenario.NewCatalogue(scenarios.Files).Get(name)
	if err != nil {
		t.Fatal(err)
	}
	return suitedFile(t, s)
}

func suitedFile(t *testing.T, s *scenario.Scenario) (file string) {
	quiet := s.Lock.TTL.D()
	longer := s.Stretched(int(stalltest.Lease(quiet) / quiet))
	longer.Lock.Options = s.Lock.Options // --lock refuses a scenario with options
	text, err := yaml.Marshal(longer)
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "suited.yaml")
	write(t, file, string(text))
	return file
}

// Each package manager installs a released library, which then shows a bug that it really has. The
// replay works without that package manager.
func TestReleasedLibraries(t *testing.T) {
	testtier.In(t, testtier.Languages)
	for _, c := range []struct{ tool, lock, scenario, title, finding string }{
		{"Maven", "shedlock", suited(t, "single/overrun"), "ShedLock 7.10.1, default", "foreign-release"},
		{"npm", "node-redlock", suited(t, "single/late-answer"), "node-redlock 5.0.0-beta.2, acquire", "false-lease"},
		{"pip", "redis-py:kind=with", "single/late-answer", "redis-py 8.2.1, with", "false-lease"},
		{"Go", "redislock@0.9.4", "single/late-answer", "bsm/redislock 0.9.4", "false-lease"},
	} {
		t.Run(c.tool, func(t *testing.T) {
			t.Parallel()
			u := newUser(t)
			u.chaos("run", c.scenario, "--guard", "none", "--lock", c.lock).expect(t, results.ExitUnexpected, " with "+c.tool+" into ", c.title, c.finding)
			again := u.withTools("exit 1", "mvn", "npm", "python3", "go").chaos("run", suited(t, "single/baseline"), "--guard", "none", "--lock", c.lock)
			again.expect(t, results.ExitExpected, "no difference from a correct lock")
			if strings.Contains(again.errOut.String(), "installing") {
				t.Errorf("the second call says: %s", &again.errOut)
			}
		})
	}
}

func TestAListedBugFailsNoHammerAtItsWorstMoment(t *testing.T) {
	testtier.In(t, testtier.Languages)
	c := newUser(t).chaos("hammer", "--locks", "redsync@4.18.1:nodes=5", "--ttl", "3s", "--faults", "late-command", "--guard", "none", "--workers", "3")
	c.expect(t, results.ExitExpected, "two holders", "late-release")
}

func TestLibrariesFollowTheMasterOfSentinel(t *testing.T) {
	testtier.In(t, testtier.Languages)
	cured := func(library, client string) string {
		cures := deployment.CuresOf(client, deployment.LostMaster)
		return library + ":nodes=sentinel:" + strings.Join(cures[len(cures)-1].Settings, ":")
	}
	locks := strings.Join([]string{
		cured("redis-py", "redis-py"), cured("redis-py:kind=asyncio", "redis-py"), "python-redis-lock:nodes=sentinel:socket_timeout=1s",
		cured("node-redlock", "ioredis"), cured("redis-semaphore", "ioredis"),
	}, ",")
	c := newUser(t).chaos("hammer", "--locks", locks, "--faults", "crash", "--guard", "none", "--for", "15s", "--format", "markdown")
	c.expect(t, results.ExitExpected, "ioredis")
	if back := strings.Count(c.out.String(), "| recovers"); back != 5 {
		t.Errorf("%d of 5 locks came back:\n%s", back, &c.out)
	}
}

func TestSpringFindsTheMasterOfSentinel(t *testing.T) {
	testtier.In(t, testtier.Languages)
	c := newUser(t).chaos("hammer", "--locks", "shedlock:nodes=sentinel,spring-integration:nodes=sentinel", "--faults", "none", "--guard", "none",
		"--workers", "2", "--for", "5s")
	c.expect(t, results.ExitExpected, "Lettuce")
}

// The name of a scenario says nothing about its library, so each answer must.
func TestAnswersNameTheLibrary(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	u, file := newUser(t), filepath.Join(t.TempDir(), "mine.yaml")
	text := `about: mine
lock: {system: "redis-py@8.2.1:kind=asyncio", ttl: 1m}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none]
expect: {none: {outcome: safe}}
`
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	const title = "redis-py 8.2.1, asyncio"
	u.chaos("run", file).expect(t, results.ExitExpected, title)
	for _, format := range []string{"junit", "html", "markdown"} {
		u.chaos("report", "latest", "--format", format).expect(t, results.ExitExpected, title)
	}
	u.chaos("replay", "latest").expect(t, results.ExitExpected, "The saved run had "+title)
	u.chaos("replay", "latest", "--lock", "redis-py@8.2.1", "--option", "kind=none").expect(t, results.ExitUsage, `kind "none"`)
}

func TestLibraryThatCannotRun(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	u := newUser(t)
	refuses := u.withTools(`echo 'npm error notarget No matching version found for redlock@9.9.9 at https://me:secret@registry.example'; exit 1`, "npm")
	for _, command := range []string{"explore", "run"} {
		c := refuses.chaos(command, "--lock", "node-redlock@9.9.9")
		c.expect(t, results.ExitUsage, "cannot install node-redlock 9.9.9", "No matching version")
		if strings.Contains(c.errOut.String(), "secret") {
			t.Errorf("the error shows a password: %s", &c.errOut)
		}
		u.withTools("exit 1", "python3").chaos(command, "--lock", "redis-py@8.2.1").expect(t, results.ExitUsage, "it needs Python (apt-get install python3)")
		u.chaos(command, "--lock", "node-redlock@4.2.0", "--option", "kind=using").expect(t, results.ExitUsage, "this version has no method using")
		u.chaos(command, "--lock", "redisson@4.8.0;id").expect(t, results.ExitUsage, "expected an exact version")
		u.chaos(command, "--lock", "redisson", "--option", "kind=fairy").expect(t, results.ExitUsage, "did you mean fair")
	}
	u.chaos("explore", "--lock", "redisson:nodes=sentinel").expect(t, results.ExitUsage, "Use chaos run --lock")
	u.chaos("run", "--lock", "single", "--option", "tries=1").expect(t, results.ExitUsage, `unknown setting "tries"`)
	u.chaos("run", "--lock", "./my", "--option", "tries=1").expect(t, results.ExitUsage, "--option needs --lock with a library")
	u.chaos("list", "libraries").expect(t, results.ExitExpected, "redisson@4.8.0", "kinds: watchdog, lease")
	newUser(t).chaos("init", "redisson:kind=fair").expect(t, results.ExitExpected, "RedissonHost fair")
	u.chaos("init", "redisson@3.43.0").expect(t, results.ExitExpected, "wrote lockhost/pom.xml", "RedissonHost watchdog")
}

// The record no longer has this entry, but the files of users still name it and its cause.
func TestRemovedBugStaysValid(t *testing.T) {
	const name, cause = "redisson/multi-lock-unlock", "orphan-in-release-after-repeated-leave"
	eachReleaseExcept(t, append([]string{"210ee345", "35e96a05", "9c4753b8"}, beforeNights...), func(r released) { // these three lacked the entry already
		write := func(file, text string) {
			if err := os.WriteFile(filepath.Join(r.dir, file), []byte(text), 0o644); err != nil {
				r.Fatal(err)
			}
		}
		known := `"known": {"name": "` + name + `", "summary": "it hides errors"}, `
		for file, text := range r.files() {
			if strings.HasPrefix(file, "host-searches/") && strings.HasSuffix(file, results.ManifestFile) {
				write(file, strings.Replace(text, `"harm":`, known+`"harm":`, 1))
			}
		}
		r.chaos(0, "known: "+name+", it hides errors.", "report", r.glob("host-searches/*")[0])

		write("accepted", cause+" # "+name+"\nforeign-release-in-release\n")
		r.chaos(0, "Accepted, and still there", "explore", "--lock", "single-bare-del", "--only", "overrun", "--accept", "accepted")

		write("locks.yaml", "- file: Job.java\n  code: r.getRedLock(a, b)\n  risks: gone\n  note: "+name+"\n")
		r.chaos(0, "Changes since", "inventory", r.TempDir(), "--register", "locks.yaml")
		if !strings.Contains(r.files()["locks.yaml"], name) {
			r.Error("the register has lost the name")
		}
	})
}

func TestHostTellsItsKey(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	const lock = "python3 ../../examples/hosts/testdata/locks/prefixed.py"
	root := t.TempDir()
	command(t, "run", suited(t, "single/baseline"), "--guard", "none", "--results", root, "--lock", lock+" tells").expect(t, results.ExitExpected, "1 of 1 run")
	command(t, "check", filepath.Join(root, "latest")).expect(t, results.ExitExpected)
	command(t, "run", suited(t, "single/baseline"), "--guard", "none", "--results", root, "--lock", lock).expect(t, results.ExitInconclusive, `"app:counter"`)
}
