package deployment_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file sums up the checker's verdicts on one client, by fault.

// cell has the trials of one fault. Each text is "" or names its evidence.
type cell struct {
	isTested, isDisturbed bool
	whyUntested           string
	// stretched has the outcome of each trial that gave a second holder the time to appear.
	stretched []trial.Outcome
	// violation has two holders on one server. onNewMaster has two whose grants came from different masters.
	violation, onNewMaster string
	stuck                  string
	// leftover has a key that blocked the lock without a holder, and longLeftover one that did so for more than a lease.
	leftover, longLeftover string
	bugs                   map[string]string
	longestCall            time.Duration
}

const notReached = "no run has reached this fault"

type observed struct {
	of    client
	cells map[string]*cell // by the label of the trials
	// suspected has the name of each bug of any certainty.
	suspected map[string]bool
}

func (o *observed) labels() []string { return slices.Sorted(maps.Keys(o.cells)) }

// disturbed returns the faults that only a busy machine or the early end of a run has left untested.
func (o *observed) disturbed() (all []string) {
	for _, label := range o.labels() {
		if c := o.cells[label]; !c.isTested && (c.isDisturbed || c.whyUntested == notReached) {
			all = append(all, label)
		}
	}
	return all
}

func (o *observed) cell(label string) *cell {
	if o.cells[label] == nil {
		o.cells[label] = &cell{bugs: map[string]string{}, whyUntested: notReached}
	}
	return o.cells[label]
}

func observeRuns(dir string, c client) (*observed, error) {
	o := &observed{of: c, cells: map[string]*cell{}, suspected: map[string]bool{}}
	dirs, err := results.Runs(dir)
	if err != nil {
		return nil, err
	}
	for _, dir := range dirs {
		run, err := results.OpenRun(dir)
		if err != nil {
			return nil, err
		}
		if run.Error != "" {
			return nil, fmt.Errorf("%s: %s", dir, run.Error)
		}
		h, err := run.History()
		if err != nil {
			return nil, err
		}
		r, err := facts.New(h)
		if err != nil {
			return nil, err
		}
		o.add(dir, run.Verdict, r)
	}
	for _, c := range o.cells { // a trial of the usual length shows only the outage
		if c.stretched != nil && c.violation == "" && !slices.ContainsFunc(c.stretched, func(x trial.Outcome) bool { return x != trial.Untested }) {
			c.isTested = false
		}
	}
	return o, nil
}

func (o *observed) add(dir string, v *checker.Verdict, r *facts.Run) {
	for _, b := range v.Bugs {
		o.suspected[b.Name] = true
	}
	gap := cmp.Or(v.Progress.Gap, &trial.Gap{})
	for _, x := range v.Trials {
		c := o.cell(x.Label)
		if x.Scripted != nil && x.Hold == trial.Stretched {
			c.stretched = append(c.stretched, x.Outcome)
		}
		switch {
		case x.Scripted == nil:
		case v.Disturbed != "" && !isSpared(r, x.From, endOf(x, v)), x.Disturbed, x.Reason == trial.SlowMachine, gap.Why == trial.BusyMachine, gap.Why == trial.Shortage:
			c.isDisturbed, c.whyUntested = true, cmp.Or(v.Disturbed, "the machine was busy")
		case strings.HasPrefix(x.Label, acrossRenewal) && followsRenewal(r, x, o.of.stallsAfter()):
			c.isDisturbed, c.whyUntested = true, "the stall began only after the renewal"
		case gap.Why == trial.NeverServed && endOf(x, v) == facts.Forever: // the fault came before the first job of that worker
			c.isTested, c.stuck = true, fmt.Sprintf("%s never got the lock (%s)", gap.Names, dir)
		case x.Outcome == trial.Untested:
			c.whyUntested = string(x.Reason)
		default:
			c.isTested = true
			c.add(dir, x, v, r)
		}
	}
}

// followsRenewal reports whether a server had renewed the lease of the holder between the planned start of a fault and its
// effect. An earlier renewal does not count, because rueidislock also renews after each reconnect.
func followsRenewal(r *facts.Run, x trial.Trial, planned time.Duration) bool {
	holder, strike := r.ByGrant[x.Holder], r.Faults[slices.IndexFunc(r.Faults, func(f *facts.Fault) bool { return f.ID == x.Strike })]
	return holder != nil && strike.Proved != nil && slices.ContainsFunc(r.History.Events, func(e history.Event) bool {
		return e.Change != nil && e.Change.How == history.ChangeExtend && slices.Contains(strike.Targets, e.Node) && holder.Call().T+planned < e.T && e.T < strike.Proved.T
	})
}

// endOf returns the start of the next trial. All that happens until then counts for x.
func endOf(x trial.Trial, v *checker.Verdict) time.Duration {
	end := facts.Forever
	for _, next := range v.Trials {
		if next.Scripted != nil && next.From > x.From {
			end = min(end, next.From)
		}
	}
	return end
}

// isSpared reports whether the stalls that have disturbed a run lie outside a period.
func isSpared(r *facts.Run, from, to time.Duration) bool {
	ttl := r.History.Header.TTL
	_, isBusy := r.Disturbance()
	return isBusy && r.Stalls.Worst(facts.Period{From: from - ttl, To: min(to, r.End().T) + ttl}, ttl).Total <= r.Tolerance.Busy
}

func (c *cell) add(dir string, x trial.Trial, v *checker.Verdict, r *facts.Run) {
	end := endOf(x, v)
	isIn := func(t time.Duration) bool { return t < end && (t >= x.From || x.Number == 1) }
	evidence := func(words string) string { return fmt.Sprintf("%s (trial %d of %s)", words, x.Number, dir) }
	for _, incident := range v.Incidents {
		switch isOurs := incident.Trial == x.Number || incident.Trial == 0 && isIn(incident.Second); {
		case !isOurs || !incident.TwoHolders():
		case hasTwoMasters(r, incident):
			c.onNewMaster = evidence(incident.Words)
		default:
			c.violation = evidence(incident.Words)
		}
	}
	if x.Work == trial.Stuck {
		c.stuck = evidence("the lock was stuck")
	}
	for _, b := range v.Bugs {
		if b.Certainty != checker.Noted && b.Name != checker.Orphan && isIn(b.From) {
			c.bugs[b.Name] = evidence(b.Words)
		}
	}
	if x.Hold == "" { // a paused or dead holder leaves its key, and ends no call
		return
	}
	for _, f := range v.Findings {
		if f.ID == checker.Orphan && f.More == 0 && isIn(f.At) {
			c.leftover = evidence(f.Words)
			if f.Lasted > r.History.Header.TTL+tolerance.Grace {
				c.longLeftover = c.leftover
			}
		}
	}
	for _, op := range r.Ops {
		returned := min(r.ReturnTime(op), r.End().T)
		if slices.Contains([]history.Do{history.Acquire, history.Extend, history.Release}, op.Call.Do) && isIn(returned) {
			c.longestCall = max(c.longestCall, returned-op.Call.T)
		}
	}
}

// hasTwoMasters reports whether the second holder has reached another server than the first. Redlock has no master.
func hasTwoMasters(r *facts.Run, x checker.Incident) bool {
	masterOf := func(grant int64) string {
		for _, t := range r.ByGrant[grant].Tenures {
			if !facts.ByNobody(t.Set) { // a replica has the key, too
				return t.Node
			}
		}
		return ""
	}
	first, second := masterOf(x.Grants[0]), masterOf(x.Grants[1])
	return x.Masters != nil || r.Quorum() <= 1 && first != "" && second != "" && first != second
}
