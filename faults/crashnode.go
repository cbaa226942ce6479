package faults

import (
	"context"

	"lockchaos/internal/history"
)

var crashNode = Kind{
	Name: "crash-node", Noun: "a crashed server", About: "kills a lock server with SIGKILL and starts it again at the end",
	Effects: []string{history.EndsNode, history.LosesState},
	Nodes:   true, Heals: true, Keys: []string{"silent"},
	Changes: "process",
	holds:   restartChanges,
	make:    func(c Controls, s Spec, id string) Fault { return &crashedNode{s.Nodes, newDeath(c, s, id)} },
}

type crashedNode struct {
	nodes []string
	death *death
}

func (f *crashedNode) Start(ctx context.Context) (string, error) {
	return f.death.begin(ctx, f.nodes, f.death.c.CrashNode)
}

func (f *crashedNode) Heal(ctx context.Context) (string, error) {
	return f.death.end(ctx, f.nodes)
}
