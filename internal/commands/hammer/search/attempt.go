package search

import (
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/workloads/workload"
)

// Attempt is a way that runs in the world of the test.
type Attempt struct {
	Scenario  *scenario.Scenario
	Settings  Settings
	Words     string
	Condition *tally.Condition
	checker.Aim

	withToken *scenario.Scenario // the same with our fencing token, for the fences of a lock that has none; or nil
}

// ScenarioOf returns the scenario that has a guard, or nil.
func (a *Attempt) ScenarioOf(guard string) *scenario.Scenario {
	return lists.Find(lists.NonZero(a.Scenario, a.withToken), func(s *scenario.Scenario) bool { return slices.Contains(s.Guards, guard) })
}

// stage replaces the attempts of a cell.
func (c *Cell) stage(drafts ...*draft) error {
	c.Attempts = nil
	for i, d := range drafts {
		if i > 0 {
			d.Name += fmt.Sprintf("-%d", i+1)
		}
		a, err := d.attempt()
		if err != nil {
			return err
		}
		c.Attempts = append(c.Attempts, a)
	}
	return nil
}

func (d *draft) attempt() (a *Attempt, err error) {
	l := d.lock
	a = &Attempt{Settings: d.settings, Words: d.way.String(), Condition: d.condition}
	a.Aim = checker.Aim{HasFaults: len(d.Faults) > 0, MayRefuse: d.patience > 0, KeptAway: d.hold == 0, Slack: d.settings.TTL - d.settings.Hold()}
	cutsNodes := slices.ContainsFunc(d.Faults, func(f faults.Spec) bool { return f.Kind == "partition" || f.Kind == "hold" })
	if l.System.Quorum() > 1 && !cutsNodes && !a.KeptAway && !a.MayRefuse && d.racer == "" {
		a.Nodes = l.System.Nodes
	}
	fenced := *d
	fenced.Name, fenced.Guards, fenced.Lock.Token = d.Name+"-token", nil, l.Deployment.Lock.Token
	for _, g := range guardsOf(l.workload)[1:] {
		switch {
		case d.grantless:
		case g.Tokens && fenced.Lock.Token != d.Lock.Token:
			fenced.Guards = append(fenced.Guards, g.Name)
		case !g.Tokens || l.Fenced || l.External(): // only its runs show whether an external lock has tokens
			d.Guards = append(d.Guards, g.Name)
		}
	}
	if fenced.Guards != nil {
		if a.withToken, err = fenced.finish(); err != nil {
			return nil, err
		}
	}
	a.Scenario, err = d.finish()
	return a, err
}

// guardsOf returns those guards that the workload has. The lock alone is the first.
func guardsOf(w workload.Workload) (all []tally.Guard) {
	const tokens = "each grant carries an increasing number, its fencing token. The resource refuses "
	add := func(g tally.Guard, is func(workload.Form) bool) {
		i := slices.IndexFunc(w.Forms, is)
		if i < 0 {
			return
		}
		f := w.Forms[i]
		if g.Words == "" {
			g.Words, g.About = f.Noun, f.About
		}
		g.Name, g.Tokens = f.Name, f.Relies == workload.Tokens
		all = append(all, g)
	}
	add(tally.Guard{Words: "the lock alone", About: "the resource accepts every write"}, func(f workload.Form) bool { return f.Name == workload.None })
	add(tally.Guard{Words: "a fence on reads and writes", About: tokens + "a read or write with a lower token than it has seen, or with the same token from another holder"},
		func(f workload.Form) bool { return f.Fence == workload.Fence{Equal: workload.EqualOwn, Reads: true} })
	add(tally.Guard{}, func(f workload.Form) bool { return f.Relies == workload.Itself })
	add(tally.Guard{Words: "a fence on writes only", About: tokens + "a write with a lower token than an earlier write. An old holder can still write after the next one has read", Weak: true},
		func(f workload.Form) bool { return f.Fence == workload.Fence{Equal: workload.EqualAll} })
	return all
}
