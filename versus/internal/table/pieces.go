package table

import (
	"cmp"
	"slices"

	"lockchaos/results"
	"lockchaos/scenario"
)

// This file divides the simulation among processes, so that they end at about the same time.

// piece is work that one process does alone. Its weight estimates the time, in cells of a single server.
type piece struct {
	weight int
	do     func() ([]Sample, error)
}

// The weights of the pieces of a lock with several servers. Sets are many only if a lock needs a majority: any other
// fails on a single fault.
const (
	cellWeight   = 3
	setsWeight   = 30
	fewestWeight = 100
)

func weightIf(isHeavy bool, weight int) int {
	if isHeavy {
		return weight
	}
	return 1
}

// isSimulated reports whether the simulation has a lock. The first row applies to all locks.
func (t *Table) isSimulated(l *Lock) bool {
	return t.cell(t.Rows[0], l).worst.RunsOn(scenario.Simulation)
}

// pieces lists the cells by column, so that each process gets some cells of each lock.
func (t *Table) pieces(bubble func(func())) (all []piece) {
	for _, l := range t.Locks {
		if !t.isSimulated(l) {
			continue
		}
		needsMajority := l.System.Quorum() > 1
		if l.hasSchedules() {
			all = append(all, piece{weightIf(needsMajority, fewestWeight), func() ([]Sample, error) {
				fewest, err := l.fewest(bubble)
				return []Sample{{Cell: l.Name, Fewest: fewest}}, err
			}})
		}
		all = append(all, piece{weightIf(needsMajority, setsWeight), func() ([]Sample, error) {
			sets, err := t.searchSets(bubble, l)
			return []Sample{{Cell: l.Name, Sets: sets}}, err
		}})
		for _, r := range t.Rows {
			if c := t.cell(r, l); c.Skip == nil && c.worst.RunsOn(scenario.Simulation) {
				all = append(all, piece{weightIf(l.Servers > 1, cellWeight), func() ([]Sample, error) { return t.simulateCell(bubble, c) }})
			}
		}
	}
	return all
}

// share returns the pieces of one part. The heaviest come first, and each goes to the part that has the least.
func share(all []piece, part results.Shard) (ours []piece) {
	loads := make([]int, part.Of)
	for _, p := range slices.SortedStableFunc(slices.Values(all), func(a, b piece) int { return cmp.Compare(b.weight, a.weight) }) {
		least := slices.Index(loads, slices.Min(loads))
		loads[least] += p.weight
		if least == part.Index {
			ours = append(ours, p)
		}
	}
	return ours
}
