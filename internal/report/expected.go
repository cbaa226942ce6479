package report

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
)

// This file says whether the runs ended as their scenarios expect.

// expected counts the runs that are as expected, and the runs that cannot be trusted.
func (d *Digest) expected() string {
	subject, good := "", "as expected"
	as := d.counted()
	switch {
	case d.replaced():
		if knownFaults(as) == "" && !slices.ContainsFunc(as, byDesign) {
			good = "as with a correct lock"
		}
	case d.selfTest():
		subject, good = "self-test of chaos: ", "as documented"
	}
	if len(as) == 0 && len(d.Runs) > 0 {
		return "a busy machine disturbed this run, so it was repeated, and does not count"
	}
	worlds, n, doubted, prevented := map[string]bool{}, 0, 0, 0
	for _, a := range as {
		worlds[a.World] = true
		if a.AsExpected {
			n++
			if a.Lock != "" && a.Verdict != nil && a.Verdict.Prevented && !byDesign(a) {
				prevented++
			}
		}
		if a.Doubted() {
			doubted++
		}
	}
	s := fmt.Sprintf("%s%d of %s %s ended %s", subject, n, count(len(as), "run"), prose.Where(slices.Sorted(maps.Keys(worlds))...), good)
	if prevented > 0 {
		s += fmt.Sprintf(" (in %d, the tested situation did not occur, perhaps because of the lock)", prevented)
	}
	if n := d.acceptedAnyway(); n > 0 {
		s += fmt.Sprintf(" (%d violated, but the scenario accepts any outcome)", n)
	}
	s += knownFaults(as)
	if doubted > 0 {
		s += whyDoubted(as, doubted)
	}
	return s + d.idleness()
}

// acceptedAnyway counts the broken runs of --lock whose scenario accepts any outcome.
func (d *Digest) acceptedAnyway() int {
	return lists.Count(d.Runs, func(t *RunSummary) bool {
		return t.Lock != "" && t.AsExpected && !t.Replaced && t.unclear() && !t.Verdict.Prevented
	})
}

// knownFaults counts the runs that show a known fault, and names their locks. It returns the end of a
// sentence, or "".
func knownFaults(as []*results.Assessment) string {
	n, systems := 0, []string(nil)
	for _, a := range results.NotReplaced(as) {
		if len(a.Known) > 0 {
			n, systems = n+1, lists.AppendNew(systems, a.System)
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; known bugs of %s showed in %s", strings.Join(systems, ", "), count(n, "run"))
}

// counted returns the runs that count: all except replaced tries. With --lock, it also leaves out
// the canary, which keeps its own lock.
func (d *Digest) counted() []*results.Assessment {
	as := results.NotReplaced(assessmentsOf(d.Runs))
	if d.replaced() {
		as = slices.DeleteFunc(as, func(a *results.Assessment) bool { return a.Lock == "" })
	}
	return as
}

// whyDoubted says why n of the runs cannot be trusted.
func whyDoubted(as []*results.Assessment, n int) string {
	why := fmt.Sprintf(", BUT %d NOT to be trusted: ", n)
	fails := false
	for _, a := range as {
		switch {
		case !a.Doubted():
		case a.Trust.CanaryDoubt != "":
			return why + "chaos missed the violation in its self-test"
		case a.Trust.Control == checker.Violated:
			fails = true
		}
	}
	if fails {
		return fmt.Sprintf("; %d say nothing about their fault, because the lock also fails without a fault", n)
	}
	return why + "the same runs without faults are not as expected"
}

// replaced reports whether --lock replaced the locks of the scenarios.
func (d *Digest) replaced() bool {
	return slices.ContainsFunc(d.Runs, func(t *RunSummary) bool { return t.Lock != "" })
}

// selfTest reports whether the runs cover several scenarios with locks of the catalogue. The
// results of these locks are known, so the runs also test this program.
func (d *Digest) selfTest() bool {
	isUsers := func(t *RunSummary) bool {
		fromFile := path.Ext(runner.ScenarioOfCommand(t.Repeat)) != "" // the name of a scenario has no dot
		return t.Lock != "" || t.System == locks.External || fromFile
	}
	return len(d.Questions) > 1 && !slices.ContainsFunc(d.Runs, isUsers)
}

// outcomes counts the runs by their outcome.
func outcomes(as []*results.Assessment) string {
	b := new(strings.Builder)
	by := map[checker.Outcome]int{}
	worlds := map[string]bool{}
	failed, surprising, doubted := 0, 0, 0
	standing := len(results.NotReplaced(as))
	for _, a := range as {
		worlds[a.World] = true
		switch {
		case a.Replaced:
		case a.Verdict == nil || a.Error != "":
			failed++
		case wedged(a):
			by[checker.Violated]++
		default:
			by[a.Verdict.Outcome]++
		}
		if !a.AsExpected && !a.Replaced {
			surprising++
		}
		if a.Doubted() && !a.Replaced {
			doubted++
		}
	}
	fmt.Fprintf(b, "%s %s: %d safe, %d violated, %d inconclusive",
		count(standing, "run"), prose.Where(slices.Sorted(maps.Keys(worlds))...), by[checker.Safe], by[checker.Violated], by[checker.Inconclusive])
	if failed > 0 {
		fmt.Fprintf(b, ", %d failed", failed)
	}
	switch {
	case surprising > 0:
		fmt.Fprintf(b, "; %d NOT as expected (marked !)", surprising)
	case doubted > 0:
		b.WriteString("; as expected, BUT")
	default:
		b.WriteString("; all as expected")
	}
	if doubted > 0 {
		fmt.Fprintf(b, ", %d NOT to be trusted (marked ?)", doubted)
	}
	b.WriteString(knownFaults(as))
	if n := len(as) - standing; n > 0 {
		fmt.Fprintf(b, "; %s repeated, because a busy machine disturbed them", plural.Either(n, "try", "tries"))
	}
	return b.String()
}

// byDesign reports whether the design of the lock made a run end otherwise than with a plain lock.
func byDesign(a *results.Assessment) bool {
	return showsLimit(a.Verdict) || a.Verdict != nil && a.Verdict.PreventedBy != ""
}

// showsLimit reports whether a verdict has a finding that is a limit of the lock's design. v may be nil.
func showsLimit(v *checker.Verdict) bool {
	return v != nil && slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return f.ByDesign })
}

// unclear reports whether an expected result does not show that the lock is as good as a correct one.
// There are two reasons:
//
// - The lock may have prevented the situation that the scenario tests.
// - The run is violated, and the scenario accepts any outcome.
func (t *RunSummary) unclear() bool {
	v := t.Verdict
	return v != nil && (v.Prevented || v.Outcome == checker.Violated && t.Manifest != nil && cmp.Or(t.Manifest.Expect.Correct, &t.Manifest.Expect).Outcome == scenario.AnyOutcome)
}
