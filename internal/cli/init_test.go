package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// installed is a call of the program by another name, outside the checkout.
func installed(t *testing.T, name, dir string, args ...string) *chaos {
	c := command(t, args...)
	c.cmd.Args[0], c.cmd.Dir, c.cmd.Env = name, dir, append(c.cmd.Env, asChaos+"="+byName)
	return c
}

// TestHosts in examples/hosts runs the example of each kit, and make install-test explores it.
func TestInit(t *testing.T) {
	t.Parallel()
	for _, k := range kits.Kits() {
		dir, next := t.TempDir(), ` chaos explore --lock "`+k.Command+`"`
		if k.Command == "" {
			next = " chaos run " + k.Example
		}
		installed(t, "chaos", dir, "init", k.Name).expect(t, results.ExitExpected, "wrote "+k.Example, "next: "+k.Build, next)
		if _, err := os.Stat(filepath.Join(dir, k.Example)); err != nil {
			t.Error(err)
		}
	}
}

func TestInitWritesAScript(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"planned-failover", "append-only"} {
		dir := t.TempDir()
		installed(t, "chaos", dir, "init", name).expect(t, results.ExitExpected, "wrote "+name+".sh", "next: sh "+name+".sh ")
		if text, err := os.ReadFile(filepath.Join(dir, name+".sh")); !strings.HasPrefix(string(text), "#!/bin/sh\n") {
			t.Errorf("init %s: %v\n%s", name, err, text)
		}
	}
}

func TestInitOnPostgres(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ args, example, kit, next string }{
		{"node", "my_lock.cjs", "hostkit_postgres.cjs", `pg && chaos explore --lock "node my_lock.cjs"`},
		{"node --election", "my_election.cjs", "hostkit_election.cjs", `pg && chaos explore --lock "node my_election.cjs"`},
		{"python --election", "my_election.py", "hostkit_election.py", `psycopg2-binary && chaos explore --lock "venv/bin/python my_election.py"`},
		{"java --election", "MyElection.java", "HostkitElection.java", `build:lib/* MyElection"`},
		{"go --election", "electionhost/my_election.go", "electionhost/hostkit_election.go", `chaos explore --lock "electionhost/host"`},
	} {
		dir := t.TempDir()
		call := installed(t, "chaos", dir, strings.Fields("init --nodes postgres "+c.args)...)
		call.expect(t, results.ExitExpected, "wrote "+c.example, "wrote "+c.kit, c.next+" --nodes postgres\n")
		if text, err := os.ReadFile(filepath.Join(dir, c.example)); !strings.Contains(string(text), "in a row of PostgreSQL") {
			t.Errorf("init %s wrote another example: %v\n%s", c.args, err, text)
		}
	}
	installed(t, "chaos", t.TempDir(), "init", "php", "--nodes", "postgres").expect(t, results.ExitUsage, "python, node, java or go with --nodes postgres")
}

func TestInitOverwritesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	mine, kit := filepath.Join(dir, "my_lock.py"), filepath.Join(dir, "hostkit.py")
	write(t, mine, "my work")
	installed(t, "chaos", dir, "init", "python").expect(t, results.ExitUsage, "my_lock.py exists with other content")
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("the folder has %v", left)
	}
	if err := os.Rename(mine, mine+".old"); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("elsewhere", kit); err != nil {
		t.Fatal(err)
	}
	installed(t, "chaos", dir, "init", "python").expect(t, results.ExitUsage, "hostkit.py exists")
	if err := os.Remove(kit); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		installed(t, "chaos", dir, "init", "python").expect(t, results.ExitExpected, "next: ")
	}
	if text, _ := os.ReadFile(mine + ".old"); string(text) != "my work" {
		t.Errorf("the user's file has %q", text)
	}
	installed(t, "chaos", dir, "init", "pyton").expect(t, results.ExitUsage, `"pyton"`, "python")
	installed(t, "chaos", dir, "init").expect(t, results.ExitUsage, "node, php")
}

// No hint names the program or the files of a checkout, also if a child process writes it.
func TestHintsOutsideTheCheckout(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	const name, quoted = "/my tools/lc", "'/my tools/lc' "
	dir := t.TempDir()
	installed(t, name, dir, "init", "scenario").expect(t, results.ExitExpected, quoted+"run")
	for _, c := range []struct {
		args string
		code int
		says string
	}{
		{"run my-scenario.yaml --on sim", 0, "run my-scenario.yaml --on sim"},
		{"run single/overrun --on sim --guard none --lock single-bare-del", 1, "explore --lock"},
		{"run --failed", 1, "run single/overrun"},
		{"report latest --format html", 0, ""},
		{"explore --lock single-bare-del", 1, "replay"},
		{"explore --lock sh,absent.php", 64, "init php"},
		{"advise streams --trials 1", 0, "run single/streams"},
		{"odds --ttl 1s --rate 1/s --work 5ms", 0, "pauses"},
		{"inventory --help", 0, "inventory ."},
		{"explore --help", 0, "explore --lock"},
		{"odds --help", 0, "odds --ttl"},
		{"list", 0, "init"},
	} {
		args := strings.Fields(c.args)
		args[len(args)-1] = strings.Replace(args[len(args)-1], ",", " ", 1)
		call := installed(t, name, dir, args...)
		if c.says == "" {
			call.expect(t, c.code, "/my tools/lc")
		} else {
			call.expect(t, c.code, quoted+c.says)
		}
		for _, wrong := range []string{"./chaos", "examples/", "docs/"} {
			if all := call.out.String() + call.errOut.String(); strings.Contains(all, wrong) {
				t.Errorf("%s names %s:\n%s", c.args, wrong, all)
			}
		}
	}
	installed(t, name, dir, "advise", "streams", "--trials", "1", "--format", "markdown").expect(t, results.ExitExpected)
	if page, err := os.ReadFile(filepath.Join(dir, "advise-streams.md")); !strings.Contains(string(page), quoted+"odds") || strings.Contains(string(page), "./chaos") {
		t.Errorf("the page of advise: %v\n%s", err, page)
	}
}
