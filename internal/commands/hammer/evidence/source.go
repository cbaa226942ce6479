// Package evidence keeps the parts of a history that a verdict names: timelines, plots, and the proofs of faults. They are
// saved with the result, so a page reads no history. The package decides nothing.
package evidence

import (
	"sync"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/timeline"
)

// Source is a judged run.
type Source struct {
	r         *facts.Run
	v         *checker.Verdict
	lock      *facts.Lock
	timelines func() *timeline.Source
}

// Of returns the source of evidence for a judged run. The run must not be a test case of explore.
func Of(r *facts.Run, v *checker.Verdict) *Source {
	return &Source{r: r, v: v, lock: r.FirstLock(), timelines: sync.OnceValue(func() *timeline.Source { return timeline.New(r) })}
}
