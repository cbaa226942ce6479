package cli

import (
	"path/filepath"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// Promise: each command leads with the name of a known bug, and gives the same fix.
func TestAKnownBugHasOneNameAndOneFix(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	const name, fix = "redsync/late-release", "WithTries(1)"
	const opening = "The saved run shows the known bug " + name
	result := func(code int, args ...string) string {
		root := t.TempDir()
		c := command(t, append(args, "--results", root)...)
		if c.expect(t, code); code != results.ExitExpected {
			contains(t, args[0], c.out.String(), name, fix)
		}
		return only(t, root)
	}

	hammer := []string{"hammer", "--on", "sim", "--faults", "late-command", "--guard", "none", "--locks"}
	stock, file := result(results.ExitExpected, append(hammer, "redlock")...), filepath.Join(t.TempDir(), "late.zip")
	command(t, "report", stock).expect(t, results.ExitExpected, "Known bug "+name, fix)
	command(t, "report", stock, "--incident", "late-command", "-o", file).expect(t, results.ExitExpected)
	command(t, "replay", file).expect(t, results.ExitExpected, opening, fix)
	command(t, "replay", file, "--lock", "redlock").expect(t, results.ExitUnexpected, "STILL THERE on redlock: "+name+" (late-command)")
	command(t, "replay", file, "--lock", "redlock:tries=1").expect(t, results.ExitExpected, "The bug is gone")

	worse := result(results.ExitUnexpected, append(hammer, "redlock:fail_fast=true")...)
	command(t, "compare", result(results.ExitExpected, append(hammer, "redlock:tries=1")...), worse).expect(t, results.ExitExpected, "new: "+name+" (", fix)

	search := result(results.ExitUnexpected, "explore", "--lock", "redsync-single:context_timeout=true", "--only", "contention,late-request")
	command(t, "replay", search).expect(t, results.ExitExpected, opening, fix, "the bug "+name+" (acquire-hits-next-hold)")

	ran := result(results.ExitExpected, "run", "redlock/stale-message", "--on", "sim", "--guard", "none")
	command(t, "replay", filepath.Join(ran, "redlock.stale-message", "none", "t1")).expect(t, results.ExitExpected, opening, fix)
}
