// Package timeline holds the data for drawing a chain of steps, or a run without one.
package timeline

import (
	"time"

	"lockchaos/checker/chain"
	"lockchaos/internal/history"
)

// Timeline holds the data for drawing a part of a run. Drawing code need not compute anything from the history.
// Its size is limited, so that a result can keep it.
type Timeline struct {
	TTL time.Duration `json:"ttl"`
	End time.Duration `json:"end"` // the end of the run
	// From and To are the bounds of the window. Whole is set if it is the whole run. Why describes how
	// the window was chosen.
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Whole bool          `json:"whole,omitempty"`
	Why   string        `json:"why,omitempty"`
	// Steps has the numbers of the picture.
	Steps chain.Chain `json:"steps,omitempty"`

	// Hosts has the workers that took part. All others share the lane Others.
	Hosts   []string `json:"hosts"`
	Nodes   []string `json:"nodes"`
	Grants  []Grant  `json:"grants,omitempty"`
	LockOps []LockOp `json:"asked,omitempty"`
	Effects []Effect `json:"effects,omitempty"`
	Keys    []Key    `json:"keys,omitempty"`
	// Crowds stand for the holds, keys and writes that are too many and too short to draw.
	Crowds []Crowd `json:"crowds,omitempty"`
	Faults []Fault `json:"faults,omitempty"`
	// Clocks lists the intervals in which the clock of a node was wrong.
	Clocks []Clock `json:"clocks,omitempty"`
	// Masters says which node was the master, if the servers have replicas.
	Masters []Master `json:"masters,omitempty"`
	// Overlaps has the times in which workers had the lock together.
	Overlaps []Interval `json:"overlaps,omitempty"`

	// Only the timeline of a whole run has the further fields, and then Faults has all of its faults.
	Closest *Closest  `json:"closest,omitempty"`
	Latency []Latency `json:"latency,omitempty"`
	// Outage shows the longest outage, if Steps is about something else.
	Outage *Timeline `json:"outage,omitempty"`
}

// Others is the lane of the workers that took no part.
const Others = "others"

// Interval is a period of time.
type Interval struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Grant is a grant with two kinds of intervals: when the lock was promised to its host, and
// when the host relied on it.
type Grant struct {
	Host    string     `json:"host"`
	Token   int64      `json:"token,omitempty"`
	Promise []Interval `json:"promise"`
	Belief  []Interval `json:"belief"`
	// Until is when its last write reached the resource, if that was later.
	Until time.Duration `json:"until,omitempty"`
	// RanOut is set if the promise ended because the lease ran out.
	RanOut bool `json:"ran_out,omitempty"`
}

// LockOp is an acquire or a release that did not succeed, or that took long.
type LockOp struct {
	Interval
	Host   string         `json:"host"`
	Do     history.Do     `json:"do"`
	Result history.Result `json:"result"`
}

// Effect is an operation at the resource. It was sent at From, and took effect by To.
type Effect struct {
	Op int64 `json:"op"`
	Interval
	Host   string     `json:"host"`
	Do     history.Do `json:"do"`
	Token  int64      `json:"token,omitempty"`
	Arg    int64      `json:"asked,omitempty"` // the argument of a write
	Value  int64      `json:"value"`
	Before int64      `json:"before,omitempty"` // the value before a write, if the ledger has it
	OK     bool       `json:"ok"`
	// Stale is set if a later grant had superseded the grant of this operation, and Wrong if it damaged the data.
	Stale bool `json:"stale,omitempty"`
	Wrong bool `json:"wrong,omitempty"`
}

// Key is an interval in which one node stored the key of the lock for a host, as the node reported it.
type Key struct {
	Node string `json:"node"`
	Host string `json:"host"`
	Interval
}

// Crowd has N short things of one lane, which follow each other closely.
type Crowd struct {
	Lane string `json:"lane"`
	Interval
	N int `json:"n"`
}

// Master is an interval in which a node was the master.
type Master struct {
	Node string `json:"node"`
	Interval
}

// Fault is one fault of the run, from its start until its repair.
type Fault struct {
	chain.Fault
	Interval
	// Proved is set if the effect of the fault was observed.
	Proved bool `json:"proved"`
	// Only the timeline of a whole run has Targets and Proof.
	Targets []string `json:"targets,omitempty"`
	Proof   []string `json:"proof,omitempty"`
}

// Closest describes the two grants of a lock with the shortest time between their Belief intervals. Gap is
// negative if the intervals overlap.
type Closest struct {
	Gap    time.Duration `json:"gap"`
	At     time.Duration `json:"at"`
	First  string        `json:"first"` // the hosts of the two grants
	Second string        `json:"second"`
}

// Shows reports whether an interval touches the window.
func (t *Timeline) Shows(s Interval) bool { return s.From <= t.To && s.To >= t.From }
