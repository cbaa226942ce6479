package main

import (
	"context"
	"errors"
	"slices"

	"lockchaos/cluster/local"
	"lockchaos/cluster/remote"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// prepareLocal prepares a batch for real servers on this machine. It returns a message that lists the
// scenarios that were left out, and a function to call after the batch.
func (f runFlags) prepareLocal(ctx context.Context, machine *local.Machine, batch *runner.Batch, args []string) (without string, end func() error, err error) {
	version, err := machine.Version(ctx)
	if err != nil {
		return "", nil, harness(err)
	}
	batch.World, batch.Machine = runner.WorldOf(machine.Up), results.ThisMachine(version)
	batch.Machine.Clock = machine.Clocks()
	if without, err = withPostgres(ctx, machine, batch, args); err != nil {
		return "", nil, harness(err)
	}
	libraries, err := withLibraries(batch, args)
	if err != nil {
		return "", nil, harness(err)
	}
	return without + libraries, func() error { return nil }, nil
}

// prepareRemote prepares a batch for servers on other machines, with or without agents.
func (f runFlags) prepareRemote(ctx context.Context, machine *local.Machine, batch *runner.Batch, args []string) (without string, end func() error, err error) {
	fleet, err := f.remote.open(ctx, machine)
	if err != nil {
		return "", nil, err
	}
	batch.World, batch.WorldFlags = remoteWorld{fleet}, f.remote.words()
	batch.Machine = results.ThisMachine(fleet.Summary(func(h remote.Health) string { return h.Redis }))
	batch.Machine.Clock = fleet.Summary(func(h remote.Health) string { return h.Clocks })
	if slices.ContainsFunc(batch.Scenarios, func(s *scenario.Scenario) bool { return s.Resource == scenario.ResourcePostgres }) {
		batch.Machine.Postgres = fleet.Summary(func(h remote.Health) string { return h.Postgres })
		if err := fleet.PreparePostgres(ctx); err != nil {
			return "", nil, harness(errors.Join(err, fleet.Close()))
		}
	}
	if without, err = withFleet(fleet, batch, args); err != nil {
		return "", nil, usage(errors.Join(err, fleet.Close()))
	}
	for _, w := range fleet.Warnings() {
		without += "\nNote: " + w + "\n"
	}
	return without, fleet.Close, nil
}
