package main

import (
	"context"

	"lockchaos/internal/cli/serve/play"
	"lockchaos/internal/engine/results"
)

// simulator runs tasks in this process. The function runs its argument in a bubble of virtual time.
type simulator func(func())

func (bubble simulator) Run(_ context.Context, t play.Task) (*play.Answer, error) {
	a := play.Simulate(t, bubble)
	return &a, nil
}

func player(bubble func(func())) play.Player {
	return play.Player{Simulator: simulator(bubble), Machine: results.ThisMachine("simulated")}
}
