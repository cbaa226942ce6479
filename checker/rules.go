package checker

import "lockchaos/checker/facts"

// rule reads the facts of one lock, and adds a clue for each thing that went wrong. Its comment
// describes the finding for docs/findings.md, in a paragraph that starts with the finding and a colon.
type rule struct {
	name string
	find func(*detector, *facts.Lock)
}

// rules lists all rules. Their order does not affect a verdict.
var rules = []rule{
	{"no grants", (*detector).noGrants},
	{"false leases", (*detector).falseLeases},
	{"foreign changes", (*detector).foreignChanges},
	{"double grants", (*detector).doubleGrants},
	{"tokens", (*detector).tokens},
	{"reacquires", (*detector).reacquires},
	{"stale holders", (*detector).staleHolders},
	{"stale writes", ofData((*detector).staleWrites)},
	{"lost updates", ofData((*detector).lostUpdates)},
	{"repeated jobs", ofData((*detector).repeatedJobs)},
	{"lost jobs", ofData((*detector).lostJobs)},
	{"invariants", ofData((*detector).invariants)},
	{"slots", ofData((*detector).excessHolders)},
	{"shared owners", (*detector).sharedOwners},
	{"long leases", (*detector).longLeases},
	{earlyLossRule, (*detector).earlyLosses},
	{"fences", ofData((*detector).refusedHolders)},
	{"reentries", (*detector).refusedReentries},
	{"orphans", (*detector).orphans},
	{"votes", (*detector).keptVotes},
	{"unseen orphans", (*detector).unseenOrphans},
	{"stuck", (*detector).stuck},
	{"hangs", (*detector).hangs},
	{"runaways", (*detector).runaways},
	{"lockouts", (*detector).lockouts},
	{"minority", (*detector).awaitedMinority},
	{"haste", (*detector).hastyWaiters},
	{"sleeping waiters", (*detector).sleepingWaiters},
	{"lapses", (*detector).lapses},
	{"late signals", (*detector).lateSignals},
	{"false losses", (*detector).falseLosses},
	{"hidden losses", (*detector).hiddenLosses},
	{"endless overlaps", (*detector).endlessOverlaps},
	{"overstays", (*detector).overstays},
	{"needless errors", (*detector).needlessErrors},
	{"crashes", (*detector).crashes},
	{"unseen sharing", (*detector).unseenSharing},
}

// runRule reads the facts of the whole run. A verdict lists its reasons by the rank of their rules.
type runRule struct {
	rank int
	find func(*detector)
}

// runRules lists the check of the availability, and all checks that can make a run inconclusive. Their
// order does not affect a verdict.
var runRules = []runRule{
	{0, (*detector).availability},
	{1, (*detector).doubtRecord},
	{2, (*detector).doubtMachine},
	{3, (*detector).doubtEvidence},
	{4, (*detector).doubtActivity},
	{5, (*detector).doubtFaultOps},
	{6, (*detector).doubtFaults},
	{7, (*detector).doubtUnobserved},
	{8, (*detector).doubtPermits},
	{9, (*detector).doubtExits},
	{10, (*detector).doubtOracles},
}

// wholeRun is the name under which the clues of all runRules are collected.
const wholeRun = "whole run"
