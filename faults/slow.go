package faults

import (
	"context"
	"fmt"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
)

var slow = Kind{
	Name: "slow", Noun: "a slow server", About: "makes a lock server answer slowly, one command after the other",
	Effects: []string{history.SlowsNode},
	Nodes:   true, Data: true, Heals: true, Keys: []string{"latency"}, check: checkSlow, draw: drawSlow,
	Changes: "speed",
	holds:   []property{speed}, needs: []property{down},
	make: func(c Controls, s Spec, _ string) Fault { return &slowed{c, s.Nodes, s.Latency.D(), s.owner} },
}

// Limits of the latency. The proof of a higher latency would take too long. A lower latency could
// also come from a busy machine.
const (
	maxSlow = locks.Duration(time.Second)
	minSlow = locks.Duration(5 * time.Millisecond)
)

func checkSlow(s Spec) error {
	switch {
	case s.Latency == 0:
		return &KeyError{"", "slow needs a latency"}
	case s.Latency < minSlow || s.Latency > maxSlow:
		return &KeyError{"latency", fmt.Sprintf("%s, expected %s to %s", s.Latency, minSlow, maxSlow)}
	}
	return nil
}

func drawSlow(d *drawer, s *Spec) {
	s.Latency = min(max(locks.Duration(d.randomTime(20*time.Millisecond)), minSlow), maxSlow/10)
	for _, n := range s.Nodes {
		d.busy[n] += 20 * s.Latency.D() // proving this fault takes time
	}
}

type slowed struct {
	c           Controls
	nodes       []string
	latency     time.Duration
	effectOwner *effectOwner
}

func (f *slowed) Start(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) { return f.c.SlowNode(ctx, n, f.latency) })
}

func (f *slowed) Heal(ctx context.Context) (string, error) {
	return each(f.nodes, func(n string) (string, error) {
		return f.effectOwner.healNode(n, func() (string, error) { return f.c.RestoreSpeed(ctx, n) })
	})
}
