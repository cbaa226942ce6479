package hammer

import (
	"context"
	"fmt"
	"sync/atomic"

	"lockchaos/checker/outage"
	"lockchaos/internal/engine/runner"
)

// fitJobsToLease shortens the jobs of the table if some lock cannot finish one. None of its workers would write, so no
// fault could be tested. The estimate keeps the user's jobs, and reports their overruns.
//
// Without that report, the jobs stay as they are, and the test is inconclusive. A nightly run keeps them too, because its
// exit code must show a watchdog that has stopped working.
func (p *Plan) fitJobsToLease(ctx context.Context, batch runner.Batch) error {
	s := &p.settings
	if p.year == nil || p.year.isInSuite || !outage.MayOverrun(s.LeastWork, s.TTL) {
		return nil
	}
	for _, l := range p.locks {
		if !l.isBeside && p.yearLockOf(l, l.Text).Unmeasured != "" {
			return nil
		}
	}
	var overruns atomic.Bool
	err := onAllProcessors(ctx, batch.Jobs, p.locks, func(l *lock) error {
		run, err := p.tryOut(ctx, batch, l, 1, s.LeastWork)
		if err != nil {
			return fmt.Errorf("%s: %w", l.Label(), err)
		}
		if len(run.Grants) > 0 && len(run.Locks[0].Resource.Writes) == 0 {
			overruns.Store(true)
		}
		return nil
	})
	if overruns.Load() {
		shortenWork(s, float64(s.TTL)/3/float64(s.MostWork))
		s.HadOverruns = true
	}
	return err
}
