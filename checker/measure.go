package checker

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file judges the runs behind an annual estimate. They are hundreds, and may have many locks, so their verdict has
// only the harm and no findings. The outages and the overlaps follow the same rules as those of a whole verdict.

// Load describes the workers of such a run. See outage.Meter and outage.New.
type Load struct {
	Workers    int
	MeanRest   time.Duration
	MayOverrun bool
}

// Measurement says what the faults of a run have cost.
type Measurement struct {
	// Struck is the start of the first fault, or 0. WorkedBefore is set if a worker had got the lock by then.
	Struck       time.Duration
	WorkedBefore bool
	// Unproved has an error for each fault without a proven effect. A run in which nothing happened would cost nothing.
	Unproved error
	// GivenUp is the time at which the run reached its deadline, or 0.
	GivenUp time.Duration
	// IsRepaired is set if each fault has ended, and has proved that its targets work again.
	IsRepaired bool
	// Failovers has the times at which a new master was announced.
	Failovers []time.Duration

	r      *facts.Run
	load   Load
	meters []*outage.Meter // one for each lock on which a job was slow
}

// Measure fails with a *MalformedError if the events do not form a history.
func Measure(h *history.History, load Load) (*Measurement, error) {
	r, err := facts.New(h)
	if err != nil {
		return nil, err
	}
	m := &Measurement{r: r, load: load}
	if len(r.Faults) > 0 && r.Faults[0].Start != nil {
		m.Struck = r.Faults[0].Start.T
		m.WorkedBefore = len(r.Grants) > 0 && r.Grants[0].Got() <= m.Struck
	}
	for _, f := range r.Faults {
		switch {
		case f.Name == history.Deadline:
			m.GivenUp = f.Steps[0].T
		case f.Start != nil && f.Proved == nil && len(f.Bad) > 0:
			m.Unproved = errors.Join(m.Unproved, fmt.Errorf("the fault %s had no proven effect (%s)", f.Name, f.Bad[0].Fault.Proof))
		}
	}
	m.IsRepaired = !slices.ContainsFunc(r.Faults, func(f *facts.Fault) bool {
		last := f.Steps[len(f.Steps)-1]
		return f.Name != history.Deadline && (last.Fault.Step != history.FaultHealed || m.GivenUp > 0 && last.T >= m.GivenUp)
	})
	for _, e := range r.Masters {
		m.Failovers = append(m.Failovers, e.T)
	}
	return m, nil
}

// Harm is the verdict of a measured run.
type Harm struct {
	Outcome Outcome `json:"outcome"`
	// Violations counts the holds of Overlapped, and Downtime has the seconds of the whole run.
	Violations int     `json:"violations,omitempty"`
	Downtime   float64 `json:"downtime_seconds,omitempty"`
}

// Harm judges the run.
func (m *Measurement) Harm() Harm {
	seconds, _ := m.Downtime(0, Forever)
	h := Harm{Outcome: Safe, Violations: len(m.Overlapped()), Downtime: math.Round(1000*seconds) / 1000}
	switch {
	case h.Violations > 0:
		h.Outcome = Violated
	case m.Unproved != nil:
		h.Outcome = Inconclusive
	}
	return h
}

func (m *Measurement) eachMeter() []*outage.Meter {
	if m.meters != nil {
		return m.meters
	}
	r := m.r
	m.meters = []*outage.Meter{}
	isSlow := func(g *facts.Grant) bool {
		return len(g.Releases) == 0 || g.Acquire.Took()+r.ReturnTime(g.Releases[0])-g.Releases[0].Call.T > tolerance.Prompt
	}
	for _, lock := range r.Locks {
		if len(r.Locks) == 1 || len(lock.Acquires) > len(lock.Grants) || slices.ContainsFunc(lock.Grants, isSlow) {
			meter := outage.New(r, lock, m.load.MayOverrun)
			meter.Workers, meter.MeanRest = m.load.Workers, m.load.MeanRest
			m.meters = append(m.meters, meter)
		}
	}
	return m.meters
}

// Forever is later than the end of any run.
const Forever = facts.Forever

// Downtime returns the seconds of outage in a period, and whether a job is still late at its end.
func (m *Measurement) Downtime(from, to time.Duration) (seconds float64, goesOn bool) {
	for _, meter := range m.eachMeter() {
		o := meter.Within(outage.Period{From: from, To: to})
		seconds, goesOn = seconds+o.Lost.Seconds(), goesOn || o.IsDownAt(to)
	}
	return seconds, goesOn
}

// Saw is as in outage.Meter.
func (m *Measurement) Saw(t time.Duration) (words string) {
	for _, meter := range m.eachMeter() {
		words = cmp.Or(words, meter.Saw(t))
	}
	return words
}

// LastGrant returns the time at which a worker last got a lock, or 0.
func (m *Measurement) LastGrant() (t time.Duration) {
	for _, g := range m.r.Grants {
		t = max(t, g.Got())
	}
	return t
}

// SentinelsDisagree reports whether they named different masters at the end of the run.
func (m *Measurement) SentinelsDisagree() bool { return m.r.DisputedMasters() != nil }

// HasShortLease reports whether a late reply has left a holder less than half of its lease.
func (m *Measurement) HasShortLease() bool {
	return slices.ContainsFunc(m.r.Grants, func(g *facts.Grant) bool { return g.Ret().Validity < m.r.History.Header.TTL/2 })
}

// Overlapped returns the starts of the holds during which a later worker also had the lock. Unless the work overruns by
// itself, that includes a holder that was still at work, although it then noticed its loss and skipped its write: work
// outside the resource has run twice.
func (m *Measurement) Overlapped() (starts []time.Duration) {
	for g := range HadCompany(m.r, !m.load.MayOverrun) {
		starts = append(starts, g.Got())
	}
	slices.Sort(starts)
	return starts
}

// Hold is the time from a grant to its release. Exposed is the part of it in which one fault of a server could let a
// second worker in: another one asks before the hold ends, or with votes, the holder has a bare majority.
type Hold struct {
	outage.Period
	Worker  string
	Exposed outage.Period
}

// Holds returns those of a run with one lock.
func (m *Measurement) Holds() (all []Hold) {
	r := m.r
	for _, g := range r.Grants {
		h := holdOf(r, g)
		h.Exposed = outage.Period{From: h.From, To: max(h.From, exposedUntil(r, g, h.To))}
		all = append(all, h)
	}
	return all
}

func holdOf(r *facts.Run, g *facts.Grant) Hold {
	h := Hold{Period: outage.Period{From: g.Got(), To: r.End().T}, Worker: g.Host}
	if len(g.Releases) > 0 {
		h.To = g.Releases[0].Call.T
	}
	return h
}

// HoldsByMaster returns the holds that a master granted after a failover had replaced it, and all others. Only the
// simulated runs of an annual estimate record the server of each grant. The field Exposed of each hold stays empty.
func (m *Measurement) HoldsByMaster() (byOld, others []Hold) {
	for _, g := range m.r.Grants {
		isByOld := false
		for _, e := range m.r.History.Events[g.Call().Seq:g.Ret().Seq] {
			if e.Code == history.CodeWrote && e.Host == g.Host { // the last write counts, because an earlier one may have timed out
				isByOld = e.Node != e.Text
			}
		}
		if isByOld {
			byOld = append(byOld, holdOf(m.r, g))
		} else {
			others = append(others, holdOf(m.r, g))
		}
	}
	return byOld, others
}

func exposedUntil(r *facts.Run, g *facts.Grant, end time.Duration) (until time.Duration) {
	if r.Quorum() > 1 && g.Servers() == r.Quorum() {
		return end
	}
	for _, o := range r.Locks[0].Acquires {
		if isRival := o.Call.Host != g.Host && o.Call.T < end; isRival && o.Ret != nil && r.Quorum() <= 1 {
			until = max(until, min(o.Ret.T, end))
		}
	}
	return until
}
