package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/engine/results"
)

// exitCodes says what the exit codes of one way to call a command mean. The help and docs/commands.md both print them.
type exitCodes struct {
	command, with string
	meanings      map[int]string
	// onlyInManual keeps the codes of a rare use out of a help that is long already.
	onlyInManual bool
}

var commonCodes = exitCodes{command: "chaos", meanings: map[int]string{
	results.ExitExpected:     "The result is as expected.",
	results.ExitUnexpected:   "The result is unexpected, for example because a lock library has a bug.",
	results.ExitInconclusive: "The result is inconclusive, because the test gathered too little evidence.",
	results.ExitAvailability: "The workers got the lock too rarely, or the lock got stuck.",
	results.ExitUsage:        "A flag, an argument or a file is invalid, or your adapter does not start.",
	results.ExitHarness:      "chaos or the machine failed, for example because the disk or the memory is full.",
	results.ExitInterrupted:  "A signal such as Ctrl-C interrupted chaos. hammer and versus still print their results so far.",
	exit.Pipe:                "The program that read the output has exited, as head does in a pipeline.",
}}

var allExitCodes = []exitCodes{
	commonCodes,
	{command: "hammer", meanings: map[int]string{
		results.ExitExpected:     "Every fault was tested, and every guard protected its data. Violations and outages that a fault caused do not fail the test.",
		results.ExitUnexpected:   "The lock has a bug, or data was damaged despite a guard.",
		results.ExitInconclusive: "A fault is untested, or chaos could not see the lock on the servers.",
		results.ExitAvailability: "A lock stayed stuck, or a worker never got the lock again.",
	}},
	{command: "hammer", with: "--redis", onlyInManual: true, meanings: map[int]string{
		results.ExitExpected:     "The workers recovered from your failover, even if it caused a violation, or no failover happened.",
		results.ExitUnexpected:   "A leftover key blocked the lock for more than two TTLs. Set the key and its expiry in one command.",
		results.ExitInconclusive: "Two workers held the lock before any failover, or the proxy of chaos interfered with the test.",
		results.ExitAvailability: "The server works, but the workers never reconnected, or still use the old primary.",
		results.ExitUsage:        "The server refuses the login or a key. Check the ACL, or use --password-file for a password that expires.",
		results.ExitHarness:      "The server is down or refuses writes at the end, so the test says nothing about your client.",
	}},
	{command: "versus", meanings: map[int]string{
		results.ExitExpected:     "Every lock has a result for every fault. Violations do not fail the test, nor does a machine that was too busy to measure times.",
		results.ExitInconclusive: "The result for at least one lock and fault is inconclusive.",
	}},
	{command: "explore", meanings: map[int]string{
		results.ExitExpected:     "All test cases with one fault ran, and found no bug except those in --accept.",
		results.ExitUnexpected:   "The search found a bug that --accept does not list.",
		results.ExitInconclusive: "The search found no bug, but a test case with one fault has no result, for example because the time ran out.",
	}},
	{command: "run", meanings: map[int]string{
		results.ExitExpected:     "Every run ended as its scenario expects.",
		results.ExitUnexpected:   "A run has an unexpected verdict or finding.",
		results.ExitInconclusive: "A run is inconclusive, or doubtful because a self-test failed.",
		results.ExitAvailability: "The workers got the lock less often than the scenario demands, or the lock got stuck.",
	}},
	{command: "replay", meanings: map[int]string{
		results.ExitExpected:     "The replay has the same result as the saved run.",
		results.ExitUnexpected:   "The replay has a different result.",
		results.ExitInconclusive: "The replay is inconclusive, for example because it may not have run the code that failed.",
	}},
	{command: "replay", with: "--lock", meanings: map[int]string{
		results.ExitExpected:     "The bug is gone.",
		results.ExitUnexpected:   "The bug is still there, or the same run shows a new bug.",
		results.ExitInconclusive: "The replay is inconclusive, for example because its search did not finish.",
	}},
	{command: "app", meanings: map[int]string{
		results.ExitExpected:     "The test found no damage.",
		results.ExitUnexpected:   "The data was damaged, a worker deleted another worker's lock, or a lock is not fenced.",
		results.ExitInconclusive: "The test is inconclusive.",
	}},
	{command: "compare", with: "--fail-on new", meanings: map[int]string{
		results.ExitExpected:     "AFTER has no new failure.",
		results.ExitUnexpected:   "AFTER has a failure that BEFORE lacks.",
		results.ExitInconclusive: "An incomplete or inconclusive result may hide a new failure.",
		results.ExitUsage:        "A result is missing, or the two results have no test in common.",
		results.ExitHarness:      "A run of AFTER ended with an error.",
	}},
	{command: "check", meanings: map[int]string{
		results.ExitExpected:     "Every saved run ended as its scenario expects, or a hammer passes with its new counts.",
		results.ExitUnexpected:   "A new verdict fails the test, by the rules of run or hammer.",
		results.ExitInconclusive: "A run is inconclusive, or the result is unfinished.",
		results.ExitAvailability: "The workers got the lock too rarely, or the lock got stuck.",
	}},
}

func (e exitCodes) codes() []int { return slices.Sorted(maps.Keys(e.meanings)) }

// exitCodesHelp returns the last paragraphs of a command's help.
func exitCodesHelp(command string) string {
	var b strings.Builder
	for _, e := range allExitCodes {
		if e.command != command || e.onlyInManual {
			continue
		}
		b.WriteString("\nExit codes")
		if e.with != "" {
			b.WriteString(" with " + e.with)
		}
		b.WriteString(":\n")
		for _, code := range e.codes() {
			fmt.Fprintf(&b, "  %-5d%s\n", code, e.meanings[code])
		}
	}
	return b.String()
}
