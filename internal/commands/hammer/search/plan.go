// Package search writes the scenarios of hammer's searched mode, and searches them in the simulation. Each cell has
// many ways: choices of holder, moment, target and times. Package confirm then runs the chosen ways in the world of the test.
package search

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/workloads"
)

// Plan has the cases of each lock without their answers, and the scenarios that will give those.
type Plan struct {
	World string
	// WhySimulated is set if the simulation has replaced real servers.
	WhySimulated string
	Settings     Settings
	Guards       []tally.Guard // the lock alone is the first
	Locks        []*tally.Search
	// Cells are those whose row applies to their lock.
	Cells []*Cell

	locks []*lock
	rows  []*row
}

// Cell has the scenarios of one cell.
type Cell struct {
	*tally.WorstCase
	// Attempts begins with the way that broke the lock in the simulation, or else with the usual way.
	Attempts []*Attempt
	// Proposed is the remedy before its proof. Proof is the same row with that remedy. Both may be nil.
	Proposed *tally.Hardening
	Proof    *Cell

	row  *row
	lock *lock
}

// New plans the search of an experiment. Its errors are the user's. If the Redis of a user would take too long on local
// servers, the simulation replaces them, unless the user chose them.
func New(e experiment.Experiment) (*Plan, error) {
	named, err := parseFaults(e.Faults.Value)
	if err != nil {
		return nil, err
	}
	p, err := withoutRows(SettingsOf(e), e.World.Value, e.Locks.Value)
	if err != nil {
		return nil, err
	}
	p.chooseRows(named)
	if err := p.addCells(); err != nil {
		return nil, err
	}
	if why := p.tooSlow(); why != "" && !e.World.Given {
		e.World = experiment.Given(scenario.Simulation)
		if p, err = New(e); err != nil {
			return nil, err
		}
		p.WhySimulated = why
	}
	return p, p.checkTargets(named)
}

func withoutRows(s Settings, world string, texts []string) (*Plan, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	w, _ := workloads.Find(s.Workload) // Check has found it
	if w.Race.Rounds > 0 && s.Hosts < 3 {
		return nil, input.BadValue("hosts", "%d: the workload %s needs at least 3", s.Hosts, w.Name)
	}
	locks, err := common{world, w}.locks(s, texts...)
	p := &Plan{World: world, Settings: s, Guards: guardsOf(w), locks: locks}
	for _, l := range locks {
		l.variants = l.proportions()
		p.Locks = append(p.Locks, l.Search)
	}
	return p, err
}

func (p *Plan) addCells() error {
	for _, r := range p.rows {
		for _, l := range p.locks {
			c := newCell(r, l)
			l.Cases = append(l.Cases, c.WorstCase)
			if c.Skip != nil {
				c.Answer = tally.Omitted
				continue
			}
			if err := c.plan(); err != nil {
				return err
			}
			p.Cells = append(p.Cells, c)
		}
	}
	return nil
}

func newCell(r *row, l *lock) *Cell {
	c := &tally.WorstCase{Fault: r.Fault, Lock: l.Search, Skip: skipOn(l, r.Fault)}
	if c.Skip == nil {
		usual := worst(r, l, &way{})
		c.Skip, c.HoldsIf, c.Assumed = usual.skip, usual.holdsIf, l.Theirs.AssumedOf(usual.decidedBy...)
	}
	return &Cell{WorstCase: c, row: r, lock: l}
}

func (c *Cell) plan() error {
	if err := c.stage(worst(c.row, c.lock, &way{})); err != nil {
		return err
	}
	if !c.Attempts[0].Scenario.RunsOn(c.lock.world) {
		return c.Lock.CannotRun(c.lock.world)
	}
	if c.isSimulated() {
		return nil
	}
	return errors.Join(c.stage(realWays(c.row, c.lock)...), c.proposeAll())
}

func (c *Cell) isSimulated() bool { return c.Attempts[0].Scenario.RunsOn(scenario.Simulation) }

// isSimulated reports whether the simulation has a lock.
func (p *Plan) isSimulated(l *lock) bool {
	return slices.ContainsFunc(p.Cells, func(c *Cell) bool { return c.lock == l && c.isSimulated() })
}

// Scenarios returns all scenarios that the cells may need.
func (p *Plan) Scenarios() (all []*scenario.Scenario) {
	for _, c := range p.Cells {
		for _, a := range c.Attempts {
			all = append(all, a.Scenario, a.withToken)
		}
		for i := 0; c.Proof != nil && i < len(c.Proof.Attempts); i++ {
			all = append(all, c.Proof.Attempts[i].Scenario)
		}
	}
	return slices.DeleteFunc(all, func(s *scenario.Scenario) bool { return s == nil })
}

// CostScenario returns the scenario that measures the speed of a column with some options of its client.
func (p *Plan) CostScenario(column, workers int, o locks.Options) (*scenario.Scenario, error) {
	d := p.locks[column].draft("cost", "")
	d.Hosts, d.Lock.Options = workers, o
	return d.finish()
}

// longestRealDownAfter keeps a test on real servers within minutes. Most runs of a column wait for its failover.
const longestRealDownAfter = 5 * time.Second

// tooSlow says why the simulation should replace real servers. It returns "" if it need not, or lacks one of the locks.
func (p *Plan) tooSlow() string {
	i := slices.IndexFunc(p.locks, func(l *lock) bool { return l.Theirs != nil && l.Setup.DownAfter > longestRealDownAfter })
	if p.World != scenario.Local || i < 0 || slices.ContainsFunc(p.locks, func(l *lock) bool { return !p.isSimulated(l) }) {
		return ""
	}
	return fmt.Sprintf("All runs are simulated, because each real failover would wait for a down-after of %s. For real servers, add --on local.", p.locks[i].Setup.DownAfter)
}
