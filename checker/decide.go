package checker

import (
	"slices"

	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// IDs returns all findings in the order in which they are reported: causes come before their
// consequences.
func IDs() []string {
	return slices.Concat([]string{
		NoGrant, FalseLease, ForeignRelease, ForeignExtend, DoubleGrant, TokenRegression, SilentReacquire,
		EndlessOverlap, StoppedLeader, StaleHolder, StaleWrite, LostUpdate, RepeatedJob, LostJob,
	}, damages, costs, []string{SharedOwner, LongLease, EarlyLoss, RefusedHolder, Orphan, Wedge, NoLeader, Lockout, SleepingWaiter, Crash, FalseLoss, HiddenLoss, Overstay, NeedlessError, Unavailable, NoConclusion})
}

// invariants returns the findings that workloads declare. If cost is set, it returns the findings that
// are only a cost, otherwise the findings that are damage.
func invariants(cost bool) []string {
	var ids []string
	for _, w := range workloads.All() {
		for _, i := range w.Invariants {
			if i.Cost == cost {
				ids = append(ids, i.ID)
			}
		}
	}
	return ids
}

var damages, costs = invariants(false), invariants(true)

// Damage reports whether a finding means that the data of the resource is wrong.
func Damage(id string) bool { return id == LostUpdate || OfJob(id) || slices.Contains(damages, id) }

// OfJob reports whether a finding is damage that a fault of the database can do even under a perfect lock.
func OfJob(id string) bool { return id == RepeatedJob || id == LostJob }

// Cost reports whether a finding is only a cost: extra or missing work, but no damage.
func Cost(id string) bool { return slices.Contains(costs, id) }

// Safety reports whether a finding is about safety. All other findings are about liveness or about
// the run itself, and never make a run violated.
func Safety(id string) bool {
	switch id {
	case ForeignExtend, SharedOwner, LongLease, EarlyLoss, RefusedHolder, Orphan, Wedge, NoLeader, Lockout, SleepingWaiter, Crash, FalseLoss, HiddenLoss, Overstay, NeedlessError, Unavailable, NoConclusion:
		return false
	}
	return !Cost(id)
}

// decides reports whether a finding makes a run violated. This depends on what protects the
// resource in this form of the workload:
//
//	protected by         findings that decide
//	the lock             every safety finding
//	tokens               stale-write, token-regression, damage
//	the resource itself  damage
//	nothing              none
//
// Finding.decides makes one exception for tokens: a stale write does not count if the resource had
// not yet seen a newer token, because no fence could refuse this write. If the write caused a lost
// update, the lost update still makes the run violated.
func decides(f workload.Form, id string) bool {
	switch f.Relies {
	case workload.Tokens:
		return Damage(id) || id == StaleWrite || id == TokenRegression
	case workload.Itself:
		return Damage(id)
	case workload.Nothing:
		return false
	}
	return Safety(id)
}

func (f Finding) decides(form workload.Form) bool {
	return decides(form, f.ID) && !(f.unseen && form.Relies == workload.Tokens)
}

// lockFault reports whether a finding is about the lock, not about the resource.
func lockFault(id string) bool { return Safety(id) && id != StaleWrite && !Damage(id) }

// decide derives the outcomes from findings and reasons. A violated run stays violated even if there
// are reasons that make a run inconclusive.
func (v *Verdict) decide(form workload.Form) {
	open := Safe
	if len(v.Reasons) > 0 {
		open = Inconclusive
	}
	v.Outcome, v.Lock, v.Resource = open, open, open
	for _, f := range v.Findings {
		counts := f.decides(form)
		if f.Excused {
			continue
		}
		if counts {
			v.Outcome = Violated
		}
		if lockFault(f.ID) {
			v.Lock = Violated
		}
		if counts && !lockFault(f.ID) {
			v.Resource = Violated
		}
	}
}
