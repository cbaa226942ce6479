package app

import (
	"context"

	"lockchaos/internal/commands/app/verdict"
)

// This file stages the crossed order: both copies stop before the same write, the first one writes, and then
// the second. A fence that checks only writes accepts both, because their tokens rise.

// armCrossing lets the second copy stop at the step at which the first one waits. The channel is closed
// when it does.
func (r *round) armCrossing(at verdict.Step) chan struct{} {
	r.commands[1].trap = r.commands[0].trap
	r.mu.Lock()
	defer r.mu.Unlock()
	at.Number *= 2 // the gate counts the steps of both copies
	r.gate.crossing.target = &at
	return r.gate.crossing.reached
}

// disarmCrossing reports whether the second copy has come to its stop. It will not stop later.
func (r *round) disarmCrossing() (reached bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	reached = r.gate.crossing.target == nil
	r.gate.crossing.target = nil
	return reached
}

// cross holds the second copy while the first one runs as far as it comes. The second copy keeps its lease.
func (r *round) cross(ctx context.Context, at *verdict.Step, first, second *child) {
	defer r.gate.crossing.open()
	_, _ = r.holdStill(ctx, at, &r.gate.crossing, r.worker(1, second), func() (*child, error) { // only this function could fail
		r.First = r.follow(ctx, first, *at, nil)
		r.readBetween(ctx)
		return nil, nil
	})
}
