package versus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"lockchaos/internal/commands/versus/answer"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/load"
)

// Batch returns the runs of the plan. The caller adds their world and their directory.
func (c *Comparison) Batch() runner.Batch {
	batch, _ := c.hammer.Batch()
	batch.Suite, batch.Seed = export.Suite, experiment.DefaultSeed
	return batch
}

// Run measures all parts of the table, one after the other, so that they do not disturb each other. If progress is a
// terminal, columns is its width. After an error, done says whether the table has results anyway, and its pages are saved.
func (c *Comparison) Run(ctx context.Context, batch runner.Batch, progress io.Writer, columns int) (done bool, err error) {
	c.Dir, c.file.Machine = batch.Dir, batch.Machine
	gate := load.NewGate()
	gate.Helped = c.file.World == scenario.Remote
	measure := func(turns int) (err error) {
		if batch.IsSimulated() {
			return nil
		}
		fmt.Fprintln(progress, "Measuring the cost of each lock.")
		for i := 0; i < turns && err == nil; i++ {
			err = c.measureCosts(ctx, batch.World, func(f func()) bool { return gate.Undisturbed(ctx, f) })
		}
		return err
	}
	if err := measure(1); err != nil {
		return false, err
	}
	r, err := c.hammer.Run(ctx, batch, progress, columns)
	if r == nil || errors.Is(err, runner.ErrCommand) {
		return false, err
	}
	if err == nil {
		err = measure(turns) // one of them is spare, for a busy machine
	}
	c.Runs, c.file.WhyNoOutages = r.Searched, r.WhyUnscripted
	c.file.Fill(r.Counts())
	answer.Conclude(c.file)
	return true, errors.Join(err, c.save())
}

// endings has the ending of the saved page for each format.
var endings = map[string]string{"terminal": ".txt", "html": ".html", "markdown": ".md", "json": ".json"}

func (c *Comparison) save() (err error) {
	for format, ending := range endings {
		var page bytes.Buffer
		err = errors.Join(err, c.Write(&page, format, 0), results.SaveBytes(c.Dir, export.Suite+ending, page.Bytes()))
	}
	return err
}
