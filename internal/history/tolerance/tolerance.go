// Package tolerance is the one table of the limits up to which a difference or a delay is accepted. The
// checker judges by it, and the runner and the search measure by it.
package tolerance

import "time"

// These limits do not depend on the run.
const (
	Rounding      = 2 * time.Millisecond   // two calculations of one deadline in whole milliseconds may differ by this
	LateWindow    = 500 * time.Millisecond // delays of several processes add up within this time: a holder's work is usually shorter
	ClientTimeout = 5 * time.Second        // a usual client waits this long for a server that gives no answer
	ClockStep     = 5 * time.Millisecond   // a clock that no fault has set may jump by this
	LeastTries    = 3                      // this many failed acquires show that a lock cannot be had
	LeastRefusals = 2                      // the same before the first fault
	LeastWait     = 2                      // in TTLs: a client may round a shorter wait down to 0 s
	Patience      = 2                      // a waiter must wait for at least its time divided by this
	Starved       = 2                      // stalls explain a failed operation if they took its time divided by this
	TimedOut      = 10                     // stalls can make each call of a period time out if they took its time divided by this
	LeasePerWait  = 3 * 3 * 2              // harness, host and node may each wait 3 times the median, and together for half a lease
	WaitSlack     = 4                      // a waiter that counts its tries may be late by its time divided by this
	ClockToken    = 1e9                    // a token from here on comes from a clock: the time since 1970 is greater in each unit
	MaxStretch    = 10                     // the greatest factor by which a busy machine makes a scenario longer
)

// These limits tell an outage from the usual waiting for a lock.
const (
	Grace        = time.Second            // a job may take this long beyond its work
	Prompt       = 500 * time.Millisecond // a call that neither hangs nor waits for the lock takes at most this long
	RoundTrip    = 125 * time.Millisecond // a request to healthy servers takes at most this long, even over a slow link
	LongestSleep = 2 * time.Second        // a client may sleep this long inside an acquire, although the lock is free
	Retrying     = time.Second            // a longer acquire has been refused, and the library has tried again
	LeastAbsence = 100 * time.Millisecond // a slow call counts from this length on if we have moved the address
	Margin       = 10                     // a client may leave its lease divided by this unused
	FairTurns    = 10                     // a call hangs if each worker could have had the lock this many times meanwhile
	MostTurns    = 3                      // after more jobs of other workers, a late job has only been queueing
	StuckLeases  = 12                     // a run waits for this many leases before it is given up
	MayBeStarved = 4                      // a wait for a free lock is suspicious if it is this many times the longest that ended
	SureStarved  = 10                     // and chance no longer explains it at this factor
)

// These limits are the least evidence for a cause or a bug.
const (
	LongWait       = time.Second           // no call on a healthy connection takes this long
	FairChance     = 2 * time.Second       // a client gets this long to find a new master
	LongestRedial  = 8 * time.Second       // a usual client waits less between two dials
	Announcement   = 3 * time.Second       // a new master may work this long before a Sentinel names it
	LeastBackoff   = time.Second           // TCP retransmits a dial after this time
	LongestBackoff = 2 * time.Minute       // and never waits longer than this between two retransmissions
	SureAfter      = 2 * time.Second       // at least one whole probe of a user's Redis falls into this time
	Instant        = 50 * time.Millisecond // two leaders may overlap by this, because of the order in which they tell their roles
	LeastMoved     = 10                    // this many redirected acquires show that a lock is out of reach
	Recurs         = 3                     // this many excused findings of one name in a run are a doubtful bug
)

// Run holds what the limits depend on. Poll is the pause that a waiter has announced.
type Run struct {
	TTL, Poll                    time.Duration
	Stepped, Simulated, ByClaims bool
}

// Limits holds the limits of one run. docs/findings.md prints each comment up to its colon.
type Limits struct {
	// These limits cover errors of measurement. A stepped history has almost none.

	Lease      time.Duration // How much later than the real lease a client's reported lease may end, counted from the start of the call: the record has a change only after a delay
	LateAnswer time.Duration // The same, counted from the return of the call: it may be old when it is recorded
	Resumed    time.Duration // The same, counted from the moment when a paused worker resumes: its time is known well
	Busy       time.Duration // How long a busy machine may delay the processes before the run becomes inconclusive: with more, a correct holder may outlive its lease
	Rivals     time.Duration // How long a busy machine may delay the processes during the lease that a trial tests: the competing workers have half a lease to ask
	Lapse      time.Duration // How long a busy machine may delay the processes during a lease whose renewal is missing (false-lease): a library may renew just before the end
	Handover   time.Duration // How long a free lock may usually wait for the next worker in a trial: a later one would miss a lost lock
	StallLag   time.Duration // How long chaos may need to notice that a process was waiting for a processor
	LeastStall time.Duration // How long a process may wait for a processor before chaos records the wait

	// These limits cover what correct libraries do.

	Delay      time.Duration // How late a client may act, for example release the lock, without a fault that explains it: a background thread may release the lock
	Expiry     time.Duration // How far two expiry times may differ and still count as the same lease: two commands may set it
	ShortLease time.Duration // How much lease must be left after a renewal, if the client does not say how much
	Renewal    time.Duration // How soon renewals must resume after a fault, if the client cannot report a lost lock: it renews on a timer
	Retry      time.Duration // The same, after an error reply: the library has seen it, and its connection works
	Fresh      time.Duration // How long after a grant the client must not treat the lock as expired (false-loss): a client may keep a wide margin
	CleanUp    time.Duration // How long the key of a failed acquire may remain, if the client does not try to delete it (orphan)
	LongLease  time.Duration // The longest expiry that the key of a lock may have (long-lease): some clients let it live longer than they rely on it
	Deadline   time.Duration // How far a client may round up an expiry time that it stores in the value of the key: it may be in whole seconds
	Wedge      time.Duration // How long the lock may be stuck at the end of a run (wedge): a lost answer blocks the lock for one TTL, its retry for another
	Lockout    time.Duration // How long all acquires of a free lock may fail (lockout): random retries need more time than Wedge
	Unreleased time.Duration // How long all acquires of a free lock may be refused before the first fault (lockout): no lease can be left behind then
	DeadLease  time.Duration // How long the lock of a dead holder may keep other workers out: its lease may be rounded up
	Reconnect  time.Duration // The shortest time that acquires must fail with errors to count as a lockout: clients wait before they connect again
	Wakeup     time.Duration // How long a waiting client may sleep after a release (sleeping-waiter): it may poll
	Recheck    time.Duration // How long a waiting client may sleep after an expiry or a fault (sleeping-waiter): it may sleep for a whole lease first
	Overstay   time.Duration // How late an acquire may time out, with its timeout rounded up to whole seconds; a long timeout gets more (overstay): the last pause may be a full one
}

// Of computes the tolerances for judging a run from its settings, such as the TTL.
func Of(r Run) Limits {
	ttl, poll := r.TTL, r.Poll
	t := Limits{
		Lease: ttl / 10, LateAnswer: ttl / 6, Resumed: ttl / 50, Busy: ttl / 2, Rivals: ttl / 3, Lapse: ttl / 20, Handover: ttl / 2, StallLag: ttl / 4, LeastStall: ttl / 100,
		Delay: ttl / 10, Expiry: ttl / 10, ShortLease: ttl * 3 / 5, Renewal: ttl / 2, Retry: ttl / 2, LongLease: ttl*3/2 + Rounding,
		Wedge: 2 * ttl, Lockout: 3 * ttl, Reconnect: 2 * time.Second, Wakeup: ttl/2 + poll, Recheck: ttl*3/2 + poll,
		Fresh: ttl / 4, CleanUp: ttl / 3, DeadLease: 2 * ttl, Overstay: ttl/2 + poll,
	}
	if r.Stepped {
		const clocks = 2 * Rounding // the client and the server both round
		t.Lease, t.Resumed, t.Lockout = clocks, clocks, t.Wedge
		t.Retry = ttl / 4
		t.Deadline = time.Second // a search has a short lease, which its user has not chosen
		if r.Simulated {         // a real host may still wait for a processor before it answers
			t.LateAnswer = clocks
		}
	}
	t.Unreleased = t.Lockout
	if r.Stepped && r.ByClaims { // only refusals can show a lease that is too long, or a release that does nothing
		t.Lockout, t.Unreleased = ttl, ttl/2
	}
	return t
}

// LeastOutage is the shortest outage that an answer shows.
func LeastOutage(ttl time.Duration) time.Duration { return min(ttl/2, 700*time.Millisecond) }
