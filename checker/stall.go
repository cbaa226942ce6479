package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// onDelay says who waited how long.
func onDelay(d facts.Delay) string {
	var all []string
	for _, w := range []struct {
		who string
		d   time.Duration
	}{{"chaos", d.Harness}, {"a worker", d.Worker}, {"a node", d.Node}} {
		if w.d > 0 {
			all = append(all, fmt.Sprintf("%s waited %s", w.who, ms(w.d)))
		}
	}
	return strings.Join(all, ", ")
}

// promoting lists the effects after which Sentinels may promote another master. A fault with such an
// effect explains one failover for each of its targets.
var promoting = []string{
	history.ReplacesMaster, history.EndsNode, history.StopsNode, history.SlowsNode, history.LosesState, history.RefusesWrites, history.ShiftsClock,
}

// unexplainedFailover returns a failover that no fault explains, or nil.
func unexplainedFailover(r *facts.Run) *history.Event {
	told := map[string]int{} // by Sentinel: number of master changes that it reported
	for _, e := range r.Masters {
		struck := 0
		for _, f := range r.Faults {
			switch {
			case f.Start == nil || f.Start.Seq > e.Seq:
			case f.Does(promoting...) || r.SplitsCluster(f):
				struck += max(len(f.Targets), 1)
			case f.Does(history.CutsLinks, history.DelaysMessages) && slices.ContainsFunc(f.Targets, leavesSentinel):
				struck++
			}
		}
		told[e.Text]++
		if told[e.Text] > struck {
			return e
		}
	}
	return nil
}

// leavesSentinel reports whether a link begins at a Sentinel. Only their names begin with s.
func leavesSentinel(link string) bool { return strings.HasPrefix(link, "s") }

// countsWhenLate reports whether a finding counts even if the machine was busy. A correct lock service
// and library never cause such a finding, however slow the machine is.
func countsWhenLate(id string) bool {
	switch id {
	case NoGrant, ForeignRelease, ForeignExtend, DoubleGrant, TokenRegression, SilentReacquire, SharedOwner:
		return true
	}
	return false
}

// starved reports whether a client may have given up an operation on a node only because the machine
// was busy. There are two conditions:
//
//   - The operation got no answer, or a late one.
//   - The harness, the host and the node were stalled for at least half of its time.
//
// The history has no stalls below Tolerances.LeastStall, so a shorter operation is never starved.
func starved(r *facts.Run, o *facts.Op, node string) bool {
	if o.Ret == nil || o.Took() < r.Tolerance.LeastStall || o.Result() != history.Unknown && o.Took() <= r.NormalDelay() {
		return false
	}
	return r.Stalls.During(o, node) >= o.Took()/tolerance.Starved
}

// excuse sets Excused for the findings that the machine may have caused. After an unexplained failover
// or a shortage, the machine may have caused every finding.
func (j *judge) excuse() {
	all, late := j.doubted(uncertain), j.doubted(disturbed)
	for i := range j.findings {
		f := &j.findings[i]
		f.Excused = f.Excused || f.ID != NoConclusion && (all || late && !countsWhenLate(f.ID))
	}
}
