package tally

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/lists"
)

// Lock is one column of the answer. Its runs with each guard all count.
type Lock struct {
	Name, Series string
	Setup
	Rows []*Row
}

// Locks returns the locks in the order of the rows.
func (r *Result) Locks() (all []*Lock) {
	for _, g := range lists.GroupBy(r.Rows, func(row *Row) string { return row.Lock }) {
		all = append(all, &Lock{Name: g.Key, Series: g.Items[0].Series, Setup: g.Items[0].Setup, Rows: g.Items})
	}
	return all
}

// Kinds returns the kinds of fault that were planned, or that took effect on any lock. It leaves out the DatabaseKinds.
func (r *Result) Kinds() []*catalogue.Fault {
	names := slices.Clone(r.Settings.Faults)
	for _, row := range r.Rows {
		for _, name := range slices.Sorted(maps.Keys(row.Faults)) {
			if row.Faults[name] > 0 {
				names = append(names, name)
			}
		}
	}
	return lists.Where(catalogue.InOrder(names), func(k *catalogue.Fault) bool { return !k.OfDatabase })
}

// KindsOn returns those of Kinds that apply to a lock.
func (r *Result) KindsOn(l *Lock) []*catalogue.Fault { return lists.Where(r.Kinds(), l.Applies) }

// Applies reports whether the lock has the parts that a kind of fault hits.
func (l *Lock) Applies(k *catalogue.Fault) bool { return !slices.Contains(l.NotApplicable, k.Name) }

// SetNotApplicable lets Applies report false.
func (l *Lock) SetNotApplicable(k *catalogue.Fault) {
	for _, row := range l.Rows {
		row.NotApplicable = append(slices.Clip(row.NotApplicable), k.Name)
	}
}

// Rate returns how many faults of a kind broke the lock, and how many it got.
func (l *Lock) Rate(k *catalogue.Fault) stats.Rate {
	broken, all := 0, 0
	for _, row := range l.Rows {
		broken += row.Broken[k.Name]
		all += row.Faults[k.Name]
	}
	return stats.NewRate(min(broken, all), all)
}

// UndisturbedRate is like Rate, without the faults whose trials were disturbed.
func (l *Lock) UndisturbedRate(k *catalogue.Fault) stats.Rate {
	rate := l.Rate(k)
	for _, row := range l.Rows {
		rate.N -= row.HinderedBroken[k.Name]
		rate.Of -= row.Hindered[k.Name]
	}
	return stats.NewRate(max(0, min(rate.N, rate.Of)), max(0, rate.Of))
}

// Incidents returns the number of incidents of a kind.
func (l *Lock) Incidents(kind string) int {
	return lists.Sum(l.Rows, func(row *Row) int { return row.Incidents[kind].N })
}

// Example returns an incident of a kind from the first row that has one, or nil.
func (l *Lock) Example(kind string) (x *Incident) {
	for _, row := range l.Rows {
		x = cmp.Or(x, row.Example(kind))
	}
	return x
}

// Example returns the first incident of a kind with a loss, or else the first one. It is nil if there is none.
func (c *Counts) Example(kind string) (first *Incident) {
	for i, x := range c.Examples {
		if x.Kind == kind && (first == nil || first.Lost <= 0 && x.Lost > 0) {
			first = &c.Examples[i]
		}
	}
	return first
}

// Outage returns the longest time in which nobody got the lock.
func (l *Lock) Outage() (longest time.Duration) {
	for _, row := range l.Rows {
		longest = max(longest, row.Outage.Length)
	}
	return longest
}

// Service returns the times without service after a kind of failover, or nil.
func (l *Lock) Service(k *catalogue.Fault) (sum *Service) {
	for _, row := range l.Rows {
		sum = sum.with(row.Service[k.Name])
	}
	return sum
}

// Remedy returns the setting against a kind of failover, or nil.
func (l *Lock) Remedy(k *catalogue.Fault) *Remedy { return l.Rows[0].Remedies[k.Name] }

// SetRemedy sets what Remedy returns.
func (l *Lock) SetRemedy(k *catalogue.Fault, m *Remedy) {
	if l.Rows[0].Remedies == nil {
		l.Rows[0].Remedies = map[string]*Remedy{}
	}
	l.Rows[0].Remedies[k.Name] = m
}

// Bugs returns the first bug of each name.
func (l *Lock) Bugs() (all []Bug) {
	for _, row := range l.Rows {
		for _, m := range row.Bugs {
			addByName(&all, m)
		}
	}
	return all
}

// HasRun reports whether a run of the lock counts.
func (l *Lock) HasRun() bool {
	return slices.ContainsFunc(l.Rows, func(row *Row) bool { return row.Runs > 0 })
}

// Lock returns the lock of a name, or nil.
func (r *Result) Lock(name string) *Lock {
	return lists.Find(r.Locks(), func(l *Lock) bool { return l.Name == name })
}

// IsSound reports whether the runs of a lock show what faults do to it, and not what is wrong with it or with the test.
// Some of its cells may be untested, but not all.
func (r *Result) IsSound(l *Lock) bool {
	fails := func(row *Row) bool {
		p, _ := row.Failure()
		isStranded := row.Stranded != nil && !slices.Contains(r.Accept, NeverBack)
		return isStranded || p != nil && !(row.Guarded && row.Wrong != nil)
	}
	isUntested := len(r.Untested(l)) > 0 && len(r.Untested(l)) == len(r.KindsOn(l))
	isOpen := func(m Bug) bool { return !r.Accepts(m) }
	return !slices.ContainsFunc(l.Rows, fails) && !slices.ContainsFunc(l.Bugs(), isOpen) && len(r.OpenDoubts(l)) == 0 && !isUntested
}
