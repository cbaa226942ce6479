package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// admitPostgres lets other users reach a directory from t.TempDir. If the test runs as root, PostgreSQL
// runs as another user.
func admitPostgres(t *testing.T, tmp string) {
	t.Helper()
	if err := os.Chmod(filepath.Dir(tmp), 0o755); err != nil {
		t.Fatal(err)
	}
}

// Without PostgreSQL, a named scenario is an error that says how to install it. Scenarios
// from a pattern are left out with a message.
func TestNoPostgres(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	const get = "make deps"
	for name, c := range map[string]struct {
		args []string
		code int
		says []string
	}{
		"named":            {[]string{"single/postgres-crash"}, results.ExitUsage, []string{"single/postgres-crash: ", get}},
		"named with more":  {[]string{"single/baseline", "single/postgres-crash"}, results.ExitUsage, []string{"single/postgres-crash: ", get}},
		"nothing else":     {[]string{"single/postgres-*"}, results.ExitUsage, []string{"single/postgres-crash, ", get}},
		"among others":     {[]string{"single/postgres-crash*", "single/reset-links"}, results.ExitExpected, []string{"2 of 2 runs on local servers", "Left out because they need PostgreSQL: single/postgres-crash\n", get}},
		"not asked for it": {[]string{"single/postgres-*", "single/overrun", "--guard", "fence-read,none"}, results.ExitExpected, []string{"single/postgres-delayed-write", "3 of 3 runs on local servers"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cmd := command(t, append([]string{"run", "--results", t.TempDir()}, c.args...)...)
			cmd.cmd.Env = append(cmd.cmd.Env, "LOCKCHAOS_POSTGRES_BIN="+t.TempDir())
			cmd.expect(t, c.code, c.says...)
		})
	}
}

// Scenarios from a pattern are also left out if PostgreSQL cannot run. This happens only if the test
// runs as root: the server then runs as another user, who has no access to the test's directory.
func TestPostgresShutOut(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	says := []string{"4 of 4 runs on local servers"}
	if os.Getuid() == 0 {
		says = []string{"2 of 2 runs on local servers", "Left out", "set TMPDIR"}
	}
	command(t, "run", "single/postgres-crash*", "single/reset-links", "--guard", "none", "--results", t.TempDir()).
		expect(t, results.ExitExpected, says...)
}

func TestPostgresInSimulation(t *testing.T) {
	t.Parallel()
	command(t, "run", "single/postgres-crash", "--on", "sim").
		expect(t, results.ExitUsage, "use --on local, or resource: redis")
}

// A fence in SQL refuses the stale holder. The manifest names the PostgreSQL server and its version.
func TestPostgresRun(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	root := t.TempDir()
	cmd := command(t, "run", "single/postgres-pause-after-acquire", "--guard", "fence", "--results", root)
	admitPostgres(t, cmd.tmp)
	cmd.expect(t, results.ExitExpected, "2 of 2 runs on local servers ended as expected")
	if a := assessment(t, root, "fence"); a.Verdict.Counts.Stale == 0 {
		t.Error("the fence refused nothing")
	}
	files, err := filepath.Glob(filepath.Join(root, "*", "*", "fence", "t1", results.ManifestFile))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	b, err := os.ReadFile(files[0])
	if err != nil || !strings.Contains(string(b), `"postgres": "postgres (PostgreSQL) `) {
		t.Errorf("%v, the manifest is %s", err, b)
	}
}

// An advisory lock belongs to a connection, so two threads that share one connection both get the lock.
// The run must show this double grant, and not fail with the error "conn busy" of pgx.
func TestSharedConnection(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	for _, lock := range []string{"postgres", "postgres-transaction"} {
		cmd := command(t, "run", "single/shared-client", "--lock", lock, "--results", t.TempDir())
		admitPostgres(t, cmd.tmp)
		cmd.expect(t, results.ExitUnexpected, lock+"/shared-client", "double-grant was found, and the library is to blame")
	}
}
