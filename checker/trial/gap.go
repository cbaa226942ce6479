package trial

import (
	"maps"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Gap says why a run proves less than it should. The comment of each Why names the other fields that it sets.
type Gap struct {
	Why Why `json:"why"`
	// Detail has the words of the runner, or of a fault.
	Detail     string        `json:"detail,omitempty"`
	Trial      int           `json:"trial,omitempty"`
	Length     time.Duration `json:"length,omitempty"`
	Names      []string      `json:"names,omitempty"`
	Quorum     int           `json:"quorum,omitempty"`
	LastError  *ClientError  `json:"last_error,omitempty"`
	Standstill *Standstill   `json:"standstill,omitempty"`
	// Excused is set if the stalls in one trial may be the reason. The gap then costs only that trial, and the later ones.
	Excused bool `json:"excused,omitempty"`
}

// Why is the kind of a gap.
type Why string

// The kinds of gap.
const (
	Shortage     Why = "shortage"       // the machine or the simulation lacked something: Detail
	Undecided    Why = "undecided"      // Porcupine reached its limits
	BusyMachine  Why = "busy-machine"   // the workers made no progress, but a process waited for a processor: Length
	FailedFault  Why = "failed-fault"   // a fault may have killed a server for good: Trial, Detail
	FailedRepair Why = "failed-repair"  // a fault did not end: Trial, Detail
	GivenUp      Why = "given-up"       // the run reached its deadline: Detail
	NeverServed  Why = "never-served"   // some workers never got the lock: Names
	MayBeStarved Why = "may-be-starved" // some workers waited for so long that chance hardly explains it: Standstill
	SlowRivals   Why = "slow-rivals"    // the free lock usually waited long for another worker: Length
	LongWork     Why = "long-work"      // nobody wrote, because the work outlasted each lease: Length
	NoWrite      Why = "no-write"       // nobody wrote for another reason: LastError, and Names and Quorum as in TooFewServers
	NoLedger     Why = "no-ledger"      // the log of the resource is missing
	WrongFinal   Why = "wrong-final"    // the final value differs from the last write
	LockUnseen   Why = "lock-unseen"    // no server ever showed the lock
	OtherServer  Why = "other-server"   // workers got the lock while its only server was away
	EarlyOverlap Why = "early-overlap"  // two workers had the lock on the user's own Redis before any failover
)

// TooFewServers returns the servers that ever had the key of a lock with votes, if they are fewer than it needs.
func TooFewServers(r *facts.Run) []string {
	servers := map[string]bool{}
	for _, t := range r.Tenures {
		servers[t.Node] = true
	}
	if len(servers) >= r.Quorum() {
		return nil
	}
	return slices.Sorted(maps.Keys(servers))
}

// gap returns nil for a run whose trials are evidence.
func (j *Judge) gap() *Gap {
	if e := j.shortage(); e != nil {
		return &Gap{Why: Shortage, Detail: e.Text}
	}
	switch x := j.lock.Resource; {
	case j.endedEarly:
		return nil
	case j.outlastsEachLease():
		return &Gap{Why: LongWork, Length: j.ttl()}
	case !j.hasWritten():
		return &Gap{Why: NoWrite, Names: TooFewServers(j.r), Quorum: j.r.Quorum(), LastError: j.lastError(nil)}
	case x.Final == nil || len(x.Accepted) == 0:
		return &Gap{Why: NoLedger}
	case x.Final.Value != x.Accepted[len(x.Accepted)-1].Event.Value && !x.Expires:
		return &Gap{Why: WrongFinal}
	case !j.r.ByClaims() && !j.r.Kept(j.lock.Name):
		return &Gap{Why: LockUnseen}
	case j.worksWithoutServer():
		return &Gap{Why: OtherServer}
	case !j.isOnUsersServer() && j.move() == nil && j.hasSlowRivals():
		return &Gap{Why: SlowRivals, Length: j.handover}
	case j.isRandom() && j.givenUp() == nil: // other faults often hide the end of one, and each worker has worked again
		return nil
	}
	for _, f := range j.faults {
		if e := f.failedEnd(); e != nil {
			return &Gap{Why: FailedRepair, Trial: f.number, Detail: e.Fault.Proof}
		}
	}
	return nil
}

// hasWritten takes the word of the workers if the ledger is missing.
func (j *Judge) hasWritten() bool {
	x := j.lock.Resource
	return len(x.Accepted) > 0 || slices.ContainsFunc(x.Writes, func(o *facts.Op) bool { return o.Result() == history.OK })
}
