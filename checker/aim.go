package checker

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file judges a run whose faults aim at the first hold of w1.

// Aim is what such a run must meet to prove anything.
type Aim struct {
	HasFaults bool
	MayRefuse bool // a safeguard or a fault may keep w1 from the lock
	KeptAway  bool // a fault, not the end of its lease, decides when w1 writes
	// Nodes is the number of independent nodes that must all have the lock of w1, or 0.
	Nodes int
	// Slack is the part of its lease that w1 leaves unused. A longer stall can hide a violation, or make w1 late.
	Slack time.Duration
}

// Aimed is the verdict on such a run.
type Aimed struct {
	Worst
	// Doubt says why the run proves nothing. IsDisturbed is set if the machine is the reason.
	Doubt       string
	IsDisturbed bool
	// IsStalled is set if the stalls before the release of w1 exceed the slack, which may be why the run is inconclusive.
	IsStalled bool
	// IsClose is set if the run proves its answer, but a calmer one may find a violation that it missed. With a guard,
	// it means that the guard had nothing to refuse.
	IsClose bool
	// IsToldLate is set if a holder was stale although it checked its lease and no fault kept it away.
	IsToldLate bool

	// Damage counts lost updates and broken rules of the workload, such as double charges.
	Damage int
	// HasTokens is set if a grant had a fencing token, and TokensFell if a later holder got one that was not higher.
	HasTokens, TokensFell bool
	// RefusedHolder is set if a fence refused a client that had the lock.
	RefusedHolder bool
}

const tooBusy = "the machine was too busy"

// Judge adds to the verdict of a history whether the run has met its aim. isGuarded is set if the resource had a guard.
func (aim Aim) Judge(h *history.History, v *Verdict, isGuarded bool) Aimed {
	m, held := firstHoldIn(h)
	stalls := facts.StallsOf(h)
	x := Aimed{Worst: v.Worst(), HasTokens: m.HasTokens, IsStalled: stalls.Disturb(facts.Period{To: held.To}, aim.Slack)}
	x.countFindings(v)
	has := func(id string) bool {
		return slices.ContainsFunc(v.Findings, func(f Finding) bool { return f.ID == id })
	}
	isLate := stalls.Worst(held, tolerance.LateWindow).Total > aim.Slack // a longer hold renews its lease
	switch {
	case m.Moved >= tolerance.LeastMoved:
		x.Answer = NeverGranted
		x.Story = fmt.Sprintf("Nobody got the lock. In %d acquires, the masters without its slot answered MOVED.", m.Moved)
	case v.Disturbed != "":
		x.Doubt, x.IsDisturbed = v.Disturbed, true
	case len(v.Reasons) > 0:
		x.Doubt = v.Reasons[0]
	case !m.Contended && !(m.Refused && aim.MayRefuse):
		x.Doubt = "no competing worker asked for the lock while w1 had it"
	case x.Answer.Failed() && 0 < m.Nodes && m.Nodes < aim.Nodes:
		x.Doubt, x.IsDisturbed = tooBusy+": w1 got the lock on too few nodes for this row", true
	case x.Answer.Failed() && isLate && !has(DoubleGrant) && !aim.KeptAway:
		x.Doubt, x.IsDisturbed = tooBusy+" for the end of the lease", true
	case x.Answer.Failed():
		x.IsToldLate = has(StaleHolder) && !aim.KeptAway
	case isGuarded:
		x.IsClose = v.Counts.Refused == 0
	default:
		savedBySlowFailover := aim.MayRefuse && !m.Refused
		x.IsClose = isLate && aim.HasFaults || savedBySlowFailover || m.ToldInTime
	}
	return x
}

// countFindings leaves out those that the machine may have caused.
func (x *Aimed) countFindings(v *Verdict) {
	for _, f := range v.Findings {
		switch {
		case f.Excused:
		case f.ID == TokenRegression:
			x.TokensFell = true
		case f.ID == RefusedHolder:
			x.RefusedHolder = true
		case Damage(f.ID):
			x.Damage += max(f.Count, 1)
		}
	}
}
