package table

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"lockchaos/locks"
	"lockchaos/runner"
)

// Cost is the speed of a lock library without faults.
type Cost struct {
	// Loops has one entry for each of loops: the turn with the median rate.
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

const (
	contenders = 8
	loopTime   = 150 * time.Millisecond
	// Each lock is measured in up to this many turns. With fewer than leastTurns, noise cannot be told from a difference.
	turns      = 3
	leastTurns = 2
)

var loops = []runner.Loop{
	{Hosts: 1}, {Hosts: contenders}, {Hosts: 1, Latency: time.Millisecond}, {Hosts: contenders, Latency: time.Millisecond},
}

// Measure gives one turn to each lock that needs one, on real servers. Calls that lie apart meet other states of the
// machine. undisturbed calls its argument, if the machine allows it, and reports whether nothing else disturbed it.
// Measure returns an error only if the command of a host does not work.
func (t *Table) Measure(ctx context.Context, w runner.World, undisturbed func(func()) bool) error {
	for _, l := range t.Locks {
		if len(l.Cost.Turns) == turns {
			continue
		}
		var own, withToken []runner.Loop
		var err error
		calm := undisturbed(func() { own, err = t.measure(ctx, w, l, l.OwnOptions) })
		if calm && err == nil && l.AddedToken {
			options := l.OwnOptions
			options.Token = l.Lock.Token
			calm = undisturbed(func() { withToken, err = t.measure(ctx, w, l, options) })
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, runner.ErrCommand):
			return err
		case calm && err == nil:
			l.Cost.add(own, withToken)
		case calm && l.Cost.Loops == nil:
			l.Cost.Error = err.Error()
		}
		l.Cost.Busy = l.Cost.Loops == nil && l.Cost.Error == ""
	}
	return nil
}

func (c *Cost) add(own, withToken []runner.Loop) {
	c.Error = ""
	c.Turns = append(c.Turns, own)
	if withToken != nil {
		c.TokenTurns = append(c.TokenTurns, withToken)
	}
	if len(c.Turns) < leastTurns {
		return
	}
	c.Loops = medians(c.Turns)
	if withToken != nil {
		c.TokenLoops = medians(c.TokenTurns)
		c.WithToken = &c.TokenLoops[0]
	}
}

func medians(turns [][]runner.Loop) (all []runner.Loop) {
	for i := range loops {
		byRate := slices.SortedFunc(slices.Values(turns), func(a, b []runner.Loop) int { return cmp.Compare(a[i].Rate, b[i].Rate) })
		all = append(all, byRate[len(byRate)/2][i])
	}
	return all
}

func (t *Table) measure(ctx context.Context, w runner.World, l *Lock, o locks.Options) ([]runner.Loop, error) {
	d := t.draft(l, "cost", "")
	d.Hosts, d.Lock.Options = contenders, o
	s, err := d.finish()
	if err != nil {
		return nil, err
	}
	each := loopTime
	if l.External() { // its runtime may compile the code while it runs
		each *= 3
	}
	return runner.Run{Name: s.Name, World: t.World, Scenario: s}.Loops(ctx, w, each, loops)
}
