package table

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/input"
	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Suite is the name under which the runs are saved, and the name of the pages.
const Suite = "versus"

// Table is a comparison: first its plan, then also its results. Its JSON form is versus.json.
type Table struct {
	Version  int             `json:"version"`
	Command  string          `json:"command"`
	World    string          `json:"world"`
	Started  time.Time       `json:"started"`
	Machine  results.Machine `json:"machine"`
	Settings Settings        `json:"settings"`
	Guards   []Guard         `json:"guards"`
	Locks    []*Lock         `json:"locks"`
	Rows     []*Row          `json:"rows"`
	// Conclusion and Notes are sentences that Conclude derives from the cells and the settings.
	Conclusion []string `json:"conclusion"`
	Notes      []string `json:"notes"`
	// Tables has the answers as the terminal and the pages show them.
	Tables []Grid `json:"tables,omitempty"`
	// WhySimulated is set if the simulation has replaced real servers, see TooSlow.
	WhySimulated string `json:"why_simulated,omitempty"`
	// Unfinished says why the simulation ended early.
	Unfinished string `json:"unfinished,omitempty"`
	// Trimmed is set if only the runs that show a failure are saved.
	Trimmed bool `json:"trimmed,omitempty"`
	// Method is the value of method in the program that made the table.
	Method int `json:"method,omitempty"`
	// Dir is the folder of the saved runs, or "".
	Dir string `json:"-"`

	workload workload.Workload
}

// New plans a comparison. Each text names a lock, see scenario.ParseLock. Errors are the user's.
func New(s Settings, world string, texts []string) (*Table, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	w, err := workloads.Find(s.Workload)
	if err != nil {
		return nil, err
	}
	if w.Race.Rounds > 0 && s.Hosts < 3 {
		return nil, input.BadValue("hosts", "%d: the workload %s needs at least 3", s.Hosts, w.Name)
	}
	t := &Table{Version: 1, Method: method, World: world, Started: time.Now(), Settings: s, Guards: guardsOf(w), Rows: rows(), workload: w}
	if t.Locks, err = newLocks(texts, s); err != nil {
		return nil, err
	}
	t.addClusterRows()
	for _, r := range t.Rows {
		for _, l := range t.Locks {
			c, err := t.plan(r, l)
			if err != nil {
				return nil, err
			}
			r.Cells = append(r.Cells, c)
		}
	}
	if world != scenario.Simulation {
		t.shareWeakGuard(t.row("paused"))
	}
	return t, nil
}

// shareWeakGuard lets one row answer for a weak guard. One run with wrong data decides its line of the table.
func (t *Table) shareWeakGuard(witness *Row) {
	for c := range t.cells() {
		if c.row != witness {
			c.witness = t.cell(witness, c.lock)
		}
	}
}

func (t *Table) plan(r *Row, l *Lock) (c *Cell, err error) {
	usual := t.worst(r, l, &way{})
	c = &Cell{Lock: l.Name, Skip: usual.skip, row: r, lock: l}
	if c.Skip != nil {
		c.Answer = NotApplicable
		return c, nil
	}
	if r.Timed {
		d := t.traffic(r, l)
		c.lasting = slices.ContainsFunc(d.Faults, func(f faults.Spec) bool { return f.For > 0 })
		if c.traffic, err = d.finish(); err != nil {
			return nil, err
		}
	}
	if err := t.stage(c, usual); err != nil {
		return nil, err
	}
	if !c.worst.RunsOn(t.World) {
		return nil, fmt.Errorf("the lock %s cannot run with --on %s: use --on local", l.Name, t.World)
	}
	if c.worst.RunsOn(scenario.Simulation) {
		return c, nil
	}
	return c, errors.Join(t.stage(c, t.realWays(r, l)...), t.planRemedy(c))
}

// stage plans the runs of a cell, for each of the drafts.
func (t *Table) stage(c *Cell, drafts ...*draft) error {
	c.attempts, c.runs = nil, nil
	for i, d := range drafts {
		if i > 0 {
			d.Name += fmt.Sprintf("-%d", i+1)
		}
		a, err := attemptOf(d)
		if err != nil {
			return err
		}
		c.attempts = append(c.attempts, a)
		for _, g := range t.Guards {
			if slices.Contains(a.scenario.Guards, g.Name) {
				c.runs = append(c.runs, &run{scenario: a.scenario, attempt: a, guard: g.Name, tokens: g.Tokens, isWeak: g.Words == textbookWords})
			}
		}
	}
	c.worst = c.attempts[0].scenario
	if c.traffic != nil {
		c.runs = append(c.runs, &run{scenario: c.traffic, guard: workload.None})
	}
	return nil
}

// UnmarshalJSON reads a saved table, which can then be written in each format.
func (t *Table) UnmarshalJSON(text []byte) error {
	type fields Table
	if err := json.Unmarshal(text, (*fields)(t)); err != nil {
		return err
	}
	if len(t.Locks) == 0 || len(t.Guards) == 0 || slices.Contains(t.Locks, nil) || slices.Contains(t.Rows, nil) {
		return errors.New("expected a comparison with locks, guards and rows")
	}
	known := slices.Concat(rows(), clusterRows())
	for _, r := range t.Rows {
		if len(r.Cells) != len(t.Locks) || slices.Contains(r.Cells, nil) {
			return fmt.Errorf("the row %q needs one cell for each of %d locks", r.ID, len(t.Locks))
		}
		r.noun = r.Title
		if i := slices.IndexFunc(known, func(k *Row) bool { return k.ID == r.ID }); i >= 0 {
			r.noun, r.variantOf = known[i].noun, known[i].variantOf
			r.hasMoment, r.hasRace = known[i].hasMoment, known[i].hasRace
		}
		for i, c := range r.Cells {
			c.row, c.lock = r, t.Locks[i]
		}
	}
	return nil
}

// row returns the row with an ID, or nil.
func (t *Table) row(id string) *Row {
	if i := slices.IndexFunc(t.Rows, func(r *Row) bool { return r.ID == id }); i >= 0 {
		return t.Rows[i]
	}
	return nil
}

func (t *Table) cell(r *Row, l *Lock) *Cell { return r.Cells[slices.Index(t.Locks, l)] }

// count returns how many cells of a lock fit.
func (t *Table) count(l *Lock, fits func(*Cell) bool) (n int) {
	for _, r := range t.Rows {
		if fits(t.cell(r, l)) {
			n++
		}
	}
	return n
}

// cells returns the cells whose row applies to their lock.
func (t *Table) cells() iter.Seq[*Cell] {
	return func(yield func(*Cell) bool) {
		for _, r := range t.Rows {
			for _, c := range r.Cells {
				if c.Skip == nil && !yield(c) {
					return
				}
			}
		}
	}
}

// Scenarios returns all scenarios that Next may ask for.
func (t *Table) Scenarios() []*scenario.Scenario {
	var all []*scenario.Scenario
	for c := range t.cells() {
		for _, a := range c.attempts {
			all = append(all, a.scenario)
		}
		if c.traffic != nil {
			all = append(all, c.traffic)
		}
	}
	return append(all, t.proofs()...)
}

// Heavy reports whether the runs of a lock keep the processors busy: the nodes of a cluster gossip all the time,
// and the host of a library may start a virtual machine.
func (t *Table) Heavy() bool { return t.hasCluster() || slices.ContainsFunc(t.Locks, (*Lock).External) }
