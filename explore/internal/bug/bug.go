// Package bug names the first step of a failed schedule that broke the contract of a lock.
//
// A name has a subject and what was wrong with it: release-hits-next-hold. The subject is a call of the library,
// or a plain command, such as del. Users commit these names, so do not change them.
package bug

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// wrong is the end of a name.
type wrong string

const (
	ignoresOwner   wrong = "ignores-owner"
	checksTooEarly wrong = "checks-too-early"
	hitsNextHold   wrong = "hits-next-hold"
	removesLock    wrong = "removes-lock"
	retakesLock    wrong = "retakes-lock"
	runsTwice      wrong = "runs-twice"
	outlivesError  wrong = "outlives-error"
	outlivesCancel wrong = "outlives-cancel"
	outlivesLag    wrong = "outlives-lag"
	dropsGrant     wrong = "drops-grant"
	setsLongLease  wrong = "sets-long-lease"
	mixesUnits     wrong = "mixes-units"
	leavesLock     wrong = "leaves-lock"

	claimsTooMuch  wrong = "claims-too-much"
	comesTooLate   wrong = "comes-too-late"
	ignoresHolder  wrong = "ignores-holder"
	ignoresReplica wrong = "ignores-replica"
	refusesHolder  wrong = "refuses-holder"
	failsWhileFree wrong = "fails-while-free"
	looksExpired   wrong = "looks-expired"
	hidesLoss      wrong = "hides-loss"
	goesBack       wrong = "goes-back"
	isShared       wrong = "is-shared"
	trustsClock    wrong = "trusts-clock"
	trustsZone     wrong = "trusts-time-zone"
	trustsSession  wrong = "trusts-session"

	neverStarts         wrong = "never-starts"
	stopsEarly          wrong = "stops-early"
	stopsAfterError     wrong = "stops-after-error"
	stopsAfterLeave     wrong = "stops-after-leave"
	stopsAfterDowngrade wrong = "stops-after-downgrade"
	hasNoEffect         wrong = "has-no-effect"
	fallsBehind         wrong = "falls-behind"
	goesUnnoticed       wrong = "goes-unnoticed"
	outlivesProgram     wrong = "outlives-program"
	outlivesRelease     wrong = "outlives-release"

	missesWakeUp   wrong = "misses-wake-up"
	reliesOnSignal wrong = "relies-on-signal"
	endsEarly      wrong = "ends-early"
	endsLate       wrong = "ends-late"
	neverReturns   wrong = "never-returns"
	floodsServer   wrong = "floods-server"
	blocksOthers   wrong = "blocks-others"
	raises         wrong = "raises"
	crashes        wrong = "crashes"
)

// words describe a wrong step, and say how the code of a lock avoids it. % stands for the subject.
type words struct{ what, change string }

var wordsFor = map[wrong]words{
	ignoresOwner:   {"The % does not look at the owner, so it changes the lock of the next holder.", "Compare the owner and change the lock in one step."},
	checksTooEarly: {"The % checks the owner with one command, and changes the lock with another.", "Compare the owner and change the lock in one step."},
	hitsNextHold:   {"A late command of the % removes a later hold of the same client.", "Give each hold its own owner value."},
	removesLock:    {"The % removes a lock on which its holder still relies.", "Remove the lock only in its last release."},
	retakesLock:    {"The % takes a lost lock again, so its holder never learns of the loss.", "Let a renewal fail if the lock is gone."},
	runsTwice:      {"The client sends the % again if it gets no reply, and both copies run.", "Let the second copy recognise the first, or do not repeat it."},
	outlivesError:  {"An % fails, but its command takes the lock, and nothing undoes that.", "Send a release after each acquire that may have run."},
	outlivesCancel: {"A cancelled % still takes the lock, and nothing undoes that.", "Release the lock if its grant comes after the cancel."},
	outlivesLag:    {"An % fails because no replica has the lock, but leaves it on the master.", "Send a release if WAIT reports too few replicas."},
	dropsGrant:     {"The % gets the lock from the server, but reports a failure.", "Return the lock, or release it."},
	setsLongLease:  {"The % sets a lease that is much longer than asked for.", "Set the end of the lease to one TTL from now."},
	mixesUnits:     {"The % sets a lease that is hundreds of times too long.", "Convert the unit of the lease only once."},
	leavesLock:     {"The % returns, but the lock stays.", "Keep the owner value until the release has succeeded."},

	claimsTooMuch:  {"The % reports a lease that the server has not given.", "Check the reply, and count the lease from before the command."},
	comesTooLate:   {"A call reports success after its lease has ended.", "Compare the time with the lease after each reply."},
	ignoresHolder:  {"An % succeeds although the lock is taken.", "Check the holders and take the lock in one step, and let it last until the release."},
	ignoresReplica: {"An % succeeds although no replica has the lock.", "Check how many replicas WAIT reports."},
	refusesHolder:  {"The % refuses the holder of the lock.", "Keep the count of entries with the owner."},
	failsWhileFree: {"An % fails again and again, although the lock is free.", "Let no state of the client or the server outlast a failure."},
	looksExpired:   {"A fresh % counts as expired.", "Count the lease from the last try."},
	hidesLoss:      {"The % of a lock that was lost reports success.", "Report a loss if the release finds no lock."},
	goesBack:       {"A fencing % is not greater than an earlier one.", "Count the tokens at the server, in the step that takes the lock."},
	isShared:       {"Two holders have the same % value.", "Give each hold a random owner value."},
	trustsClock:    {"The lock depends on the wall clock of its client.", "Take all times from the server."},
	trustsZone:     {"The lock depends on the time zone of its client.", "Take all times from the server, or store them with their zone."},
	trustsSession:  {"The lock belongs to a session, which a pooler gives to other clients.", "Lock within a transaction, or connect without the pooler."},

	neverStarts:         {"The library never renews the lease of a hold, and nothing tells the holder.", "Start the renewals for each hold."},
	stopsEarly:          {"The renewals end while the holder works on.", "Renew until the last release."},
	stopsAfterError:     {"One failed renewal ends all renewals, and nothing tells the holder.", "Try again until the lease ends, and then report the loss."},
	stopsAfterLeave:     {"The release of a re-entry ends the renewals.", "Renew until the last release."},
	stopsAfterDowngrade: {"The renewals end when a writer goes on as a reader.", "Renew until the last release."},
	hasNoEffect:         {"The renewals do not extend the lease of the holder.", "Renew for the current owner, and check the reply."},
	fallsBehind:         {"Slow renewals add up until the lease ends.", "Plan each renewal from the end of the lease."},
	goesUnnoticed:       {"While a renewal has no reply, the lease ends and nothing tells the holder.", "Report the loss at the end of the lease, with or without a reply."},
	outlivesRelease:     {"The library goes on renewing a hold after its release.", "End the renewals of a hold with its last release, also if that fails."},
	outlivesProgram:     {"The renewals keep a program alive that has ended.", "Renew in a thread that ends with the program."},

	missesWakeUp:   {"A waiter misses a release, and sleeps on although the lock is free.", "Keep the signal of a release until a waiter has it."},
	reliesOnSignal: {"A waiter sleeps on after an expiry or a fault, although the lock is free.", "Let a waiter try again by itself, at the latest when the lease ends."},
	endsEarly:      {"A waiter gives up long before its time is over.", "Wait as long as the caller has asked."},
	endsLate:       {"A waiter waits much longer than it was asked to.", "End the wait by the clock."},
	neverReturns:   {"A call never returns.", "Give each wait for a reply a limit."},
	floodsServer:   {"A call sends commands in a loop, and never returns.", "End the retries after a cancel, and pause between them."},
	blocksOthers:   {"A % blocks the lock for longer than its lease.", "Give each entry its own lease, which only its owner renews."},
	raises:         {"The % ends with an error, although nothing is in its way.", "Remove the cause of the error in the trace."},
	crashes:        {"An error in the background ends the process.", "Catch the errors of background work."},
}

func nameOf(subject string, w wrong) string { return subject + "-" + string(w) }

// split returns the parts of a name. The second is empty for any other text.
func split(name string) (subject string, w wrong) {
	for w := range wordsFor {
		if subject, ends := strings.CutSuffix(name, "-"+string(w)); ends && subject != "" {
			return subject, w
		}
	}
	return "", ""
}

// IsName reports whether a text can be the name of a bug.
func IsName(name string) bool {
	_, w := split(name)
	return w != ""
}

// Alike returns the names that differ from a text only after its first word.
func Alike(text string) (names []string) {
	subject, _, hasMore := strings.Cut(text, "-")
	if !hasMore {
		return nil
	}
	for _, w := range slices.Sorted(maps.Keys(wordsFor)) {
		names = append(names, nameOf(subject, w))
	}
	return names
}

var subjectWords = map[string]string{
	"acquire": "acquire", "extend": "extend", "release": "release", "renewal": "renewal", "grant": "grant", "token": "token", "owner": "owner",
	"second-release": "second release", "reenter": "re-entry", "leave": "release of a re-entry", "background": "background work",
	"dead-holder": "dead holder", "dead-reader": "dead reader", "dead-waiter": "dead waiter",
}

// Summary says in one sentence what goes wrong.
func Summary(name string) string {
	subject, w := split(name)
	return strings.Replace(wordsFor[w].what, "%", cmp.Or(subjectWords[subject], "command "+strings.ToUpper(subject)), 1)
}

// Change says how the code of a lock avoids the bug.
func Change(name string) string {
	_, w := split(name)
	return wordsFor[w].change
}
