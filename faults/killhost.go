package faults

import (
	"context"

	"lockchaos/internal/history"
)

var killHost = Kind{
	Name: "kill-host", Noun: "a killed worker", About: "ends a worker with SIGKILL", Hosts: true,
	Effects: []string{history.EndsHost},
	Keys:    []string{"replace"},
	make:    func(c Controls, s Spec, _ string) Fault { return &killedHost{c, s.Hosts, s.owner} },
}

type killedHost struct {
	c           Controls
	hosts       []string
	effectOwner *effectOwner
}

func (f *killedHost) Start(ctx context.Context) (string, error) {
	f.effectOwner.add(hostKilled, 0, f.hosts...)
	return each(f.hosts, func(h string) (string, error) { return f.c.KillHost(ctx, h) })
}
