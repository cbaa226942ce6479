package tally

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/lists"
)

// This file counts the search of a lock together with its scripted trials.

// Search has the worst case of each fault for one lock.
type Search struct {
	deployment.Deployment
	// Typed is the lock as a value of --locks. Mended is the same with all its remedies, or "".
	Typed  string `json:"typed,omitempty"`
	Mended string `json:"with_remedies,omitempty"`
	// Caveats has notes on the library for the reader, such as its scaled timeouts. They come from checker.Verdict.
	Caveats []string `json:"caveats,omitempty"`

	// Cases has the same faults for each lock of a test. TTL is the user's lease, and Moments the number of random moments
	// for each case.
	Cases   []*WorstCase  `json:"-"`
	TTL     time.Duration `json:"-"`
	Moments int           `json:"-"`
	// MendedDeath has the trials of Lock.Death on the lock Mended.
	MendedDeath Cell `json:"-"`
}

// Has reports whether one of the cases fits.
func (s *Search) Has(fits func(*WorstCase) bool) bool { return slices.ContainsFunc(s.Cases, fits) }

// Case returns that of the first of some faults for which the lock has a target, or nil.
func (s *Search) Case(of ...*catalogue.Fault) *WorstCase {
	return lists.Find(s.Cases, func(c *WorstCase) bool { return slices.Contains(of, c.Fault) && c.HasTarget() })
}

// Remedies returns the safeguards that runs have proved, the cheapest first.
func (s *Search) Remedies() (all []remedy.Remedy) {
	for _, c := range s.Cases {
		if c.Mended() {
			all = append(all, c.Remedy.Safeguards...)
		}
	}
	return remedy.Distinct(all)
}

// IsUsers reports whether the user gave the lock other settings than hardened.
func (s *Search) IsUsers() bool {
	return !slices.Contains([]string{"", deployment.Plain, deployment.Hardened}, s.Variant)
}

// Search returns nil unless the test has searched the faults.
func (l *Lock) Search() *Search { return l.Rows[0].Search }

// IsSearch reports whether the test has searched the faults.
func (r *Result) IsSearch() bool { return len(r.Rows) > 0 && r.Rows[0].Search != nil }

// Scripted is Cell without the trials of a search.
func (l *Lock) Scripted(k *catalogue.Fault) Cell {
	return l.Cell(k).Where(func(t Trial) bool { return !t.IsSearched })
}

// IsMeasured reports whether a trial shows the work.
func (c Cell) IsMeasured() bool { return c.WorstWork() != trial.Untested }

// Death returns the fault in which a server of a searched lock dies, or nil if no trial has measured one. It prefers that
// with client settings: a client that stays with the dead server would hide the downtime that a remedy adds.
func (l *Lock) Death() *catalogue.Fault {
	deaths := []*catalogue.Fault{catalogue.CrashWithSettings, catalogue.Crash, catalogue.Dropped}
	return lists.Find(deaths, func(k *catalogue.Fault) bool { return l.Scripted(k).IsMeasured() })
}

// LongerLease returns the lease of the scripted trials of a fault if it exceeds the user's, or else 0.
func (s Settings) LongerLease(k *catalogue.Fault) time.Duration {
	if lease := map[*catalogue.Fault]time.Duration{catalogue.LaggingCrash: s.LaggingTTL, catalogue.ReturningMaster: s.ReturningTTL}[k]; lease > s.TTL {
		return lease
	}
	return 0
}

// CountSearches gives each searched fault its row, and counts the run that decides each case as one further trial.
func (r *Result) CountSearches() {
	r.Settings.Faults = nil
	for _, l := range r.Locks() {
		for _, c := range l.Search().Cases {
			if c.HasTarget() && !slices.Contains(r.Settings.Faults, c.Fault.Name) {
				r.Settings.Faults = append(r.Settings.Faults, c.Fault.Name)
			}
			if c.Skip != nil && c.Skip.Impossible {
				l.SetNotApplicable(c.Fault)
			} else if c.Skip == nil && !c.IsOpen() && !l.hasRunOf(c) {
				l.Rows[0].addSearched(c)
			}
		}
	}
}

// hasRunOf reports whether the violation of a case is that of a scripted trial.
func (l *Lock) hasRunOf(c *WorstCase) bool {
	x := l.Example(c.Fault.Name)
	return x != nil && x.Run == RunOf(c.Page)
}

// addSearched adds a trial that has only looked for a second holder.
func (row *Row) addSearched(c *WorstCase) {
	t := Trials{N: 1, Run: RunOf(c.Page), Exhibit: cmp.Or(c.Evidence, &evidence.Exhibit{Story: c.Story})}
	t.Trial = Trial{Kind: c.Fault.Name, Outcome: trial.Held, Work: trial.Untested, Hold: trial.Stretched, IsSearched: true}
	switch {
	case c.Failed():
		row.Examples = append(row.Examples, Incident{Kind: t.Kind, Cause: cmp.Or(c.Cause, string(checker.TwoHolders)), Run: t.Run, Exhibit: *t.Exhibit})
		t.Outcome, t.Condition, t.Exhibit = trial.Broke, c.conditions(), nil
	case c.Held():
		t.Exhibit = &evidence.Exhibit{Story: "One worker at a time had the lock."}
	default:
		t.Outcome, t.Work, t.Hold = trial.Down, trial.Down, ""
	}
	row.Runs++
	row.Trials = append(row.Trials, t)
}

// conditions says what a violation needed besides its fault.
func (c *WorstCase) conditions() string {
	var all []string
	if only := c.Ways.Only; only != nil {
		all = append(all, "Seen "+only.Words+".")
	}
	if c.FailedAtOtherTimes() {
		all = append(all, fmt.Sprintf("Not seen with a TTL of %s.", c.Lock.TTL))
	}
	if !c.Answer.Failed() {
		all = append(all, "The violation appeared in the simulation, but not in the saved run.")
	}
	return strings.Join(all, " ")
}

// CountScripted lets the scripted trials answer for each case in which the search has found no violation.
func (r *Result) CountScripted() {
	for _, l := range r.Locks() {
		for _, c := range l.Search().Cases {
			switch trials, x := l.Scripted(c.Fault), l.Example(c.Fault.Name); {
			case c.Answer.Failed():
			case trials.Worst() == trial.Broke && x != nil:
				c.Answer, c.Skip, c.Cause, c.Evidence = checker.TwoHolders, nil, x.Cause, &x.Exhibit
				c.Story, c.Page, c.Ways.Way, c.Ways.Only = x.Story, path.Join(x.Run, page.File), "", nil
				if lease := r.Settings.LongerLease(c.Fault); lease > 0 {
					c.Ways.Only = &Condition{[]Need{OtherTimes}, lease.String(), "with a TTL of " + lease.String()}
				}
			case c.Skip != nil && trials.Worst() != trial.Untested:
				c.Answer, c.Skip = checker.OneHolder, nil
			}
		}
	}
}
