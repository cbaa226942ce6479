package table

import (
	"cmp"
	"slices"

	"lockchaos/checker"
	"lockchaos/report/stats"
	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// Answer says whether a lock kept its holders apart.
type Answer string

// The answers. The first three mean that the lock failed.
const (
	TwoHolders    Answer = "two-holders"
	LateWrite     Answer = "late-write" // a write took effect after the next holder had the lock
	Broken        Answer = "broken"     // another violation, such as a lease that no server backs
	OneHolder     Answer = "one-holder"
	Unclear       Answer = "unclear"
	NotApplicable Answer = "not-applicable"
)

// failures lists the answers of a failed lock, the worst first.
var failures = []Answer{TwoHolders, LateWrite, Broken}

func (a Answer) failed() bool { return slices.Contains(failures, a) }

// worse reports whether a is a failure, and b is a lesser one or none.
func (a Answer) worse(b Answer) bool {
	return a.failed() && (!b.failed() || slices.Index(failures, a) < slices.Index(failures, b))
}

// answerOf returns what one finding of the checker means for a cell.
func answerOf(id string) Answer {
	switch {
	case id == checker.DoubleGrant || id == checker.StaleHolder:
		return TwoHolders
	case id == checker.StaleWrite:
		return LateWrite
	case checker.Safety(id) && id != checker.TokenRegression: // tokens have their own mark
		return Broken
	}
	return OneHolder
}

// Cell is the result of one lock under one fault.
type Cell struct {
	Lock   string `json:"lock"`
	Answer Answer `json:"answer"`
	Skip   *Skip  `json:"skip,omitempty"`
	Search Search `json:"search,omitzero"`
	// Story says how the lock failed. Page is the timeline of that run, relative to the batch.
	Story string `json:"story,omitempty"`
	Page  string `json:"page,omitempty"`
	// Known is the known bug of the library that explains the failure.
	Known *results.KnownBug `json:"known_bug,omitempty"`
	// Data has an entry for each guard whose run proves something. The guards run only where the lock alone failed.
	Data map[string]Data `json:"data,omitempty"`
	// TokensFell is set if a later holder got a token that was not higher.
	TokensFell bool     `json:"tokens_fell,omitempty"`
	Traffic    *Traffic `json:"traffic,omitempty"`
	// Busy is set if Traffic is absent because the machine disturbed each try.
	Busy bool `json:"too_busy,omitempty"`
	// Rate is how often the lock failed with the fault at random moments, in the simulation.
	// Simulated is the answer of the search in the simulation.
	Rate      *stats.Rate `json:"simulated_rate,omitempty"`
	Simulated Answer      `json:"simulated_answer,omitempty"`
	// Doubts lists the runs that prove nothing.
	Doubts []string `json:"doubts,omitempty"`
	// Discarded is the page of a disturbed try in which the lock failed, although it held in a calm one.
	Discarded string `json:"discarded_failure,omitempty"`
	// Remedy is set if the Redis of a user has failed.
	Remedy *Remedy `json:"remedy,omitempty"`

	remedy *Remedy // before its proof
	proof  *Cell   // the same row with the settings of the remedy, or nil

	row            *Row
	lock           *Lock
	worst, traffic *scenario.Scenario
	runs           []*run
	attempts       []*attempt // the first has the scenario worst
	decisive       *attempt   // the attempt that broke the lock, or else the first
	witness        *Cell      // a weak guard runs in that cell first, and here only if it held there; may be nil
	lasting        bool       // under traffic, the fault lasts until it is repaired
}

// Data is the state of the resource after a run with one guard.
type Data struct {
	// Damage counts lost updates and broken rules of the workload, such as double charges.
	Damage int    `json:"damage"`
	Page   string `json:"page"`
	// Idle is set if the lock held in this run, so that the guard had nothing to prevent.
	Idle bool `json:"idle,omitempty"`
	// RefusedHolder is set if a fence refused a client that had the lock.
	RefusedHolder bool `json:"refused_holder,omitempty"`
}

const notRun = "it was not run"

// fill derives the cell from the tries of its runs. Only the runs with the lock alone answer for the lock.
func (c *Cell) fill() {
	c.Answer, c.Doubts = OneHolder, nil
	c.Story, c.Page, c.Discarded = "", "", ""
	c.Data, c.Traffic = map[string]Data{}, nil
	c.TokensFell, c.Busy = false, false
	c.decisive, c.Search.Real, c.Known = c.attempts[0], 0, nil
	for _, r := range c.runs {
		if r.guard == workload.None {
			c.takeAnswers(r)
		}
	}
	c.Search.Way, c.Search.Only = "", nil
	if c.Answer.failed() || c.Simulated.failed() {
		c.Search.Way, c.Search.Only = c.decisive.words, c.decisive.condition
	}
	answered := true
	for _, r := range c.runs {
		if c.needs(r) && !c.isSpare(r) && !c.take(r) && r == c.runs[0] {
			answered = false
		}
	}
	if !answered && !c.Answer.failed() {
		c.Answer = Unclear
	}
	if c.Answer != OneHolder {
		c.Discarded = ""
	}
}

// takeAnswers adds the failures of a run to the cell, unless the machine caused them. A failure counts even if
// its try is otherwise inconclusive.
func (c *Cell) takeAnswers(r *run) {
	if x := r.best(); r.attempt != nil && x != nil && (x.doubt == "" || x.answer.failed() && !x.busy) {
		c.Search.Real++
	}
	for _, x := range r.tries {
		dropsCondition := x.answer.failed() && c.decisive.condition != nil && r.attempt != nil && r.attempt.condition == nil
		switch {
		case x.busy && x.answer.failed():
			c.Discarded = x.page()
		case x.busy:
		case x.answer.worse(c.Answer) || x.answer == NeverGranted || dropsCondition:
			c.Answer, c.Story, c.Page = x.answer, x.story, x.page()
			c.Known = x.known
			c.decisive = cmp.Or(r.attempt, c.decisive)
		}
		c.TokensFell = c.TokensFell || x.fell && !x.busy
	}
}

// take takes the result of a run, or its doubt. It reports whether the run has a result.
func (c *Cell) take(r *run) bool {
	x := r.best()
	switch {
	case x == nil:
		c.Doubts = append(c.Doubts, notRun)
		return false
	case x.busy && r.scenario == c.traffic:
		c.Busy = true
		return false
	}
	c.Page = cmp.Or(c.Page, x.page())
	switch {
	case x.doubt != "":
		c.Doubts = append(c.Doubts, x.doubt)
	case r.scenario == c.traffic:
		c.Traffic = x.traffic
	case x.answer != NeverGranted:
		c.Data[r.guard] = Data{x.damage, x.page(), x.close && r.guard != workload.None, x.refused}
	}
	return x.doubt == ""
}

// needs reports whether the cell needs a run. A guard has nothing to prevent where the lock holds.
func (c *Cell) needs(r *run) bool {
	switch {
	case c.isSpare(r):
		return r.guard == workload.None && c.Answer == OneHolder
	case r.guard == workload.None:
		return true
	case r.isWeak && c.witness != nil && c.witness.refutes(r.guard):
		return false
	}
	return c.Answer.failed() && (!r.tokens || c.lock.Fenced)
}

// refutes reports whether the cell has shown wrong data behind a guard, or may still do so.
func (c *Cell) refutes(guard string) bool {
	d, ran := c.Data[guard]
	return c.Answer.failed() && (!ran || d.Damage > 0)
}

// isSpare reports whether a run belongs to a further way. It runs once, and counts only if it has an answer.
func (c *Cell) isSpare(r *run) bool { return r.attempt != nil && r.attempt != c.decisive }

// failed reports whether the lock failed in any run: in the world of the comparison, or in the simulation.
func (c *Cell) failed() bool {
	return c.Answer.failed() || c.Simulated.failed() || c.Rate != nil && c.Rate.N > 0
}

// held reports whether every run proves that the lock held.
func (c *Cell) held() bool { return c.Answer == OneHolder && !c.failed() }

// safe reports whether the lock held, or the fault cannot happen to it.
func (c *Cell) safe() bool { return c.held() || c.Skip != nil && c.Skip.Impossible }

// open reports whether the fault can happen to the lock, but the cell has no answer.
func (c *Cell) open() bool {
	return c.Skip != nil && !c.Skip.Impossible || c.Answer == Unclear && !c.failed()
}
