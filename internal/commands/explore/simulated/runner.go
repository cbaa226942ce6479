package simulated

import (
	"context"
	"errors"
	"fmt"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/standstill"
)

// Runner is an search.Runner in this process, for one schedule at a time.
type Runner struct {
	Subject stepping.Subject
	// Bubble runs a function in virtual time.
	Bubble func(func())
}

// Run runs a schedule with new hosts and nodes.
func (r Runner) Run(_ context.Context, job search.Job) (*search.Outcome, error) {
	var result *stepping.Result
	err := errors.New("the simulation did not finish")
	run := func() {
		s := newStage(r.Subject)
		defer s.Close()
		result, err = stepping.NewLane(r.Subject, s).Run(context.Background(), job.Job)
	}
	if still := standstill.Catch(func() { r.Bubble(run) }); still != nil {
		return nil, still
	}
	if err != nil {
		return nil, err
	}
	return search.Judge(job, result)
}

// TwoHolders searches for the fewest deviations after which the servers have promised a built-in lock to
// two hosts at once. No holder overruns its lease. One deviation hits at most maxNodes nodes. The first of
// Report.Faults is the answer.
func TwoHolders(ctx context.Context, bubble func(func()), lock string, options map[string]any, maxNodes, depth int) (*search.Report, error) {
	subject, err := search.NewSubject(lock, stepping.Subject{World: scenario.Simulation, Options: options})
	if err != nil {
		return nil, fmt.Errorf("search for two holders: %w", err)
	}
	return search.Search{
		Subject: subject, Runner: Runner{subject, bubble}, Depth: depth, Goal: checker.DoubleGrant, First: true,
		Allow: func(d stepping.Deviation) bool { return d.Kind != stepping.Overrun && d.Nodes.Len() <= maxNodes },
	}.Run(ctx)
}
