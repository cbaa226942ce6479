package report

import (
	"fmt"
	"slices"

	"lockchaos/internal/duration"
	"lockchaos/report/internal/rise"
	"lockchaos/report/stats"
	"lockchaos/results"
)

// compareRates adds a failure for each kind of fault that breaks a lock in b more often than chance explains.
func (x *Comparison) compareRates(a, b *results.Result) {
	var pairs []rise.Pair
	var paired []results.Rate
	fewest := rise.Enough
	for _, now := range b.Rates {
		i := slices.IndexFunc(a.Rates, func(r results.Rate) bool { return r.Name == now.Name })
		if i < 0 {
			continue
		}
		was := a.Rates[i]
		if was.Method != now.Method {
			x.onRates = "The two results come from releases with different faults, so their rates were not compared."
			return
		}
		pairs = append(pairs, rise.Pair{Before: stats.NewRate(was.Broken, was.Faults), After: stats.NewRate(now.Broken, now.Faults)})
		paired = append(paired, now)
		if n := min(was.Faults, now.Faults); n < rise.Enough {
			x.Few++
			fewest = min(fewest, n)
		}
	}
	risen := rise.Among(pairs)
	for i, p := range pairs {
		r := paired[i]
		words := fmt.Sprintf("%d of %d faults gave the lock to two workers, against %d of %d before", r.Broken, r.Faults, p.Before.N, p.Before.Of)
		switch {
		case slices.Contains(risen, i) || p.IsReversed():
			x.Failures = append(x.Failures, failureOf(b, results.Check{Name: r.Name, Run: r.Run, Incident: r.Incident}))
			x.lines = append(x.lines, "more often: "+checkWords(results.Check{Name: r.Name, Words: words + ". That is too large a rise for chance"}))
		case p.Before.Of > 0 && p.After.Of > 0 && (p.Before.N == 0) != (p.After.N == 0):
			x.lines = append(x.lines, "changed: "+checkWords(results.Check{Name: r.Name, Words: words}))
		}
	}
	if x.Few > 0 {
		x.onRates = fmt.Sprintf("The test was too short to tell whether a lock breaks more often than before. That needs %d tries of each fault, not %d: use a longer --for.",
			rise.Enough, fewest)
	}
}

// compareOutages adds a failure for each kind of fault whose outage has grown by more than chance explains.
func (x *Comparison) compareOutages(a, b *results.Result) {
	for _, now := range b.Outages {
		i := slices.IndexFunc(a.Outages, func(o results.Outages) bool { return o.Name == now.Name })
		if i < 0 || a.Outages[i].Method != now.Method || !rise.Longer(a.Outages[i].Lengths, now.Lengths) {
			continue
		}
		check := results.Check{Name: now.Name + ", outage", Run: now.Run}
		check.Words = fmt.Sprintf("nobody could work for %s, against %s before (medians). ",
			duration.Seconds(rise.Median(now.Lengths)), duration.Seconds(rise.Median(a.Outages[i].Lengths)))
		if now.Disturbed {
			check.Words += "The machine was busy, so this does not count"
			x.lines = append(x.lines, "changed: "+checkWords(check))
			continue
		}
		check.Words += "That is too large a rise for chance"
		x.Failures = append(x.Failures, failureOf(b, check))
		x.lines = append(x.lines, "longer: "+checkWords(check))
	}
}
