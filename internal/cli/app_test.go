package cli

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// A wrong call is an error of the user, and the message says what is wrong.
func TestAppRefuses(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	for _, test := range []struct{ args, says string }{
		{"", "needs a command"},
		{"--only sleep -- true", `unknown experiment "sleep"`},
		{"--quiet 0 -- true", "at least one run without a fault"},
		{"--timeout 0s -- true", "use a positive time"},
		{"--env X -- true", "use NAME=redis"},
		{"--redis 192.0.2.1:6379 -- true", "--i-own-these-servers"},
		{"--redis 127.0.0.1:1 -- true", "connection refused"},
		{"--redis http://127.0.0.1 -- true", "http://127.0.0.1"},
		{"--postgres mysql://127.0.0.1/shop -- true", "use host:port or a URL such as postgres://"},
		{"--check true -- true", "--check needs --twice"},
		{"--faults kill -- true", "--faults needs --twice"},
		{"--twice --only expire -- true", "leave them out with --twice"},
		{"--twice --serve {port} -- true", "both in --serve and in the command"},
		{"--through 3306 -- true", "use NAME=host:port"},
		{"--through DB=127.0.0.1:70000 -- true", "between 1 and 65535"},
		{"-- /nothing/here", "no such file"},
		{"-- false", "the command fails without any fault"},
		{"-- true", "sent nothing to Redis through chaos"},
	} {
		t.Run(test.args, func(t *testing.T) {
			t.Parallel()
			c := command(t, append([]string{"app", "--results", t.TempDir()}, strings.Fields(test.args)...)...)
			if code := c.run(t); code != results.ExitUsage || !strings.Contains(c.errOut.String(), test.says) {
				t.Errorf("exit code %d, and it does not say %q: %s", code, test.says, c.errOut.String())
			}
		})
	}
}

// If the program ends for any reason, the command and its children end, too. The keys of a quiet
// run stay.
func TestAppEnds(t *testing.T) {
	t.Parallel()
	for _, signal := range []os.Signal{os.Interrupt, os.Kill} {
		t.Run(signal.String(), func(t *testing.T) {
			t.Parallel()
			redis := redistest.Start(t)
			dir := t.TempDir()
			// The lock has no TTL, and the sleep is a child of a child.
			script := filepath.Join(dir, "work.sh")
			keep(t, script, `redis-cli -u "$REDIS_URL" SET lock:1 me NX
redis-cli -u "$REDIS_URL" -n 3 SET lock:1 me NX
touch "$1"
(sleep 1000; true)`)
			alive := filepath.Join(dir, "alive")
			root := t.TempDir()
			c := command(t, "app", "--results", root, "--redis", redis.Addr, "--", "sh", script, alive)
			if err := c.cmd.Start(); err != nil {
				t.Fatal(err)
			}
			if !stalltest.Eventually(func() bool { _, err := os.Stat(alive); return err == nil }) {
				t.Fatalf("the command was not run: %s", c.errOut.String())
			}
			if err := c.cmd.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
			c.wait(t) // until all children have ended
			if marks := trendOf(reported(t, root, "--trend")); len(marks) != 1 || marks[0] != string(results.Unanswered) {
				t.Errorf("the trend has %q, expected an incomplete result", marks)
			}
			if keys := redis.Info(t.Context(), "keyspace").Val(); strings.Count(keys, "keys=1") != 2 {
				t.Errorf("keys are missing: %s", keys)
			}
		})
	}
}

const oneHold = `redis-cli -u "$REDIS_URL" SET lock:1 me NX PX 1000; redis-cli -u "$REDIS_URL" INCR n; redis-cli -u "$REDIS_URL" DEL lock:1`

func TestAppLeavesInheritedServersAlone(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	server := redistest.Start(t)
	host, port, _ := net.SplitHostPort(server.Addr)
	const others = `redis-cli -u "$CACHE_URL" INCR a; redis-cli -h "$REDIS_QUEUE_HOST" -p "$REDIS_QUEUE_PORT" INCR b; redis-cli -u "redis://$SENTINEL_NODES" INCR c; `
	for _, test := range []struct {
		flags, job string
		code       int
	}{
		{"--only expire --quiet 1", others + oneHold, results.ExitInconclusive},
		{"--only expire --quiet 1 --require-answer=false", oneHold, results.ExitExpected},
		{"--only expire", "false", results.ExitInconclusive},
		{"--twice", "false", results.ExitInconclusive},
		{"--twice --setup false", "true", results.ExitInconclusive},
	} {
		c := command(t, append(strings.Fields("app --results "+t.TempDir()+" "+test.flags), "--", "sh", "-c", test.job)...)
		c.cmd.Env = append(c.cmd.Env, "REDIS_URL=redis://"+server.Addr, "CACHE_URL=redis://"+server.Addr+"/1", "REDIS_QUEUE_HOST="+host, "REDIS_QUEUE_PORT="+port,
			"SENTINEL_NODES="+server.Addr, "DATABASE_URL=postgres://"+server.Addr+"/shop", "LOCKCHAOS_POSTGRES_BIN="+t.TempDir())
		const flags = "pass --redis ADDRESS and --postgres ADDRESS."
		code := c.run(t)
		if code != test.code || !strings.Contains(c.out.String(), flags) || strings.Contains(c.errOut.String(), flags) != strings.Contains(test.flags+" "+test.job, " false") {
			t.Errorf("%s: exit code %d, expected %d:\n%s", test.flags, code, test.code, c.all())
		}
	}
	if keys := server.Info(t.Context(), "keyspace").Val(); strings.Contains(keys, "keys=") {
		t.Errorf("the inherited server has data: %s", keys)
	}
}

func TestCleanSkipsATestUntilItEnds(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	root, alive := t.TempDir(), filepath.Join(t.TempDir(), "alive")
	running := command(t, "app", "--results", root, "--", "sh", "-c", `touch "$0"; sleep 1000`, alive)
	running.cmd.Env = append(running.cmd.Env, "LOCKCHAOS_POSTGRES_BIN="+t.TempDir())
	if err := running.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if !stalltest.Eventually(func() bool { _, err := os.Stat(alive); return err == nil }) {
		t.Fatalf("the command was not run: %s", &running.errOut)
	}
	dir := only(t, root)
	newer := filepath.Join(root, "29990101-030000-1")
	if err := os.CopyFS(newer, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	copyResult(t, dir, root, 1)
	command(t, "clean", "--keep", "1", "--results", root).expect(t, results.ExitExpected, "1 removed (20260101-030000-1), 1 kept, 1 still running")
	if err := running.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	running.wait(t)
	command(t, "clean", "--keep", "1", "--results", root).expect(t, results.ExitExpected, "1 removed ("+filepath.Base(dir)+"), 1 kept")
}
