package hammer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/input"
)

// This file splits the rounds of random faults into shards, and merges their results.

// Split limits a call to one shard of its rounds. Its errors are the user's.
func (c *Call) Split(shard results.Shard) error {
	if !c.isRandom() {
		return input.BadValue("shard", "%s: it needs --faults %s. To spread staged faults, list several hammers in a suite", shard, plan.Random.Name)
	}
	if rounds := c.result.Settings.Rounds; shard.Of > rounds {
		return input.BadValue("shard", "%s: more shards than rounds. Use at most %d, or a longer --for", shard, rounds)
	}
	c.result.Shard = &shard
	c.result.Command += shardFlag + shard.String()
	return nil
}

const shardFlag = " --shard "

// beginShard skips the rounds of earlier shards, and saves the plan by which a merge recognises the shards of one call.
func (c *Call) beginShard(dir string) error {
	r := c.result
	if r.Shard == nil {
		return nil
	}
	before, _ := r.Share()
	c.played += before
	p := results.Plan{Shard: *r.Shard, Started: r.Started, World: r.World, Seed: r.Settings.Seed, Settings: r.Terms(), Machine: r.Machine}
	return p.Save(dir)
}

// Merge adds up the shards in batch.Dir, and then ends as Run does. batch must be of the simulation, in which it
// shrinks each simulated bug. saveFailure is as in Options. The call is nil if no shard has counts.
func Merge(ctx context.Context, batch runner.Batch, shards []results.FoundShard, about *results.Merged, saveFailure saveFailure) (*Call, error) {
	c := &Call{Dir: batch.Dir, saveFailure: saveFailure}
	for _, shard := range shards {
		if err := c.addShard(shard); err != nil {
			return nil, err
		}
	}
	if c.result == nil {
		return nil, nil
	}
	c.result.Merged = about
	batch.Machine, batch.Jobs = c.result.Machine, 1
	err := withInterrupt(ctx, c.saveCauses(ctx, batch))
	why := err
	if words := about.Words(); words != "" {
		why = errors.Join(errors.New(words), err)
	}
	_, unsaved := c.finish(c.Dir, why)
	return c, errors.Join(err, unsaved)
}

// addShard adds the counts of the next shard, and copies the runs to which the sum then refers.
func (c *Call) addShard(shard results.FoundShard) error {
	part := new(tally.Result)
	if err := results.Load(shard.Dir, File, part); errors.Is(err, fs.ErrNotExist) { // it has ended within its first round
		return nil
	} else if err != nil {
		return err
	}
	if !part.IsShard(shard.Shard) || !slices.Equal(part.Terms(), shard.Settings) {
		return &results.FileError{Path: filepath.Join(shard.Dir, File), Err: fmt.Errorf("it is damaged, or does not belong to %s", results.ShardFile)}
	}
	if c.result == nil {
		c.result = part.WithoutCounts()
		c.result.Command = strings.TrimSuffix(part.Command, shardFlag+shard.Shard.String())
	}
	for _, run := range c.result.AddShard(part) {
		if err := shard.CopyRun(run, c.Dir); err != nil {
			return err
		}
	}
	return nil
}
