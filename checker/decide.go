package checker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// IDs returns all findings in the order in which they are reported: causes come before their
// consequences.
func IDs() []string {
	return slices.Concat([]string{
		NoGrant, FalseLease, ForeignRelease, ForeignExtend, DoubleGrant, TokenRegression, SilentReacquire,
		StaleHolder, StaleWrite, LostUpdate,
	}, damages, costs, []string{SharedOwner, LongLease, EarlyLoss, RefusedHolder, Orphan, Wedge, Lockout, SleepingWaiter, Unavailable, NoConclusion})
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
func Damage(id string) bool { return id == LostUpdate || slices.Contains(damages, id) }

// Cost reports whether a finding is only a cost: extra or missing work, but no damage.
func Cost(id string) bool { return slices.Contains(costs, id) }

// leadsTo lists the findings that each finding may lead to. LostUpdate stands for all damage.
var leadsTo = map[string][]string{
	NoGrant:         {StaleHolder, StaleWrite, LostUpdate},
	FalseLease:      {StaleHolder, StaleWrite, LostUpdate},
	ForeignRelease:  {ForeignRelease, DoubleGrant, StaleHolder, StaleWrite, LostUpdate},
	ForeignExtend:   {StaleHolder, StaleWrite, LostUpdate, Orphan, Wedge},
	DoubleGrant:     {SilentReacquire, StaleWrite, LostUpdate},
	SilentReacquire: {StaleWrite, LostUpdate},
	StaleHolder:     {SilentReacquire, StaleWrite, LostUpdate},
	StaleWrite:      {LostUpdate},
	TokenRegression: {RefusedHolder, LostUpdate},
	LongLease:       {Orphan, Wedge},
}

// link sets Follows of each finding to its cause: the earliest finding that may lead to it and
// shares a grant with it. A contained finding can only be the cause of other contained findings.
// A TokenRegression can cause damage only if a fence with a correct rule was misled by the wrong
// token. The fence is then not to blame.
func link(all []Finding, form workload.Form) {
	kind := func(id string) string {
		if Damage(id) || Cost(id) {
			return LostUpdate
		}
		return id
	}
	misled := form.Relies == workload.Tokens && form.Fence.Equal != workload.EqualAll
	for i := range all {
		f, earliest := &all[i], -1
		// A cause that had already ended counts only if no cause was still active.
		lasts := func(k int) bool { return all[k].Lasted == 0 || f.At <= all[k].At+all[k].Lasted }
		for k := range all[:i] {
			from := &all[k]
			if from.ID == FalseLease && from.until < f.At {
				continue
			}
			if f.ID == StaleHolder && misleads(all, from, f) {
				f.Blame = from.Blame
			}
			shares := slices.ContainsFunc(from.Grants, func(g int64) bool { return slices.Contains(f.Grants, g) })
			leads := shares && (f.Contained || !from.Contained) && slices.Contains(leadsTo[from.ID], kind(f.ID))
			if !leads || from.At > f.At || from.ID == TokenRegression && kind(f.ID) == LostUpdate && !misled {
				continue
			}
			if earliest < 0 || lasts(k) && !lasts(earliest) || lasts(k) == lasts(earliest) && from.At < all[earliest].At {
				earliest = k
			}
		}
		if earliest >= 0 {
			f.Follows = earliest + 1
			if f.ID == RefusedHolder || all[earliest].ID == TokenRegression {
				f.Blame = all[earliest].Blame
			}
			if from := all[earliest].Follows; from > 0 {
				f.Follows = from
			}
		}
	}
}

// misleads reports whether the client wrongly told a stale holder that it still had the lock, before
// the holder did any harm. The blame then belongs to the client.
func misleads(all []Finding, lie, stale *Finding) bool {
	lied := lie.ID == NoGrant || lie.ID == FalseLease || lie.ID == ForeignExtend
	if !lied || len(lie.Grants) == 0 || len(stale.Grants) == 0 || lie.Grants[0] != stale.Grants[0] || lie.At > stale.At+stale.Lasted {
		return false
	}
	return !slices.ContainsFunc(all, func(f Finding) bool {
		return f.ID == StaleWrite && f.At < lie.At && len(f.Grants) > 0 && f.Grants[0] == stale.Grants[0]
	})
}

// Safety reports whether a finding is about safety. All other findings are about liveness or about
// the run itself, and never make a run violated.
func Safety(id string) bool {
	switch id {
	case ForeignExtend, SharedOwner, LongLease, EarlyLoss, RefusedHolder, Orphan, Wedge, Lockout, SleepingWaiter, Unavailable, NoConclusion:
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
// Verdict.decide makes one exception for tokens: a stale write does not count if the resource had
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
	for i := range v.Findings {
		f := &v.Findings[i]
		counts := decides(form, f.ID) && !(f.unseen && form.Relies == workload.Tokens)
		f.Contained = Safety(f.ID) && !counts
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
	link(v.Findings, form)
}

// settle sorts the findings. For each kind it adds one summary of the findings beyond the
// limit.
func (j *judge) settle() []Finding {
	all := []Finding{}
	for _, id := range IDs() {
		var told, rest []Finding
		for _, kind := range slices.Sorted(maps.Keys(j.found)) {
			fs := j.found[kind]
			if fs[0].ID != id {
				continue
			}
			told = append(told, fs...)
			if n := j.more[kind]; n > 0 {
				rest = append(rest, summary(fs, n))
			}
		}
		slices.SortStableFunc(told, func(a, b Finding) int {
			return cmp.Or(cmp.Compare(a.At, b.At), slices.Compare(a.Events, b.Events), slices.Compare(a.Grants, b.Grants))
		})
		all = append(append(all, told...), rest...)
	}
	return all
}

// summary returns one finding that represents n more findings of the same kind as fs.
func summary(fs []Finding, n int) Finding {
	first := fs[0]
	latest := slices.MaxFunc(fs, func(a, b Finding) int { return cmp.Compare(a.At, b.At) })
	return Finding{
		ID: first.ID, Cause: first.Cause, Blame: first.Blame, At: latest.At, Count: n, More: n,
		Words: fmt.Sprintf("and %d more findings of this kind", n),
	}
}
