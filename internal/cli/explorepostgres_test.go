package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// onPostgres calls chaos with the example lock for PostgreSQL, after some replacements in its text.
func onPostgres(t *testing.T, changes []string, args ...string) *chaos {
	dir := t.TempDir()
	installed(t, "chaos", dir, "init", "python", "--nodes", "postgres").expect(t, results.ExitExpected, `my_lock.py" --nodes postgres`)
	file := filepath.Join(dir, "my_lock.py")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	write(t, file, strings.NewReplacer(changes...).Replace(string(text)))
	c := command(t, append(args, "--lock", "/usr/bin/python3 "+file, "--nodes", "postgres", "--results", t.TempDir())...)
	admitPostgres(t, c.tmp)
	return c
}

func TestExplorePostgres(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	advisory := []string{
		"changes_row(ACQUIRE", `changes_row("SELECT WHERE pg_try_advisory_lock(hashtext(%(name)s))"`,
		"changes_row(RELEASE", `changes_row("SELECT WHERE pg_advisory_unlock(hashtext(%(name)s))"`,
		", lease.extend", "",
	}
	racy := []string{
		" WHERE locks.until <= clock_timestamp()", "",
		"if not lease.acquire()", `if database.changes_row("SELECT FROM locks WHERE name = %(name)s AND until > clock_timestamp()", lease.values) or not lease.acquire()`,
	}
	for name, c := range map[string]struct {
		changes []string
		only    string
		code    int
		says    []string
	}{
		"a row":               {nil, "overstayer,contention,lost-reply,session-end,pooler,time-zone", 0, []string{": no bug found.", "PostgreSQL"}},
		"a blind release":     {[]string{` AND owner = %(owner)s"` + "\n", "\"\n"}, "overstayer", 1, []string{": 1 bug.", "release-ignores-owner: two holders", "DELETE locks WHERE name", "1 row", "← my_lock.py:", ", in release"}},
		"a session":           {advisory, "contention,pooler", 1, []string{": 1 bug.", "lock-trusts-session: two holders", "PgBouncer"}},
		"a session that ends": {advisory, "contention,session-end", 0, []string{"no bug found", "this lock ends with its session"}},
		"no table":            {[]string{"database.changes_row(TABLE)", "pass"}, "contention", 64, []string{"its acquire fails without any fault", `relation "locks" does not exist`}},
		"a racy acquire":      {racy, "contention,expire-before-request,switch", 1, []string{": 1 bug.", "acquire-ignores-holder", "SELECT locks WHERE name, until"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onPostgres(t, c.changes, "explore", "--only", c.only, "--depth", "1").expect(t, c.code, c.says...)
		})
	}
}

func TestRunOwnLockOnPostgres(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	onPostgres(t, nil, "run", suited(t, "single/overrun"), "--guard", "none").expect(t, results.ExitExpected, "2 of 2 runs on local servers ended as with a correct lock")
}

func TestExploreMissesTheFlagForPostgres(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	dir := t.TempDir()
	installed(t, "chaos", dir, "init", "python", "--nodes", "postgres").expect(t, results.ExitExpected)
	installed(t, "chaos", dir, "explore", "--lock", "/usr/bin/python3 my_lock.py").expect(t, results.ExitUsage, "add --nodes postgres")
}

func TestExploreRefusesMySQL(t *testing.T) {
	t.Parallel()
	command(t, "explore", "--lock", "sh -c true", "--nodes", "mysql", "--results", t.TempDir()).expect(t, results.ExitUsage, "cannot test locks in mysql")
}

func TestExploreElectionOnPostgres(t *testing.T) {
	testtier.In(t, testtier.Languages)
	testtier.Needs(t, testtier.Postgres, testtier.VirtualClock)
	t.Parallel()
	dir := t.TempDir()
	installed(t, "chaos", dir, "init", "python", "--election", "--nodes", "postgres").expect(t, results.ExitExpected, "a correct election")
	lock := "/usr/bin/python3 " + filepath.Join(dir, "my_election.py")
	c := command(t, "explore", "--lock", lock, "--nodes", "postgres", "--only", "contention,lost-reply", "--depth", "1", "--results", t.TempDir())
	admitPostgres(t, c.tmp)
	c.expect(t, results.ExitExpected, ": no bug found.", "an election", "PostgreSQL")
}
