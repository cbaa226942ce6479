package table

import (
	"fmt"
	"iter"
	"reflect"
	"slices"

	"lockchaos/cluster"
	"lockchaos/internal/column"
	"lockchaos/internal/redisconf"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// This file finds the settings that prevent a failure of a user's Redis. The search must find no way to break the
// changed column, and the run that broke the user's column must then pass in the world of the comparison.

// Remedy says how a cell fares with changed settings.
type Remedy struct {
	// Settings are those that the column needs in addition, and Lines the same in the words of Redis.
	Settings []string `json:"settings,omitempty"`
	Lines    []string `json:"lines,omitempty"`
	// Answer is that of the changed column. After a failure, Settings has each safeguard that the column lacked.
	Answer Answer `json:"answer"`
	// Ways counts the simulated ways in which the changed column held. Page is the timeline of its saved run.
	Ways int    `json:"simulated_ways,omitempty"`
	Page string `json:"page,omitempty"`
}

// change has the settings of one safeguard.
type change []string

// changes lists the safeguards that a column lacks, the cheapest first. A later one may replace an earlier one.
func (l *Lock) changes(r *Row) (all []change) {
	add := func(isMissing bool, settings ...string) {
		if isMissing {
			all = append(all, settings)
		}
	}
	s, hasSentinels := l.Setup, l.System.Sentinels > 0
	add(!s.NoEviction, redisconf.Policy+"=noeviction")
	add(l.Lock.Tries > 1, "tries=1")
	add(l.Lock.SetNXOnExtend, "set_nx_on_extend=false")
	add(s.Persistence == cluster.PersistNone, redisconf.AppendOnly+"=yes")
	add(hasSentinels && !s.PauseWrites, "pause_writes=true")
	add(s.Persistence != cluster.PersistAlways, redisconf.AppendOnly+"=yes", redisconf.AppendFsync+"=always", redisconf.NoSyncOnRewrite+"=no")
	add(s.RestartDelay != l.SafeDelay(), "restart_delay="+column.AutoDelay)
	add(hasSentinels && s.DownAfter < column.AboveLag, fmt.Sprintf("%s=%d", redisconf.DownAfter, column.AboveLag.Milliseconds()))
	for n := 1; n <= l.ReplicasEach(); n++ {
		// If it needs all replicas, a new master refuses each write. That only hides a lost lock till the old one is back.
		onlyHides := n == l.ReplicasEach() && r.ID != "split"
		lacksMinimum := s.MinReplicas < n || s.MinReplicas == n && s.MaxLag > 1
		add(lacksMinimum && !onlyHides, fmt.Sprintf("%s=%d", redisconf.MinReplicas, n), redisconf.MaxLag+"=1")
		waitsAlways := l.Lock.WaitOnExtend && l.Lock.WaitChecked
		lacksWait := l.Lock.Wait < n || l.Lock.Wait == n && !waitsAlways
		add(hasSentinels && !l.External() && lacksWait, fmt.Sprintf("wait=%d", n), "wait_on_extend=true", "wait_checked=true")
	}
	return all
}

// with returns the column with further settings.
func (l *Lock) with(settings []string) (*Lock, error) {
	other, err := newLock(l.TextWith(settings...), l.given)
	if err != nil {
		return nil, err
	}
	other.Name = l.Name + "-changed"
	other.variants = other.proportions()
	return other, nil
}

// remedyOf returns the changes without the settings that the column has already.
func (l *Lock) remedyOf(changes []change) (*Remedy, *Lock, error) {
	r := &Remedy{Settings: column.Merged(nil, slices.Concat(changes...)...), Answer: Unclear}
	changed, err := l.with(r.Settings)
	if err != nil {
		return nil, nil, err
	}
	for i, setting := range slices.Backward(r.Settings) {
		fewer := slices.Delete(slices.Clone(r.Settings), i, i+1)
		other, err := l.with(fewer)
		if err == nil && other.Setup == changed.Setup && reflect.DeepEqual(other.Options, changed.Options) {
			r.Settings = fewer
		} else {
			r.Lines = slices.Insert(r.Lines, 0, changed.lineOf(setting))
		}
	}
	return r, changed, nil
}

// searchRemedy finds few changes with which no way breaks a cell. A whole search is slow, so it first drops each
// change that the ways found so far do not need. If the rest fails, that gives one more way.
func (t *Table) searchRemedy(bubble func(func()), c *Cell, broken Sample) (*Remedy, error) {
	if c.lock.Theirs == nil || !broken.Answer.failed() {
		return nil, nil
	}
	for known := [][]int{broken.Picks}; ; {
		needed, answer, err := t.neededChanges(bubble, c, known)
		if err != nil {
			return nil, err
		}
		r, changed, err := c.lock.remedyOf(needed)
		if err != nil {
			return nil, err
		}
		if answer.failed() {
			r.Answer = answer
			return r, nil
		}
		found, err := t.search(bubble, c.row, changed)
		if err != nil || !found.Answer.failed() {
			r.Ways = found.Ways
			return r, err
		}
		if slices.ContainsFunc(known, func(picks []int) bool { return slices.Equal(picks, found.Picks) }) {
			return r, nil // the way does not repeat, so nothing is proved
		}
		known = slices.Insert(known, 0, found.Picks)
	}
}

// neededChanges returns changes with which the ways pass, or else all changes and their failure.
func (t *Table) neededChanges(bubble func(func()), c *Cell, ways [][]int) ([]change, Answer, error) {
	needed := c.lock.changes(c.row)
	answer, err := t.replay(bubble, c, needed, ways)
	if err != nil || answer.failed() {
		return needed, answer, err
	}
	for i := range slices.Backward(needed) {
		fewer := slices.Delete(slices.Clone(needed), i, i+1)
		without, err := t.replay(bubble, c, fewer, ways)
		if err != nil {
			return nil, Unclear, err
		}
		if without == OneHolder || without == answer {
			needed, answer = fewer, without
		}
	}
	return needed, answer, nil
}

// replay simulates ways of a cell with changed settings, and returns the worst answer.
func (t *Table) replay(bubble func(func()), c *Cell, changes []change, ways [][]int) (Answer, error) {
	changed, err := c.lock.with(slices.Concat(changes...))
	if err != nil {
		return Unclear, err
	}
	answer := OneHolder
	for _, picks := range ways {
		run, err := t.worst(c.row, changed, &way{picks: picks}).simulate(bubble, runner.DefaultSeed)
		if err != nil || run.answer.failed() {
			return run.answer, err
		}
		if run.answer == Unclear {
			answer = Unclear
		}
	}
	return answer, nil
}

// planRemedy tries all changes together on a lock that the simulation lacks.
func (t *Table) planRemedy(c *Cell) error {
	if c.lock.Theirs == nil {
		return nil
	}
	r, changed, err := c.lock.remedyOf(c.lock.changes(c.row))
	if err != nil {
		return err
	}
	c.remedy = r
	if len(r.Settings) == 0 {
		return nil
	}
	c.proof = &Cell{row: c.row, lock: changed}
	return t.stageAlone(c.proof, t.realWays(c.row, changed))
}

// takeRemedy plans the run that proves the remedy of a search.
func (t *Table) takeRemedy(c *Cell, s Sample) error {
	c.remedy = s.Remedy
	if s.Remedy == nil || s.Remedy.Ways == 0 {
		return nil
	}
	changed, err := c.lock.with(s.Remedy.Settings)
	if err != nil {
		return err
	}
	c.proof = &Cell{row: c.row, lock: changed}
	return t.stageAlone(c.proof, t.confirming(c.proof, s.Picks))
}

// stageAlone is like stage, without the guards.
func (t *Table) stageAlone(c *Cell, drafts []*draft) error {
	for _, d := range drafts {
		d.Guards = []string{workload.None}
	}
	return t.stage(c, drafts...)
}

// proofs returns the scenarios of the changed columns.
func (t *Table) proofs() (all []*scenario.Scenario) {
	for c := range t.cells() {
		if c.proof == nil {
			continue
		}
		for _, a := range c.proof.attempts {
			all = append(all, a.scenario)
		}
	}
	return all
}

// cellsToRun returns the cells, and after each failed one the proof of its remedy.
func (t *Table) cellsToRun() iter.Seq[*Cell] {
	return func(yield func(*Cell) bool) {
		for c := range t.cells() {
			if !yield(c) || c.proof != nil && c.failed() && !yield(c.proof) {
				return
			}
		}
	}
}

// fillRemedies gives each failed cell its remedy, with the answer of the proof.
func (t *Table) fillRemedies() {
	for c := range t.cells() {
		c.Remedy = nil
		if c.remedy == nil || !c.failed() {
			continue
		}
		r := *c.remedy
		switch {
		case len(r.Settings) == 0 && c.Answer.failed(): // the column has each safeguard
			r.Answer = c.Answer
		case c.proof == nil:
		case c.proof.Answer.failed() && r.Ways > 0: // real servers contradict the search, and further changes might help
			r.Page = c.proof.Page
		default:
			r.Answer, r.Page = c.proof.Answer, c.proof.Page
		}
		c.Remedy = &r
	}
}
