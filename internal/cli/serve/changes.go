package serve

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/cli/resultstore"
	shown "lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
)

// This file judges each result of a series for the trend and for the list. The saved decision of a nightly job counts.
// Without one, the rule is that of chaos compare --fail-on new, against the last green result.

// maxJudged limits the comparisons for one series. Its older results are not compared.
const maxJudged = 200

// judged is a batch with its decision.
type judged struct {
	*batch
	*decision
}

// judge returns the newest batches of a series with their decisions. Both lists have the newest first.
func (s *server) judge(series []*batch) []judged {
	all := make([]judged, min(len(series), maxJudged))
	var green []*batch
	for age, b := range slices.Backward(series[:len(all)]) {
		d := b.saved
		if d == nil {
			d = s.decide(b, green, series[age+1:len(all)])
		}
		if d.isGreen() {
			green = slices.Insert(green, 0, b)
		}
		all[age] = judged{b, d}
	}
	return all
}

// LastGreen returns the folders in root without which the trend would lose a regression: the last green result of each
// series whose newest one is not green. A nightly job saves its decisions, and needs none.
func LastGreen(root string) (dirs []string, err error) {
	s := &server{Options: Options{Root: root}, cache: map[string]cached{}}
	all, _, _, err := s.suites()
	for _, series := range all {
		nights := s.judge(series)
		if i := slices.IndexFunc(nights, judged.isGreen); i > 0 && nights[0].saved == nil {
			dirs = append(dirs, filepath.Join(root, nights[i].Name))
		}
	}
	return dirs, err
}

func (d *decision) isGreen() bool { return d.Outcome == notWorse || d.Outcome == accepted }

// baseline returns the batch that compare would take, or nil. older has the newest first.
func baseline(b *batch, older []*batch) *batch {
	for _, fits := range b.Result.Baselines() {
		if i := slices.IndexFunc(older, func(a *batch) bool { return fits(a.Result) }); i >= 0 {
			return older[i]
		}
	}
	return nil
}

// decide compares a batch with the last green one. If none is green, an inconclusive one can still show a new failure.
func (s *server) decide(b *batch, green, older []*batch) *decision {
	if before := baseline(b, green); before != nil {
		return s.against(b, before)
	}
	if before := baseline(b, older); before != nil && s.against(b, before).Outcome == worse {
		return s.against(b, before)
	}
	if b.Result.Status() == results.Unanswered {
		return &decision{Outcome: undecided}
	}
	return &decision{Outcome: notWorse}
}

// against compares two batches, or returns the decision from the cache.
func (s *server) against(b, before *batch) *decision {
	s.mu.Lock()
	d, against := b.decided, b.against
	s.mu.Unlock()
	if against == before {
		return d
	}
	x := compared(before.Result, b.Result)
	isSettled := func(x *report.Comparison) bool { return x.ExitCode() == results.ExitExpected && !x.Empty() }
	d = &decision{Outcome: notWorse, Baseline: before.When, Differences: x.Differences()}
	switch status := b.Result.Status(); {
	case len(d.Failures) > 0:
		d.Outcome = worse
	case status == results.Unanswered, status == results.Failed && !isSettled(x):
		d.Outcome = undecided
	}
	for _, p := range x.Parts {
		if isSettled(p) {
			d.settled = append(d.settled, p.Title)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	b.decided, b.against = d, before
	return d
}

// change shows a decision. Its Status is Failed only if the result is red, and Known for other failures.
type change struct {
	Status results.Status
	Name   string
	// Why is a sentence that neither the answer of the result nor its failures say, or "".
	Why string
	// IsFirst is set if there was nothing to compare with.
	IsFirst bool
}

// Change returns that of the whole result.
func (j judged) Change() change { return j.ChangeOf(j.Result) }

// ChangeOf returns that of the whole result, or of one of its parts.
func (j judged) ChangeOf(r *results.Result) change {
	isWhole, isNew := r == j.Result, len(j.failuresOf(r)) > 0
	open := change{Status: results.Unanswered, Name: report.StatusWord(results.Unanswered), Why: "A new failure may be hidden."}
	switch status := r.Status(); {
	case j.Outcome == worse && (isWhole || isNew):
		return change{Status: results.Failed, Name: "WORSE"}
	case j.Outcome == noBaseline && (isWhole || status == results.Failed):
		return change{Status: results.Failed, Name: "NO BASELINE", Why: "The job fails until the suite passes, or until you accept its result."}
	case j.Outcome == accepted && (isNew || status == results.Failed):
		return change{Status: results.Known, Name: "accepted", Why: "This result is the new baseline."}
	case j.Outcome == accepted && isWhole:
		return change{Status: status, Name: "accepted", Why: "This result is the new baseline."}
	case j.problem != "" && isWhole:
		open.Why = j.problem + "."
		return open
	case j.Outcome == undecided && (isWhole && status != results.Unanswered || status == results.Failed && !slices.Contains(j.settled, r.Title())):
		return open
	case status != results.Failed:
		return change{Status: status, Name: report.StatusWord(status)}
	case j.Baseline.IsZero():
		return change{Status: results.Known, Name: "first result, failed", IsFirst: true}
	}
	return change{Status: results.Known, Name: "nothing new"}
}

// failuresOf returns the new failures of the whole result, or of one of its parts.
func (j judged) failuresOf(r *results.Result) []report.Failure {
	return slices.DeleteFunc(slices.Clone(j.Failures), func(f report.Failure) bool { return r != j.Result && f.Part != r.Title() })
}

// compared returns a comparison with a gap if a result cannot be read. The error could name a path.
func compared(a, b *results.Result) *report.Comparison {
	if hasOnlyFiles(a.Dir) && hasOnlyFiles(b.Dir) {
		if x, err := resultstore.Compare(a, b, shown.RunsOf); err == nil {
			return x
		}
	}
	return &report.Comparison{Gap: "unreadable"}
}

// hasOnlyFiles is false for a folder with a link, which could lead out of the results.
func hasOnlyFiles(dir string) bool {
	return fs.WalkDir(os.DirFS(dir), ".", func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !d.Type().IsRegular() {
			return errNoFile
		}
		return err
	}) == nil
}
