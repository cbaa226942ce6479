package simulated

import (
	"context"
	"errors"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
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
