package faults

import (
	"context"

	"lockchaos/internal/history"
)

var pauseNode = Kind{
	Name: "pause-node", Noun: "a hung server", About: "stops a lock server with SIGSTOP: connections stay open, nobody answers",
	Effects: []string{history.StopsNode},
	Nodes:   true, Heals: true,
	Changes: "process",
	holds:   stopChanges,
	make:    func(c Controls, s Spec, _ string) Fault { return &pausedNode{c, s.Nodes} },
}

type pausedNode struct {
	c     Controls
	nodes []string
}

func (f *pausedNode) Start(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.PauseNode(ctx, n) })
}

func (f *pausedNode) Heal(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.ResumeNode(ctx, n) })
}
