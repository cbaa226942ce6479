package checker

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/checker/trial"
	"lockchaos/internal/history"
)

// Options limits the work of a judge. A zero field means its default.
type Options struct {
	oracle.Limits
	// MaxFindings is the maximum number of findings of one kind that are reported one by one. All
	// further findings of this kind are reported as one summary with their number. Default: 100.
	MaxFindings int
	// From and To limit the findings and incidents to a period of a long run, if To is set. The oracles still judge the whole run.
	From, To time.Duration
}

// Judge judges a history with the default Options. The same history always gives the same verdict.
// Judge fails with a *DisagreementError if the oracles contradict each other, and with a
// *MalformedError if the events do not form a history.
func Judge(h *history.History) (*Verdict, error) { return JudgeWith(h, Options{}) }

// JudgeWith judges a history with the given Options.
func JudgeWith(h *history.History, o Options) (*Verdict, error) {
	r, err := facts.New(h)
	if err != nil {
		return nil, err
	}
	return JudgeRun(r, o)
}

// JudgeRun judges a history that is indexed already.
func JudgeRun(r *facts.Run, o Options) (*Verdict, error) { return judgeBy(r, o, rules, runRules) }

func judgeBy(r *facts.Run, o Options, rules []rule, runRules []runRule) (*Verdict, error) {
	if r.Can.Election {
		return judgeElection(r), nil
	}
	if o.MaxFindings <= 0 {
		o.MaxFindings = 100
	}
	reports, err := oracle.Consult(r, o.Limits)
	if err != nil {
		return nil, err
	}
	v := &Verdict{
		Oracles: reports, Phases: r.Phases(), Faults: aroundFaults(r), Margin: margin(r), Counts: counts(r), Latencies: phaseLatencies(r),
	}
	v.SeveralHolders, v.NoHolder = r.Holders()
	var trials *trial.Judge
	if !r.History.Header.Stepped { // chaos holds back the calls of such a run
		trials = trial.New(r)
		v.Outage = longestOutage(r, trials.Meter())
	}
	v.Basis, v.Caveats = basis(r), caveats(r)
	if !r.History.Header.Stepped { // a schedule is only one of many
		v.Unused = unused(r)
	}
	d := &detector{r: r, faultOps: v.Faults, reports: reports, maxPairs: maxPairs * o.MaxFindings}
	j := &judge{r: r, limit: o.MaxFindings, demandsMonotonic: slices.ContainsFunc(r.Faults, isOfTrial)}
	j.attribute(o.within(d.detect(rules, runRules)))
	j.word(v)
	v.Incidents = slices.DeleteFunc(j.incidents(), func(x Incident) bool { return o.To > 0 && (x.At > o.To || x.Until < o.From) })
	if v.Disturbed != "" {
		v.Stalled = r.Stalls.Longest()
	}
	v.decide(r.Form)
	v.Steps = MainSteps(r, v)
	v.Prevented = j.prevented() || v.Outcome != Safe && cannotExtend(r)
	if v.Prevented && v.Outcome != Violated {
		v.PreventedBy = preventedBy(r)
	}
	if trials != nil {
		addTrials(v, r, trials)
	}
	return v, nil
}

// within removes the clues outside the period of the options. Doubts concern the whole run.
func (o Options) within(found map[string][]*clue) map[string][]*clue {
	if o.To == 0 {
		return found
	}
	for rule, all := range found {
		found[rule] = slices.DeleteFunc(all, func(x *clue) bool { return x.ID != NoConclusion && (x.At > o.To || x.At+x.Lasted < o.From) })
	}
	return found
}

// cannotExtend reports whether the scenario extends a lock whose client has no extend. A session needs none.
func cannotExtend(r *facts.Run) bool {
	return !slices.ContainsFunc(r.Grants, (*facts.Grant).Session) && slices.ContainsFunc(r.Ops, func(o *facts.Op) bool {
		return o.Call.Do == history.Extend && o.Ret != nil && o.Ret.Code == history.CodeUnsupported
	})
}

// judge holds the state of the passes after detect: attribute and word.
type judge struct {
	// demandsMonotonic lets no jump of a host's wall clock excuse a client, which can count on the monotonic clock.
	// The trials of a hammer demand that.
	demandsMonotonic bool

	r         *facts.Run
	limit     int
	findings  []Finding
	doubts    []*clue             // all reasons why the run is inconclusive, also those beyond the limit
	kinds     map[string]*perKind // by Finding.Kind
	overtaken map[int64]bool      // by grant: another grant got the lock before this grant's promise ended
	named     []*history.Event    // events that the text of the next finding mentions
}

// doubted reports whether the run has a doubt of this kind.
func (j *judge) doubted(kind doubtKind) bool {
	return slices.ContainsFunc(j.doubts, func(x *clue) bool { return x.doubt&kind != 0 })
}

// prevented reports whether the run is inconclusive only because a step of its scenario never came.
func (j *judge) prevented() bool {
	return j.doubted(missed) && !slices.ContainsFunc(j.doubts, func(x *clue) bool { return x.doubt&unmet == 0 })
}
