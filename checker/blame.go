package checker

import "slices"

// The values of Finding.Blame.
const (
	BlameService  = "lock service"
	BlameLibrary  = "library"
	BlameHolder   = "holder"
	BlameClient   = "holder or library" // the program may have ignored an error of its library
	BlameResource = "resource"
	BlameGuard    = "guard"
	BlameNetwork  = "network"
	BlameClock    = "clock of a host"
	BlameHarness  = "harness"
	BlameUnknown  = "unknown" // a suspicion: a correct lock can look the same
)

// LibraryFault reports whether the code under test caused the finding, and a correct lock would have
// avoided it. An overlap after the end of a lease, or after a server lost the lock, is no such fault.
func (f Finding) LibraryFault() bool {
	return !f.Excused && (f.Blame == BlameLibrary || f.Blame == BlameClient)
}

// Suspicion reports whether the finding did no lasting harm, and a correct lock may have it too.
func (f Finding) Suspicion() bool { return f.Blame == BlameUnknown && !Safety(f.ID) && f.ID != Wedge }

// LibraryFaults returns the findings for which LibraryFault is true, causes first.
func (v *Verdict) LibraryFaults() []Finding {
	return slices.DeleteFunc(slices.Clone(v.Findings), func(f Finding) bool { return !f.LibraryFault() })
}

// circumstance is what a rule has seen that decides the blame. docs/findings.md prints its text.
type circumstance string

const (
	plain          circumstance = ""
	miscounted     circumstance = "the client reported success without a majority, or used a lock that an earlier, refused acquire had left behind"
	leaseReused    circumstance = "the server had lost a lease, and the client reused that lease without asking"
	clientCommand  circumstance = "a client's own command deleted or replaced a lock that was still held, or added a second holder to it"
	unsynced       circumstance = "the client was meant to wait for a replica, but reported success before the replica had the lock"
	rolledBack     circumstance = "`explore` promoted a lagging replica, and that replica had missed a change of the lock"
	unobserved     circumstance = "`chaos` could not observe the servers when one of the workers got the lock"
	noServerFault  circumstance = "the run is [judged from claims](#how-a-run-is-judged), and no fault of a server explains the finding"
	counterLost    circumstance = "a token is too low, and a server may have lost the token counter"
	tokenApart     circumstance = "the client made a token that is too low, from a clock or with a separate command"
	entriesLost    circumstance = "a server forgot that a reentrant lock was taken twice, so the first release freed it"
	leaseCut       circumstance = "a renewal or a check deleted the lock, or the client set a much shorter expiry than you configured"
	removedUnasked circumstance = "the client deleted the lock in the background, perhaps because your code asked for that"
	guarded        circumstance = "the run has a guard that should have prevented the damage"
	unrecorded     circumstance = "`chaos` never saw the lock on a server; check [`lock.key`](scenario-keys.md#lock)"
	unledgered     circumstance = "the resource has no record of a write that it had acknowledged"
	ownerElsewhere circumstance = "the clients do not report their owner values, and might store the real owner in another key"
	leaseElsewhere circumstance = "the long expiry blocked nobody, and the client might store the real end of the lease elsewhere"
	ownToken       circumstance = "the fence refused a holder's second write, because it accepts each token only once"
	reentry        circumstance = "a reentrant lock refused its own holder"
	holderGone     circumstance = "the worker had died, or was paused before its release"
	outlived       circumstance = "the lease was longer than the TTL, or other workers renewed it"
	voteKept       circumstance = "the lock stayed on one reachable node of a Redlock"
	messageHeld    circumstance = "a fault lost or delayed a command or its reply"
	maybeHeld      circumstance = "the release returned without waiting for a reply, and a fault may have delayed its command"
	nodeFailed     circumstance = "the server hung, was read-only, or lost the release"
	busyMachine    circumstance = "the machine was so busy that the client got its reply too late; the finding then does not count"
	functionsLost  circumstance = "a server restarted without its data, and so lost the Redis functions that the client calls"
	permitsLost    circumstance = "a server restarted without its data, which can leave a semaphore without permits"
	amidFaults     circumstance = "random faults or a failover in `hammer` may have prevented even a correct client from cleaning up"
	sessionEnded   circumstance = "a fault in `hammer` ended the session, which no client can notice at once"
	electing       circumstance = "the servers may have been electing a leader"
)

// blames says who is at fault for each finding in each circumstance.
var blames = map[string]map[circumstance]string{
	NoGrant:         {plain: BlameClient, miscounted: BlameLibrary, leaseReused: BlameService},
	FalseLease:      {plain: BlameLibrary, rolledBack: BlameService, sessionEnded: BlameService},
	ForeignRelease:  {plain: BlameLibrary},
	ForeignExtend:   {plain: BlameLibrary},
	DoubleGrant:     {plain: BlameService, clientCommand: BlameLibrary, noServerFault: BlameLibrary, unsynced: BlameLibrary, unobserved: BlameUnknown},
	TokenRegression: {counterLost: BlameService, tokenApart: BlameLibrary},
	SilentReacquire: {plain: BlameLibrary},
	StaleHolder:     {plain: BlameHolder, leaseCut: BlameLibrary, removedUnasked: BlameClient, entriesLost: BlameService, leaseReused: BlameService, rolledBack: BlameService},
	StaleWrite:      {plain: BlameResource, unrecorded: BlameUnknown, counterLost: BlameService, tokenApart: BlameLibrary},
	LostUpdate:      {plain: BlameResource, unrecorded: BlameUnknown, guarded: BlameGuard, unledgered: BlameResource},
	RepeatedJob:     {plain: BlameResource, guarded: BlameGuard},
	LostJob:         {plain: BlameResource},
	SharedOwner:     {plain: BlameLibrary, ownerElsewhere: BlameUnknown},
	LongLease:       {plain: BlameLibrary, leaseElsewhere: BlameUnknown},
	EarlyLoss:       {plain: BlameService, clientCommand: BlameLibrary, noServerFault: BlameLibrary, rolledBack: BlameService},
	RefusedHolder:   {plain: BlameService, counterLost: BlameService, tokenApart: BlameLibrary, ownToken: BlameGuard, reentry: BlameLibrary},
	Orphan: {
		plain: BlameLibrary, outlived: BlameLibrary, voteKept: BlameLibrary, holderGone: BlameHolder,
		messageHeld: BlameNetwork, maybeHeld: BlameUnknown, nodeFailed: BlameService, busyMachine: BlameHarness, rolledBack: BlameService,
		amidFaults: BlameUnknown,
	},
	Wedge:          {plain: BlameLibrary, functionsLost: BlameService, electing: BlameUnknown},
	Lockout:        {plain: BlameLibrary, functionsLost: BlameService, electing: BlameUnknown, rolledBack: BlameService, amidFaults: BlameUnknown},
	SleepingWaiter: {plain: BlameLibrary, permitsLost: BlameService, electing: BlameUnknown, amidFaults: BlameUnknown},
	Crash:          {plain: BlameClient},
	FalseLoss:      {plain: BlameLibrary, amidFaults: BlameUnknown},
	HiddenLoss:     {plain: BlameLibrary},
	NeedlessError:  {plain: BlameClient, amidFaults: BlameUnknown},
	Overstay:       {plain: BlameLibrary},
	EndlessOverlap: {plain: BlameLibrary},
	StoppedLeader:  {plain: BlameLibrary},
	NoLeader:       {plain: BlameLibrary},
	Unavailable:    {plain: BlameService},
	NoConclusion:   {plain: BlameHarness},
}

func blame(id string, why circumstance) string { return blames[family(id)][why] }

// assignBlame is the only place that sets the blame of a finding.
func assignBlame(all []Finding) {
	for i := range all {
		source := answerable(all, i)
		all[i].Blame = blame(source.ID, source.why)
	}
}

// spareClients blames no client if others may have caused faults that the history lacks.
func (j *judge) spareClients() {
	for i, f := range j.findings {
		if j.r.History.Header.Unseen && (f.Blame == BlameLibrary || f.Blame == BlameClient) {
			j.findings[i].Blame = BlameUnknown
		}
	}
}

// answerable returns the finding whose row in blames applies to all[i]. This is a wrong token that
// caused it, the claim of a client that misled a stale holder, or else the finding itself.
func answerable(all []Finding, i int) *Finding {
	f := &all[i]
	if f.Follows > 0 && all[f.Follows-1].ID == TokenRegression {
		return &all[f.Follows-1]
	}
	for k := i - 1; k >= 0 && f.ID == StaleHolder; k-- {
		if misleads(all, &all[k], f) {
			return &all[k]
		}
	}
	return f
}

// misleads reports whether the client wrongly told a stale holder that it still had the lock, before
// the holder did any harm.
func misleads(all []Finding, lie, stale *Finding) bool {
	lied := lie.ID == NoGrant || lie.ID == FalseLease || lie.ID == ForeignExtend
	sameGrant := len(lie.Grants) > 0 && len(stale.Grants) > 0 && lie.Grants[0] == stale.Grants[0]
	if !lied || !sameGrant || lie.At > stale.At+stale.Lasted || lie.over(stale) {
		return false
	}
	return !slices.ContainsFunc(all, func(f Finding) bool {
		return f.ID == StaleWrite && f.At < lie.At && len(f.Grants) > 0 && f.Grants[0] == stale.Grants[0]
	})
}

// family returns LostUpdate for the findings that workloads declare, and id for all others.
func family(id string) string {
	if Damage(id) && !OfJob(id) || Cost(id) {
		return LostUpdate
	}
	return id
}
