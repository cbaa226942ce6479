package explore

import (
	"context"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/servers"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// site is a Place in use. It has one runner at a time.
type site struct {
	Place
	about      results.Machine
	ownMachine bool
	pool       *servers.Pool // the runner, on real servers
	endRunner  func()
}

// open prepares the world of a subject. The caller must close the site.
func (p Place) open(ctx context.Context, s stepping.Subject) (*site, error) {
	if p.CheckHost != nil {
		if err := p.CheckHost(s.Command); err != nil {
			return nil, &process.SettingError{Err: err}
		}
	}
	here := &site{Place: p, about: results.ThisMachine("simulated"), endRunner: func() {}}
	if s.World == scenario.Simulation {
		return here, nil
	}
	if p.Machine == nil {
		machine, err := local.Open(ctx)
		if err != nil {
			return nil, err
		}
		here.Machine, here.ownMachine = machine, true
	}
	versionOf := here.Machine.Version
	if s.Server == stepping.Postgres {
		versionOf = here.Machine.PostgresVersion
	}
	version, err := versionOf(ctx)
	if err != nil {
		here.close()
		return nil, err
	}
	here.about = results.ThisMachine(version)
	return here, nil
}

// equip ends the last runner, and gives a plan a new one. lanes is Options.Jobs.
func (s *site) equip(ctx context.Context, plan *search.Search, lanes int) error {
	s.endRunner()
	switch {
	case plan.Scout != nil:
		short, long := servers.NewPool(ctx, s.Machine, plan.Scout.Subject, lanes), servers.NewPool(ctx, s.Machine, plan.Subject, lanes)
		plan.Scout.Runner, plan.Runner = short, long
		s.pool = long
		s.endRunner = func() {
			short.Close()
			long.Close()
		}
	case plan.Subject.World != scenario.Simulation:
		s.pool = servers.NewPool(ctx, s.Machine, plan.Subject, lanes)
		plan.Runner, s.endRunner = s.pool, s.pool.Close
	case s.Bubble != nil:
		plan.Runner = simulated.Runner{Subject: plan.Subject, Bubble: s.Bubble}
	default:
		workers, err := simulated.StartWorkers(ctx, plan.Subject, plan.Jobs, s.Worker...)
		if err != nil {
			return err
		}
		plan.Runner, s.endRunner = workers, workers.Close
	}
	return nil
}

func (s *site) close() {
	s.endRunner()
	if s.ownMachine {
		_ = s.Machine.Close() // the result does not depend on it
	}
}
