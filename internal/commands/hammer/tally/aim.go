package tally

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// This file finds the faults behind an incident, so that they can meet another lock.

// Aim returns the kind of the staged fault behind an incident. If chance has made it, Aim returns two short scenarios. In
// one, the faults around it wait for a holder. The other repeats them, for a role that no fault can wait for, such as a
// worker between two commands. Without such faults, it returns nothing.
func Aim(h *history.History, s *scenario.Scenario, x results.Incident) (staged string, aimed []*scenario.Scenario, err error) {
	c, err := newAnalyser(RunOf(h, s))
	if err != nil {
		return "", nil, err
	}
	g := c.firstHolderOf(x)
	if g == nil {
		return "", nil, nil
	}
	near := c.faultsBetween(g.Call().T, x.To)
	specs := asTheyRan(near, s.Faults)
	switch {
	case len(specs) == 0:
		return "", nil, nil
	case !c.isRandom:
		return near[len(near)-1].kind.Name, nil, nil
	}
	return "", []*scenario.Scenario{with(s, c.aimAt(g, specs)), with(s, c.repeated(specs))}, nil
}

// with returns a scenario that ends soon after its faults. A shrunk one gets its rivals back, so that the lock is rarely free.
func with(s *scenario.Scenario, specs []faults.Spec) *scenario.Scenario {
	short := *s
	short.Workload.For, short.Faults = 0, specs
	short.Hosts = max(s.Hosts, 5)
	return &short
}

// WithPausedHolder returns a short scenario whose only fault lets a holder outlast its lease.
func WithPausedHolder(s *scenario.Scenario) *scenario.Scenario {
	beforeWrite := faults.On(faults.Point{Host: faults.Holder, Do: history.Write, Before: true, Nth: 1})
	return with(s, []faults.Spec{{
		Kind: "pause-host", Hosts: []string{faults.Holder}, From: beforeWrite.StartingAt(warmUp), For: s.Lock.TTL * 3 / 2,
		Optional: true, Row: plan.Random.Name, Try: 1,
	}})
}

// warmUp lets each worker begin before the first fault.
const warmUp = 300 * time.Millisecond

// firstHolderOf returns the earliest grant of a mistake, or else the one with which an incident began.
func (c *analyser) firstHolderOf(x results.Incident) (first *facts.Grant) {
	for _, f := range c.Verdict.Findings {
		if nameOf(f) == x.Kind && f.At == x.From && len(f.Grants) > 0 {
			return c.r.ByGrant[slices.Min(f.Grants)]
		}
	}
	for _, g := range c.lock.Grants {
		if g.Got() <= x.From {
			first = g
		}
	}
	return first
}

// asTheyRan returns the parts of some faults, with the times at which they began, the earliest first.
func asTheyRan(some []*fault, all []faults.Spec) (specs []faults.Spec) {
	for _, f := range some {
		for i, s := range all {
			if part := slices.IndexFunc(f.parts, func(p *facts.Fault) bool { return p.ID == fmt.Sprint("f", i+1) && p.Start != nil }); part >= 0 {
				s.From, s.AwaitWrite, s.Try = faults.At(f.parts[part].Start.T), 0, 1
				specs = append(specs, s)
			}
		}
	}
	slices.SortStableFunc(specs, func(a, b faults.Spec) int { return cmp.Compare(a.From.At, b.From.At) })
	return specs
}

// repeated fills ten leases with copies of some faults. Their distance is no multiple of the workers' times.
func (c *analyser) repeated(specs []faults.Spec) (copies []faults.Spec) {
	const most = 100
	var length time.Duration
	for _, s := range specs {
		length = max(length, s.From.At-specs[0].From.At+s.For.D())
	}
	for try, at := 1, warmUp; at < 10*c.ttl() && len(copies) < most; try, at = try+1, at+length+c.ttl()/11 {
		for _, s := range specs {
			s.From, s.Try = faults.At((at + s.From.At - specs[0].From.At).Round(time.Microsecond)), try
			copies = append(copies, s)
		}
	}
	return copies
}

// aimAt gives any holder the faults that g has met. A fault that began before its grant only keeps its distance.
func (c *analyser) aimAt(g *facts.Grant, met []faults.Spec) []faults.Spec {
	specs, shift := slices.Clone(met), min(g.Got(), met[0].From.At)-warmUp
	delaysWrite := func(s faults.Spec) bool {
		return s.From.At >= g.Got() && slices.Equal(s.Hosts, []string{g.Host}) && (s.Kind == "pause-host" || slices.Contains(s.Nodes, cluster.Resource))
	}
	isLate := slices.ContainsFunc(specs, delaysWrite)
	for i, s := range specs {
		aimed, after := &specs[i], s.From.At-g.Got()
		step := faults.Point{Host: faults.Holder, Do: history.Write, Before: true, Nth: 1}
		switch {
		case delaysWrite(s):
		case isLate || after < 0: // faults that wait for different steps would take turns
			aimed.From = faults.At((s.From.At - shift).Round(time.Microsecond))
			continue
		default:
			step.Do, step.Before = history.Read, false
			aimed.After = locks.Duration(after.Round(time.Microsecond))
			aimed.Work = locks.Duration(plan.Times{TTL: c.ttl()}.Hold())
		}
		aimed.From = faults.On(step).StartingAt((g.Got() - shift).Round(time.Millisecond))
		aimed.Hosts = asHolder(s.Hosts, g.Host)
		if c.r.FailsOver() && s.By == 0 { // a clock must be set back on the same server
			aimed.Nodes = asHolder(s.Nodes, g.MasterAt(g.Returned()))
		}
	}
	return specs
}

func asHolder(names []string, holder string) []string {
	if slices.Equal(names, []string{holder}) {
		return []string{faults.Holder}
	}
	return names
}
