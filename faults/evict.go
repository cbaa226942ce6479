package faults

import (
	"context"

	"lockchaos/internal/history"
)

var evict = Kind{
	Name: "evict", Noun: "an eviction", About: "fills the memory of a lock server until its keys are evicted, least recently used first",
	Effects: []string{history.LosesState},
	Nodes:   true, Data: true, Heals: true,
	Changes: "keys and memory settings",
	holds:   []property{memory}, needs: queryNeeds, endQueries: true,
	make: func(c Controls, s Spec, _ string) Fault { return &evicted{c, s.Nodes} },
}

type evicted struct {
	c     Controls
	nodes []string
}

func (f *evicted) Start(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.EvictKeys(ctx, n) })
}

func (f *evicted) Heal(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.FreeMemory(ctx, n) })
}
