package resultstore

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/prose"
	"lockchaos/internal/text/redact"
)

// DecodeSummary reads and checks the summary of a batch.
func DecodeSummary(text []byte) (*results.Summary, error) {
	var sum results.Summary
	if err := input.JSON(text, &sum); err != nil {
		return nil, err
	}
	if sum.Version < 1 || sum.Version > results.SummaryVersion {
		return nil, fmt.Errorf("summary version %d, this program reads up to %d", sum.Version, results.SummaryVersion)
	}
	if slices.Contains(sum.Runs, nil) {
		return nil, errors.New("a run is null")
	}
	return &sum, nil
}

func readSummary(text []byte) (*results.Result, error) {
	sum, err := DecodeSummary(text)
	if err != nil {
		return nil, err
	}
	r := &results.Result{Subject: sum.Suite, World: sum.World, Shard: sum.Shard, Complete: true}
	r.EndsWith(sum.ExitCode)
	for _, a := range sum.Runs {
		r.Page = page.File
		r.Lock = cmp.Or(r.Lock, redact.Lock(lockspec.Unversioned(a.Lock))) // the canary keeps its own lock
		if a.Trust != nil && a.Trust.Missing != "" {
			r.Lacks(a.Trust.Missing)
		}
		if !a.Replaced || !a.AsExpected {
			r.Checks = append(r.Checks, checkOfRun(a))
		}
	}
	if sum.Merged != nil && len(sum.Merged.Missing) > 0 {
		r.Lacks(sum.Merged.Words())
	}
	if sum.ExitCode == results.ExitInterrupted {
		r.Lacks(cmp.Or(strings.Join(sum.Doubts, "; "), "interrupted"))
	}
	if r.Count(results.Unanswered) > 0 && r.Count(results.Failed) == 0 {
		r.EndsWith(results.ExitInconclusive)
	}
	r.Answer = fmt.Sprintf("%d of %d runs %s ended as expected.", r.Count(results.Passed), len(r.Checks), prose.Where(sum.World))
	if len(sum.LeftOut) > 0 {
		r.Answer += fmt.Sprintf(" Scenarios that cannot run there: %d.", len(sum.LeftOut))
	}
	return r, nil
}

func checkOfRun(a *results.Assessment) results.Check {
	c := results.Check{Name: a.Key.String(), Status: results.Failed, Run: filepath.ToSlash(a.Path())}
	for _, d := range a.Differences {
		c.Words = cmp.Or(c.Words, d.Text)
	}
	switch {
	case a.AsExpected && a.Doubted():
		c.Status, c.Words = results.Unanswered, a.Trust.Doubts[0]
	case a.AsExpected:
		c.Status = results.Passed
	case a.ExitCode() == results.ExitUnexpected:
	case a.Error != "" || a.Verdict == nil || a.Verdict.Outcome == checker.Inconclusive || onlyLacksProof(a):
		c.Status, c.Words = results.Unanswered, cmp.Or(a.Error, c.Words)
	}
	return c
}

func onlyLacksProof(a *results.Assessment) bool {
	return len(a.Differences) > 0 && a.ExitCode() == results.ExitInconclusive
}

// DecodeSweep reads and checks the file of a sweep.
func DecodeSweep(text []byte) (*runner.Sweep, error) {
	var s runner.Sweep
	if err := input.JSON(text, &s); err != nil {
		return nil, err
	}
	if s.Version < 1 || s.Version > runner.SweepVersion {
		return nil, fmt.Errorf("sweep version %d, this program reads up to %d", s.Version, runner.SweepVersion)
	}
	if slices.Contains(s.Tallies, nil) {
		return nil, errors.New("a tally is null")
	}
	return &s, nil
}

func readSweep(text []byte) (*results.Result, error) {
	s, err := DecodeSweep(text)
	if err != nil {
		return nil, err
	}
	return s.Describe(), nil
}
