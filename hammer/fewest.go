package hammer

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/concurrent"
	"lockchaos/locks"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// This file gives each cause of a random hammer its failure file. In the simulation, it first looks for the fewest faults.
//
// chaos shrink removes one fault after the other. That fails here: each removal shifts all later steps of the workers,
// and the faults then miss their holder. So the search takes a few faults from around an incident, moves them to the
// start of a short run, and tries many seeds.

// suspect is an incident with the run that had it.
type suspect struct {
	tally.Suspect
	row   *tally.Row
	round round
}

// addSuspects keeps for each cause the incidents during which the fewest faults were active.
func (l *lock) addSuspects(j *job) {
	const most = 3
	for _, x := range j.counts.Suspects {
		all := append(l.suspects[x.Kind], suspect{x, j.row, j.round})
		slices.SortStableFunc(all, func(a, b suspect) int { return a.Active - b.Active })
		l.suspects[x.Kind] = all[:min(most, len(all))]
	}
}

// saveCauses shrinks and saves each cause of each lock. After the end of ctx, the file of a cause is its whole round.
func (c *Call) saveCauses(ctx context.Context, batch runner.Batch) error {
	type cause struct {
		lock *lock
		*tally.Evidence
	}
	var all []cause
	for _, l := range c.locks {
		l.rows[0].Evidence = (&tally.Lock{Rows: l.rows}).FirstEvidence()
		for _, e := range l.rows[0].Evidence {
			all = append(all, cause{l, e})
		}
	}
	err := onAllProcessors(ctx, all, func(x cause) error { return c.shrink(ctx, batch, x.lock, x.Evidence) })
	if c.saveFailure == nil {
		return err
	}
	_ = concurrent.Each(all, func(x cause) error { // the answer has each error
		name := filepath.Join(batch.Dir, scenario.Word(x.lock.Name)+"-"+x.Kind)
		about := results.Incident{Kind: x.Kind, Story: x.Story, From: x.From, To: x.To}
		if file, err := c.saveFailure(filepath.Join(batch.Dir, x.Run), name, about); err != nil {
			x.Unsaved = err.Error()
		} else {
			x.File = filepath.Base(file)
		}
		return nil
	})
	return err
}

// attempt is a short run with some faults of a suspect.
type attempt struct {
	job
	faults int
	// enough is the time by which the incident would have happened.
	enough time.Duration
}

// shrink replaces the evidence by a run with the fewest faults that it finds.
func (c *Call) shrink(ctx context.Context, batch runner.Batch, l *lock, e *tally.Evidence) error {
	const mostFaults = 3
	suspects := l.suspects[e.Kind]
	for n := 0; n <= mostFaults && suspects != nil; n++ {
		attempts, err := c.attemptsWith(n, l, suspects)
		if err != nil {
			return err
		}
		if isFound, err := c.trySeeds(ctx, batch, attempts, e); isFound || err != nil || ctx.Err() != nil {
			return err
		}
	}
	return nil
}

// attemptsWith has each choice of n faults of each suspect twice: while all workers ask for the first time, and when
// they take turns.
func (c *Call) attemptsWith(n int, l *lock, suspects []suspect) (all []attempt, err error) {
	const inTurns = 300 * time.Millisecond
	for _, x := range suspects {
		for _, tries := range choices(x.Near, n) {
			chosen := slices.DeleteFunc(slices.Clone(x.round.drawn), func(s faults.Spec) bool { return !slices.Contains(tries, s.Try) })
			start := x.From
			if n > 0 {
				start = min(start, chosen[0].From.At)
			}
			for _, lead := range []time.Duration{0, inTurns} {
				a := attempt{job: job{lock: l, row: x.row}, faults: n, enough: x.To - start + lead + inTurns}
				a.round = x.round
				a.round.length = a.enough.Round(time.Millisecond)
				a.round.drawn = earlier(chosen, start.Truncate(time.Millisecond)-lead)
				if err := c.assignQuickly(&a.job, x.Kind, 1); err != nil {
					return nil, err
				}
				all = append(all, a)
			}
		}
	}
	return all, nil
}

// trySeeds gives all attempts one seed after the other, for a simulated time that grows with that of the call.
func (c *Call) trySeeds(ctx context.Context, batch runner.Batch, attempts []attempt, e *tally.Evidence) (isFound bool, err error) {
	const costOfStart = 500 * time.Millisecond
	left := min(max(c.result.Settings.For/4, time.Minute), time.Hour)
	if attempts != nil && attempts[0].faults == 0 { // most causes need a fault
		left /= 20
	}
	for batch.Seed = 1; attempts != nil; batch.Seed++ {
		for _, a := range attempts {
			if left < 0 || ctx.Err() != nil {
				return false, nil
			}
			left -= a.enough + costOfStart
			if !a.shows(batch, e.Kind) {
				continue
			}
			if isFound, err := a.save(context.WithoutCancel(ctx), batch, e); isFound || err != nil {
				return isFound, err
			}
		}
	}
	return false, nil
}

// shows runs only the start of an attempt.
func (a attempt) shows(batch runner.Batch, kind string) bool {
	short := *a.scenario
	short.Deadline = locks.Duration(a.enough)
	a.scenario = &short
	a.simulate(batch, batch.Seed)
	return a.counts.EvidenceOf(kind) != nil
}

// save runs the whole attempt. If it has the incident, it becomes the evidence.
func (a attempt) save(ctx context.Context, batch runner.Batch, e *tally.Evidence) (isFound bool, err error) {
	if a.simulate(batch, batch.Seed); a.counts.EvidenceOf(e.Kind) == nil {
		return false, nil
	}
	*e = *a.counts.EvidenceOf(e.Kind)
	e.Fewest = &a.faults
	return true, a.repeatOnDisk(ctx, batch)
}

func earlier(specs []faults.Spec, by time.Duration) []faults.Spec {
	moved := slices.Clone(specs)
	for i, s := range moved {
		moved[i].From = faults.At(s.From.At - by)
	}
	return moved
}

// choices returns each way to choose n of some numbers.
func choices(from []int, n int) (all [][]int) {
	if n == 0 {
		return [][]int{nil}
	}
	for i, first := range from {
		for _, rest := range choices(from[i+1:], n-1) {
			all = append(all, append(rest, first))
		}
	}
	return all
}
