package explore

import (
	"cmp"
	"context"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
)

// Sought is the result of a search for the finding of a saved run.
type Sought struct {
	// Replayed has a Bug if a schedule shows the finding, and a Doubt if the search did not finish.
	Replayed
	// Ran counts the schedules with a verdict.
	Ran int
}

// Seek searches o.Lock for the finding of a saved run, with one deviation in each schedule, and with the servers and
// the settings of that run. It uses the same options as Replay.
func Seek(ctx context.Context, run *results.Saved, o Options) (*Sought, error) {
	subject, _, err := scheduleOn(run, o.Lock)
	if err != nil {
		return nil, err
	}
	return o.seek(ctx, subject, savedBugOf(run.Manifest.Search))
}

// SeekFinding is like Seek for a finding that no search has saved. The options describe the servers and the settings.
func SeekFinding(ctx context.Context, finding string, o Options) (*Sought, error) {
	plan, err := o.plan()
	if err != nil {
		return nil, err
	}
	return o.seek(ctx, plan.Subject, savedBug{finding: finding})
}

func (o Options) seek(ctx context.Context, subject stepping.Subject, saved savedBug) (*Sought, error) {
	site, err := o.open(ctx, subject)
	if err != nil {
		return nil, err
	}
	defer site.close()
	plan, noClock, err := o.planAnew(ctx, site, subject)
	if err != nil {
		return nil, err
	}
	o.TTL = subject.TTL
	if _, err := o.understand(ctx, site, &plan); err != nil {
		return nil, err
	}
	plan.Progress = o.follow(false)
	found, err := plan.Seek(ctx, saved.finding)
	if err != nil {
		return nil, err
	}
	s := &Sought{Replayed: Replayed{RealTime: noClock}}
	return s, s.add(found, saved)
}

func (s *Sought) add(found *search.Report, saved savedBug) error {
	s.Ran = found.Sum().Ran
	if faults := found.Faults(); len(faults) > 0 {
		return s.showCase(faults[0], saved)
	}
	if found.ExitCode() != results.ExitExpected {
		s.Doubt = cmp.Or(found.Doubt, found.Missing, "some test cases did not run, or the lock did not repeat its steps")
	}
	return nil
}
