package outage

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// This file measures a fault that lasts until it is repaired, and says how long it must last for that.

// Lasting is what the workers met from the start of a fault to its repair.
type Lasting struct {
	// Longest is the longest standstill. IsTotal is set if only the repair ended it.
	Longest Period
	IsTotal bool
	// WorkersDown counts the workers that had no service until the repair, although others worked.
	WorkersDown int
	// Slower is the usual number of jobs in a time, divided by their number during the fault. It is 0 unless the
	// work crawled.
	Slower float64
}

// During measures a fault from its start to its repair.
func (m *Meter) During(fault Period) Lasting {
	gaps, jobs := m.Standstills(fault), m.JobsIn(fault)
	x := Lasting{Longest: slices.MaxFunc(gaps, Longer)}
	x.IsTotal = len(jobs) == 0 || m.hasStopped(gaps)
	if !x.IsTotal {
		x.WorkersDown = m.workersDown(fault)
		x.Slower = m.slower(fault, x)
	}
	return x
}

// hasStopped reports whether the last standstill is too long for a lost lease, and for the pace of the earlier work.
func (m *Meter) hasStopped(gaps []Period) bool {
	last := gaps[len(gaps)-1].Length()
	isAsLong := func(gap Period) bool { return 2*gap.Length() > last }
	return last > m.r.History.Header.TTL+time.Second && !slices.ContainsFunc(gaps[:len(gaps)-1], isAsLong)
}

// unserved describes a worker since its last job, or since a server last refused it the lock.
type unserved struct {
	since    time.Duration
	failures int
	isAsking bool
}

func (m *Meter) unservedIn(fault Period, worker string) unserved {
	u := unserved{since: fault.From}
	for _, o := range m.acquiresSince(worker, fault.From) {
		switch {
		case o.Call.T > fault.To:
			return u
		case o.Ret == nil || o.Ret.T > fault.To:
			u.isAsking = true
		case o.Result() == history.OK || o.Result() == history.Refused:
			u = unserved{since: o.Ret.T}
		default:
			u.failures++
			u.isAsking = true
		}
	}
	return u
}

// isReleasing reports whether a release of a worker was under way at a time.
func (m *Meter) isReleasing(worker string, at time.Duration) bool {
	return slices.ContainsFunc(m.r.Grants, func(g *facts.Grant) bool {
		if g.Host != worker || len(g.Releases) == 0 {
			return false
		}
		o := g.Releases[0]
		return o.Call.T < at && (o.Ret == nil || o.Ret.T > at)
	})
}

// workersDown counts the workers that had no service in the second half of a fault. Some clients wait inside one
// acquire, and look the same as one that hangs. Such workers count only if bad luck cannot explain their wait.
func (m *Meter) workersDown(fault Period) int {
	silent, failing := 0, 0
	latest := fault.From
	for worker := range m.acquires {
		u := m.unservedIn(fault, worker)
		if u.since > fault.From+fault.Length()/2 || !u.isAsking && !m.isReleasing(worker, fault.To) {
			continue
		}
		silent++
		latest = max(latest, u.since)
		if u.failures >= 2 {
			failing++
		}
	}
	const rare = 0.01
	if chanceToStarve(len(m.acquires), silent, len(m.JobsIn(Period{latest, fault.To}))) < rare {
		return silent
	}
	return failing
}

// chanceToStarve is an upper bound for the chance that a fair lock gives some of its workers none of the jobs.
func chanceToStarve(workers, starved, jobs int) float64 {
	ways := 1.0
	for i := range starved {
		ways *= float64(workers-i) / float64(i+1)
	}
	return ways * math.Pow(float64(workers-starved)/float64(workers), float64(jobs))
}

// The work crawls if each job takes this many times as long as usual, and at least leastDelay longer. A busy machine
// can explain less.
const (
	leastSlowdown = 3
	leastDelay    = 20 * time.Millisecond
	// leastSlowJobs keeps one long outage from becoming the median wait.
	leastSlowJobs = 3
)

// slower compares the time for each job with the usual one. The longest standstill does not count, because it is the
// outage. Neither do the jobs that the workers without service would have done.
func (m *Meter) slower(fault Period, x Lasting) float64 {
	jobs := m.JobsIn(fault)
	var work time.Duration
	for _, job := range jobs {
		work += job.Length()
	}
	n := time.Duration(len(jobs))
	for _, hold := range m.refused { // the lock has served these holders, too
		if fault.From < hold.From && hold.From <= fault.To {
			work += hold.Length()
			n++
		}
	}
	each := (fault.Length() - x.Longest.Length()) / n
	rest := m.usualRest()
	wait, isKnown := m.usualWait()
	delay := leastDelay
	if !isKnown { // any prompt call could be the usual one
		delay = Prompt
	}
	usualFor := func(workers int) time.Duration {
		return max(work/n+wait, (work/n+wait+rest)/time.Duration(max(1, workers)), time.Microsecond)
	}
	expected := usualFor(len(m.acquires) - max(x.WorkersDown, m.workersAway(fault)))
	isSlow := func(took, usual time.Duration) bool { return took >= leastSlowdown*usual && took >= usual+delay }
	if isSlow(each, expected) {
		return float64(each) / float64(usualFor(len(m.acquires)))
	}
	// Workers that mostly rest still do all their jobs, but wait longer for the free lock.
	var waits []time.Duration
	for _, gap := range m.Standstills(fault) {
		waits = append(waits, gap.Length())
	}
	took, usual := work/n+Median(waits), max(work/n+wait, time.Microsecond)
	isTypical := x.WorkersDown+m.workersAway(fault) == 0 && len(jobs) >= leastSlowJobs
	if isTypical && isSlow(took, usual) && took >= usual+Prompt/2 { // the retries of a client can explain less
		return float64(took) / float64(usual)
	}
	return 0
}

// workersAway counts the workers that one server left without the lock for half of a fault, even if they came back.
// Refusals are no service here: a new master refuses everybody until its copy of the lock expires.
func (m *Meter) workersAway(fault Period) (n int) {
	if m.r.Quorum() > 1 { // such a wait is how a lock with votes crawls
		return 0
	}
	for worker := range m.acquires {
		served, longest := fault.From, time.Duration(0)
		for _, o := range m.acquiresSince(worker, fault.From) {
			if o.Result() == history.OK && served < fault.To {
				longest = max(longest, min(o.Ret.T, fault.To)-served)
				served = o.Ret.T
			}
		}
		if longest > fault.Length()/2 {
			n++
		}
	}
	return n
}

// usualWait returns how long the free lock waits for a worker that asks for it, as a median of the jobs outside the faults.
func (m *Meter) usualWait() (wait time.Duration, isKnown bool) {
	var waits []time.Duration
	for i := 1; i < len(m.Jobs); i++ {
		before, job := m.Jobs[i-1], m.Jobs[i]
		meetsFault := func(f *facts.Fault) bool { return f.Acted(m.r, before.Grant.Returned(), job.Grant.Returned()) }
		if !slices.ContainsFunc(m.r.Faults, meetsFault) {
			waits = append(waits, m.sinceAsked(Period{min(before.To, job.From), job.From}, nil).Length())
		}
	}
	return Median(waits), waits != nil
}

// usualRest returns the median time from the end of a release to the next acquire of that worker. No fault changes it.
func (m *Meter) usualRest() time.Duration {
	var rests []time.Duration
	for _, job := range m.Jobs {
		g := job.Grant
		if len(g.Releases) == 0 || g.Releases[0].Ret == nil {
			continue
		}
		released := g.Releases[0].Ret.T
		if next := m.acquiresSince(g.Host, released); len(next) > 0 {
			rests = append(rests, m.Asked(next[0])-released)
		}
	}
	return Median(rests)
}

// Median sorts some times, and returns the middle one, or 0.
func Median(all []time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}

// Times are the settings that decide how long a fault must last to show its outage.
type Times struct {
	TTL time.Duration
	// Turn is the longest work of a worker, and its rest.
	Turn time.Duration
	// Timeout is how long a client waits for a server that gives no answer.
	Timeout time.Duration
}

// Watch returns how long a fault lasts after each worker has worked, and how long at most. A failover comes on top.
// isSilent is set if a server gives no answer, so that the timeouts of the clients must pass.
func (t Times) Watch(isSilent bool) (linger, most time.Duration) {
	const turns = 8
	linger = time.Second + t.Turn
	most = t.TTL + turns*t.Turn + t.Timeout
	if isSilent {
		crawl := min(5*(t.TTL-time.Second), turns*t.Timeout) // a lease above the timeout leaves time for a slow job
		linger += t.Timeout
		most += t.Timeout + max(0, crawl)
	}
	return linger, most
}

// Slowdown words Lasting.Slower with at most two digits that are not 0, as in "40× slower".
func Slowdown(factor float64) string {
	unit := math.Pow(10, max(0, math.Floor(math.Log10(factor))-1))
	return fmt.Sprintf("%.0f× slower", math.Round(factor/unit)*unit)
}
