package report

import (
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
)

// night returns a hammer in which a split has broken the last lock so often.
func night(broken, tries int, locks ...string) *results.Result {
	r := &results.Result{Kind: results.KindHammer, Complete: true, Locks: locks}
	for _, l := range locks {
		r.Checks = append(r.Checks, results.Check{Lock: l, Name: l + ", guard none", Status: results.Passed})
		r.Rates = append(r.Rates, results.Rate{Lock: l, Name: l + ": partition", Faults: tries})
	}
	r.Rates[len(locks)-1].Broken = broken
	return r
}

func withOutages(o results.Outages, seconds ...time.Duration) *results.Result {
	r := night(0, 6, "single")
	o.Name = "single: crash"
	for _, n := range seconds {
		o.Lengths = append(o.Lengths, n*time.Second)
	}
	r.Outages = []results.Outages{o}
	return r
}

func TestTwoHammers(t *testing.T) {
	calm, stalled, busy := results.Outages{}, results.Outages{Stalled: 2 * time.Second}, results.Outages{Stalled: 2 * time.Second, Disturbed: true}
	for name, c := range map[string]struct {
		a, b *results.Result
		code int
		says string
	}{
		"never, then always":         {night(0, 6, "single"), night(6, 6, "single"), 1, "6 of 6 trials violated mutual exclusion, against 0 of 6"},
		"three tries suffice":        {night(0, 3, "single"), night(3, 3, "single"), 1, "NEWLY BROKEN"},
		"two tries do not":           {night(0, 2, "single"), night(2, 2, "single"), 0, "changed: single: partition"},
		"never, then sometimes":      {night(0, 6, "single"), night(2, 6, "single"), 0, "changed: single: partition"},
		"always, then never":         {night(6, 6, "single"), night(0, 6, "single"), 0, "changed: single: partition"},
		"a lock is replaced":         {night(0, 6, "sentinel", "sentinel:wait=1"), night(6, 6, "sentinel", "sentinel:wait=0"), 1, "replaced: sentinel:wait=1 by sentinel:wait=0"},
		"a lock is added":            {night(0, 6, "single"), night(6, 6, "single", "redlock"), 0, "Not compared, because only one result has it: redlock."},
		"a longer outage":            {withOutages(calm, 1, 1, 1), withOutages(calm, 3, 3, 3), 1, "statistically significant"},
		"a busy machine":             {withOutages(calm, 1, 1, 1), withOutages(busy, 3, 3, 3), 0, "The machine was busy"},
		"stalls explain it":          {withOutages(calm, 1, 1, 1), withOutages(stalled, 3, 3, 3), 0, "The machine was busy"},
		"longer than its stalls":     {withOutages(calm, 1, 1, 1), withOutages(stalled, 6, 6, 6), 1, "statistically significant"},
		"longer, but disturbed":      {withOutages(calm, 1, 1, 1), withOutages(busy, 6, 6, 6), 2, "repeat the test"},
		"longer in one trial":        {withOutages(calm, 6), withOutages(calm, 11), 2, "too few"},
		"one outlier":                {withOutages(calm, 1, 1, 1), withOutages(calm, 1, 1, 6), 0, "Nothing is newly broken"},
		"as long as before at times": {withOutages(calm, 1, 1, 6), withOutages(calm, 1, 6, 6), 0, "vary too much"},
		"an outlier in the baseline": {withOutages(calm, 5, 5, 10), withOutages(calm, 10, 10, 10), 2, "too few"},
		"a shorter outage":           {withOutages(calm, 3, 3, 3), withOutages(calm, 1, 1, 1), 0, "changed: single: crash, outage"},
	} {
		x := CompareChecks(c.a, c.b)
		var said strings.Builder
		if err := x.Write(&said, "terminal"); err != nil || x.ExitCode() != c.code || !strings.Contains(said.String(), c.says) {
			t.Errorf("%s: exit code %d, expected %d and %q (%v):\n%s", name, x.ExitCode(), c.code, c.says, err, &said)
		}
	}
}

func TestANewerReleaseRevealsFailuresThatAreNotNew(t *testing.T) {
	by := func(method int, library string, r *results.Result, bugs ...string) *results.Result {
		r.Method, r.Libraries = method, []string{library}
		for _, bug := range bugs {
			lock := r.Locks[len(r.Locks)-1]
			r.Checks = append(r.Checks, results.Check{Lock: lock, Name: lock + ": " + bug, Status: results.Failed})
		}
		return r
	}
	stuck := func(r *results.Result) *results.Result {
		r.Checks[0].Status = results.Failed
		return r
	}
	before := by(5, "lib@1", night(0, 6, "lib"))
	for name, c := range map[string]struct {
		after *results.Result
		code  int
		says  string
	}{
		"a bug":                  {by(6, "lib@1", night(0, 6, "lib"), "orphan"), 0, "revealed by the newer release: lib: orphan"},
		"a stuck lock":           {by(6, "lib@1", stuck(night(0, 6, "lib"))), 0, "revealed by the newer release: lib, guard none"},
		"two holders":            {by(6, "lib@1", night(6, 6, "lib")), 0, "revealed by the newer release: lib: partition: 6 of 6"},
		"the headline counts it": {by(6, "lib@1", night(6, 6, "lib"), "orphan"), 0, "has revealed 2 failures"},
		"the same release":       {by(5, "lib@1", night(0, 6, "lib"), "orphan"), 1, "new: lib: orphan"},
		"an older release":       {by(4, "lib@1", night(0, 6, "lib"), "orphan"), 1, "new: lib: orphan"},
		"another version, too":   {by(6, "lib@2", night(0, 6, "lib"), "orphan"), 2, "only after: lib: orphan"},
		"another lock, too":      {by(6, "lib@1", night(0, 6, "other"), "orphan"), 2, "only after: other: orphan"},
		"a further lock":         {by(6, "lib@1", night(0, 6, "lib", "other"), "orphan"), 1, "new: other: orphan"},
	} {
		x := CompareChecks(before, c.after)
		if text := x.Headline() + strings.Join(x.CauseLines(), "\n"); x.ExitCode() != c.code || !strings.Contains(text, c.says) {
			t.Errorf("%s: exit code %d, expected %d and %q:\n%s", name, x.ExitCode(), c.code, c.says, text)
		}
	}
}

func TestChanceMakesNoRandomNightWorse(t *testing.T) {
	night := func(broken, runs int) *results.Result {
		rate := results.Rate{Name: "single: lost-lock", Broken: broken, Faults: runs, OfRounds: "had two holders", File: "single-lost-lock.zip"}
		return &results.Result{Complete: true, Dir: "night", Rates: []results.Rate{rate}, Checks: []results.Check{{Name: "single", Status: results.Passed}}}
	}
	for _, c := range []struct {
		before, after *results.Result
		code          int
		says          string
	}{
		{night(0, 120), night(2, 120), 0, "seen this time: single: lost-lock: 2 of 120 runs had two holders, against 0 of 120 before. The difference may be chance. Its file: night/single-lost-lock.zip"},
		{night(0, 3), night(3, 3), 0, "seen this time"},
		{night(4, 120), night(9, 120), 0, "Nothing is newly broken"},
		{night(4, 120), night(40, 120), 1, "more often"},
	} {
		x := CompareChecks(c.before, c.after)
		if text := x.Headline() + strings.Join(x.CauseLines(), "\n"); x.ExitCode() != c.code || !strings.Contains(text, c.says) {
			t.Errorf("exit code %d, expected %d and %q:\n%s", x.ExitCode(), c.code, c.says, text)
		}
	}
}

func TestAFailureOfDisturbedTrialsIsInconclusive(t *testing.T) {
	night := func(work string, status results.Status) *results.Result {
		return &results.Result{
			Complete: true, Cells: []results.Check{{Lock: "single", Name: "single: crash, work", Words: work}},
			Checks: []results.Check{{Name: "single: work during crash", Status: status, Disturbed: status == results.Known}},
		}
	}
	x := CompareChecks(night("back", results.Passed), night("down", results.Known))
	text := strings.Join(x.CauseLines(), "\n")
	if x.ExitCode() != results.ExitInconclusive || !strings.Contains(text, "changed: single: crash, work: down, against back before") || !strings.Contains(x.Gap, "busy machine") {
		t.Errorf("exit code %d:\n%s", x.ExitCode(), text)
	}
}

func TestLargestChangesComeFirstAndNoiseNever(t *testing.T) {
	night := func(every string, counts ...int) *results.Result {
		r := &results.Result{Complete: true, Cells: []results.Check{{Name: "--every", Words: every}}}
		for i, name := range []string{"fell by chance", "rose by chance", "rose", "fell", "rose far"} {
			r.Rates = append(r.Rates, results.Rate{Name: name, Broken: counts[i], Faults: 32, OfRounds: "broke"})
		}
		r.Rates = append(r.Rates, results.Rate{Name: "staged", Broken: counts[5], Faults: 6})
		return r
	}
	var got []string
	for _, line := range CompareChecks(night("15s", 1, 0, 2, 20, 0, 2), night("1s", 0, 1, 13, 3, 15, 3)).CauseLines() {
		got = append(got, strings.Split(line, ": ")[1])
	}
	if names := strings.Join(got, ", "); names != "--every, rose far, fell, rose" {
		t.Error(names)
	}
}

func TestOnlyTheSettingsThatDifferAreListed(t *testing.T) {
	with := func(values ...string) *results.Result {
		const name = "--locks sentinel"
		cell := results.Check{Name: name, Words: "it has " + strings.Join(values, ", ")}
		return &results.Result{Complete: true, Cells: []results.Check{cell}, Settings: map[string][]string{name: values}}
	}
	released := with("no snapshots", "down-after 1s")
	released.Settings = nil
	for want, pair := range map[string][2]*results.Result{
		"down-after 5s, against down-after 1s before":                     {with("no snapshots", "down-after 1s"), with("no snapshots", "down-after 5s")},
		"the default, against appendonly yes before":                      {with("no snapshots", "appendonly yes"), with("no snapshots")},
		"it has no snapshots, against it has no snapshots, down-after 1s": {released, with("no snapshots")},
	} {
		if got := CompareChecks(pair[0], pair[1]).Differences().Settings; len(got) != 1 || !strings.Contains(got[0], "sentinel: "+want) {
			t.Errorf("%q, expected %q", got, want)
		}
	}
}

func TestOnlyABugOfFewRunsIsRare(t *testing.T) {
	for counts, want := range map[[2]int]bool{{1, 20}: true, {5, 20}: true, {10, 20}: false, {2, 2}: false, {0, 20}: false} {
		after := night(0, 6, "single")
		after.Checks = append(after.Checks, results.Check{Name: "single: orphan", Status: results.Failed, Seen: counts[0], Runs: counts[1]})
		if x := CompareChecks(night(0, 6, "single"), after); len(x.Failures) != 1 || x.Failures[0].IsRare != want {
			t.Errorf("%d of %d runs: %+v", counts[0], counts[1], x.Failures)
		}
	}
}
