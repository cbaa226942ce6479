package tally

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lists"
)

// This file sums up the runs with random faults.

// Statistics has what only runs with random faults count.
type Statistics struct {
	// Faults counts those with a proven effect. Drawn counts all, and MachineTime is their time, summed over the machines.
	Faults      int           `json:"faults"`
	Drawn       int           `json:"drawn"`
	MachineTime time.Duration `json:"machine_time"`
	// Undisturbed counts the runs that this machine has not slowed by a tenth. With counts those of them that had a cause or an event.
	Undisturbed int            `json:"calm"`
	With        map[string]int `json:"with"`
	// Idle sums up the share of each run that outages took, and IdleSquares the squares of these shares.
	Idle        float64 `json:"idle"`
	IdleSquares float64 `json:"idle_squares"`
	// Inconclusive counts the runs that prove less than they should. Counts.Gap tells the first.
	Inconclusive int `json:"spoilt,omitempty"`
}

// The events of Statistics.With that are no cause.
const (
	anyCause   = "two-holders"
	longOutage = "long-outage"
	stuckFence = "stuck-fence"
)

// IsRandom reports whether the faults were random.
func (r *Result) IsRandom() bool { return slices.Contains(r.Settings.Faults, plan.Random.Name) }

func (c *counter) countRandom() {
	n, p, s := c.counts, c.progress, c.Scenario
	x := &Statistics{Drawn: len(c.Verdict.Trials), MachineTime: s.Workload.For.D() * time.Duration(s.Hosts+len(s.NodeNames())), With: map[string]int{}}
	n.Random = x
	for _, t := range c.Verdict.Trials {
		if t.TookEffect {
			x.Faults++
		}
	}
	if n.Gap != nil {
		x.Inconclusive = 1
	}
	if p.StuckFences != nil {
		n.LastTrial.Trial = Trial{Kind: plan.Random.Name, Outcome: trial.Stuck, Work: trial.Stuck, StuckFence: true}
		n.addTrials(Trials{Trial: n.LastTrial.Trial, N: 1, Run: c.Dir, Exhibit: c.Evidence.OfStuckFence()})
	}
	if c.Verdict.Counts.Grants > 0 {
		x.Idle = summable(float64(p.Downtime) / float64(p.Until))
		x.IdleSquares = summable(x.Idle * x.Idle)
	}
	if p.LongestOutage > 0 {
		n.Outage = Outage{p.LongestOutage, plan.Random.Name}
	}
	if p.Disturbed || p.EndedEarly {
		return
	}
	x.Undisturbed = 1
	for kind := range n.Incidents {
		x.With[kind], x.With[anyCause] = 1, 1
	}
	if p.StuckFences != nil {
		x.With[stuckFence] = 1
	} else if x.Idle > 0.25 {
		x.With[longOutage] = 1
	}
}

// summable rounds a share to 30 binary digits. Sums of such shares are exact, so shards add up to the sum of one call.
func summable(share float64) float64 { return math.Round(share*(1<<30)) / (1 << 30) }

// plus returns the sum. Both may be nil.
func (x *Statistics) plus(y *Statistics) *Statistics {
	if x == nil || y == nil {
		return cmp.Or(x, y)
	}
	sum := &Statistics{
		Faults: x.Faults + y.Faults, Drawn: x.Drawn + y.Drawn, MachineTime: x.MachineTime + y.MachineTime, Undisturbed: x.Undisturbed + y.Undisturbed,
		Idle: x.Idle + y.Idle, IdleSquares: x.IdleSquares + y.IdleSquares, Inconclusive: x.Inconclusive + y.Inconclusive, With: map[string]int{},
	}
	for _, part := range []*Statistics{x, y} {
		for name, n := range part.With {
			sum.With[name] += n
		}
	}
	return sum
}

// StatisticsOf returns the sum of some rows.
func StatisticsOf(rows ...*Row) *Statistics {
	sum := new(Statistics)
	for _, row := range rows {
		sum = sum.plus(row.Random)
	}
	return sum
}

// Unfenced returns the rows of a lock whose guard checks no token, or all if there is none.
func (r *Result) Unfenced(l *Lock) []*Row {
	if rows := slices.DeleteFunc(slices.Clone(l.Rows), r.ChecksTokens); len(rows) > 0 {
		return rows
	}
	return l.Rows
}

// gap returns why a row proves too little, or nil. Among many runs with random faults, a few may be inconclusive.
func (row *Row) gap() *Problem {
	switch x := row.Random; {
	case x == nil || 4*x.Inconclusive > row.Runs:
		return row.Gap
	case x.Faults == 0:
		return &Problem{Words: "no fault took effect: use a longer --for, or a shorter --every"}
	case row.HasTooFewFaults():
		return &Problem{Words: "too few faults to tell, only " + strconv.Itoa(x.Faults) + " took effect: use a longer --for, or a shorter --every"}
	}
	return nil
}

// HasTooFewFaults reports whether a row has met no second holder, and so few random faults that this means nothing.
func (row *Row) HasTooFewFaults() bool {
	const fewest = 20
	return row.Random != nil && row.Random.Faults < fewest && row.TwoHolders == 0
}

// HasGap reports whether the row proves less than it should.
func (row *Row) HasGap() bool { return row.gap() != nil }

// Evidence shows one cause or one bug of a lock.
type Evidence struct {
	Kind  string        `json:"kind"`
	Story string        `json:"story"`
	Steps chain.Chain   `json:"steps,omitempty"`
	Run   string        `json:"run"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	// Fewest is the number of faults in a run that was shrunk. It is nil for a whole round.
	Fewest *int `json:"fewest_faults,omitempty"`
	// Shrunk shows the bug in a run that was shrunk.
	Shrunk *evidence.Exhibit `json:"shrunk,omitempty"`
	// File is the failure file in the folder of the call. Unsaved says why there is none.
	File    string `json:"file,omitempty"`
	Unsaved string `json:"unsaved,omitempty"`
}

// EvidenceOf returns the first bug or incident of a kind, or nil.
func (c *Counts) EvidenceOf(kind string) *Evidence {
	if i := slices.IndexFunc(c.Bugs, func(m Bug) bool { return m.Name == kind }); i >= 0 {
		m := c.Bugs[i]
		return &Evidence{Kind: kind, Story: m.Words + ".", Run: m.Run, From: m.From, To: m.To}
	}
	if x := c.Example(kind); x != nil {
		return &Evidence{Kind: kind, Story: x.Story, Steps: x.Steps(), Run: x.Run, From: x.At, To: x.Until}
	}
	return nil
}

// FirstEvidence returns the evidence of each bug and of each cause, from the first row that has one.
func (l *Lock) FirstEvidence() (all []*Evidence) {
	bugs := lists.Map(l.Bugs(), func(m Bug) string { return m.Name })
	for _, kind := range lists.Distinct(append(bugs, catalogue.Names(Causes())...)) { // foreign-release is both
		if i := slices.IndexFunc(l.Rows, func(row *Row) bool { return row.EvidenceOf(kind) != nil }); i >= 0 {
			all = append(all, l.Rows[i].EvidenceOf(kind))
		}
	}
	return all
}

// Evidence returns the saved evidence of a kind, or an empty one.
func (l *Lock) Evidence(kind string) *Evidence {
	return cmp.Or(lists.Find(l.Rows[0].Evidence, func(e *Evidence) bool { return e.Kind == kind }), new(Evidence))
}

// Files returns the names of the failure files that were saved for a lock.
func (l *Lock) Files() []string {
	return lists.NonZero(lists.Map(l.Rows[0].Evidence, func(e *Evidence) string { return e.File })...)
}

// randomRates has the share of the undisturbed runs with each cause, with any cause, with a long outage, and with a stuck fence.
func (r *Result) randomRates(l *Lock) (all []results.Rate) {
	add := func(name, what string, x *Statistics) *results.Rate {
		all = append(all, results.Rate{Lock: l.Series, Name: l.Series + ": " + name, Broken: x.With[name], Faults: x.Undisturbed, OfRounds: what})
		return &all[len(all)-1]
	}
	for _, k := range Causes() {
		if k == Stall {
			continue
		}
		rate := add(k.Name, fmt.Sprintf("had two holders (%s)", k.Title), StatisticsOf(l.Rows...))
		if e := l.Evidence(k.Name); e.Run != "" {
			rate.Run, rate.Incident, rate.File = e.Run, k.Name, e.File
		}
	}
	add(anyCause, "had two holders", StatisticsOf(l.Rows...))
	add(longOutage, "had outages for a quarter of their time", StatisticsOf(r.Unfenced(l)...))
	if i := slices.IndexFunc(l.Rows, r.ChecksTokens); i >= 0 {
		add(stuckFence, "left the fence stuck", StatisticsOf(l.Rows[i]))
	}
	return all
}
