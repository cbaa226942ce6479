package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/sys/vclock"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

func TestExploreOnTheVirtualClock(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	u := user{t: t, dir: t.TempDir()}
	search := u.chaos("explore", "--lock", "single-bare-del", "--on", "local", "--ttl", "20s", "--only", "contention,overrun")
	search.expect(t, 1, "longer than its lease of 20 s")
	for _, part := range []string{"Confirmed: release-ignores-owner", "To do:", "← here"} {
		if strings.Count(search.errOut.String(), part) != 1 || !strings.HasPrefix(search.out.String(), "single-bare-del, lease 20s: 1 bug.") {
			t.Errorf("want %q once on standard error, and the answer by itself:\n%s\n%s", part, &search.errOut, &search.out)
		}
	}
	file := filepath.Join(u.dir, "schedule.zip")
	u.chaos("report", "latest", "-o", file).expect(t, 0)
	if text := unzipped(t, file); !strings.Contains(text, `"clock": "virtual"`) || !strings.Contains(text, "a lease of 20s") {
		t.Errorf("the failure file lacks its clock:\n%s", text)
	}
	u.chaos("replay", file).expect(t, 0, "cause: foreign-release-in-release")
	u.chaos("replay", file, "--lock", "single").expect(t, 0, "The bug is gone on single")
}

func TestExploreWithoutTheVirtualClock(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	command(t, "explore", "--lock", "single", "--clock", "real", "--for", "1ns", "--results", t.TempDir()).expect(t, 2, "no wrong clocks: --clock real asks for that.")
}

// behind lets another program start the call.
func (c *chaos) behind(wrapper ...string) *chaos {
	c.cmd.Path, c.cmd.Err = exec.LookPath(wrapper[0])
	c.cmd.Args = append(wrapper, c.cmd.Args...)
	return c
}

func TestMachineThatForbidsPtrace(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	forbid := []string{"python3", "testdata/no_ptrace.py"}
	command(t, "doctor").behind(forbid...).expect(t, 0, "forbids ptrace", "allow ptrace and seccomp")
	command(t, "explore", "--lock", "single", "--clock", "virtual", "--ttl", "1m", "--only", "contention,no-script", "--results", t.TempDir()).
		behind(forbid...).expect(t, 2, "wrong clocks not tried: INCONCLUSIVE.", "--clock virtual demands")
}

func TestDoctorNamesTheRealCounter(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	const limit = "rdtsc"
	command(t, "doctor").behind("python3", repo.Path("internal/sys/vclock/testdata/no_counter_trap.py")).expect(t, 0, "works", limit, "Valkey")
	here := command(t, "doctor")
	here.expect(t, 0)
	if strings.Contains(here.out.String(), limit) != vclock.CounterIsReal() {
		t.Errorf("CounterIsReal is %t, but doctor says:\n%s", vclock.CounterIsReal(), &here.out)
	}
}

// Valkey 9.1 logs this line, and its monotonic clock would stay real beside the virtual clock of the workers.
func TestExploreTakesRealTimeForAServerOnTheRealCounter(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	program, err := redisserver.Find()
	if err != nil {
		t.Fatal(err)
	}
	server := filepath.Join(t.TempDir(), "redis-server")
	write(t, server, "#!/bin/bash\n[ $1 = --version ] || echo 'monotonic clock: X86 TSC @ 2000 ticks/us'\nexec '"+program+"' \"$@\"\n")
	if err := os.Chmod(server, 0o755); err != nil {
		t.Fatal(err)
	}
	search := command(t, "explore", "--lock", "single", "--on", "local", "--for", "1ns", "--results", t.TempDir())
	search.cmd.Env = append(search.cmd.Env, "LOCKCHAOS_REDIS_SERVER="+server)
	search.behind("python3", repo.Path("internal/sys/vclock/testdata/no_counter_trap.py")).expect(t, 2, "The search ran in real time", "rdtsc")
}

// Root in a container lacks these capabilities, and PostgreSQL runs as another user.
func TestClocksOfPostgresInAContainer(t *testing.T) {
	testtier.In(t, testtier.Languages)
	testtier.Needs(t, testtier.Root, testtier.Postgres)
	t.Parallel()
	container := []string{"setpriv", "--bounding-set", "-sys_ptrace,-sys_admin,-sys_nice"}
	onPostgres(t, nil, "explore", "--only", "contention,clock-ahead").behind(container...).expect(t, 0, "no bug found")

	file := filepath.Join(t.TempDir(), "jump.yaml")
	write(t, file, `name: jump
lock: {system: postgres, ttl: 20s}
hosts: 2
workload: {kind: counter, rounds: 1}
guards: [none]
faults: [{fault: clock-jump, nodes: [n1], by: 1h, from: before w1 acquires}]
expect: {none: {outcome: safe}}
`)
	run := command(t, "run", file, "--results", t.TempDir()).behind(container...)
	admitPostgres(t, run.tmp)
	run.expect(t, 0)
}
