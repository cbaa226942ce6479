package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// evidence lists why a batch can be trusted: the results of the canary and the controls, and how often the hosts used
// the lock during the least tested fault.
func evidence(as []*results.Assessment) (lines []string) {
	controls, good := 0, 0
	for _, a := range results.NotReplaced(as) {
		if a.Canary && a.Verdict != nil && a.Verdict.Outcome == checker.Violated && a.Verdict.FoundByBoth() {
			lines = append(lines, fmt.Sprintf("canary (self-test): %s has the violation that it must have, and both our checker and Porcupine found it", a.Key))
		}
		if a.Control {
			controls++
			if a.AsExpected {
				good++
			}
		}
	}
	if controls > 0 {
		lines = append(lines, fmt.Sprintf("controls (the same runs without faults): %d of %d as expected", good, controls))
	}
	if least, where := fewestTries(as); where != nil {
		lines = append(lines, fmt.Sprintf("fewest attempts to acquire during one fault, in %s: %s", where.Key, triesAround(*least)))
	}
	return lists.AppendNew(lines, lengthened(as), disturbed(as))
}

// lengthened says in how many tries all times of the scenario were multiplied because the machine
// was busy, see Assessment.Stretch.
func lengthened(as []*results.Assessment) string {
	n, most := 0, 1
	for _, a := range as {
		if a.Stretch > 1 {
			n, most = n+1, max(most, a.Stretch)
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("the machine was busy: all times, including leases, were up to %d times as long in %d of %d trials", most, n, len(as))
}

// disturbed counts the tries that the machine disturbed, and names some of them.
func disturbed(as []*results.Assessment) string {
	const most = 5
	var names []string
	violated := 0
	for _, a := range as {
		if a.Disturbed() {
			names = append(names, a.Key.String())
			if a.Verdict.Outcome == checker.Violated {
				violated++
			}
		}
	}
	n := len(names)
	if n == 0 {
		return ""
	}
	if n > most {
		names = append(names[:most], fmt.Sprintf("%d more", n-most))
	}
	return fmt.Sprintf("trials disturbed by a busy machine (not counted in any rate): %d of %d, %d of them with a violation: %s",
		n, len(as), violated, strings.Join(names, "; "))
}

// fewestTries returns the fault during which the hosts tried least often to get the lock. If several
// faults have the same number of tries, it returns the fault with the fewest grants before or after it.
func fewestTries(as []*results.Assessment) (least *checker.FaultOps, where *results.Assessment) {
	for _, a := range as {
		if a.Verdict == nil {
			continue
		}
		for i := range a.Verdict.Faults {
			f := &a.Verdict.Faults[i]
			if f.Lasts && (least == nil || fewer(f.Phases, least.Phases)) {
				least, where = f, a
			}
		}
	}
	return least, where
}

func fewer(a, b history.Phases) bool {
	if a.During.Attempts != b.During.Attempts {
		return a.During.Attempts < b.During.Attempts
	}
	return min(a.Before.Grants, a.After.Grants) < min(b.Before.Grants, b.After.Grants)
}

// triesAround describes how often the hosts got the lock before, during and after a fault.
func triesAround(f checker.FaultOps) string {
	return fmt.Sprintf("%s (%s): the workers got the lock in %s attempts before the fault, %s during it, %s after it", f.ID, f.Name, ops(f.Before), ops(f.During), ops(f.After))
}

func ops(o history.Ops) string { return fmt.Sprintf("%d of %d", o.Grants, o.Attempts) }

// missing describes planned runs that do not exist, or returns "".
func missing(as []*results.Assessment) string {
	for _, a := range as {
		if a.Trust != nil && a.Trust.Missing != "" {
			return a.Trust.Missing
		}
	}
	return ""
}

// doubts lists the reasons not to trust runs, except missing runs.
func doubts(as []*results.Assessment) []string {
	return slices.DeleteFunc(results.Doubts(results.NotReplaced(as)), func(s string) bool { return s == missing(as) })
}

// latencyWords returns the median and the maximum latency of each operation, or "" for a run without faults.
func latencyWords(v *checker.Verdict) string {
	if v == nil || !slices.ContainsFunc(v.Latencies, func(l checker.PhaseLatency) bool { return l.Phase != checker.Before }) {
		return ""
	}
	var parts []string
	for _, do := range []history.Do{history.Acquire, history.Extend, history.Release} {
		cells, any := []string{"–", "–", "–"}, false
		for _, l := range v.Latencies {
			i := slices.Index([]string{checker.Before, checker.During, checker.After}, l.Phase)
			if l.Do == do && i >= 0 { // a damaged file may name any phase
				cells[i] = millis(l.Median) + "/" + millis(l.Max)
				any = true
			}
		}
		if any {
			parts = append(parts, string(do)+" "+strings.Join(cells, " → "))
		}
	}
	return "latency in ms, median/max, before → during → after the faults: " + strings.Join(parts, ", ")
}

// millis formats a time in milliseconds, with one decimal below 10.
func millis(d time.Duration) string {
	ms := float64(d) / float64(time.Millisecond)
	if ms < 10 {
		return fmt.Sprintf("%.1f", ms)
	}
	return fmt.Sprintf("%.0f", ms)
}
