package tally

import (
	"slices"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
)

// This file chooses the violation that goes into a failure file.

// HasFile reports whether an incident can be saved as a failure file. Two valid leases without a fault are saved as the
// bug behind them.
func (x Incident) HasFile() bool { return x.Kind != NoFault.Name && x.Kind != Unexplained.Name }

// Violations returns the kept incidents that can be saved as a failure file, the most telling first: an injected fault
// caused it, it damaged the data, and Porcupine confirms that two leases were valid. A job that a combination has damaged comes
// first, and one that the database has damaged by itself comes last.
func (r *Result) Violations() []Incident {
	all := lists.FlatMap(r.Rows, func(row *Row) []Incident { return row.Examples })
	all = lists.Where(all, Incident.HasFile)
	rank := func(x Incident) []int {
		points := map[bool]int{true: 1}
		isUnplanned := slices.ContainsFunc(Unplanned(), func(k *catalogue.Fault) bool { return k.Name == x.Kind })
		return []int{points[!isUnplanned], points[x.Lost > 0], points[x.Clash != nil], points[x.Clash != nil && x.Clash.IsOfLeases()]}
	}
	slices.SortStableFunc(all, func(a, b Incident) int { return slices.Compare(rank(b), rank(a)) })
	return slices.Concat(r.damagedJobs(false), all, r.damagedJobs(true))
}
