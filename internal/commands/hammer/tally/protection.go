package tally

import (
	"cmp"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/workloads/workload"
)

// Guard is one way to protect the data.
type Guard struct {
	Name  string `json:"name"` // as in a scenario
	Words string `json:"words"`
	About string `json:"about"`
	// Tokens is set if the guard needs fencing tokens. Weak is set if it is known to let some late writes pass.
	Tokens bool `json:"needs_tokens,omitempty"`
	Weak   bool `json:"weak,omitempty"`
}

// IsNone reports whether the lock is alone.
func (g Guard) IsNone() bool { return g.Name == workload.None }

// Data is the state of the resource after a run with one guard. checker.Aimed explains the fields.
type Data struct {
	Damage int    `json:"damage"`
	Page   string `json:"page"`
	// Idle is set if the lock held in this run, so that the guard had nothing to prevent.
	Idle          bool `json:"idle,omitempty"`
	RefusedHolder bool `json:"refused_holder,omitempty"`
}

// DataState is the verdict of a guard on a lock.
type DataState int

// The states.
const (
	DataOpen     DataState = iota // a case lacks a run
	DataUnproved                  // the lock failed, but the runs show neither damage nor work for the guard
	NoToken
	NotNeeded
	DataWrong
	RightIfTried // some faults were not tried on the lock
	DataRight
)

// Protection says whether a guard kept the data right under all faults that were tried on a lock.
type Protection struct {
	State DataState
	// Case has the damage of DataWrong, or the gap of DataOpen.
	Case *WorstCase
	// Runs are those in which the lock failed and the guard had work. In Refusing, it refused a rightful holder.
	Runs, Refusing []Data
}

// IsRight reports whether the guard kept the data right in each run.
func (p Protection) IsRight() bool { return p.State == DataRight || p.State == RightIfTried }

// Protection judges a guard on a lock.
func (s *Search) Protection(g Guard) (p Protection) {
	for _, c := range s.PlainestFirst() {
		d, ran := c.Data[g.Name]
		switch {
		case d.Damage > 0:
			return Protection{State: DataWrong, Case: c}
		case c.Answer == checker.Unclear, c.Answer.Failed() && !ran:
			p.Case = cmp.Or(p.Case, c)
		case ran && !d.Idle && c.Failed():
			p.Runs = append(p.Runs, d)
			if d.RefusedHolder {
				p.Refusing = append(p.Refusing, d)
			}
		}
	}
	hasRun := s.Has(func(c *WorstCase) bool { return len(c.Data) > 0 })
	untested := func(c *WorstCase) bool {
		return c.IsOpen() || c.Skip != nil && !c.Skip.Impossible || c.Failed() && !c.Answer.Failed()
	}
	switch failed := s.Has((*WorstCase).Failed); {
	case g.Tokens && !s.Fenced && hasRun:
		p.State = NoToken
	case p.Case != nil:
		p.State = DataOpen
	case failed && (g.IsNone() || p.Runs == nil):
		p.State = DataUnproved
	case !failed && !g.IsNone():
		p.State = NotNeeded
	case s.Has(untested):
		p.State = RightIfTried
	default:
		p.State = DataRight
	}
	return p
}

// PlainestFirst returns the cases in the order in which they serve as examples. A pause needs no word on servers.
func (s *Search) PlainestFirst() []*WorstCase {
	all := slices.Clone(s.Cases)
	if i := slices.IndexFunc(all, func(c *WorstCase) bool { return c.Fault == catalogue.Pause }); i > 0 {
		return slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return all
}
