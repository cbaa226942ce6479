// Package confirm runs the ways that package search has chosen, and lets tally count their verdicts. First comes the
// lock alone, then the guards and remedies where it failed, and then the repeats.
package confirm

import (
	"context"
	"iter"
	"time"

	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// Rounds knows the runs of a search, and their tries so far.
type Rounds struct {
	plan  *search.Plan
	cells []*cell
}

// New takes a plan whose simulation has ended.
func New(p *search.Plan) *Rounds {
	t := &Rounds{plan: p}
	t.cells = lists.Map(p.Cells, func(planned *search.Cell) *cell { return newCell(planned, p.Guards) })
	if p.World != scenario.Simulation {
		t.shareWeakGuard()
	}
	t.count(nil)
	return t
}

// shareWeakGuard lets the paused holder answer for a weak guard. One run with wrong data decides its line of the table.
func (t *Rounds) shareWeakGuard() {
	for _, witness := range t.cells {
		for _, c := range t.cells {
			if witness.Fault == catalogue.Pause && c != witness && c.Lock == witness.Lock {
				c.witness = witness
			}
		}
	}
}

// Run plays all rounds, and returns each try. Before each round, it tells begin the number of its runs, and their
// expected time.
func (t *Rounds) Run(ctx context.Context, batch runner.Batch, begin func(runs int, length time.Duration)) ([]*results.Assessment, error) {
	throttle := batch.Throttle
	done, err := batch.RunRounds(ctx, func(done []*results.Assessment) runner.Round {
		runs, repeats := t.next(done)
		if repeats {
			throttle = throttle.Stricter()
		}
		round := runner.Round{Keys: ask(runs), Jobs: batch.Jobs, Throttle: throttle}
		if len(runs) > 0 {
			begin(len(runs), length(runs, batch))
		}
		return round
	})
	t.count(done)
	return done, err
}

// Length estimates the time of the first round.
func Length(p *search.Plan, batch runner.Batch) time.Duration {
	runs := lists.Map(p.Cells, func(c *search.Cell) *run { return &run{attempt: c.Attempts[0]} })
	return length(runs, batch)
}

func length(runs []*run, batch runner.Batch) time.Duration {
	const ofSimulatedRun = 30 * time.Millisecond
	if batch.IsSimulated() {
		return time.Duration(len(runs)) * ofSimulatedRun
	}
	var sum, longest time.Duration
	for _, r := range runs {
		sum, longest = sum+r.takes(), max(longest, r.takes())
	}
	return max(longest, sum/time.Duration(batch.Jobs)+longest/2)
}

// cellsToRun returns the cells, and after each failed one the proof of its remedy.
func (t *Rounds) cellsToRun() iter.Seq[*cell] {
	return func(yield func(*cell) bool) {
		for _, c := range t.cells {
			if !yield(c) || c.proof != nil && c.Failed() && !yield(c.proof) {
				return
			}
		}
	}
}

// count counts the cases from the tries so far.
func (t *Rounds) count(done []*results.Assessment) {
	for c := range t.cellsToRun() {
		for _, r := range c.runs {
			c.read(r, lists.Where(done, func(a *results.Assessment) bool { return a.First() == r.key() }))
		}
	}
	for c := range t.cellsToRun() {
		c.count()
	}
	for _, c := range t.cells {
		c.countProof()
	}
	for _, l := range t.plan.Locks {
		if proved := l.Remedies(); proved != nil {
			l.Mended = l.TextWith(remedy.Settings(proved)...)
		}
	}
}

// read gives a run the verdicts of all its tries.
func (c *cell) read(r *run, tries []*results.Assessment) {
	for i, a := range tries {
		if i == len(r.tries) {
			r.tries = append(r.tries, r.judged(a))
		}
		x := r.tries[i]
		if x.Doubt == "" && a.Doubted() { // the trust is known only at the end
			x.Doubt = a.Trust.Doubts[0]
		}
		c.Lock.Fenced = c.Lock.Fenced || x.HasTokens && c.Lock.External()
		if c.Lock.Caveats == nil && a.Error == "" {
			c.Lock.Caveats = a.Verdict.Caveats
		}
	}
}

// next returns the runs that the cells need after the tries so far. They come by rows, so that the heavy runs of one
// lock are spread out. Repeats come only when nothing else is left.
func (t *Rounds) next(done []*results.Assessment) (runs []*run, repeats bool) {
	t.count(done)
	var first, again []*run
	for c := range t.cellsToRun() {
		for _, r := range c.runs {
			switch {
			case !c.needs(r):
			case r.asked == 0:
				first = append(first, r)
			case t.plan.World != scenario.Simulation && !c.isSpare(r) && r.again():
				again = append(again, r)
			}
		}
	}
	if len(first) == 0 {
		return again, true
	}
	return first, false
}

// ask returns the key of the next try of each run.
func ask(runs []*run) (keys []results.Key) {
	for _, r := range runs {
		k := r.key()
		if r.asked++; r.asked > 1 {
			k.Try = r.asked
		}
		keys = append(keys, k)
	}
	return keys
}
