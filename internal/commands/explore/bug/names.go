package bug

import "slices"

// fact parts the breaches of one rule.
type fact string

const (
	ignoresOwner   fact = "ignores-owner"
	checksTooEarly fact = "checks-too-early"
	hitsNextHold   fact = "hits-next-hold"
	removesLock    fact = "removes-lock"
	retakesLock    fact = "retakes-lock"
	trustsSession  fact = "trusts-session"

	floodsServer fact = "floods-server"
	neverReturns fact = "never-returns"
	endsEarly    fact = "ends-early"
	endsLate     fact = "ends-late"
	crashes      fact = "crashes"
	raises       fact = "raises"

	mixesUnits     fact = "mixes-units"
	setsLongLease  fact = "sets-long-lease"
	setsNoLease    fact = "sets-no-lease"
	setsShortLease fact = "sets-short-lease"
	trustsClock    fact = "trusts-clock"
	trustsZone     fact = "trusts-time-zone"

	outlivesCancel  fact = "outlives-cancel"
	runsTwice       fact = "runs-twice"
	outlivesError   fact = "outlives-error"
	outlivesLag     fact = "outlives-lag"
	dropsGrant      fact = "drops-grant"
	outlivesProgram fact = "outlives-program"
	blocksOthers    fact = "blocks-others"

	ignoresReplica      fact = "ignores-replica"
	fallsBehind         fact = "falls-behind"
	goesUnnoticed       fact = "goes-unnoticed"
	stopsAfterError     fact = "stops-after-error"
	stopsAfterDowngrade fact = "stops-after-downgrade"
	outlivesRelease     fact = "outlives-release"
	hasNoEffect         fact = "has-no-effect"
	stopsAfterLeave     fact = "stops-after-leave"
	neverStarts         fact = "never-starts"
	stopsEarly          fact = "stops-early"

	leavesLock     fact = "leaves-lock"
	reliesOnSignal fact = "relies-on-signal"
	missesWakeUp   fact = "misses-wake-up"
	failsWhileFree fact = "fails-while-free"

	comesTooLate  fact = "comes-too-late"
	claimsTooMuch fact = "claims-too-much"
	ignoresHolder fact = "ignores-holder"
	refusesHolder fact = "refuses-holder"
	looksExpired  fact = "looks-expired"
	hidesLoss     fact = "hides-loss"
	goesBack      fact = "goes-back"
	isShared      fact = "is-shared"

	ignoresLeader  fact = "ignores-leader"
	losesLease     fact = "loses-lease"
	stepsDown      fact = "steps-down"
	awaitsReply    fact = "awaits-reply"
	ignoresErrors  fact = "ignores-errors"
	ignoresLoss    fact = "ignores-loss"
	outlivesStop   fact = "outlives-stop"
	outlivesLeader fact = "outlives-leader"
	givesUp        fact = "gives-up"
	keepsFailing   fact = "keeps-failing"
	neverEnds      fact = "never-ends"

	hasUnknownStep fact = "has-unknown-step"
)

// row maps a rule, a call and a fact to a name. % stands for the call.
type row struct {
	rule Rule
	fact fact
	name string // users commit it, so do not change it
}

// table has causes before their consequences. Of several facts about one step or one failure, the first names the bug.
var table = []row{
	{1, ignoresOwner, "%-ignores-owner"},
	{1, checksTooEarly, "%-checks-too-early"},
	{1, hitsNextHold, "%-hits-next-hold"},
	{1, removesLock, "%-removes-lock"},
	{1, retakesLock, "renewal-retakes-lock"},
	{1, trustsSession, "lock-trusts-session"},

	{8, floodsServer, "call-floods-server"},
	{8, neverReturns, "call-never-returns"},
	{8, endsEarly, "wait-ends-early"},
	{8, endsLate, "wait-ends-late"},
	{8, raises, "%-raises"},
	{8, crashes, "process-crashes"},

	{4, mixesUnits, "%-mixes-units"},
	{4, setsLongLease, "%-sets-long-lease"},
	{4, setsNoLease, "%-sets-long-lease"},
	{4, setsShortLease, "%-claims-too-much"},
	{4, trustsClock, "lock-trusts-clock"},
	{4, trustsZone, "lock-trusts-time-zone"},

	{3, outlivesCancel, "%-outlives-cancel"},
	{2, runsTwice, "%-runs-twice"},
	{3, outlivesError, "%-outlives-error"},
	{3, outlivesLag, "%-outlives-lag"},
	{3, dropsGrant, "%-drops-grant"},
	{3, outlivesProgram, "renewal-outlives-program"},
	{3, blocksOthers, "%-blocks-others"},

	{5, ignoresReplica, "acquire-ignores-replica"},
	{6, fallsBehind, "renewal-falls-behind"},
	{6, goesUnnoticed, "loss-goes-unnoticed"},
	{6, stopsAfterError, "renewal-stops-after-error"},
	{6, stopsAfterDowngrade, "renewal-stops-after-downgrade"},
	{3, outlivesRelease, "renewal-outlives-release"},
	{6, hasNoEffect, "renewal-has-no-effect"},
	{6, stopsAfterLeave, "renewal-stops-after-leave"},
	{6, neverStarts, "renewal-never-starts"},
	{6, stopsEarly, "renewal-stops-early"},

	{3, leavesLock, "%-leaves-lock"},
	{7, reliesOnSignal, "wait-relies-on-signal"},
	{7, missesWakeUp, "wait-misses-wake-up"},
	{7, failsWhileFree, "acquire-fails-while-free"},

	{5, comesTooLate, "success-comes-too-late"},
	{5, claimsTooMuch, "%-claims-too-much"},
	{5, ignoresHolder, "acquire-ignores-holder"},
	{5, refusesHolder, "reenter-refuses-holder"},
	{5, looksExpired, "grant-looks-expired"},
	{5, hidesLoss, "release-hides-loss"},
	{5, goesBack, "token-goes-back"},
	{1, isShared, "owner-is-shared"},

	{5, ignoresLeader, "campaign-ignores-leader"},
	{6, losesLease, "leader-loses-lease"},
	{5, stepsDown, "leader-steps-down"},
	{6, awaitsReply, "leader-awaits-reply"},
	{6, ignoresErrors, "leader-ignores-errors"},
	{6, ignoresLoss, "leader-ignores-loss"},
	{3, outlivesStop, "%-outlives-stop"},
	{3, outlivesLeader, "lock-outlives-leader"},
	{7, givesUp, "campaign-gives-up"},
	{7, keepsFailing, "campaign-keeps-failing"},
	{8, neverEnds, "stop-never-ends"},

	{0, hasUnknownStep, "%-has-unknown-step"},
}

func (f fact) rank() int { return slices.IndexFunc(table, func(r row) bool { return r.fact == f }) }

func (f fact) row() row { return table[f.rank()] }
