package faults

import (
	"context"

	"lockchaos/history"
)

var pauseHost = Kind{
	Name: "pause-host", Noun: "a paused host", About: "stops a lock client with SIGSTOP; the client does not notice",
	Effects: []string{history.StopsHost},
	Hosts:   true, Heals: true,
	holds: []property{process},
	make:  func(c Controls, s Spec, _ string) Fault { return &pausedHost{c, s.Hosts, s.owner} },
}

type pausedHost struct {
	c           Controls
	hosts       []string
	effectOwner *effectOwner
}

func (f *pausedHost) Start(ctx context.Context) (string, error) {
	return each(f.hosts, func(h string) (string, error) { return f.c.PauseHost(ctx, h) })
}

func (f *pausedHost) Heal(ctx context.Context) (string, error) {
	return each(f.hosts, func(h string) (string, error) {
		proof, err := f.c.ResumeHost(ctx, h)
		if by := f.effectOwner.otherFault(hostKilled, h); err != nil && by != noFault { // the pause has ended, because another fault has killed the process
			return "it was killed meanwhile by " + by, nil
		}
		return proof, err
	})
}
