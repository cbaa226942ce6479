package search

import (
	"math/rand/v2"
	"slices"

	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
)

// branch is a schedule that has run, with deviations that can follow it.
type branch struct {
	from      stepping.Schedule
	next      []stepping.Deviation
	inherited []cause.Cause // see Job
	scenes    []stepping.Scene
}

func (b branch) rest() branch { return branch{from: b.from, next: b.next[1:], inherited: b.inherited} }

// place orders branches by their last deviation: first the plain situation, then early hosts and acts.
func (b branch) place() []int {
	n, situation := len(b.from.Deviations), 1
	if n == 0 {
		return nil
	}
	if b.from.Situation == stepping.Contention {
		situation = 0
	}
	last := b.from.Deviations[n-1]
	return []int{situation, last.Host, last.Act, last.Try}
}

// maxKept is the number of deviations that a level keeps for the next one. Beyond it, deeper levels run
// the schedules above them again. That costs about 1 % more runs, and keeps the memory flat.
const maxKept = 100_000

// queues holds the branches for the next level, in one queue for each rank. A lower rank runs first.
// The branches of a queue take turns, so that a level that is cut short has tried a part of each.
type queues [ranks][]branch

// newQueues splits branches by rank. Of similar recoveries, the earliest one gets the best rank,
// because more rivals come after it and can show its harm.
func newQueues(branches []branch) (q queues) {
	order := make([]int, len(branches))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return slices.Compare(branches[i].place(), branches[j].place()) })
	parts, seen := make([][ranks][]stepping.Deviation, len(branches)), recoveries{}
	for _, i := range order {
		for _, d := range branches[i].next {
			rank := seen.rank(branches[i].from, d)
			parts[i][rank] = append(parts[i][rank], d)
		}
	}
	for i, b := range branches {
		for rank, next := range parts[i] {
			if len(next) > 0 {
				mix(next)
				q[rank] = append(q[rank], branch{from: b.from, next: next, inherited: b.inherited})
			}
		}
	}
	return q
}

func (q *queues) clone() (all queues) {
	for rank := range q {
		all[rank] = slices.Clone(q[rank])
	}
	return all
}

func (q *queues) pop() (b branch, ok bool) {
	for i := range q {
		if len(q[i]) > 0 {
			b, q[i] = q[i][0], q[i][1:]
			if len(b.next) > 1 {
				q[i] = append(q[i], b.rest())
			}
			return b, true
		}
	}
	return b, false
}

// frontier has the schedules that wait for their run.
type frontier struct {
	roots []stepping.Schedule
	kept  queues
	// Branches that this level has found go first, so that few are open at once.
	found []branch
}

func (f *frontier) push(b branch) {
	if len(b.next) > 0 {
		f.found = append(f.found, b)
	}
}

func (f *frontier) pop() (job Job, ok bool) {
	var b branch
	switch n := len(f.found); {
	case len(f.roots) > 0:
		job.Schedule, f.roots = f.roots[0], f.roots[1:]
		return job, true
	case n > 0:
		b, f.found = f.found[n-1], f.found[:n-1]
		f.push(b.rest())
	default:
		b, ok = f.kept.pop()
		if !ok {
			return job, false
		}
	}
	job.Schedule, job.inherited = b.from.With(b.next[0]), b.inherited
	return job, true
}

// step identifies similar deviations: the same kind at the same command, for any host and situation.
type step struct {
	kind       stepping.Kind
	at         string
	nth, nodes int
}

func stepOf(d stepping.Deviation) step { return step{d.Kind, d.At, d.Nth, d.Nodes.Len()} }

// The ranks of deviations. A recovery is a deviation that follows a failed command in the same operation.
// It tests the error handling of the lock, so recoveries run first.
const (
	newRecovery = iota // the first recovery with this step after this failed command
	newFailure         // a known recovery, but the command has failed in a new way
	anyOther
	ranks
)

// recoveries has the pairs of a failure and a second deviation that are planned.
type recoveries map[[2]step]bool

func (seen recoveries) rank(from stepping.Schedule, d stepping.Deviation) int {
	n := len(from.Deviations)
	if n == 0 || !d.HitsRecoveryFrom(from.Deviations[n-1]) {
		return anyOther
	}
	failure := stepOf(from.Deviations[n-1])
	loose, exact := [2]step{{at: failure.at}, stepOf(d)}, [2]step{failure, stepOf(d)}
	rank := anyOther
	if !seen[loose] {
		rank = newRecovery
	} else if !seen[exact] {
		rank = newFailure
	}
	seen[loose], seen[exact] = true, true
	return rank
}

// mix orders deviations so that a short search tries many points, and each kind with each number of nodes.
func mix(ds []stepping.Deviation) {
	rand.New(rand.NewPCG(uint64(len(ds)), 0)).Shuffle(len(ds), func(i, j int) { ds[i], ds[j] = ds[j], ds[i] })
	type class struct {
		kind  stepping.Kind
		nodes int
	}
	var rounds [][]stepping.Deviation
	seen := map[class]int{}
	for _, d := range ds {
		c := class{d.Kind, d.Nodes.Len()}
		if seen[c] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[c]] = append(rounds[seen[c]], d)
		seen[c]++
	}
	copy(ds, slices.Concat(rounds...))
}
