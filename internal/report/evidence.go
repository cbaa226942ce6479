package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
)

// writeEvidence lists evidence that a batch can be trusted: the results of the canary and the
// controls, and how often the hosts used the lock during the least tested fault.
func writeEvidence(b *strings.Builder, as []*results.Assessment) {
	n := b.Len()
	for _, a := range results.NotReplaced(as) {
		if a.Canary && a.Verdict != nil && a.Verdict.Outcome == checker.Violated && a.Verdict.FoundByBoth() {
			fmt.Fprintf(b, "canary: %s is broken, as it must be, and both oracles found it\n", a.Key)
		}
	}
	controls, good := 0, 0
	for _, a := range results.NotReplaced(as) {
		if a.Control {
			controls++
			if a.AsExpected {
				good++
			}
		}
	}
	if controls > 0 {
		fmt.Fprintf(b, "controls (the same runs without faults): %d of %d as expected\n", good, controls)
	}
	if least, where := fewestTries(as); where != nil {
		fmt.Fprintf(b, "fewest tries during one fault, in %s: %s\n", where.Key, triesAround(*least))
	}
	b.WriteString(lengthened(as))
	b.WriteString(disturbed(as))
	if b.Len() > n {
		b.WriteByte('\n')
	}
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
	return fmt.Sprintf("the machine was busy: all times, including leases, were up to %d times as long in %d of %d tries\n", most, n, len(as))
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
	return fmt.Sprintf("tries disturbed by the machine (not counted in any rate): %d of %d, %d of them broken: %s\n",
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
	return fmt.Sprintf("%s (%s): the workers got the lock in %s tries before it, %s during it, %s after it", f.ID, f.Name, ops(f.Before), ops(f.During), ops(f.After))
}

func ops(o history.Ops) string { return fmt.Sprintf("%d of %d", o.Grants, o.Attempts) }

// writeTriesAround writes the line of triesAround for the first faults of a run.
func writeTriesAround(b *strings.Builder, v *checker.Verdict) {
	const most = 5
	for i, f := range v.Faults {
		if i == most {
			fmt.Fprintf(b, "  and %s more\n", count(len(v.Faults)-most, "fault"))
			return
		}
		fmt.Fprintf(b, "  %s\n", triesAround(f))
	}
}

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

// missingNotice returns the first lines of a report with missing runs, or "" if none are missing.
func missingNotice(missing string, width int) string {
	if missing == "" {
		return ""
	}
	return hanging(width, "", 0, capital(missing)+". The results so far:") + "\n"
}

func capital(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

// complaints describes every unexpected run, and every reason not to trust runs. storiesShown is
// passed to unexpectedRun.
func complaints(as []*results.Assessment, storiesShown bool) []string {
	var all []string
	for _, a := range as {
		if !a.AsExpected {
			all = append(all, unexpectedRun(a, storiesShown))
		}
	}
	for _, doubt := range doubts(as) {
		n := 0
		for _, a := range results.NotReplaced(as) {
			if a.Trust != nil && strings.Contains(strings.Join(a.Trust.Doubts, "\n"), doubt) {
				n++
			}
		}
		all = append(all, fmt.Sprintf("NOT TO BE TRUSTED: %s (marked ?)\n  %s\n\n", count(n, "run"), strings.ReplaceAll(doubt, "\n", "\n  ")))
	}
	return all
}

// maxLatencies is the maximum number of cells for which latencies are written.
const maxLatencies = 12

// writeLatencies writes the latencies of the first run with faults of each cell. It writes nothing
// if there are too many cells.
func writeLatencies(b *strings.Builder, m *matrix) {
	var lines []string
	for _, r := range m.rows {
		for _, c := range m.columns {
			cell := m.cells[r][c]
			if cell == nil {
				continue
			}
			if i := slices.IndexFunc(cell.runs, hasFaults); i >= 0 {
				a := cell.runs[i]
				lines = append(lines, fmt.Sprintf("  %s, guard %s: %s\n", a.Scenario, a.Guard, LatencyWords(a.Verdict)))
			}
		}
	}
	if len(lines) > 0 && len(lines) <= maxLatencies {
		b.WriteString("Time to answer in ms, median/max, before → during → after the faults:\n" + strings.Join(lines, "") + "\n")
	}
}

func hasFaults(a *results.Assessment) bool {
	return a.Verdict != nil && slices.ContainsFunc(a.Verdict.Latencies, func(l checker.PhaseLatency) bool { return l.Phase != checker.Before })
}

// LatencyWords returns the median and the maximum latency of each operation in milliseconds, before,
// during and after the faults: "acquire 3/9 → 1500/1500 → 3/4, …".
func LatencyWords(v *checker.Verdict) string {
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
	return strings.Join(parts, ", ")
}

// millis formats a time in milliseconds, with one decimal below 10.
func millis(d time.Duration) string {
	ms := float64(d) / float64(time.Millisecond)
	if ms < 10 {
		return fmt.Sprintf("%.1f", ms)
	}
	return fmt.Sprintf("%.0f", ms)
}
