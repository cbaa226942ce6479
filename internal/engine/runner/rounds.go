package runner

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/engine/results"
)

// Round is a set of runs that may run at the same time.
type Round struct {
	// Keys name runs of the batch. A key with a later try replaces the earlier one.
	Keys []results.Key
	Jobs int
	// Throttle, if set, replaces that of the batch.
	Throttle *Throttle
	// Spares, if set, hears of each run that has ended with ErrCommand. It reports whether the others may go on.
	Spares func(results.Key) bool
}

// RunRounds is like Run for a caller whose later runs depend on earlier results. It runs the canary, and
// then each round that next returns, until one is empty. next gets all tries so far. These runs keep the
// times of their scenarios on a busy machine, and only next repeats them.
func (b Batch) RunRounds(ctx context.Context, next func([]*results.Assessment) Round) ([]*results.Assessment, error) {
	plan := b.plan()
	if len(plan) == 0 {
		return nil, ErrNothing
	}
	ctx, b.stop = context.WithCancelCause(ctx)
	defer b.stop(nil)
	var done []*results.Assessment
	var err error
	planned := 0
	if plan[0].canary {
		done, planned = b.canaryTries(ctx, plan[0]), 1
	}
	for announced := 0; ctx.Err() == nil; {
		round := next(done)
		if len(round.Keys) == 0 {
			break
		}
		runs := runsOf(plan, round.Keys)
		announced += len(runs)
		b.Progress.Planned(announced)
		for _, p := range runs {
			if p.key.Try == 0 {
				planned++
			}
		}
		for _, a := range b.round(ctx, runs, round) {
			err = errors.Join(err, replaceEarlier(done, a.Key))
			done = append(done, a)
		}
	}
	done, unfinished := b.finish(ctx, done, planned)
	return done, errors.Join(unfinished, err)
}

// RunRound does the runs of one round, each once, and saves no summary. It leaves out the runs that ctx
// has interrupted.
func (b Batch) RunRound(ctx context.Context, r Round) ([]*results.Assessment, error) {
	ctx, b.stop = context.WithCancelCause(ctx)
	defer b.stop(nil)
	const keptEvents = 1 << 18 // of all runs; they take about 130 MB
	b.Progress, b.keepBelow = NoProgress{}, keptEvents/max(1, len(r.Keys))
	done := b.round(ctx, runsOf(b.plan(), r.Keys), r)
	return done, context.Cause(ctx)
}

// canaryTries runs the canary as Run does.
func (b Batch) canaryTries(ctx context.Context, p plannedRun) []*results.Assessment {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	b.prepareTries(ctx)
	b.Progress = NoProgress{}
	return slices.DeleteFunc(b.tries(ctx, p), func(a *results.Assessment) bool { return a == nil })
}

// runsOf returns the runs with these keys. It leaves out those that the plan lacks.
func runsOf(plan []plannedRun, keys []results.Key) []plannedRun {
	var runs []plannedRun
	for _, k := range keys {
		if i := slices.IndexFunc(plan, func(p plannedRun) bool { return p.key == k.First() }); i >= 0 {
			p := plan[i]
			p.key, p.stretch, p.inRound = k, 1, true
			runs = append(runs, p)
		}
	}
	return runs
}

// round returns the tries that ended before ctx did. Its runs start in their order. After the end of the work, no further
// one starts.
func (b Batch) round(ctx context.Context, runs []plannedRun, r Round) []*results.Assessment {
	admitting, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		select {
		case <-b.EndEarly:
			stop()
		case <-admitting.Done():
		}
	}()
	out := make([]*results.Assessment, len(runs))
	throttle := cmp.Or(r.Throttle, b.Throttle)
	slots, judges := make(chan struct{}, max(1, r.Jobs)), make(chan struct{}, max(1, r.Jobs))
	if throttle != nil { // the links of the other runs need a thread of this process
		judges = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))
	}
	var all sync.WaitGroup
	for i, p := range runs {
		slots <- struct{}{}
		p.ticket, p.spares = throttle.Admit(admitting), r.Spares
		if admitting.Err() != nil {
			p.ticket.Leave()
			break
		}
		b.Progress.Started(p.key.First())
		all.Go(func() {
			defer func() { <-slots }()
			start := time.Now()
			judge := b.play(ctx, p)
			p.ticket.Leave()
			judges <- struct{}{}
			out[i] = judge()
			<-judges
			if out[i] == nil {
				b.Progress.Dropped(p.key.First())
				return
			}
			b.Progress.Finished(out[i], time.Since(start))
		})
	}
	all.Wait()
	return slices.DeleteFunc(out, func(a *results.Assessment) bool { return a == nil })
}

// replaceEarlier marks the tries that the try k replaces.
func replaceEarlier(done []*results.Assessment, k results.Key) (err error) {
	for _, a := range results.NotReplaced(done) {
		if a.First() != k.First() {
			continue
		}
		var m results.Manifest
		if a.Dir == "" { // the try failed before it had a directory
			a.Replace()
		} else if err = results.Load(a.Dir, results.ManifestFile, &m); err == nil {
			err = replace(a, &m)
		}
	}
	return err
}
