package export

import (
	"time"

	"lockchaos/internal/engine/runner"
)

// Contenders is the number of clients in the busy loops.
const Contenders = 8

// Loops returns the loops that measure a cost.
func Loops() []runner.Loop {
	return []runner.Loop{{Hosts: 1}, {Hosts: Contenders}, {Hosts: 1, Latency: time.Millisecond}, {Hosts: Contenders, Latency: time.Millisecond}}
}

// Cost is the speed of a lock library without faults.
type Cost struct {
	// Loops has one entry for each of the function Loops: the turn with the median rate.
	Loops []runner.Loop `json:"loops,omitempty"`
	// TokenLoops are the loops again, for a lock whose fencing token costs extra requests. WithToken is the first.
	TokenLoops []runner.Loop `json:"loops_with_token,omitempty"`
	WithToken  *runner.Loop  `json:"with_token,omitempty"`
	// Turns and TokenTurns have the loops of each turn that the machine did not disturb.
	Turns      [][]runner.Loop `json:"turns,omitempty"`
	TokenTurns [][]runner.Loop `json:"turns_with_token,omitempty"`
	// Busy is set if the loops are absent because the machine disturbed too many turns.
	Busy  bool   `json:"too_busy,omitempty"`
	Error string `json:"error,omitempty"`
}

// Measured returns the turns, or nil if they are too few for a figure.
func (c Cost) Measured(withToken bool) [][]runner.Loop {
	switch {
	case withToken && c.TokenLoops != nil:
		return c.TokenTurns
	case !withToken && c.Loops != nil:
		return c.Turns
	}
	return nil
}
