package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// run --lock replaces the lock of scenarios. run --failed repeats such a run with the same lock.
func TestOtherLock(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	root := t.TempDir()
	command(t, "run", "--lock", "redsync-single", "--on", "sim", "--results", root).
		expect(t, results.ExitExpected, "37 runs\n", "no difference from a correct lock in 37 runs", "37 of 37 runs in the simulation ended as with a correct lock")
	command(t, "run", "--lock", "redislock", "--on", "sim", "--results", root).
		expect(t, results.ExitUnexpected, "NOT AS EXPECTED: redislock/late-answer guard none", "worse than a correct lock in 1 of 37 runs:", "36 of 37 runs in the simulation ended as with a correct lock")
	command(t, "run", "single/overrun", "--lock", "single-bare-del", "--on", "sim", "--results", root).
		expect(t, results.ExitUnexpected, "single-bare-del/overrun guard none", "foreign-release was found, but the scenario forbids it",
			"repeat: ./chaos run single/overrun --on sim --guard none --lock single-bare-del")
	command(t, "run", "--failed", "--results", root).expect(t, results.ExitUnexpected, "single-bare-del/overrun")

	command(t, "run", suited(t, "single/baseline"), "--lock", "python3 ../../examples/hosts/my_lock.py", "--guard", "none", "--results", root).
		expect(t, results.ExitExpected, "my-lock/baseline", "1 of 1 run on local servers ended as with a correct lock")

	command(t, "run", "single/shared-client", "--lock", "etcd", "--results", root).
		expect(t, results.ExitUnexpected, "etcd/shared-client", ", etcd 3.", "double-grant was found, and the library is to blame")

	patient := filepath.Join(root, "patient.yaml") // the lease is long, because many Java programs make the machine slow
	write(t, patient, `lock: {system: single, ttl: 10s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 2ms}
guards: [none]
needs: {before: {grants: 6}}
expect: {none: {outcome: safe}}
`)
	for _, lock := range []string{"go-zookeeper", "kazoo", "curator"} {
		command(t, "run", patient, "--lock", lock, "--results", root).
			expect(t, results.ExitExpected, lock+"/patient", "1 of 1 run on local servers ended as with a correct lock")
	}

	python := filepath.Join(root, "prefixed.py") // a library that does not use the name of the lock as its key
	for _, file := range []string{"hostkit.py", "hostkit_redis.py", "redis_py.py"} {
		b, err := os.ReadFile(repo.Path("examples/hosts/") + file)
		if err != nil {
			t.Fatal(err)
		}
		b = bytes.ReplaceAll(b, []byte("client.lock(name"), []byte(`client.lock("app:" + name`))
		if err := os.WriteFile(filepath.Join(root, strings.Replace(file, "redis_py", "prefixed", 1)), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	command(t, "run", suited(t, "single/baseline"), "--lock", "key=app:{lock} python3 "+python, "--guard", "none", "--results", root).
		expect(t, results.ExitExpected, "prefixed/baseline", "1 of 1 run on local servers ended as with a correct lock")

	// A reentrant lock that identifies its holder by the thread works, because each host of a process
	// has its own thread.
	mine, err := os.ReadFile(repo.Path("examples/hosts/my_lock.py"))
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(root, "reentrant.py"), strings.NewReplacer(
		`secrets.token_hex(16)`, `f"{os.getpid()}:{threading.get_ident()}"`, "import secrets", "import os, threading, secrets",
		`if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2])`,
		`if redis.call("GET", KEYS[1]) ~= ARGV[1] and not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2])`).Replace(string(mine)))
	command(t, "run", suited(t, "single/shared-client"), "--lock", "python3 "+filepath.Join(root, "reentrant.py"), "--results", root).
		expect(t, results.ExitExpected, "reentrant: no difference from a correct lock in 1 run")

	for _, c := range [][]string{
		{`unknown lock system "redislok", did you mean redislock?`, "redislok"},
		{"--lock is empty", " "},
		{"--lock: the suite names several locks itself", "single", "published"},
		{"single/token-clock needs its own lock, with the option token", "redislock", "single/token-clock"},
		{"sentinel/lost-lock has 1 lock nodes and 3 Sentinels, but redlock uses 5 and 0", "redlock", "sentinel/lost-lock"},
		{"--lock leaves out guards that need a fencing token", "python3 ../../examples/hosts/my_lock.py", "single/overrun", "--guard", "fence"},
		{"a lock in another language needs real servers: use --on local", "./my_lock", "single/baseline", "--on", "sim"},
	} {
		command(t, append([]string{"run", "--lock"}, c[1:]...)...).expect(t, results.ExitUsage, c[0])
	}

	// If your adapter does not work, chaos also ends the other runs with this lock.
	for text, reason := range map[string]string{
		"import nothing_here\n":     "No module named 'nothing_here'",
		"print('hello')\ninput()\n": `it printed "hello" to its standard output`,
	} {
		wrong := filepath.Join(t.TempDir(), "wrong.py")
		write(t, wrong, text)
		command(t, "run", "--jobs", "1", "--lock", "python3 "+wrong, "--results", root).
			expect(t, results.ExitUsage, "your adapter does not work", reason, "of 42 runs done")
		mixed := filepath.Join(filepath.Dir(wrong), "mixed.yaml") // runs with other locks continue
		write(t, mixed, "lock: {system: external, command: [python3, "+wrong+"], nodes: 1, ttl: 1s}\nhosts: 1\n"+
			"workload: {kind: counter, rounds: 1}\nguards: [none]\nexpect: {none: {outcome: safe}}\n")
		command(t, "run", "--jobs", "1", mixed, "single/baseline", "--guard", "none", "--results", root).
			expect(t, results.ExitHarness, reason, "1 of 2 runs on local servers ended as expected")
	}
}

func TestScenariosKeepTheirOwnNamesWithAnotherLock(t *testing.T) {
	what, err := findWithLock([]string{"single/baseline", "redislock/baseline"}, scenario.Simulation, "single")
	if err != nil || what.scenarios[0].Name != "single/baseline" || what.scenarios[1].Name != "single/redislock-baseline" {
		t.Errorf("got %+v, %v", what, err)
	}
}
