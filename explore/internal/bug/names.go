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
	goal string // what must become true; it says nothing about the code
}

// table has causes before their consequences. Of several facts about one step or one failure, the first names the bug.
var table = []row{
	{1, ignoresOwner, "%-ignores-owner", "the % leaves the hold of any other owner as it is, however late it runs"},
	{1, checksTooEarly, "%-checks-too-early", "no new hold can begin between the read and the write of the %"},
	{1, hitsNextHold, "%-hits-next-hold", "a late command of the % cannot change a later hold of the same client"},
	{1, removesLock, "%-removes-lock", "the lock stays until its holder has released it, or knows of the loss"},
	{1, retakesLock, "renewal-retakes-lock", "a renewal fails once the hold has ended"},
	{1, trustsSession, "lock-trusts-session", "no other client gets the session of a holder. If you use no such pooler, accept this bug"},

	{8, floodsServer, "call-floods-server", "a call sends a bounded number of commands"},
	{8, neverReturns, "call-never-returns", "each call returns, whatever the servers answer"},
	{8, endsEarly, "wait-ends-early", "a waiter waits for as long as its caller has asked"},
	{8, endsLate, "wait-ends-late", "a wait ends at the time that its caller has named"},
	{8, raises, "%-raises", "the % ends without an error while nothing is in its way"},
	{8, crashes, "process-crashes", "a failed command does not end the process"},

	{4, mixesUnits, "%-mixes-units", "the % sets the lease that its caller has asked for"},
	{4, setsLongLease, "%-sets-long-lease", "the % sets the lease that its caller has asked for"},
	{4, setsNoLease, "%-sets-long-lease", "the lock has an expiry after each single command of the %"},
	{4, setsShortLease, "%-claims-too-much", "the % sets the lease that its caller has asked for"},
	{4, trustsClock, "lock-trusts-clock", "a lease lasts equally long, whatever the clock of a client says"},
	{4, trustsZone, "lock-trusts-time-zone", "a lease lasts equally long in each time zone"},

	{3, outlivesCancel, "%-outlives-cancel", "a cancelled % leaves no lock behind"},
	{2, runsTwice, "%-runs-twice", "two copies of a command of the % have the effect and the answer of one"},
	{3, outlivesError, "%-outlives-error", "an % that gives up leaves no lock behind"},
	{3, outlivesLag, "%-outlives-lag", "an % that fails for lack of a replica leaves no lock on the master"},
	{3, dropsGrant, "%-drops-grant", "an % that has taken the lock reports that, or gives it back"},
	{3, outlivesProgram, "renewal-outlives-program", "the renewals end with their program"},
	{3, blocksOthers, "%-blocks-others", "a % keeps others out for one lease at most"},

	{5, ignoresReplica, "acquire-ignores-replica", "an acquire succeeds only after a replica has the lock"},
	{6, fallsBehind, "renewal-falls-behind", "the renewals keep up with the lease on a slow network"},
	{6, goesUnnoticed, "loss-goes-unnoticed", "the holder learns of the loss when its lease ends, with or without a reply"},
	{6, stopsAfterError, "renewal-stops-after-error", "after a failed renewal, the next comes before the lease ends, or the holder is told"},
	{6, stopsAfterDowngrade, "renewal-stops-after-downgrade", "the renewals go on until the last release"},
	{3, outlivesRelease, "renewal-outlives-release", "the renewals of a hold end with its last release"},
	{6, hasNoEffect, "renewal-has-no-effect", "each renewal extends the lease, or the holder is told"},
	{6, stopsAfterLeave, "renewal-stops-after-leave", "the renewals go on until the last release"},
	{6, neverStarts, "renewal-never-starts", "each hold is renewed before its lease ends, or its holder is told"},
	{6, stopsEarly, "renewal-stops-early", "each hold is renewed before its lease ends, or its holder is told"},

	{3, leavesLock, "%-leaves-lock", "the lock is free after the %"},
	{7, reliesOnSignal, "wait-relies-on-signal", "a waiter gets a free lock, also after an expiry or a fault"},
	{7, missesWakeUp, "wait-misses-wake-up", "a waiter gets the lock soon after its release"},
	{7, failsWhileFree, "acquire-fails-while-free", "an acquire succeeds once all holds have ended"},

	{5, comesTooLate, "success-comes-too-late", "no call reports success after its lease has ended"},
	{5, claimsTooMuch, "%-claims-too-much", "the % reports no lease that the server has not given"},
	{5, ignoresHolder, "acquire-ignores-holder", "a hold lasts for its whole lease, and keeps rivals out"},
	{5, refusesHolder, "reenter-refuses-holder", "the holder of a reentrant lock can enter again"},
	{5, looksExpired, "grant-looks-expired", "a hold counts as lost only when its lease is about to end"},
	{5, hidesLoss, "release-hides-loss", "the release of a lost lock reports the loss"},
	{5, goesBack, "token-goes-back", "each grant has a greater token than all grants before it"},
	{1, isShared, "owner-is-shared", "the server can tell the holds of two clients apart"},

	{5, ignoresLeader, "campaign-ignores-leader", "only one candidate can take the lease, and that each has an identity of its own"},
	{6, losesLease, "leader-loses-lease", "the leader renews its lease in time, or steps down before it ends"},
	{6, awaitsReply, "leader-awaits-reply", "each command has a timeout, or the leader steps down by its own clock"},
	{6, ignoresErrors, "leader-ignores-errors", "a leader steps down if no renewal has succeeded for a lease"},
	{6, ignoresLoss, "leader-ignores-loss", "a leader keeps checking that the lease or the session is its own, and steps down if not"},
	{3, outlivesStop, "%-outlives-stop", "a stop ends the campaign and the role of leader, also during a try"},
	{3, outlivesLeader, "lock-outlives-leader", "the lock becomes free when its leader has stopped, stepped down or died"},
	{7, givesUp, "campaign-gives-up", "the campaign goes on after an error or a lost lease. If your program exits then, tell the kit with exits"},
	{7, keepsFailing, "campaign-keeps-failing", "a candidate takes a free lease, also after an error, a broken connection or a lost script"},
	{8, neverEnds, "stop-never-ends", "a stop returns, whatever the campaign waits for"},

	{0, hasUnknownStep, "%-has-unknown-step", "the saved schedule passes"},
}

func (f fact) rank() int { return slices.IndexFunc(table, func(r row) bool { return r.fact == f }) }

func (f fact) row() row { return table[f.rank()] }
