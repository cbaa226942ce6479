package resultstore

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/redact"
)

// Compare compares two results. The parts of suites are paired by their names. runsOf reads the runs of scenarios.
func Compare(a, b *results.Result, runsOf func(*results.Result) (*report.Digest, error)) (*report.Comparison, error) {
	if a.Parts == nil && b.Parts == nil {
		x, err := compareLeaves(a, b, runsOf)
		if err == nil {
			findEvidence(x.Failures, b, b)
		}
		return x, err
	}
	x := &report.Comparison{A: report.AnswerWords(a), B: report.AnswerWords(b), Parts: []*report.Comparison{}}
	for _, leaf := range b.Leaves() {
		part, err := compareLeaves(PartLike(a, leaf), leaf, runsOf)
		if err != nil {
			return nil, err
		}
		findEvidence(part.Failures, leaf, b)
		x.AddPart(leaf.Title(), part)
	}
	for _, leaf := range a.Leaves() {
		if PartLike(b, leaf) == nil {
			x.Dropped = append(x.Dropped, leaf.Title())
		}
	}
	x.Against(b)
	return x, nil
}

// findEvidence gives each failure of a part its page, within the folder of the whole result. Only the runs of scenarios
// stand alone. For other kinds, the page of the result explains a failure better than that of one run.
func findEvidence(failures []report.Failure, part, whole *results.Result) {
	for i, f := range failures {
		file := filepath.Join(part.Dir, cmp.Or(part.Page, results.ResultFile))
		ofRun := filepath.Join(f.Dir, page.File)
		if f.Dir != "" && part.Kind == results.KindRun && results.Regular(ofRun) == nil {
			file = ofRun
		}
		if within, err := filepath.Rel(whole.Dir, file); err == nil && whole.Dir != "" { // gathered results have no folder
			failures[i].Page = filepath.ToSlash(within)
		}
	}
}

// PartLike returns the first part of r that answers the same question as another one, or nil. The name of a search
// lacks the values of its adapter, and an earlier release had them in it. So its lock counts before its name.
func PartLike(r, other *results.Result) *results.Result {
	lock := strings.Join(lockspec.InCall(other.Call), "")
	sameName := func(p *results.Result) bool { return p.Kind == results.KindRun || p.Title() == other.Title() }
	sameLock := func(p *results.Result) bool {
		return p.Kind == results.KindExplore && other.Name != "" && redact.Lock(lock) != lock && slices.Equal(lockspec.InCall(p.Call), lockspec.InCall(other.Call))
	}
	for _, fits := range []func(*results.Result) bool{func(p *results.Result) bool { return sameLock(p) && sameName(p) }, sameLock, sameName} {
		for _, p := range r.Leaves() {
			if p.Kind == other.Kind && fits(p) {
				return p
			}
		}
	}
	return nil
}

type runReader func(*results.Result) (*report.Digest, error)

// ownComparisons has the comparisons that say more about a kind than its checks do.
var ownComparisons = map[results.Kind]func(a, b *results.Result, runsOf runReader) (*report.Comparison, error){
	results.KindRun:     compareCells,
	results.KindSweep:   compareCells,
	results.KindExplore: compareCauses,
}

// compareLeaves compares two results without parts. a may be nil. An incomplete result may lack files, and is then
// compared by its checks.
func compareLeaves(a, b *results.Result, runsOf runReader) (*report.Comparison, error) {
	own := ownComparisons[b.Kind]
	if own == nil || a == nil {
		return report.CompareChecks(a, b), nil
	}
	x, err := own(a, b, runsOf)
	if err != nil && (!a.Complete || !b.Complete) {
		return report.CompareChecks(a, b), nil
	}
	if err == nil {
		x.Against(b)
	}
	return x, err
}

func compareCauses(a, b *results.Result, _ runReader) (*report.Comparison, error) {
	causes, err := explore.Compare(a.Dir, b.Dir)
	if err != nil {
		return nil, err
	}
	return report.CompareCauses(causes, b), nil
}

func compareCells(a, b *results.Result, runsOf runReader) (*report.Comparison, error) {
	old, err := cellsOf(a, runsOf)
	if err != nil {
		return nil, err
	}
	now, err := cellsOf(b, runsOf)
	if err != nil {
		return nil, err
	}
	return report.NewComparison(old, now), nil
}

func cellsOf(r *results.Result, runsOf runReader) (*report.Digest, error) {
	if r.Kind != results.KindSweep {
		return runsOf(r)
	}
	s, err := runner.OpenSweep(r.Dir)
	if err != nil {
		return nil, err
	}
	return report.SweepDigest(s), nil
}
