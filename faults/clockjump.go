package faults

import (
	"context"
	"fmt"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
)

var clockJump = Kind{
	Name: "clock-jump", Noun: "a clock jump", About: "sets the wall clock of a lock server or a client forward, or back if by is negative",
	Effects: []string{history.ShiftsClock},
	Nodes:   true, Clock: true, Data: true, Keys: []string{"by"},
	check: checkJump, draw: drawJump,
	needs: append([]property{clockTime}, queryNeeds...),
	make:  func(c Controls, s Spec, _ string) Fault { return &jumpedClock{c, s.Nodes, s.Hosts, s.By.D()} },
}

// Limits of a clock jump. A smaller jump cannot be measured, because a query of the clock takes
// about as long. A larger jump is not realistic.
const (
	minJump = locks.Duration(5 * time.Millisecond)
	maxJump = locks.Duration(24 * time.Hour)
)

func checkJump(s Spec) error {
	switch by := max(s.By, -s.By); {
	case s.By == 0:
		return &KeyError{"", "clock-jump needs the key by, such as 2s or -500ms"}
	case by < minJump || by > maxJump:
		return &KeyError{"by", fmt.Sprintf("%s, expected %s to %s, forward or back", s.By, minJump, maxJump)}
	}
	return nil
}

func drawJump(d *drawer, s *Spec) {
	s.By = max(minJump, locks.Duration(d.randomTime(200*time.Millisecond)))
	if d.rng.IntN(2) == 0 {
		s.By = -s.By
	}
}

type jumpedClock struct {
	c            Controls
	nodes, hosts []string
	by           time.Duration
}

func (f *jumpedClock) Start(ctx context.Context) (string, error) {
	if len(f.hosts) > 0 {
		return each(f.hosts, func(h string) (string, error) { return jumpHostClock(ctx, f.c, h, f.by) })
	}
	return each(f.nodes, func(n string) (string, error) { return f.c.JumpClock(ctx, n, f.by) })
}
