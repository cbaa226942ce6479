package remedy

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

// fromEachSource runs a test on a master and a replica that get some settings from outside their config files.
func fromEachSource(t *testing.T, settings []string, test func(t *testing.T, g *group)) {
	name := strings.Fields(settings[0])[0]
	t.Run(name+" from flags", func(t *testing.T) {
		t.Parallel()
		var flags string
		for word := range strings.FieldsSeq("--" + strings.Join(settings, " --")) {
			flags += " '" + word + "'"
		}
		test(t, newGroupWith(t, flags, 1, 0))
	})
	t.Run(name+" from an include", func(t *testing.T) {
		t.Parallel()
		path := filepath.Join(t.TempDir(), "more.conf")
		if err := os.WriteFile(path, []byte(strings.Join(settings, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
		test(t, newGroup(t, 1, 0, "include "+path))
	})
}

// usersAndModules returns lines with which a server does not start if it reads them twice.
func usersAndModules(t *testing.T) []string {
	module := filepath.Join(t.TempDir(), "module.so")
	if output, err := exec.Command("cc", "-shared", "-fPIC", "-o", module, "testdata/module.c").CombinedOutput(); err != nil {
		t.Fatalf("build the module: %v\n%s", err, output)
	}
	return []string{"user app on >own ~* +@all", "user default on nopass ~* &* +@all -flushall", "loadmodule " + module}
}

var passwords = []string{"requirepass secret", "masterauth secret"}

func expectNoPassword(t *testing.T, s *server) {
	t.Helper()
	hasPassword := func(line string) bool { return setsOneOf(line, passwords) || strings.HasPrefix(line, "user ") }
	if slices.ContainsFunc(s.lines(), hasPassword) {
		t.Errorf("the config file has a password: %q", s.lines())
	}
}

func TestAppendOnlyCopiesNothingIntoTheConfig(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	test := func(t *testing.T, g *group) {
		for _, s := range g.servers {
			s.obey(s.appendOnly())
			expectNoPassword(t, s)
		}
		expectDurable(t, g.servers[0])
	}
	for _, line := range usersAndModules(t) {
		fromEachSource(t, []string{line}, test)
	}
	fromEachSource(t, passwords, test)
}

// The Sentinels would copy them into the config file of the replica.
func TestPlannedFailoverRefusesUsersAndModules(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	for _, line := range usersAndModules(t) {
		fromEachSource(t, []string{line}, func(t *testing.T, g *group) {
			g.watch(t, 2)
			g.refuses(t, g.plannedFailover(g.servers[0]), "NO LONGER STARTS")
		})
	}
}

func TestPlannedFailoverCopiesNoPassword(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	fromEachSource(t, passwords, func(t *testing.T, g *group) {
		g.watch(t, 2, "sentinel auth-pass locks secret")
		old := g.servers[0]
		old.obey(g.plannedFailover(old))
		expectNoPassword(t, old)
		expectRestartAsReplica(t, old)
	})
}

// No command tells this line from the stock user.
func TestPlannedFailoverWarnsOfTheDefaultUser(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	fromEachSource(t, []string{"user default on nopass ~* &* +@all"}, func(t *testing.T, g *group) {
		g.watch(t, 2)
		old, promoted := g.servers[0], g.servers[1]
		said := old.obey(g.plannedFailover(old))
		if !strings.Contains(said, "delete the copy now") {
			t.Errorf("no warning:\n%s", said)
		}
		expectRestartAsReplica(t, old)
		promoted.write(slices.DeleteFunc(promoted.lines(), func(line string) bool { return strings.HasPrefix(line, "user default") }))
		promoted.restart()
	})
}

// With these, CONFIG REWRITE is harmless, or the operator says so.
func TestPlannedFailoverSavesTheRole(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	users := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(users, []byte("user app on >own ~* +@all\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ lines, env []string }{
		"an aclfile": {lines: []string{"aclfile " + users}},
		"confirmed":  {lines: usersAndModules(t), env: []string{"REWRITE=1"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, 1, 2, c.lines...)
			old := g.servers[0]
			old.shell(g.plannedFailover(old), c.env...).succeeds()
			expectRestartAsReplica(t, old)
		})
	}
}

func TestPlannedFailoverWithoutConfigFiles(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	g := newGroup(t, 1, 0, usersAndModules(t)...)
	for _, s := range g.servers {
		s.withoutConfigFile()
	}
	old := g.servers[0]
	until(t, "the replica follows", func() bool { return takes(t, old.Client, "again", 1) })
	g.watch(t, 2)
	old.obey(g.plannedFailover(old))
	expectRestartAsReplica(t, old)
}

func expectRestartAsReplica(t *testing.T, old *server) {
	t.Helper()
	old.restart()
	if old.isMaster() {
		t.Fatal("the old master has restarted as a master")
	}
}
