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
	// toDo says what the code must do, and not why it fails, because the trace does not show the code. {A|B} is A for
	// Redis, and B for PostgreSQL. A lock in explore/testdata/todo follows each text to the letter.
	toDo string
}

// These texts serve several facts.
const (
	writeIfOwner = "Let the % change the lock only if the stored owner value equals the caller's. Compare and write in {one script|one statement, with the owner in its WHERE}"
	takeIfFree   = "{Let the % set the key only if the key is absent, or already has the caller's owner value. Check and write in one step: SET with NX and PX, or one script. Use the same key in all clients" +
		"|Give each lock or permit one row with a unique key. Take it only with INSERT … ON CONFLICT DO UPDATE, which writes a new owner value and lease WHERE the old lease has ended. The % has won if a row has changed. Let the release delete the row WHERE the owner is its own}"
	setLease       = "Let the % set the lease that its caller asked for, and do not add the time that is left{. EX and EXPIRE take seconds, PX and PEXPIRE milliseconds|}"
	cleanUp        = "Draw a new owner value for each acquire. If the acquire fails, times out or is cancelled, send a release for that value before you return. If that fails too, the lock stays until its lease ends, so set the lease in the step that takes the lock"
	keepRenewing   = "Send a renewal every third of the lease, from each successful acquire until the last release of its holder. Count that pause from the last request, not from its reply"
	tellAfterLease = "If a renewal fails, try again, and tell the holder when a whole lease has passed without a success"
	reconnect      = "After an error, reset the state that the call has left in the client. Open a new connection{, and send the scripts again|}"
	keepAsking     = "Let a waiter sleep for at most a tenth of the lease, and then try again, even if no signal has come"
)

// whileTaking replaces the texts that do not fit a call which takes the lock.
var whileTaking = map[fact]string{
	ignoresOwner:   takeIfFree + "{. Compare the owner in each release, also after a failed acquire|}",
	checksTooEarly: takeIfFree,
	leavesLock:     cleanUp,
}

// table has causes before their consequences. Of several facts about one step or one failure, the first names the bug.
var table = []row{
	{1, ignoresOwner, "%-ignores-owner", writeIfOwner},
	{1, checksTooEarly, "%-checks-too-early", writeIfOwner},
	{1, hitsNextHold, "%-hits-next-hold", "Draw a new random owner value for each acquire, and let the % compare it in the step that writes"},
	{1, removesLock, "%-removes-lock", "Delete the lock only in the last release of its holder, and never in another call or thread"},
	{1, retakesLock, "renewal-retakes-lock", "Let a renewal only extend a lock that still has its owner value. If that is gone, tell the holder"},
	{1, trustsSession, "lock-trusts-session", "Connect past the pooler for this lock, or take it with pg_try_advisory_xact_lock in a transaction that stays open during the work. If you use no such pooler, accept this bug"},

	{8, floodsServer, "call-floods-server", "Wait for each reply before the next try, pause between tries, and limit their number"},
	{8, neverReturns, "call-never-returns", "Give each command and each retry loop a timeout, and return an error when it ends"},
	{8, endsEarly, "wait-ends-early", "Keep trying until the caller's wait is over, also after an error"},
	{8, endsLate, "wait-ends-late", "Compute the deadline once at the call, and cut each pause and timeout to the time that is left"},
	{8, raises, "%-raises", "Run the % once without a fault, and fix the error that it raises"},
	{8, crashes, "process-crashes", "Catch errors in each background thread and task, and add an error handler to the connection. " + tellAfterLease},

	{4, mixesUnits, "%-mixes-units", setLease},
	{4, setsLongLease, "%-sets-long-lease", setLease},
	{4, setsNoLease, "%-sets-long-lease", "Set the value and its expiry in one command of the %, such as SET with NX and PX, or in one script"},
	{4, setsShortLease, "%-claims-too-much", setLease},
	{4, trustsClock, "lock-trusts-clock", "Let the server's clock end the lease: use {PX, or TIME in a script|clock_timestamp()}. In the client, use a monotonic clock"},
	{4, trustsZone, "lock-trusts-time-zone", "Store the end of the lease as timestamptz, or in UTC"},

	{3, outlivesCancel, "%-outlives-cancel", cleanUp},
	{2, runsTwice, "%-runs-twice", "Let a second copy of the % recognise the first by a value that is new for each call, such as a random owner value. It then changes nothing, and reports success. Turning off retries only hides this bug: a lost reply still blocks the lock for a lease"},
	{3, outlivesError, "%-outlives-error", cleanUp},
	{3, outlivesLag, "%-outlives-lag", cleanUp},
	{3, dropsGrant, "%-drops-grant", cleanUp},
	{3, outlivesProgram, "renewal-outlives-program", "Run the renewals in a daemon thread, or in a timer that does not keep the process alive"},
	{3, blocksOthers, "%-blocks-others", "Set the end of the lease in the step that takes the lock, by the server's clock. With several holders or waiters, store an end with each, and let each acquire remove those that have ended. A holder that works for longer must then renew"},

	{5, ignoresReplica, "acquire-ignores-replica", "After each acquire and renewal, send WAIT for all replicas on the same connection, with a timeout well below the lease. If one does not confirm, release the lock and report a failure. A failover can still lose the lock, so also guard the data"},
	{6, fallsBehind, "renewal-falls-behind", keepRenewing},
	{6, goesUnnoticed, "loss-goes-unnoticed", "Read a monotonic clock before you send the acquire and each renewal. Tell the holder when one lease has passed since the last of them that succeeded, also while a command hangs. The holder must then stop its work"},
	{6, stopsAfterError, "renewal-stops-after-error", "Catch errors inside the renewal loop. " + tellAfterLease},
	{6, stopsAfterDowngrade, "renewal-stops-after-downgrade", keepRenewing},
	{3, outlivesRelease, "renewal-outlives-release", "Stop the renewals of a hold in its last release, before you delete the lock, so that they also stop if the delete fails"},
	{6, hasNoEffect, "renewal-has-no-effect", "Renew with the key and the owner value of the acquire, and read the reply. If it has not extended the lock, tell the holder"},
	{6, stopsAfterLeave, "renewal-stops-after-leave", keepRenewing},
	{6, neverStarts, "renewal-never-starts", keepRenewing},
	{6, stopsEarly, "renewal-stops-early", keepRenewing},

	{3, leavesLock, "%-leaves-lock", "Let the release remove the lock, with the key and the owner value of the acquire{|. Unlock an advisory lock on the connection that took it}"},
	{7, reliesOnSignal, "wait-relies-on-signal", keepAsking},
	{7, missesWakeUp, "wait-misses-wake-up", keepAsking},
	{7, failsWhileFree, "acquire-fails-while-free", reconnect},

	{5, comesTooLate, "success-comes-too-late", "Read a monotonic clock before you send the command. If the lease has passed when the reply comes, release the lock and report a failure. Work that outlasts the rest of the lease stays unprotected, so also guard the data"},
	{5, claimsTooMuch, "%-claims-too-much", "Let the % report a success only if the server's reply confirms it, and count the lease from before the request"},
	{5, ignoresHolder, "acquire-ignores-holder", takeIfFree},
	{5, refusesHolder, "reenter-refuses-holder", "In the acquire, compare the stored owner with the caller, and count an entry if they are equal"},
	{5, looksExpired, "grant-looks-expired", "Compute the end of the lease from the time of the last try, in one unit and with one clock"},
	{5, hidesLoss, "release-hides-loss", "Return an error from the release if the server no longer had the caller's owner value"},
	{5, goesBack, "token-goes-back", "Increment the token in the step that takes the lock, and keep its counter without an expiry. A server that loses its data still resets it"},
	{1, isShared, "owner-is-shared", "Draw a new random owner value for each acquire"},

	{5, ignoresLeader, "campaign-ignores-leader", "Give each candidate its own owner value. " + takeIfFree},
	{6, losesLease, "leader-loses-lease", "Renew after a third of the lease, and step down when a whole lease has passed without a successful renewal"},
	{5, stepsDown, "leader-steps-down", "Count the lease from the try that has won or renewed it, and step down only when it ends or a renewal is refused"},
	{6, awaitsReply, "leader-awaits-reply", "Give each command a timeout below the lease, and step down by a monotonic clock when the lease ends"},
	{6, ignoresErrors, "leader-ignores-errors", "Note when you sent the last successful renewal, and step down one lease after that, whatever the later errors were"},
	{6, ignoresLoss, "leader-ignores-loss", "Let each renewal check that the lease or the session is still the leader's own, and step down if not"},
	{3, outlivesStop, "%-outlives-stop", "In stop, end the loop and wait for its current try. Then clear the role, and release the lease"},
	{3, outlivesLeader, "lock-outlives-leader", "Release the lock when the leader stops or steps down, and give it a lease for the case that the leader dies"},
	{7, givesUp, "campaign-gives-up", "Catch errors inside the campaign loop, and go on after a lost lease. If your program exits then, tell the kit with exits"},
	{7, keepsFailing, "campaign-keeps-failing", reconnect},
	{8, neverEnds, "stop-never-ends", "Let stop interrupt the wait of the campaign, and give its release a timeout"},

	{0, hasUnknownStep, "%-has-unknown-step", ""},
}

func (f fact) rank() int { return slices.IndexFunc(table, func(r row) bool { return r.fact == f }) }

func (f fact) row() row { return table[f.rank()] }
