package hammer

import (
	"cmp"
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
	start
	faults int
	// enough is the time by which the incident would have happened.
	enough time.Duration
	// runs counts its runs so far, and spent is their cost.
	runs  int64
	spent time.Duration
	// isUnlikely is set if a fault has begun long before the hold.
	isUnlikely bool
}

// start is where an attempt puts its incident. With a seed, it is made for one holder of that seed.
type start struct {
	at   time.Duration
	seed int64
}

// shrink replaces the evidence by a run with the fewest faults that it finds.
func (c *Call) shrink(ctx context.Context, batch runner.Batch, l *lock, e *tally.Evidence) error {
	suspects := l.suspects[e.Kind]
	if suspects == nil {
		return nil
	}
	budget := min(max(c.result.Settings.For, 5*time.Minute), 4*time.Hour)
	for n, share := range []time.Duration{200, 4, 12, 24} { // of the budget, for 0 to 3 faults
		starts := []start{{at: 0}, {at: 300 * time.Millisecond}} // all workers ask at once, or they take turns
		if n == 1 && l.target().HasVotes {
			bare, err := c.bareHolders(batch, l, suspects[0])
			if err != nil {
				return err
			}
			starts = append(starts, bare...)
		}
		attempts, err := c.attemptsWith(n, l, suspects, starts)
		if err != nil {
			return err
		}
		if isFound, err := trySeeds(ctx, batch, attempts, budget/share, e); isFound || err != nil || ctx.Err() != nil {
			return err
		}
	}
	return nil
}

// bareHolders finds holders that have a bare majority without any fault. Chance would rarely bring one under a fault.
func (c *Call) bareHolders(batch runner.Batch, l *lock, like suspect) (all []start, err error) {
	const seeds, length = 20, 4 * time.Second
	j := &job{lock: l, row: like.row, round: round{number: like.round.number, length: length, isRandom: true}}
	if err := c.assignQuickly(j, withoutFaults, 1); err != nil {
		return nil, err
	}
	for seed := int64(1); seed <= seeds; seed++ {
		if err := j.simulate(batch, seed); err != nil {
			return nil, err
		}
		if j.counts.BareAt != nil {
			all = append(all, start{slices.Max(j.counts.BareAt), seed})
		}
	}
	return all, nil
}

// attemptsWith has each choice of n faults of each suspect, at each start.
func (c *Call) attemptsWith(n int, l *lock, suspects []suspect, starts []start) (all []attempt, err error) {
	const margin = 100 * time.Millisecond
	for _, x := range suspects {
		for _, tries := range choices(x.Near, n) {
			chosen := slices.DeleteFunc(slices.Clone(x.round.drawn), func(s faults.Spec) bool { return !slices.Contains(tries, s.Try) })
			begin := x.From
			if n > 0 {
				begin = min(begin, chosen[0].From.At)
			}
			for _, s := range starts {
				if s.seed != 0 && begin < x.From {
					continue
				}
				a := attempt{job: job{lock: l, row: x.row, round: x.round}, start: s, faults: n, isUnlikely: begin < x.From-margin}
				a.enough = x.To - begin + s.at + margin
				a.round.length = a.enough.Round(time.Millisecond)
				a.round.drawn = earlier(chosen, (begin - s.at).Truncate(time.Millisecond))
				if err := c.assignQuickly(&a.job, x.Kind, 1); err != nil {
					return nil, err
				}
				all = append(all, a)
			}
		}
	}
	return all, nil
}

// trySeeds always runs the attempt that has cost least, until it has used up a simulated time.
func trySeeds(ctx context.Context, batch runner.Batch, attempts []attempt, left time.Duration, e *tally.Evidence) (isFound bool, err error) {
	const costOfStart, unlikely = 300 * time.Millisecond, 4
	for left > 0 && len(attempts) > 0 && ctx.Err() == nil {
		slices.SortStableFunc(attempts, func(a, b attempt) int { return cmp.Compare(a.spent, b.spent) })
		a := &attempts[0]
		cost := a.enough + costOfStart
		left -= cost
		if a.isUnlikely {
			cost *= unlikely
		}
		a.spent += cost
		a.runs++
		batch.Seed = cmp.Or(a.seed, a.runs)
		if a.seed != 0 {
			attempts = attempts[1:]
		}
		if isShown, err := a.shows(batch, e.Kind); err != nil {
			return false, err
		} else if !isShown {
			continue
		}
		if isFound, err := a.save(context.WithoutCancel(ctx), batch, e); isFound || err != nil {
			return isFound, err
		}
	}
	return false, nil
}

// shows runs only the start of an attempt.
func (a attempt) shows(batch runner.Batch, kind string) (bool, error) {
	short := *a.scenario
	short.Deadline = locks.Duration(a.enough)
	a.scenario = &short
	err := a.simulate(batch, batch.Seed)
	return err == nil && a.counts.EvidenceOf(kind) != nil, err
}

// save runs the whole attempt. If it has the incident, it becomes the evidence.
func (a attempt) save(ctx context.Context, batch runner.Batch, e *tally.Evidence) (isFound bool, err error) {
	if err := a.simulate(batch, batch.Seed); err != nil || a.counts.EvidenceOf(e.Kind) == nil {
		return false, err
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
