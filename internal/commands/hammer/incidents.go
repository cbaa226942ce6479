package hammer

import (
	"cmp"
	"encoding/json"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// releasedAbout marks the runs of 35e96a05 and 9c4753b8, which have no key made_by.
const releasedAbout = "workers hammer the resource under one plan of faults"

// Made reports whether a saved run is a round of a hammer.
func Made(m *results.Manifest) bool {
	var options struct {
		MadeBy results.Kind `json:"made_by"`
		About  string
	}
	return json.Unmarshal(m.Options, &options) == nil && (options.MadeBy == results.KindHammer || options.About == releasedAbout)
}

// Verdict is what a hammer finds in one round.
type Verdict struct {
	// Incidents has one of each kind. The mistakes of the client come first, then the failures of servers, and last
	// those of a late holder, which breaks each lock.
	Incidents []results.Incident
	// Bugs names the mistakes that fail a test.
	Bugs []string

	history  *history.History
	scenario *scenario.Scenario
	counts   *tally.Counts
}

// Judge gives a saved round the verdict that it got in its call. s is its scenario.
func Judge(h *history.History, s *scenario.Scenario) (*Verdict, error) {
	counts, err := tally.Count(tally.RunOf(h, s))
	if err != nil {
		return nil, err
	}
	v := &Verdict{Incidents: incidentsOf(counts), history: h, scenario: s, counts: counts}
	for _, m := range counts.Mistakes {
		if !m.IsStock {
			v.Bugs = append(v.Bugs, m.Name)
		}
	}
	return v, nil
}

// Find returns the incident of a kind, which may have the name of an earlier release, or nil.
func (v *Verdict) Find(kind string) *results.Incident {
	for _, name := range []string{kind, checker.CauseNamed(kind)} {
		if i := slices.IndexFunc(v.Incidents, func(x results.Incident) bool { return x.Kind == name }); i >= 0 {
			return &v.Incidents[i]
		}
	}
	return nil
}

// Aim returns the kind of the staged fault behind an incident, or "" if chance has made it. It may then return short
// scenarios with the faults around the incident, and for a bug also one with a paused holder. Another client may
// have the same bug, but lose its connection to the saved faults before it can show that.
func (v *Verdict) Aim(x results.Incident) (staged string, aimed []*scenario.Scenario, err error) {
	if plan.Find(x.Kind) != nil || x.Kind == NeverBack {
		return x.Kind, nil, nil
	}
	staged, candidates, err := tally.Aim(v.history, v.scenario, x)
	if staged != "" || err != nil {
		return staged, nil, err
	}
	if slices.Contains(v.Bugs, x.Kind) {
		candidates = append(candidates, tally.WithPausedHolder(v.scenario))
	}
	for _, s := range candidates {
		if s, err := column.AsSaved(s); err == nil { // some faults cannot wait for a holder
			aimed = append(aimed, s)
		}
	}
	return "", aimed, nil
}

// Lacks says why the round cannot show whether a kind of incident is gone, or returns "".
func (v *Verdict) Lacks(kind string) string {
	n := v.counts
	if p := cmp.Or(n.Error, n.Gap, n.Stuck); p != nil {
		return p.Words
	}
	if len(n.Doubts) > 0 {
		return "this machine was too busy to tell whether the lock has the bug " + n.Doubts[0].Name
	}
	if k := plan.Find(kind); k != nil && n.Faults[kind] == 0 {
		return "no " + k.Noun + " took effect"
	}
	tries := tally.Cell(n.Tries).Where(func(t tally.Try) bool { return t.Kind == kind && t.SeeksTwoHolders() })
	if len(tries) > 0 && tries.With(tally.Untested).N() == tries.N() {
		return tries.Explain()
	}
	return ""
}

// IncidentsIn returns Verdict.Incidents.
func IncidentsIn(h *history.History, s *scenario.Scenario) ([]results.Incident, error) {
	v, err := Judge(h, s)
	if err != nil {
		return nil, err
	}
	return v.Incidents, nil
}

func incidentsOf(counts *tally.Counts) (all []results.Incident) {
	for _, m := range counts.Mistakes {
		all = append(all, results.Incident{Kind: m.Name, Story: m.Words + ".", From: m.From, To: m.To})
	}
	if s := counts.Stranded; s != nil {
		all = append(all, results.Incident{Kind: NeverBack, Story: s.Words + ".", From: s.From, To: s.To})
	}
	kinds := plan.Kinds()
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
			all = append(all, results.Incident{Kind: k.Name, Story: story, From: x.At, To: x.Until})
		}
	}
	return all
}
