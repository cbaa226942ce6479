package hammer

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// This file counts a single run: a job of a test, or a saved round that is replayed or packed.

// toCount lets the checker judge a run, unless v is its verdict.
func toCount(h *history.History, s *scenario.Scenario, v *checker.Verdict) (tally.Run, error) {
	if v == nil {
		h.UpgradeTrials()
	}
	r, err := facts.New(h)
	if err == nil && v == nil {
		v, err = checker.JudgeRun(r, checker.Options{})
	}
	if err != nil {
		return tally.Run{}, err
	}
	return countable(r, s, v)
}

func countable(r *facts.Run, s *scenario.Scenario, v *checker.Verdict) (tally.Run, error) {
	if v.Progress == nil {
		return tally.Run{}, errors.New("this run was not made by chaos hammer")
	}
	return tally.Run{Scenario: tally.Upgraded(s), Guard: r.History.Header.Guard, Verdict: v, Evidence: evidence.Of(r, v)}, nil
}

// Round has the counts of one saved run.
type Round struct {
	// Incidents has one of each kind. The bugs of the client come first, then the failures of servers, and last
	// those of a late holder, which breaks each lock.
	Incidents []results.Incident
	// Bugs names those that fail a test.
	Bugs []string
	// Outages has each scripted fault after which jobs were late.
	Outages []results.Incident

	history *history.History
	run     tally.Run
	counts  *tally.Counts
}

// CountRound counts the checker's verdict of a saved round, as its test did. s is its scenario.
func CountRound(h *history.History, s *scenario.Scenario) (*Round, error) {
	run, err := toCount(h, s, nil)
	if err != nil {
		return nil, err
	}
	r := &Round{history: h, run: run, counts: tally.Count(run)}
	r.Incidents = incidentsOf(r.counts)
	for _, t := range r.counts.Trials {
		if t.Exhibit != nil && t.Exhibit.Steps() != nil && t.Work != trial.Held && t.Work != trial.Untested {
			r.Outages = append(r.Outages, results.Incident{Kind: t.Kind, Story: t.Exhibit.Story, Steps: t.Exhibit.Steps()})
		}
	}
	for _, b := range r.counts.Bugs {
		if !b.IsStock {
			r.Bugs = append(r.Bugs, b.Name)
		}
	}
	return r, nil
}

// Find returns the incident of a kind, which may have the name of an earlier release, or nil.
func (r *Round) Find(kind string) *results.Incident {
	for _, name := range []string{kind, checker.CauseNamed(kind)} {
		if i := slices.IndexFunc(r.Incidents, func(x results.Incident) bool { return x.Kind == name }); i >= 0 {
			return &r.Incidents[i]
		}
	}
	return nil
}

// KnownBug returns the known bug behind a kind of incident, or behind any incident if kind is "". It may be nil.
func (r *Round) KnownBug(kind string) *results.KnownBug {
	x := r.counts.Example(kind)
	for _, m := range r.counts.Bugs {
		causedIncident := x != nil && m.From <= x.Until && x.At <= m.To
		if m.Known != "" && (kind == "" || kind == m.Name || causedIncident) {
			return m.KnownBug()
		}
	}
	return nil
}

// FindingOf returns the ID of the finding behind one of Bugs, or "".
func (r *Round) FindingOf(bug string) string {
	findings := r.run.Verdict.Findings
	if i := slices.IndexFunc(findings, func(f checker.Finding) bool { return f.BugName() == bug }); i >= 0 {
		return findings[i].ID
	}
	return ""
}

// Lacks says why the round cannot show whether a kind of incident is gone, or returns "".
func (r *Round) Lacks(kind string) string {
	n := r.counts
	if p := cmp.Or(n.Error, n.Gap, n.Stuck); p != nil {
		return p.Words
	}
	if len(n.Doubts) > 0 {
		return "this machine was too busy to tell whether the lock has the bug " + n.Doubts[0].Name
	}
	if k := plan.Find(kind); k != nil && n.Faults[kind] == 0 {
		return "no " + k.Noun + " took effect"
	}
	if x, isOfDatabase := n.Jobs[kind]; isOfDatabase && !x.IsTested() {
		return x.WhyUntested()
	}
	tries := tally.Cell(n.Trials).Where(func(t tally.Trial) bool { return t.Kind == kind && t.SeeksTwoHolders() })
	if len(tries) > 0 && tries.With(trial.Untested).N() == tries.N() {
		return tries.Explain()
	}
	return ""
}

// IncidentsIn returns Round.Incidents.
func IncidentsIn(h *history.History, s *scenario.Scenario) ([]results.Incident, error) {
	r, err := CountRound(h, s)
	if err != nil {
		return nil, err
	}
	return r.Incidents, nil
}

func incidentsOf(counts *tally.Counts) (all []results.Incident) {
	for _, m := range counts.Bugs {
		all = append(all, results.Incident{Kind: m.Name, Story: m.Words + ".", From: m.From, To: m.To})
	}
	if s := counts.Stranded; s != nil {
		all = append(all, results.Incident{Kind: NeverBack, Story: s.Words + ".", From: s.From, To: s.To})
	}
	for _, kind := range slices.Sorted(maps.Keys(counts.Jobs)) {
		if x := counts.Jobs[kind]; x.AreDamaged() && counts.Example(kind) == nil {
			steps := cmp.Or(x.Exhibit, new(evidence.Exhibit)).Steps()
			all = append(all, results.Incident{Kind: kind, Story: x.Story, Steps: steps, From: x.At, To: x.At})
		}
	}
	kinds := catalogue.InOrder(slices.Sorted(maps.Keys(counts.Incidents)))
	slices.Reverse(kinds)
	kinds = append(kinds, tally.Unseen, tally.FalseClaim, tally.Overrun, tally.Stall)
	if counts.Random != nil {
		kinds = tally.Causes()
	}
	for _, k := range kinds {
		if x := counts.Example(k.Name); x != nil {
			story := x.Story
			if x.Cause != k.Name { // a staged incident is named after its fault
				story += " Cause: " + x.Cause + "."
			}
			steps := x.Steps()
			if jobs := counts.Jobs[k.Name]; jobs.AreDamaged() { // the steps alone would hide these jobs
				story, steps = jobs.Story+" "+story, nil
			}
			all = append(all, results.Incident{Kind: k.Name, Story: story, Steps: steps, From: x.At, To: x.Until})
		}
	}
	return all
}
