package versus

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/runner"
)

const (
	loopTime = 150 * time.Millisecond
	// Each lock is measured in up to this many turns. With fewer than leastTurns, noise cannot be told from a difference.
	turns      = 3
	leastTurns = 2
)

// measureCosts gives one turn to each lock that needs one, on real servers. Calls that lie apart meet other states of the
// machine. undisturbed calls its argument, if the machine allows it, and reports whether nothing else disturbed it.
// It returns an error only if the command of a host does not work.
func (c *Comparison) measureCosts(ctx context.Context, w runner.World, undisturbed func(func()) bool) error {
	for i, l := range c.file.Locks {
		if len(l.Cost.Turns) == turns {
			continue
		}
		var own, withToken []runner.Loop
		var err error
		calm := undisturbed(func() { own, err = measure(ctx, w, c.hammer.Search(), i, l.OwnOptions) })
		if calm && err == nil && l.AddedToken {
			options := l.OwnOptions
			options.Token = l.Lock.Token
			calm = undisturbed(func() { withToken, err = measure(ctx, w, c.hammer.Search(), i, options) })
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, runner.ErrCommand):
			return &process.SettingError{Err: err}
		case calm && err == nil:
			addTurn(&l.Cost, own, withToken)
		case calm && l.Cost.Loops == nil:
			l.Cost.Error = err.Error()
		}
		l.Cost.Busy = l.Cost.Loops == nil && l.Cost.Error == ""
	}
	return nil
}

func addTurn(c *export.Cost, own, withToken []runner.Loop) {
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
	for i := range export.Loops() {
		byRate := slices.SortedFunc(slices.Values(turns), func(a, b []runner.Loop) int { return cmp.Compare(a[i].Rate, b[i].Rate) })
		all = append(all, byRate[len(byRate)/2][i])
	}
	return all
}

func measure(ctx context.Context, w runner.World, p *search.Plan, column int, o locks.Options) ([]runner.Loop, error) {
	s, err := p.CostScenario(column, export.Contenders, o)
	if err != nil {
		return nil, err
	}
	each := loopTime
	if p.Locks[column].External() { // its runtime may compile the code while it runs
		each *= 3
	}
	return runner.Run{Name: s.Name, World: p.World, Scenario: s}.Loops(ctx, w, each, export.Loops())
}
