package runner

import (
	"slices"
	"sync"
	"time"

	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// This file has the workload key fast_forward. It finds the tries that would only repeat a refusal.

const (
	// lullMargin is the time at the full pace before and after a lull. It lets the queue of the lock form again.
	lullMargin = time.Second
	// longestLull is in leases, and well below the time after which a run counts as stuck.
	longestLull = 5
	// longestProbe is the longest time in which no worker begins a try.
	longestProbe = 2 * time.Second
)

// refusals follows the history of a run, and knows when a worker would be refused again.
type refusals struct {
	ttl      time.Duration
	hasVotes bool
	// alert is how long all workers try after a change. In that time each tries twice.
	alert time.Duration
	// probe is how often one worker tries anyway. That finds the changes that have no event, such as a promotion.
	probe time.Duration

	mu    sync.Mutex
	tries map[string]lastTry
	// isFenced is set while the tokens are too far below the highest one to catch up.
	isFenced bool
	highest  int64
	// The last times at which something went wrong, the lock may have become free, a lease ends, and a worker tried.
	troubled, freed, expires, tried time.Time
}

// lastTry is the last acquire of a worker, and what became of it.
type lastTry struct {
	began                 time.Time
	took                  time.Duration
	isRefused, hasWritten bool
}

func newRefusals(s *scenario.Scenario) *refusals {
	ttl, retry := s.Lock.TTL.D(), slices.Max(s.Workload.Retry).D()
	return &refusals{
		ttl: ttl, hasVotes: s.Quorum() > 1, tries: map[string]lastTry{},
		alert: 2 * max(retry, s.Workload.Spacing.D()), probe: max(retry, min(ttl/100, time.Second/2)),
	}
}

func (r *refusals) see(e *history.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, try, isOK := time.Now(), r.tries[e.Host], e.Result == history.OK
	switch {
	case e.Kind == history.Call && e.Do == history.Acquire:
		try, r.tried = lastTry{began: now}, now
	case e.Kind == history.Fault, e.Kind == history.Master, e.Kind == history.Return && !isOK && e.Result != history.Refused:
		r.troubled = now
	case e.Kind != history.Return:
	case e.Do == history.Acquire && isOK:
		r.freed, r.expires = time.Time{}, now.Add(r.ttl)
	case e.Do == history.Acquire:
		try.isRefused, try.took = true, now.Sub(try.began)
	case e.Do == history.Read:
		r.highest = max(r.highest, e.Token)
		r.isFenced = !isOK && r.highest-e.Token > usedTokens/2
	case e.Do == history.Write:
		try.hasWritten = isOK
	case e.Do == history.Release:
		r.freed = now
	}
	r.tries[e.Host] = try
}

// isCertain reports whether nothing has changed since a worker was refused, and another one has just checked that. A
// client that waits inside its acquire checks for as long.
func (r *refusals) isCertain(worker string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	try := r.tries[worker]
	isNear := func(t time.Time) bool { return time.Since(t).Abs() < r.alert }
	isTaken := try.isRefused && !isNear(r.freed) && !isNear(r.expires)
	isChecked := time.Since(r.tried) < max(r.probe, min(try.took/2, longestProbe))
	return (isTaken || r.isFenced) && isChecked && !isNear(r.troubled)
}

func (r *refusals) isDone(worker string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tries[worker].hasWritten
}

// skipsTry reports whether a worker leaves out the try that is due. While an outage of a lock with votes is measured, it
// leaves out none: each try takes votes and leaves calls behind, so a crowd can block the lock.
func (l *activeRun) skipsTry(s *session) bool {
	if l.refusals == nil {
		return false
	}
	s.pace(0) // other workers may wake at the same instant
	return l.refusals.isCertain(s.name) && (!l.refusals.hasVotes || !l.schedule.IsWatching())
}

// lull returns how much longer a worker rests after a job, because nothing happens until the next fault. It keeps its
// phase, so that the workers do not all return at once.
func (l *activeRun) lull(s *session) time.Duration {
	if l.refusals == nil || !l.refusals.isDone(s.name) { // an unfinished job would be late
		return 0
	}
	s.pace(0)
	w := l.Scenario.Workload
	calm := l.schedule.Lull(lullMargin, w.For.D())
	return min(calm, longestLull*l.refusals.ttl).Truncate(slices.Max(slices.Concat(w.Rest, w.Retry)).D())
}
