package result

import (
	"time"

	"lockchaos/internal/engine/runner"
)

// This file has what a lock costs: its outages, and its speed.

// Traffic is the availability of a lock under one fault. Its times count from the start of the fault.
type Traffic struct {
	// Outage is the time in which a new job would be late, as the mean of the hosts.
	Outage time.Duration `json:"outage"`
	// Whole is set if a host was still late at the end of the fault.
	Whole bool `json:"whole,omitempty"`
	// WorkersDown and Slower say how the work went on beside a lasting fault. Only earlier releases set them.
	WorkersDown int     `json:"workers_down,omitempty"`
	Slower      float64 `json:"slower,omitempty"`
	// After is the part of the outage that came after the end of a lasting fault.
	After time.Duration `json:"after,omitempty"`
	// During is the outage that began before the repair, if Outage began after it.
	During   time.Duration   `json:"during,omitempty"`
	FaultEnd time.Duration   `json:"fault_end"`
	End      time.Duration   `json:"end"`
	Grants   []time.Duration `json:"grants"`
	// Stretch is the factor by which a busy machine made all times longer. Only earlier releases set it.
	Stretch int    `json:"stretch,omitempty"`
	Page    string `json:"page"`
}

// OnlyAfter reports whether the longest outage began with the repair. A request that the fault had held back can
// then take the lock for a host that has given up. Chance decides whether the lock is free at that instant.
func (x *Traffic) OnlyAfter(s Settings) bool {
	return x.After > 0 && x.Outage-x.After < s.LeastOutage()
}

// OutageState is the kind of an outage. From NoOutage on, a higher one is worse.
type OutageState int

// The states.
const (
	Unmeasured OutageState = iota
	Disturbed
	NoOutage
	Limited
	PartlyDown // only from earlier releases, as is Slow
	Slow
	TillFixed
)

// Outage is the outage that a fault causes each time.
type Outage struct {
	State OutageState
	// Length is set for Limited. AfterRepair is a further time that began with the repair.
	Length, AfterRepair time.Duration
}

// Outage judges the run of a cell under traffic.
func (c *Cell) Outage(s Settings) (o Outage) {
	x := c.Traffic
	switch {
	case c.Busy || x != nil && x.Stretch > 1:
		return Outage{State: Disturbed}
	case x == nil:
		return Outage{}
	}
	length := x.Outage
	if x.OnlyAfter(s) {
		length = x.During
	}
	if (x.Whole || x.OnlyAfter(s)) && x.After >= s.LeastOutage() {
		o.AfterRepair = x.After
	}
	switch {
	case x.Whole:
		o.State = TillFixed
	case x.Slower > 0:
		o.State = Slow
	case x.WorkersDown > 0:
		o.State = PartlyDown
	case length < s.LeastOutage():
		o.State = NoOutage
	default:
		o.State, o.Length = Limited, length
	}
	return o
}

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

// Measured returns the turns of a cost. Earlier releases measured once, and have only the loops.
func (c Cost) Measured(withToken bool) [][]runner.Loop {
	all, only := c.Turns, c.Loops
	if withToken {
		all, only = c.TokenTurns, c.TokenLoops
	}
	if only == nil {
		return nil
	}
	if all == nil {
		return [][]runner.Loop{only}
	}
	return all
}
