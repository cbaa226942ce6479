package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/text/lists"
)

// maxExamples is the most incidents of one kind that a row keeps, besides its first loss of that kind.
const maxExamples = 2

// Add adds the counts of a further run. It reports whether they refer to this run, which must then be kept.
func (c *Counts) Add(run *Counts) (keep bool) {
	if c.Runs == 0 {
		c.makeMaps()
	}
	isFirst := c.Runs == 0 && run.Runs > 0
	keep = isFirst || slices.ContainsFunc(run.Examples, c.isNews)
	for _, x := range run.Examples {
		if keep && c.wants(x) {
			c.Examples = append(c.Examples, x)
		}
	}
	for _, m := range run.Bugs {
		keep = addByName(&c.Bugs, m) || keep
	}
	for _, m := range run.Doubts {
		keep = addByName(&c.Doubts, m) || keep
	}
	for _, m := range run.Noted {
		keep = addByName(&c.Noted, m) || keep
	}
	for _, t := range run.Trials {
		keep = c.addTrials(t) || keep
	}
	for kind, jobs := range run.Jobs {
		keep = c.addJobs(kind, jobs) || keep
	}
	for _, p := range []struct {
		first **Problem
		now   *Problem
	}{{&c.Wrong, run.Wrong}, {&c.Stuck, run.Stuck}, {&c.Gap, run.Gap}, {&c.Error, run.Error}} {
		if *p.first == nil && p.now != nil {
			*p.first, keep = p.now, true
		}
	}
	keep = c.addService(run) || keep
	c.addPlot(run)
	c.addNumbers(run)
	return keep
}

// addService reports whether the counts now refer to the run.
func (c *Counts) addService(run *Counts) (keep bool) {
	c.Stranded, c.Journal = cmp.Or(c.Stranded, run.Stranded), cmp.Or(c.Journal, run.Journal)
	c.Causes, c.SeenClient = withCauses(c.Causes, run.Causes), cmp.Or(c.SeenClient, run.SeenClient)
	for kind, s := range run.Service {
		if c.Service == nil {
			c.Service = map[string]*Service{}
		}
		c.Service[kind] = c.Service[kind].with(s)
		keep = keep || c.Service[kind].Run == s.Run
	}
	return keep
}

func (c *Counts) makeMaps() {
	c.Faults, c.Broken = map[string]int{}, map[string]int{}
	c.Hindered, c.HinderedBroken = map[string]int{}, map[string]int{}
	c.Incidents, c.Outages = map[string]Harm{}, map[string]time.Duration{}
}

// wants reports whether an incident belongs into the examples.
func (c *Counts) wants(x Incident) bool {
	return len(lists.Where(c.Examples, func(old Incident) bool { return old.Kind == x.Kind })) < maxExamples || c.isNews(x)
}

// isNews reports whether an incident is the first of its kind, or the first of its kind with a loss.
func (c *Counts) isNews(x Incident) bool {
	return !slices.ContainsFunc(c.Examples, func(old Incident) bool { return old.Kind == x.Kind && (old.Lost > 0 || x.Lost <= 0) })
}

func (c *Counts) addNumbers(run *Counts) {
	c.Runs += run.Runs
	c.Random = c.Random.plus(run.Random)
	c.Disturbed += run.Disturbed
	c.Unchecked += run.Unchecked
	c.Worked += run.Worked
	c.Added += run.Added
	c.Value += run.Value
	c.Lost += run.Lost
	c.Acquires += run.Acquires
	c.Handovers += run.Handovers
	c.Held += run.Held
	c.Won += run.Won
	c.Bare += run.Bare
	c.Wasted += run.Wasted
	c.WrongWrites += run.WrongWrites
	c.Damage += run.Damage
	c.TwoHolders += run.TwoHolders
	c.Refused += run.Refused
	c.Rightful += run.Rightful
	c.FallenTokens += run.FallenTokens
	c.Holders, c.Data = checker.WorseAnswer(c.Holders, run.Holders), checker.WorseAnswer(c.Data, run.Data)
	if run.Outage.Length > c.Outage.Length {
		c.Outage = run.Outage
	}
	for kind, n := range run.Faults {
		c.Faults[kind] += n
		c.Broken[kind] += run.Broken[kind]
		c.Outages[kind] = max(c.Outages[kind], run.Outages[kind])
	}
	for kind, n := range run.Hindered {
		c.Hindered[kind] += n
		c.HinderedBroken[kind] += run.HinderedBroken[kind]
	}
	for kind, h := range run.Incidents {
		c.Incidents[kind] = Harm{c.Incidents[kind].N + h.N, c.Incidents[kind].Lost + h.Lost}
	}
}

// addPlot appends the plot of a run. The counts must not have this run yet.
func (c *Counts) addPlot(run *Counts) {
	if c.Runs == 0 {
		c.Plot = run.Plot
		c.Plot.ThinOut()
		return
	}
	if c.Runs == 1 {
		c.first = new(c.Plot)
	}
	c.Plot = c.Plot.Append(run.Plot, evidence.Point{c.Added, c.Value})
	if c.Plot.Crowded {
		c.FirstPlot = c.first
	}
}
