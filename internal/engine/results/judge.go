package results

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// Assessment is the verdict of a run, and its comparison with the verdict that the scenario
// expects.
type Assessment struct {
	Run string `json:"run,omitempty"`
	Key
	World  string `json:"world"`
	System string `json:"system"`
	// Lock is copied from the manifest.
	Lock  string `json:"lock,omitempty"`
	Suite string `json:"suite,omitempty"`
	// Canary is set if the suite expects this run to be violated.
	Canary bool   `json:"canary,omitempty"`
	Repeat string `json:"repeat,omitempty"`

	AsExpected bool `json:"as_expected"`
	// Stretch is copied from the manifest.
	Stretch int `json:"stretch,omitempty"`
	// Replaced is set if the machine disturbed this try and another try replaced it. Then only safety
	// differences count, because the machine cannot cause them.
	Replaced bool `json:"replaced,omitempty"`
	// Spoilt is copied from the manifest.
	Spoilt int `json:"spoilt,omitempty"`
	// Differences lists the differences between the verdict and the expected one.
	Differences []scenario.Difference `json:"differences,omitempty"`
	// Known lists the findings that are as expected only because they are known faults of the lock.
	Known []string `json:"known,omitempty"`
	// Error is set if the harness failed.
	Error   string           `json:"error,omitempty"`
	Verdict *checker.Verdict `json:"verdict,omitempty"`
	// Trust says whether other runs of the batch support this verdict. SaveTrust sets it at the end
	// of the batch.
	Trust *Trust `json:"trust,omitempty"`

	// Dir is the directory of the run.
	Dir string `json:"-"`
	// Kept is set if the run could not be judged again, see IsVersion1. Its files must stay unchanged.
	Kept bool `json:"-"`
	// Indexed is the history as the checker has read it, or nil. It takes much memory. See JudgeAndKeep.
	Indexed *facts.Run `json:"-"`
}

// Judge judges a new run like JudgeContext. But it saves Porcupine's page only if the run is broken or not
// as expected, because readers rarely open the page of another run.
func Judge(dir string) (*Assessment, error) { return JudgeAndKeep(dir, 0) }

// JudgeAndKeep is like Judge, for a caller that needs the history again. It sets Indexed if the history has fewer events
// than the limit.
func JudgeAndKeep(dir string, limit int) (*Assessment, error) {
	return judge(context.Background(), dir, false, limit)
}

// JudgeContext judges the saved history of a run directory, and saves the verdict and Porcupine's
// page. The error is a *FileError, a *history.LineError, a *checker.DisagreementError, the cause of
// ctx, or an error of the file system. If the manifest was readable, JudgeContext also returns an
// assessment that contains the error.
func JudgeContext(ctx context.Context, dir string) (*Assessment, error) {
	return judge(ctx, dir, true, 0)
}

func judge(ctx context.Context, dir string, draw bool, keepBelow int) (*Assessment, error) {
	m, err := manifest(dir)
	if err != nil {
		return nil, err
	}
	a := m.assessment()
	a.Dir, a.Trust = dir, trust(dir)
	h, err := open(HistoryPath(dir))
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err == nil && m.IsOfHammer() {
		h.UpgradeTrials()
	}
	switch reason := noHistoryReason(err); {
	case reason != "" && m.Error != "":
		return a, errors.New(m.Error) // the run failed before it recorded anything
	case reason != "":
		a.Verdict, err = inconclusive(reason), nil
	case err == nil && !h.Header.Judgeable():
		return keepVerdict(dir, m, h)
	case err == nil:
		err = a.judge(h, m, keepBelow)
	}
	if err != nil {
		a.Error = err.Error()
		return a, err
	}
	a.Differences, a.Known = m.Expect.Compare(a.Verdict), m.knownFaults(a.Verdict)
	a.AsExpected = len(a.Differences) == 0 && a.Error == ""
	if h != nil && (draw || !a.AsExpected || a.Verdict.Outcome == checker.Violated) {
		if err := savePage(dir, h, a.Verdict.Oracles); err != nil {
			return a, err
		}
	}
	if m.Replaced {
		a.Replace()
	}
	return a, a.SaveVerdict()
}

// judge sets the verdict.
func (a *Assessment) judge(h *history.History, m *Manifest, keepBelow int) error {
	r, err := facts.New(h)
	if err != nil {
		return err
	}
	var o checker.Options
	if m.Incident != nil {
		o.From, o.To = m.Incident.From, m.Incident.To
	}
	if a.Verdict, err = checker.JudgeRun(r, o); err == nil && len(h.Events) < keepBelow {
		a.Indexed = r
	}
	return err
}

// knownFaults returns the value of Assessment.Known. An older manifest does not have the result of a
// correct lock. There, a replaced lock lacks OtherLock only if its result is listed as known.
func (m *Manifest) knownFaults(v *checker.Verdict) []string {
	e := m.Expect
	if m.Lock != "" && !e.OtherLock && e.Correct == nil {
		e.Correct = &scenario.Expect{Outcome: scenario.AnyOutcome, May: []string{checker.Unavailable}, OtherLock: true}
	}
	return e.KnownFaults(v)
}

// assessment returns a new assessment of the run. Its Verdict is not set.
func (m *Manifest) assessment() *Assessment {
	return &Assessment{
		Run: m.Run, Key: m.Key, World: m.World, System: m.testedLock(), Lock: m.Lock, Suite: m.Suite,
		Canary: m.Canary, Repeat: m.Repeat, Stretch: m.Stretch, Spoilt: m.Spoilt, Error: m.Error,
	}
}

// Disturbed reports whether the machine disturbed the run. Such a run does not count in any rate.
func (a *Assessment) Disturbed() bool { return a.Verdict != nil && a.Verdict.Disturbed != "" }

// Replace marks the run as replaced by another try.
func (a *Assessment) Replace() {
	a.Replaced = true
	a.Differences = slices.DeleteFunc(a.Differences, func(d scenario.Difference) bool { return d.Kind != scenario.Safety })
	a.AsExpected = len(a.Differences) == 0 && a.Error == ""
}

// NotReplaced returns the runs that were not replaced by another try.
func NotReplaced(as []*Assessment) []*Assessment {
	return slices.DeleteFunc(slices.Clone(as), func(a *Assessment) bool { return a.Replaced })
}

// trust returns the trust that was saved with an earlier verdict, or nil. Trust depends on other
// runs of the batch, so it cannot be computed from this run alone.
func trust(dir string) *Trust {
	var before Assessment
	if Load(dir, VerdictFile, &before) != nil {
		return nil
	}
	return before.Trust
}

// manifest reads the manifest of a run.
func manifest(dir string) (*Manifest, error) {
	var m Manifest
	if err := Load(dir, ManifestFile, &m); err != nil {
		return nil, err
	}
	if m.Version < 1 || m.Version > ManifestVersion {
		return nil, &FileError{filepath.Join(dir, ManifestFile),
			fmt.Errorf("manifest version %d, this program reads up to %d", m.Version, ManifestVersion)}
	}
	return &m, nil
}

func open(path string) (*history.History, error) {
	if inBrowser {
		return nil, errors.ErrUnsupported
	}
	if err := Regular(path); err != nil {
		return nil, err
	}
	return history.Open(path)
}

func openHeader(path string) (history.Header, error) {
	if err := Regular(path); err != nil {
		return history.Header{}, err
	}
	return history.OpenHeader(path)
}

// noHistoryReason returns why the run has no events to judge. It returns "" for nil and for any
// other error.
func noHistoryReason(err error) string {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "the run has no history"
	case errors.Is(err, history.ErrNotBegun):
		return "the run was interrupted before it began"
	}
	return ""
}

// inconclusive returns the verdict for a run without a history.
func inconclusive(reason string) *checker.Verdict {
	return &checker.Verdict{
		Outcome: checker.Inconclusive, Lock: checker.Inconclusive, Resource: checker.Inconclusive, Reasons: []string{reason},
		Findings: []checker.Finding{{ID: checker.NoConclusion, Blame: checker.BlameHarness, Words: reason}},
	}
}

const (
	ExitExpected     = 0
	ExitUnexpected   = 1
	ExitInconclusive = 2
	ExitAvailability = 3
	ExitUsage        = 64
	ExitHarness      = 70
	ExitInterrupted  = 130
)

// ExitCode returns the worst exit code among those for the error, the differences and the doubts of
// this run.
func (a *Assessment) ExitCode() int {
	code := ExitExpected
	if a.Error != "" {
		code = ExitHarness
	}
	for _, d := range a.Differences {
		code = Worse(code, ExitOf(d.Kind))
	}
	if !a.Trusted() {
		code = Worse(code, ExitInconclusive)
	}
	return code
}

// ExitOf returns the exit code for one kind of difference.
func ExitOf(k scenario.DifferenceKind) int {
	return map[scenario.DifferenceKind]int{
		scenario.Safety: ExitUnexpected, scenario.Proof: ExitInconclusive, scenario.Availability: ExitAvailability,
	}[k]
}

// Worse returns the worse of two exit codes. The order is 1, 70, 2, 3, 0, from worst to best.
func Worse(a, b int) int {
	for _, code := range []int{ExitUnexpected, ExitHarness, ExitInconclusive, ExitAvailability} {
		if a == code || b == code {
			return code
		}
	}
	return ExitExpected
}
