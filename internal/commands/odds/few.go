package odds

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// arrival is a job that arrives at the workers.
type arrival struct {
	at     float64
	job    int // index in the sample
	end    float64
	key    int
	before int // index of the last arrival for this key; 0 if there is none
}

// Sizes of the simulation of few workers.
const (
	maxSimulated = 4 // maximum number of workers; the simulation is slow for more
	arrivals     = 1 << 12
	warmUp       = 1 << 9 // number of arrivals before the first job that loses its lease
	holders      = 1 << 6 // number of jobs that lose their lease
	maxPath      = 1 << 6 // maximum number of arrivals that are simulated for one holder
)

// pick returns about n indexes of the weights. The number of times that an index occurs is
// proportional to its weight. The phase, from 0 to 1, shifts the choice.
func pick(n int, phase float64, weights []float64) []int {
	var picked []int
	due, step := -phase, float64(n)/floats.Sum(weights)
	for i, w := range weights {
		for due += w * step; due > 0; due-- {
			picked = append(picked, i)
		}
	}
	return picked
}

// arrive returns jobs in the order of their arrival. The first entry is empty.
func (s *sample) arrive(r *rand.Rand) []arrival {
	// Jobs are sorted, so that all samples have the same number of long jobs. This makes the error
	// smaller.
	slices.SortFunc(s.jobs, func(a, b job) int { return cmp.Compare(a.end, b.end) })
	weights := make([]float64, len(s.jobs))
	for i, j := range s.jobs {
		weights[i] = j.weight
	}
	picked := pick(arrivals, r.Float64(), weights)
	r.Shuffle(len(picked), func(i, j int) { picked[i], picked[j] = picked[j], picked[i] })
	all, last, at := make([]arrival, 1, len(picked)+1), map[int]int{}, 0.0
	for _, i := range picked {
		at += r.ExpFloat64() / s.model.Rate
		key := r.IntN(s.model.Keys)
		all = append(all, arrival{at, i, s.jobs[i].end, key, last[key]})
		last[key] = len(all) - 1
	}
	return all
}

// queue is the state of workers and locks.
type queue struct {
	ready []float64 // when each worker is ready
	next  int       // the worker that is ready first
	free  []float64 // by arrival: when its lock is free again
}

// start returns the time at which the next worker can start a job.
func (q *queue) start(a arrival) float64 { return max(a.at, q.ready[q.next], q.free[a.before]) }

// busy makes the next worker busy until a time.
func (q *queue) busy(until float64) {
	q.ready[q.next] = until
	for w, t := range q.ready {
		if t < q.ready[q.next] {
			q.next = w
		}
	}
}

// do lets the next worker do arrival i. free is the time from the start of the job until its lock
// is free.
func (q *queue) do(i int, a arrival, free float64) {
	start := q.start(a)
	q.free[i] = start + free
	q.busy(start + a.end)
}

// simulated returns the probability of a double run for few workers. It simulates the jobs in the
// order of their arrival. At regular intervals, it replaces a job by one that loses its lease, and
// calculates the probability of a rival: another worker that wants the same lock. The parameter
// free has, for each job of the sample, the time from the start of the job until its lock is free.
func (s *sample) simulated(free []float64) float64 {
	// If a worker is free, a rival comes as soon as a job for the same key arrives. The simulation
	// corrects this probability for busy workers.
	weights := make([]float64, len(s.jobs))
	for i, j := range s.jobs {
		if free[i] < j.end {
			weights[i] = j.weight * s.model.arrives(j.end)
		}
	}
	picked := pick(holders, 0.5, weights)
	every := (len(s.arrivals) - warmUp - maxPath) / len(picked)
	q := queue{ready: make([]float64, s.model.Workers), free: make([]float64, len(s.arrivals))}
	others := queue{ready: make([]float64, s.model.Workers), free: q.free}
	i, sum := 1, 0.0
	for n, p := range picked {
		for ; i < warmUp+n*every; i++ {
			q.do(i, s.arrivals[i], free[s.arrivals[i].job])
		}
		copy(others.ready, q.ready)
		others.next = q.next
		end := q.start(s.arrivals[i]) + s.jobs[p].end
		others.busy(end)
		sum += s.rival(i, end, others, free) / s.model.arrives(s.jobs[p].end)
	}
	return floats.Sum(weights) / float64(len(weights)) * sum / float64(len(picked))
}

// rival returns the probability that another worker wants the lock of a holder before the holder
// ends. Meanwhile the other workers do the jobs of other keys. A job for the same key is no rival
// if it arrives when all other workers are already busy until the holder ends.
func (s *sample) rival(holder int, end float64, others queue, free []float64) float64 {
	m, h := s.model, s.arrivals[holder]
	if others.ready[others.next] >= end {
		return 0
	}
	latest := end // a rival must arrive before this time
	for i := holder + 1; s.arrivals[i].at < end; i++ {
		a := s.arrivals[i]
		if a.key != h.key {
			others.do(i, a, free[a.job])
		}
		ready := others.ready[others.next]
		if ready >= end {
			latest = a.at
			break
		}
		if i == holder+maxPath { // assume that the delay of the other workers stays the same, or grows if they are overloaded
			load := m.Rate * (1 - 1/float64(m.Keys)) * s.busy / float64(m.Workers-1)
			latest = a.at + (end-max(ready, a.at))/max(1, load)
			break
		}
	}
	return m.arrives(latest - h.at)
}

// arrives returns the probability that a job for one key arrives within a time.
func (m Model) arrives(within float64) float64 {
	return -math.Expm1(-m.Rate / float64(m.Keys) * within)
}
