package faults

import (
	"context"

	"lockchaos/internal/history"
)

var crashNode = Kind{
	Name: "crash-node", Noun: "a crashed server", About: "kills a lock server with SIGKILL and starts it again at the end",
	Effects: []string{history.EndsNode, history.LosesState},
	Nodes:   true, Heals: true,
	Changes: "process",
	holds:   restartChanges,
	make:    func(c Controls, s Spec, _ string) Fault { return &crashedNode{c, s.Nodes} },
}

type crashedNode struct {
	c     Controls
	nodes []string
}

func (f *crashedNode) Start(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.CrashNode(ctx, n) })
}

func (f *crashedNode) Heal(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.StartNode(ctx, n) })
}
