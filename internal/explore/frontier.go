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

// frontier has the schedules that wait for their run.
type frontier struct {
	roots []stepping.Schedule
	// The kept branches take turns, so that a level that is cut short has tried a part of each.
	kept []branch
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
	case len(f.kept) > 0:
		if b, f.kept = f.kept[0], f.kept[1:]; len(b.next) > 1 {
			f.kept = append(f.kept, b.rest())
		}
	default:
		return job, false
	}
	job.Schedule, job.parent = b.from.With(b.next[0]), b.phase
	return job, true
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
