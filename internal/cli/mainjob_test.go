package cli

import (
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// A comparison runs from end to end on real servers. One column stands for all, which "make versus-test" tries.
func TestMainJob(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	cells := versusCells(t, "local", "--locks", "single", "--seeds", "0")
	const holders, data = "Can two clients have the lock?", "What keeps the data right?"
	for at, want := range map[shownCell]string{
		{holders, "no fault", "single"}:                   "no",
		{holders, "a server restarts", "single"}:          "YES",
		{holders, "a server's memory is full", "single"}:  "no limit",
		{holders, "a server restarts empty", "single"}:    "YES",
		{holders, "a server's clock jumps", "single"}:     "YES",
		{holders, "the network splits", "single"}:         "no",
		{holders, "holder pauses, then checks", "single"}: "no",
		{holders, "holder checks, then pauses", "single"}: "YES",
		{holders, "a write arrives late", "single"}:       "YES",
		{data, "the lock alone", "single"}:                "WRONG",
		{data, "a fence on reads and writes", "single"}:   "right",
	} {
		if cells[at] != want {
			t.Errorf("%v: %q, expected %q", at, cells[at], want)
		}
	}
}

func TestSentinelAndRedlockOnRealServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	command(t, "run", "sentinel/lost-lock", "redlock/amnesia", "--guard", "none", "--results", t.TempDir()).
		expect(t, results.ExitExpected, "4 of 4 runs on local servers")
}
