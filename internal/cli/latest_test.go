package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// run --failed repeats only the unexpected runs, with their seeds. The argument latest means the
// newest results.
func TestFailed(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	root, file := t.TempDir(), filepath.Join(t.TempDir(), "it's", "odd.yaml")
	if err := os.Mkdir(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, file, `lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms}
guards: [none, fence]
control: none
faults:
  - {fault: pause-host, hosts: [w1], from: after w1 read, until: after w2 wrote}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
`)
	command(t, "run", file, "single/baseline", "--on", "sim", "--seed", "7", "--results", root).
		expect(t, results.ExitUnexpected, "6 of 7 runs in the simulation ended as expected", "NOT AS EXPECTED: odd guard none")
	command(t, "run", "--failed", "--results", root).expect(t, results.ExitUnexpected, "0 of 1 run in the simulation ended as expected", "--seed 7")
	command(t, "check", filepath.Join(root, call.Latest)).expect(t, results.ExitUnexpected, "1 run in the simulation")
	command(t, "run", "single/baseline", "--on", "sim", "--results", root).expect(t, results.ExitExpected)
	command(t, "run", "--failed", "--results", root).expect(t, results.ExitExpected, "the latest results are all as expected")
	command(t, "run", "--failed", "single/baseline").expect(t, results.ExitUsage, "--failed accepts no scenarios")
	command(t, "check", filepath.Join(t.TempDir(), call.Latest)).expect(t, results.ExitUsage, "has no results")
	command(t, "merge", filepath.Join(root, call.Latest)+"/").expect(t, results.ExitUsage, "this directory has no shard")
	command(t, "run", "--results", call.Latest).expect(t, results.ExitUsage, "latest stands for the newest results")
	page := filepath.Join(root, "x.html")
	command(t, "report", filepath.Join(root, call.Latest), "-o", page).expect(t, results.ExitExpected)
	if b, err := os.ReadFile(page); err != nil || !strings.HasPrefix(string(b), "<!doctype html>") {
		t.Errorf("%s is no page: %v", page, err)
	}
	command(t, "run", "redlock/hammer", "--on", "sim", "--seeds", "1-2", "--results", root).expect(t, results.ExitExpected)
	command(t, "run", "--failed", "--results", root).expect(t, results.ExitUsage, "are a sweep")
}

// With --format, the report is the only text on standard output. chaos clean keeps the newest
// results.
func TestFormatAndClean(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	for range 3 {
		c := command(t, "run", "single/baseline", "--guard", "none", "--on", "sim", "--format", "json", "--results", root)
		c.expect(t, results.ExitExpected, "1 of 1 run in the simulation ended as expected")
		if !json.Valid(c.out.Bytes()) {
			t.Errorf("no JSON: %s", c.out.String())
		}
	}
	newest, err := results.Latest(root)
	if err != nil {
		t.Fatal(err)
	}
	all, err := results.Batches(root)
	if err != nil {
		t.Fatal(err)
	}
	command(t, "clean", "--keep", "1", "--results", root).expect(t, results.ExitExpected,
		fmt.Sprintf("2 removed (%s to %s), 1 kept", filepath.Base(all[0]), filepath.Base(all[1])))
	command(t, "clean", "--keep", "1", "--results", root).expect(t, results.ExitExpected, "0 removed, 1 kept")
	if left := only(t, root); left != newest {
		t.Errorf("%s is left, expected %s", left, newest)
	}
	command(t, "clean", "--keep", "0").expect(t, results.ExitUsage, "--keep 0: expected 1 or more")
}

func TestLintAndVersion(t *testing.T) {
	t.Parallel()
	command(t, "lint", repo.Path("examples/hosts/my-lock.yaml"), repo.Path("internal/engine/scenario/suites/quick.yaml")).
		expect(t, results.ExitExpected, "my-lock.yaml: correct; guards none, fence; runs on local, remote", "cannot run from this directory", "a suite of ")
	bad := filepath.Join(t.TempDir(), "bad.yaml")
	write(t, bad, "lock: {system: single, ttl: 1s}\nhosts: 0\nresource: sqlite\nworkload: {kind: counter, rounds: 1}\n")
	unread := filepath.Join(t.TempDir(), "unread.yaml")
	write(t, unread, "colour: red\nlock: {system: single, ttl: soon}\nhosts: 2\nguards: {}\n")
	command(t, "lint", bad, unread).expect(t, results.ExitUsage, bad+":2: hosts: 0, expected 1 to 50", bad+":3: resource: ",
		unread+`:1: unknown field "colour"`, unread+":2: ", unread+":4: ")
	command(t, "lint", t.TempDir()).expect(t, results.ExitUsage, "is a directory")
	command(t, "--version").expect(t, results.ExitExpected, "version 0.13.0, commit ", "\ngo1.", "\nredsync ", "\ngo-redis ")
}
