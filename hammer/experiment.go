package hammer

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"lockchaos/internal/concurrent"
	"lockchaos/runner"
)

// Run is the whole experiment. It works in batch.Dir, and batch comes from Batch. If progress is a terminal, columns
// is its width, and otherwise 0.
//
// The end of ctx ends the workers, and their round still counts. After an error, done says whether there is an answer.
func (c *Call) Run(ctx context.Context, batch runner.Batch, progress io.Writer, columns int) (done bool, err error) {
	if err := c.prepare(ctx, batch); err != nil {
		return false, err
	}
	meter := startMeter(c.result, progress, columns)
	defer meter.stop()

	// The seed deals the faults of each round: see internal/plan.
	for r := range c.rounds {
		if c.isOver(r, time.Since(meter.began)) {
			break
		}
		if err = cmp.Or(context.Cause(ctx), c.play(ctx, batch, r, meter)); err != nil {
			break
		}
	}

	// If the workers of a library stayed away after a failover, a further run tries the setting against that.
	if err == nil {
		err = c.mend(ctx, batch)
	}

	// internal/answer words the sums as a table and a page.
	done, unsaved := c.finish(batch.Dir, cmp.Or(context.Cause(ctx), err))
	return done, cmp.Or(err, unsaved)
}

// play gives the same faults to each lock, with each guard, on new servers.
func (c *Call) play(ctx context.Context, batch runner.Batch, r round, meter *meter) error {
	jobs, err := c.jobsOf(r)
	if err != nil || ctx.Err() != nil || jobs == nil {
		return err
	}
	meter.follow(batch.Dir, jobs)

	// Workers take the lock, read, work and write, while the faults strike. The runner records each step and each
	// change at the servers. Porcupine and the checker then judge that history.
	broken := runAndJudge(ctx, batch, jobs)

	// internal/tally counts which faults gave the lock to two workers, and which writes were wrong.
	uncounted := concurrent.Each(jobs, (*job).count)

	// Only the runs with the first incident of a kind stay on disk.
	if err := errors.Join(broken, uncounted, c.keepEvidence(batch.Dir, jobs, meter)); err != nil {
		return err
	}
	return c.saveCounts(batch.Dir)
}
