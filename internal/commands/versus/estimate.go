package versus

import (
	"context"
	"sync"
	"time"

	"lockchaos/internal/commands/versus/rounds"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
)

// estimate tells the time left from the planned length of each run. Counting runs would not do: many long ones run
// side by side, and none has ended for a while.
type estimate struct {
	runner.Progress
	runs  *rounds.Rounds
	now   func() time.Time
	room  float64       // see roomOf
	after time.Duration // the time of the measurements after the last run

	mu            sync.Mutex
	jobs          int
	first, began  time.Time                     // the start of the first round, and of this one
	tookBefore    time.Duration                 // took at the start of this round
	waiting       map[results.Key]time.Duration // planned lengths
	running       map[results.Key]startedRun
	later         time.Duration // the planned length of the runs that a later round will ask for
	planned, took time.Duration // of the finished runs
}

type startedRun struct {
	at    time.Time
	takes time.Duration
}

func newEstimate(p runner.Progress, runs *rounds.Rounds) *estimate {
	e := &estimate{Progress: p, runs: runs, now: time.Now, running: map[results.Key]startedRun{}}
	if shows, ok := p.(interface{ Estimate(func() time.Duration) }); ok {
		shows.Estimate(e.left)
	}
	return e
}

// roomOf returns how many runs of a batch fit on the nodes of its world at once, on average. It returns 0 if the
// world has nodes for any number of runs.
func roomOf(batch runner.Batch) float64 {
	nodes, limited := batch.World.(runner.Reserver)
	if !limited || len(batch.Scenarios) == 0 {
		return 0
	}
	noWait, cancel := context.WithCancel(context.Background())
	cancel()
	var shares float64
	for _, s := range batch.Scenarios {
		var held []func()
		for len(held) < batch.Jobs {
			_, free, err := nodes.Reserve(noWait, runner.Run{Scenario: s}.Spec())
			if err != nil {
				break
			}
			held = append(held, free)
		}
		for _, free := range held {
			free()
		}
		shares += 1 / float64(max(1, len(held)))
	}
	return float64(len(batch.Scenarios)) / shares
}

// runsPerRepeat is the usual number of runs for each one that must be repeated.
const runsPerRepeat = 5

func (e *estimate) begin(r runner.Round) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.later = 0
	if e.waiting == nil {
		e.first = e.now()
		e.later = e.runs.Unasked()
	}
	e.began, e.tookBefore = e.now(), e.took
	e.jobs, e.waiting = max(1, r.Jobs), map[results.Key]time.Duration{}
	for _, k := range r.Keys {
		e.waiting[k.First()] = e.runs.Takes(k)
	}
	mayRepeat := e.later + e.unfinished()
	if len(r.Keys) > 0 && r.Keys[0].Try == 0 { // the repeats of earlier rounds are still to come
		mayRepeat += e.planned
	}
	e.later += mayRepeat / runsPerRepeat
}

func (e *estimate) Started(k results.Key) {
	e.mu.Lock()
	e.running[k] = startedRun{e.now(), e.waiting[k]}
	delete(e.waiting, k)
	e.mu.Unlock()
	e.Progress.Started(k)
}

func (e *estimate) Finished(a *results.Assessment, took time.Duration) {
	e.mu.Lock()
	e.planned, e.took = e.planned+e.running[a.First()].takes, e.took+took
	delete(e.running, a.First())
	e.mu.Unlock()
	e.Progress.Finished(a, took)
}

func (e *estimate) underWay() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.running)
}

// unfinished returns the planned length of the runs of this round that have not ended.
func (e *estimate) unfinished() (sum time.Duration) {
	for _, takes := range e.waiting {
		sum += takes
	}
	for _, r := range e.running {
		sum += r.takes
	}
	return sum
}

// The plan counts as much as finished runs of this length.
const trusted = time.Minute

func (e *estimate) left() time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.room > 0 {
		return e.leftInQueue() + e.after
	}
	return e.leftSideBySide() + e.after
}

// leftInQueue is for runs that wait for their nodes after their start. The time of a single run then tells nothing.
func (e *estimate) leftInQueue() time.Duration {
	pace := (float64(e.now().Sub(e.first)) + float64(trusted)/e.room) / float64(e.planned+trusted)
	return time.Duration(pace * float64(e.unfinished()+e.later))
}

func (e *estimate) leftSideBySide() time.Duration {
	pace := float64(e.took+trusted) / float64(e.planned+trusted)
	slowed := func(d time.Duration) time.Duration { return time.Duration(pace * float64(d)) }
	var work, longest time.Duration
	for _, takes := range e.waiting {
		work, longest = work+slowed(takes), max(longest, slowed(takes))
	}
	busy := e.took - e.tookBefore
	for _, r := range e.running {
		ran := e.now().Sub(r.at)
		rest := max(0, slowed(r.takes)-ran)
		busy, work, longest = busy+ran, work+rest, max(longest, rest)
	}
	jobs := float64(e.jobs)
	if len(e.waiting) > 0 { // a busy machine admits fewer runs than it may
		const assumed = 10 * time.Second
		jobs = (busy.Seconds() + jobs*assumed.Seconds()) / (e.now().Sub(e.began) + assumed).Seconds()
	}
	shared := func(d time.Duration) time.Duration { return time.Duration(float64(d) / jobs) }
	return max(longest, shared(work)+longest/2) + shared(slowed(e.later))
}
