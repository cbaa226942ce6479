package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/internal/explore/stepping"
)

// branch is a schedule that has run, with deviations that can follow it.
type branch struct {
	from  stepping.Schedule
	next  []stepping.Deviation
	phase time.Duration
}

func (b branch) rest() branch { return branch{b.from, b.next[1:], b.phase} }

// maxKept is the number of deviations that a level keeps for the next one. Beyond it, deeper levels run
// the schedules above them again. That costs about 1 % more runs, and keeps the memory flat.
const maxKept = 100_000

// queues has the branches that a level has planned for the next one: first the new recoveries, then the
// rest. Within a queue they take turns, so that a level that is cut short has tried a part of each.
type queues [2][]branch

func (q *queues) add(branches ...branch) {
	for i, b := range branches {
		if len(b.next) > 0 {
			mix(b.next)
			q[i] = append(q[i], b)
		}
	}
}

func (q *queues) clone() queues { return queues{slices.Clone(q[0]), slices.Clone(q[1])} }

func (q *queues) pop() (b branch, ok bool) {
	for i := range q {
		if len(q[i]) > 0 {
			if b, q[i] = q[i][0], q[i][1:]; len(b.next) > 1 {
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
		if b, ok = f.kept.pop(); !ok {
			return job, false
		}
	}
	job.Schedule, job.parent = b.from.With(b.next[0]), b.phase
	return job, true
}

// step is a deviation without its place in a schedule.
type step struct {
	kind       stepping.Kind
	at         string
	nth, nodes int
}

func stepOf(d stepping.Deviation) step { return step{d.Kind, d.At, d.Nth, d.Nodes.Len()} }

// recoveries has the pairs of a failure and a second deviation in the same operation.
type recoveries map[[2]step]bool

// split takes the new recoveries out of a branch. They hit the code that handles errors, which no schedule
// with fewer deviations disturbs. So a short search tries them first.
func (seen recoveries) split(b branch) (fresh, rest branch) {
	fresh, rest = branch{from: b.from, phase: b.phase}, branch{from: b.from, phase: b.phase}
	for _, d := range b.next {
		into := &rest
		if n := len(b.from.Deviations); n > 0 && d.HitsRecoveryFrom(b.from.Deviations[n-1]) {
			if pair := [2]step{stepOf(b.from.Deviations[n-1]), stepOf(d)}; !seen[pair] {
				seen[pair], into = true, &fresh
			}
		}
		into.next = append(into.next, d)
	}
	return fresh, rest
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
