package faults

import (
	"cmp"
	"context"

	"lockchaos/internal/history"
)

var pauseHost = Kind{
	Name: "pause-host", Noun: "a paused worker", About: "stops a worker with SIGSTOP; the worker does not notice",
	Effects: []string{history.StopsHost},
	Hosts:   true, Heals: true, Keys: []string{"suspend", "await_write"},
	holds: []property{process},
	make:  func(c Controls, s Spec, _ string) Fault { return &pausedHost{c, s.Hosts, s.Suspend, s.owner} },
}

type pausedHost struct {
	c           Controls
	hosts       []string
	suspend     bool
	effectOwner *effectOwner
}

func (f *pausedHost) Start(ctx context.Context) (string, error) {
	return each(f.hosts, func(h string) (string, error) {
		proof, err := f.c.PauseHost(ctx, h)
		if err != nil || !f.suspend {
			return proof, err
		}
		stopped, err := setHostClockRate(ctx, f.c, h, 0)
		return proof + ", and " + stopped, err
	})
}

func (f *pausedHost) Heal(ctx context.Context) (string, error) {
	return each(f.hosts, func(h string) (string, error) {
		var errClock error
		if f.suspend {
			_, errClock = setHostClockRate(ctx, f.c, h, 1)
		}
		proof, err := f.c.ResumeHost(ctx, h)
		return f.effectOwner.unlessKilled(h, proof, cmp.Or(err, errClock))
	})
}
