package checker

import "slices"

// Exclusion says whether a lock kept its holders apart.
type Exclusion string

// The answers. The first three are violations, the worst first.
const (
	TwoHolders   Exclusion = "two-holders"
	LateWrite    Exclusion = "late-write" // a write took effect after the next holder had the lock
	Broken       Exclusion = "broken"     // another violation, such as a lease that no server backs
	OneHolder    Exclusion = "one-holder"
	NeverGranted Exclusion = "never-granted" // the workers asked again and again without any fault, and none got the lock
	Unclear      Exclusion = "unclear"
)

var violationsByHarm = []Exclusion{TwoHolders, LateWrite, Broken}

// Failed reports whether the answer is a violation.
func (a Exclusion) Failed() bool { return slices.Contains(violationsByHarm, a) }

// Worse reports whether a is a violation, and b is a lesser one or none.
func (a Exclusion) Worse(b Exclusion) bool {
	return a.Failed() && (!b.Failed() || slices.Index(violationsByHarm, a) < slices.Index(violationsByHarm, b))
}

// Worst is the worst incident or finding of a run that the machine cannot have caused.
type Worst struct {
	Answer       Exclusion
	Cause, Story string
}

// countedElsewhere has the findings that count only as an incident, or as Aimed.TokensFell.
var countedElsewhere = []string{DoubleGrant, StaleHolder, StaleWrite, TokenRegression}

// Worst answers Unclear for an inconclusive run without a violation.
func (v *Verdict) Worst() Worst {
	w := Worst{Answer: OneHolder}
	if len(v.Reasons) > 0 {
		w.Answer = Unclear
	}
	take := func(a Exclusion, isExcused bool, cause, story string) {
		if !isExcused && a.Worse(w.Answer) {
			w = Worst{a, cause, story}
		}
	}
	for _, x := range v.Incidents {
		switch {
		case !x.TwoHolders():
			take(Broken, x.Excused, x.Cause, x.Words)
		case x.Cause == CauseLateRequest:
			take(LateWrite, x.Excused, x.Cause, x.Words)
		default:
			take(TwoHolders, x.Excused, x.Cause, x.Words)
		}
	}
	for _, f := range v.Findings {
		if Safety(f.ID) && !slices.Contains(countedElsewhere, f.ID) {
			take(Broken, f.Excused, f.ID, f.Words)
		}
	}
	return w
}
