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
	toDo string // a change that an engineer can make
}

// table has causes before their consequences. Of several facts about one step or one failure, the first names the bug.
var table = []row{
	{1, ignoresOwner, "%-ignores-owner", "In the %, compare the owner and write in one step: one script in Redis, or one statement with the owner in its WHERE"},
	{1, checksTooEarly, "%-checks-too-early", "Move the check and the write of the % into one step: one script in Redis, or one statement with the check in its WHERE"},
	{1, hitsNextHold, "%-hits-next-hold", "Draw a new random owner value for each acquire, and let the % compare it in the step that writes"},
	{1, removesLock, "%-removes-lock", "Delete the lock only in the last release of its holder, and never in another call or thread"},
	{1, retakesLock, "renewal-retakes-lock", "Let a renewal only extend a lock that still has its owner value. If that is gone, tell the holder"},
	{1, trustsSession, "lock-trusts-session", "Connect past the pooler for this lock, or use a lock that ends with its transaction. If you use no such pooler, accept this bug"},

	{8, floodsServer, "call-floods-server", "Wait for each reply before the next try, pause between tries, and limit their number"},
	{8, neverReturns, "call-never-returns", "Give each command and each retry loop a timeout, and return an error when it ends"},
	{8, endsEarly, "wait-ends-early", "Keep trying until the caller's wait is over, also after an error"},
	{8, endsLate, "wait-ends-late", "Compute the deadline once at the call, and cut each pause and timeout to the time that is left"},
	{8, raises, "%-raises", "Run the % once without a fault, and fix the error that it raises"},
	{8, crashes, "process-crashes", "Catch errors in each background thread and task, and add an error handler to the connection"},

	{4, mixesUnits, "%-mixes-units", "Convert the lease to the unit of the command in the %: EX and EXPIRE take seconds, PX and PEXPIRE milliseconds"},
	{4, setsLongLease, "%-sets-long-lease", "Pass the lease of the caller to the command of the %, and do not add it to the time that is left"},
	{4, setsNoLease, "%-sets-long-lease", "Set the value and its expiry in one command of the %, such as SET with NX and PX, or in one script"},
	{4, setsShortLease, "%-claims-too-much", "Pass the lease of the caller to the command of the %, in the unit of that command, and round it up"},
	{4, trustsClock, "lock-trusts-clock", "Let the server's clock end the lease: use PX in Redis, or clock_timestamp() in PostgreSQL. In the client, use a monotonic clock"},
	{4, trustsZone, "lock-trusts-time-zone", "Store the end of the lease as timestamptz, or in UTC"},

	{3, outlivesCancel, "%-outlives-cancel", "When the % is cancelled, send a release for its owner value from code that the cancellation does not stop"},
	{2, runsTwice, "%-runs-twice", "Turn off the client's automatic retries for the %, or let a second copy find the result of the first, and change nothing"},
	{3, outlivesError, "%-outlives-error", "When the % fails or times out, send a release for its owner value before you return the error"},
	{3, outlivesLag, "%-outlives-lag", "When no replica confirms the %, send a release for its owner value before you return the error"},
	{3, dropsGrant, "%-drops-grant", "When the % has taken the lock and does not report a success, release it by its owner value"},
	{3, outlivesProgram, "renewal-outlives-program", "Run the renewals in a daemon thread, or in a timer that does not keep the process alive"},
	{3, blocksOthers, "%-blocks-others", "Give each entry of a client its own end, and let the next acquire remove the entries that have ended"},

	{5, ignoresReplica, "acquire-ignores-replica", "After the acquire, send WAIT on the same connection, and release the lock if no replica confirms. A failover can still lose it, so also guard the data"},
	{6, fallsBehind, "renewal-falls-behind", "Start each renewal a third of the lease after the last one was sent, and not after its reply"},
	{6, goesUnnoticed, "loss-goes-unnoticed", "Start a timer for the lease with each renewal that you send. If it fires before a later renewal has succeeded, tell the holder"},
	{6, stopsAfterError, "renewal-stops-after-error", "Catch the error inside the renewal loop, and try again. Tell the holder when a whole lease has passed without a success"},
	{6, stopsAfterDowngrade, "renewal-stops-after-downgrade", "Keep the renewals running until the last release of the holder"},
	{3, outlivesRelease, "renewal-outlives-release", "Stop the renewals of a hold in its last release, before you delete the lock, so that they also stop if the delete fails"},
	{6, hasNoEffect, "renewal-has-no-effect", "Read the reply of each renewal. If it has not extended the lock, tell the holder"},
	{6, stopsAfterLeave, "renewal-stops-after-leave", "Keep the renewals running until the last release of the holder"},
	{6, neverStarts, "renewal-never-starts", "Start the renewals with each successful acquire, also after an earlier hold or an error"},
	{6, stopsEarly, "renewal-stops-early", "Renew in a loop until the release. If you limit the renewals, tell the holder at that limit"},

	{3, leavesLock, "%-leaves-lock", "Let the % remove the lock, with the key and the owner value of the acquire. Unlock an advisory lock on the connection that took it"},
	{7, reliesOnSignal, "wait-relies-on-signal", "Limit each sleep of a waiter to the rest of the holder's lease, and then try again without a signal"},
	{7, missesWakeUp, "wait-misses-wake-up", "Subscribe first, then try once more, and only then sleep"},
	{7, failsWhileFree, "acquire-fails-while-free", "After an error, reset the state of the client: open a new connection, and load the scripts again"},

	{5, comesTooLate, "success-comes-too-late", "Read a monotonic clock before you send the command. If the lease has passed when the reply comes, report a failure"},
	{5, claimsTooMuch, "%-claims-too-much", "Let the % report a success only if the server's reply confirms it, and count the lease from before the request"},
	{5, ignoresHolder, "acquire-ignores-holder", "Check and take the lock in one step, with the same key or row for all clients: SET with NX and PX in Redis, or one statement with the check in its WHERE"},
	{5, refusesHolder, "reenter-refuses-holder", "In the acquire, compare the stored owner with the caller, and count an entry if they are equal"},
	{5, looksExpired, "grant-looks-expired", "Compute the end of the lease from the time of the last try, in one unit and with one clock"},
	{5, hidesLoss, "release-hides-loss", "Return an error from the release if the server no longer had the caller's owner value"},
	{5, goesBack, "token-goes-back", "Increment the token in the step that takes the lock, and keep its counter without an expiry"},
	{1, isShared, "owner-is-shared", "Draw a new random owner value for each acquire"},

	{5, ignoresLeader, "campaign-ignores-leader", "Give each candidate its own identity, and check and take the lease in one step: SET with NX and PX in Redis, or one statement with the check in its WHERE"},
	{6, losesLease, "leader-loses-lease", "Renew after a third of the lease, and step down when a whole lease has passed without a successful renewal"},
	{5, stepsDown, "leader-steps-down", "Count the lease from the try that has won or renewed it, and step down only when it ends or a renewal is refused"},
	{6, awaitsReply, "leader-awaits-reply", "Give each command a timeout below the lease, and step down by a monotonic clock when the lease ends"},
	{6, ignoresErrors, "leader-ignores-errors", "Note when you sent the last successful renewal, and step down one lease after that, whatever the later errors were"},
	{6, ignoresLoss, "leader-ignores-loss", "Let each renewal check that the lease or the session is still the leader's own, and step down if not"},
	{3, outlivesStop, "%-outlives-stop", "In stop, end the loop and wait for its current try. Then clear the role, and release the lease"},
	{3, outlivesLeader, "lock-outlives-leader", "Release the lock when the leader stops or steps down, and give it a lease for the case that the leader dies"},
	{7, givesUp, "campaign-gives-up", "Catch errors inside the campaign loop, and go on after a lost lease. If your program exits then, tell the kit with exits"},
	{7, keepsFailing, "campaign-keeps-failing", "After an error, reset the state of the candidate: open a new connection, and load the scripts again"},
	{8, neverEnds, "stop-never-ends", "Let stop interrupt the wait of the campaign, and give its release a timeout"},

	{0, hasUnknownStep, "%-has-unknown-step", ""},
}

func (f fact) rank() int { return slices.IndexFunc(table, func(r row) bool { return r.fact == f }) }

func (f fact) row() row { return table[f.rank()] }
