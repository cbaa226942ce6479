package tally

import (
	"cmp"
	"path"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/stats"
)

// WorstCase sums up the search of one fault on one lock.
type WorstCase struct {
	Fault *catalogue.Fault `json:"-"`
	Lock  *Search          `json:"-"`

	Answer checker.Exclusion `json:"answer"`
	Skip   *Omission         `json:"skip,omitempty"`
	Ways   Ways              `json:"search,omitzero"`
	// HoldsIf is what all runs had, although production may lack it. It is the condition of one holder.
	HoldsIf string `json:"holds_if,omitempty"`
	// Assumed has the settings that decide the case, and that the user has not given.
	Assumed []string `json:"assumed,omitempty"`
	// Cause and Story say how the lock failed, in the words of the checker. Page is the timeline of that run, within the
	// folder of the test.
	Cause    string            `json:"cause,omitempty"`
	Story    string            `json:"story,omitempty"`
	Page     string            `json:"page,omitempty"`
	Evidence *evidence.Exhibit `json:"evidence,omitempty"`
	// Known is the known bug of the library that explains the failure.
	Known *results.KnownBug `json:"known_bug,omitempty"`
	// Data has an entry for each guard whose run proves something. The guards run only where the lock alone failed.
	Data       map[string]Data `json:"data,omitempty"`
	TokensFell bool            `json:"tokens_fell,omitempty"`
	// Rate is how often the lock failed with the fault at random moments, in the simulation. Simulated is the answer of
	// the search there.
	Rate      *stats.Rate       `json:"simulated_rate,omitempty"`
	Simulated checker.Exclusion `json:"simulated_answer,omitempty"`
	// Doubts lists the runs that prove nothing. Doubt is the first of them that has ended. NotRun is set if one never began.
	Doubts []string `json:"doubts,omitempty"`
	Doubt  string   `json:"doubt,omitempty"`
	NotRun bool     `json:"not_run,omitempty"`
	// Discarded is the page of a disturbed run in which the lock failed, although it held in a calm one.
	Discarded string `json:"discarded_failure,omitempty"`
	// Remedy is set if the lock has failed, and chaos has looked for safeguards.
	Remedy *Hardening `json:"remedy,omitempty"`
}

// Ways says how far a case was searched.
type Ways struct {
	// Simulated and Real count the ways whose run had an answer. A search ends at its first failure.
	Simulated int `json:"simulated_ways"`
	Real      int `json:"real_ways"`
	// Way describes the run that broke the lock. It is empty for the usual way.
	Way string `json:"way,omitempty"`
	// Only is set if no way without this condition broke the lock.
	Only *Condition `json:"only,omitempty"`
}

// Hardening says how a case fares with further safeguards.
type Hardening struct {
	// Safeguards are those that the lock needs. Settings has them for --locks, and Lines has their titles.
	Safeguards []remedy.Remedy `json:"safeguards,omitempty"`
	Settings   []string        `json:"settings,omitempty"`
	Lines      []string        `json:"lines,omitempty"`
	// Answer and HoldsIf are those of the changed lock. After a failure, Safeguards has each one that the lock lacked.
	Answer  checker.Exclusion `json:"answer"`
	HoldsIf string            `json:"holds_if,omitempty"`
	// Ways counts the simulated ways in which the changed lock held. Page is the timeline of its saved run.
	Ways int    `json:"simulated_ways,omitempty"`
	Page string `json:"page,omitempty"`
}

// Omission says why a lock did not get a fault.
type Omission struct {
	Short string `json:"short"`
	Why   string `json:"why"`
	// Impossible is set if the fault cannot happen to this lock. Otherwise it can, but chaos cannot cause it.
	Impossible bool `json:"impossible"`
	// Obstacle is MissingPart, unless a setting makes it impossible.
	Obstacle string `json:"obstacle,omitempty"`
}

const (
	// MissingPart means that the lock lacks the part that a fault hits.
	MissingPart = "missing-part"
	// Omitted is the answer of a case with an Omission.
	Omitted checker.Exclusion = "not-applicable"
)

// SearchRun is one judged run of a way.
type SearchRun struct {
	checker.Aimed
	Condition *Condition
	Page      string
	Known     *results.KnownBug
	Evidence  *evidence.Exhibit
}

// Restart forgets the counted runs.
func (c *WorstCase) Restart() {
	*c = WorstCase{
		Fault: c.Fault, Lock: c.Lock, Answer: checker.OneHolder, Ways: Ways{Simulated: c.Ways.Simulated}, HoldsIf: c.HoldsIf, Assumed: c.Assumed,
		Data: map[string]Data{}, Rate: c.Rate, Simulated: c.Simulated,
	}
}

// CountViolation counts a run of the lock alone, and reports whether it now decides the case. A violation counts even if
// its run is otherwise inconclusive, unless the machine has caused it.
func (c *WorstCase) CountViolation(x *SearchRun) (decides bool) {
	if x.IsDisturbed && x.Answer.Failed() {
		c.Discarded = x.Page
	}
	if x.IsDisturbed || !c.yieldsTo(x) && x.Answer != checker.NeverGranted {
		return false
	}
	c.Answer, c.Cause, c.Story, c.Page = x.Answer, x.Cause, x.Story, x.Page
	c.Evidence, c.Known, c.Ways.Only = x.Evidence, x.Known, x.Condition
	return true
}

// yieldsTo reports whether a run has a violation that lies nearer to the user's own case, or is as near and worse.
func (c *WorstCase) yieldsTo(x *SearchRun) bool {
	if !c.Answer.Failed() {
		return x.Answer.Failed()
	}
	further := x.Condition.Distance() - c.Ways.Only.Distance()
	return further < 0 && x.Answer.Failed() || further == 0 && x.Answer.Worse(c.Answer)
}

// CountData counts what a run with a guard did to the data, or else its doubt. x is nil if the run never began.
// It reports whether the run has a result.
func (c *WorstCase) CountData(guard Guard, x *SearchRun) bool {
	if x == nil {
		c.Doubts, c.NotRun = append(c.Doubts, "it was not run"), true
		return false
	}
	c.Page = cmp.Or(c.Page, x.Page)
	switch {
	case x.Doubt != "":
		c.Doubts, c.Doubt = append(c.Doubts, x.Doubt), cmp.Or(c.Doubt, x.Doubt)
	case x.Answer != checker.NeverGranted:
		c.Data[guard.Name] = Data{Damage: x.Damage, Page: x.Page, Idle: x.IsClose && !guard.IsNone(), RefusedHolder: x.RefusedHolder}
	}
	return x.Doubt == ""
}

// RunOf returns the folder of the run with a page, or "".
func RunOf(page string) string {
	dir, _ := path.Split(page)
	return strings.TrimSuffix(dir, "/")
}

// Failed reports whether the lock failed in any run, also in the simulation.
func (c *WorstCase) Failed() bool {
	return c.Answer.Failed() || c.Simulated.Failed() || c.failedAtRandom()
}

func (c *WorstCase) failedAtRandom() bool { return c.Rate != nil && c.Rate.N > 0 }

// FailedAtOtherTimes reports whether the lock failed, but not with its own TTL and down-after.
func (c *WorstCase) FailedAtOtherTimes() bool {
	return c.Failed() && c.Ways.Only.Has(OtherTimes) && !c.failedAtRandom()
}

// Held reports whether every run proves that the lock held.
func (c *WorstCase) Held() bool { return c.Answer == checker.OneHolder && !c.Failed() }

// IsOpen reports whether the case was planned, but its runs are missing or prove nothing.
func (c *WorstCase) IsOpen() bool {
	return c.Skip == nil && !c.Failed() && !c.Held() && c.Answer != checker.NeverGranted
}

// HasTarget reports whether the lock has the part that the fault hits.
func (c *WorstCase) HasTarget() bool { return c.Skip == nil || c.Skip.Obstacle != MissingPart }

// Mended reports whether runs have proved safeguards against the failure.
func (c *WorstCase) Mended() bool {
	return c.Remedy != nil && c.Remedy.Answer == checker.OneHolder && c.Remedy.Safeguards != nil
}
