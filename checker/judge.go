package checker

import (
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/history"
)

// Options limits the work of a judge. A zero field means its default.
type Options struct {
	oracle.Limits
	// MaxFindings is the maximum number of findings of one kind that are reported one by one. All
	// further findings of this kind are reported as one summary with their number. Default: 100.
	MaxFindings int

	skip string // name of a rule or doubt to skip, for tests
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
func JudgeRun(r *facts.Run, o Options) (*Verdict, error) {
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
	v.Basis = basis(r)
	if !r.History.Header.Stepped { // a schedule is only one of many
		v.Unused = unused(r)
	}
	j := &judge{r: r, o: o}
	j.faultOps = v.Faults
	j.run(reports)
	v.Findings, v.Reasons, v.Disturbed = j.settle(), j.reasons, j.disturbed
	if v.Disturbed != "" {
		v.Stalled = longestStall(r)
	}
	j.excuse(v.Findings)
	v.decide(r.Form)
	v.Prevented = j.missed && j.unmetNeeds == len(j.reasons) || v.Outcome != Safe && cannotExtend(r)
	return v, nil
}

// cannotExtend reports whether the scenario extends a lock whose client has no extend. A session needs none.
func cannotExtend(r *facts.Run) bool {
	return !slices.ContainsFunc(r.Grants, (*facts.Grant).Session) && slices.ContainsFunc(r.Ops, func(o *facts.Op) bool {
		return o.Call.Do == history.Extend && o.Ret != nil && o.Ret.Code == history.CodeUnsupported
	})
}

// judge collects findings.
type judge struct {
	unmetNeeds   int  // number of reasons that the run did not do what its scenario needs
	missed       bool // a trigger of the scenario never fired, or nobody got the lock during a fault
	r            *facts.Run
	o            Options
	found        map[string][]Finding // by Finding.Kind
	more         map[string]int       // by Finding.Kind: number of findings beyond the limit
	reasons      []string
	faultOps     []FaultOps
	named        []*history.Event // events that the text of the next finding mentions
	allUncertain bool             // a disturbance may have caused any of the findings
	disturbed    string           // how the machine disturbed the run; empty if it did not
	overtaken    map[int]bool     // by index of a grant: another grant got the lock before this grant's promise ended
}

// rule looks for one kind of finding. Earlier rules may explain the findings of later ones.
type rule struct {
	name string
	find func(*judge, *facts.Lock)
}

// rules are applied to each lock in this order.
var rules = []rule{
	{NoGrant, (*judge).noGrants},
	{FalseLease, (*judge).falseLeases},
	{SharedOwner, (*judge).sharedOwners},
	{LongLease, (*judge).longLeases},
	{ForeignRelease, (*judge).foreignChanges},
	{DoubleGrant, (*judge).doubleGrants},
	{StaleHolder, (*judge).staleHolders},
	{EarlyLoss, (*judge).earlyLosses},
	{SilentReacquire, (*judge).reacquires},
	{TokenRegression, (*judge).tokens},
	{StaleWrite, ofData((*judge).staleWrites)},
	{RefusedHolder, ofData((*judge).refusedHolders)},
	{LostUpdate, ofData((*judge).lostUpdates)},
	{"invariants", ofData((*judge).invariants)},
	{"slots", ofData((*judge).excessHolders)},
	{Orphan, (*judge).orphans},
	{Wedge, (*judge).stuck},
	{"votes", (*judge).keptVotes},
	{Lockout, (*judge).lockouts},
	{SleepingWaiter, (*judge).sleepingWaiters},
	{"haste", (*judge).hastyWaiters},
	{"hangs", (*judge).hangs},
	{"reentries", (*judge).refusedReentries},
}

// ofData limits a rule to locks that keep writers apart. A semaphore does not promise that.
func ofData(find func(*judge, *facts.Lock)) func(*judge, *facts.Lock) {
	return func(j *judge, l *facts.Lock) {
		if j.r.Permits() == 1 {
			find(j, l)
		}
	}
}

func (j *judge) run(reports []oracle.Report) {
	j.found, j.more, j.overtaken = map[string][]Finding{}, map[string]int{}, map[int]bool{}
	for _, l := range j.r.Locks {
		for _, r := range rules {
			if r.name != j.o.skip {
				r.find(j, l)
			}
		}
	}
	j.availability()
	for _, d := range doubts {
		if d.name != j.o.skip {
			d.check(j)
		}
	}
	for _, rep := range reports {
		if rep.Porcupine == oracle.AnswerUnknown {
			j.doubt(nil, "Porcupine reached its limits on %s: only one oracle has judged it", rep.Property)
		}
	}
}

// add stores a finding, or only counts it if there are too many of its kind. It adds the
// events that the text names to the finding's Events.
func (j *judge) add(f Finding) {
	named := seqs(j.named...)
	j.named = j.named[:0]
	kind := f.Kind()
	if len(j.found[kind]) >= j.o.MaxFindings {
		j.more[kind]++
		return
	}
	if f.Blame == "" {
		f.Blame = blame(f.ID, j.r.Form)
		if f.Blame == BlameResource && !j.r.Kept(f.Lock) && !j.r.ByClaims() { // the lock may have failed, but no server recorded it
			f.Blame = BlameUnknown
		}
	}
	f.Events = merge(f.Events, named)
	j.found[kind] = append(j.found[kind], f)
}
