package replay

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/prose"
)

// Saved is a run directory that was read from disk.
type Saved struct {
	Dir      string
	Manifest results.Manifest
	Scenario *scenario.Scenario

	original   *scenario.Scenario // before its lock was replaced
	repeated   *history.History   // that of the last repetition
	olderModel int                // see results.OlderModel
}

// Open reads a run directory. dir may also be a parent directory with only one run.
func Open(dir string) (*Saved, error) {
	if runs, err := results.Runs(dir); err == nil {
		if len(runs) > 1 {
			return nil, fmt.Errorf("%s holds %d runs, name one of them:\n%s", dir, len(runs), strings.Join(runs, "\n"))
		}
		dir = runs[0]
	}
	m, sc, err := results.Repeatable(dir)
	if errors.Is(err, os.ErrNotExist) && results.Regular(filepath.Join(dir, results.ManifestFile)) != nil {
		return nil, fmt.Errorf("%s is not a run directory: it has no %s", dir, results.ManifestFile)
	}
	if err != nil {
		return nil, err
	}
	if m.World == scenario.Remote && isUnseen(dir) {
		return nil, ErrUnseen
	}
	return &Saved{Dir: dir, Manifest: *m, Scenario: sc, original: sc, olderModel: results.OlderModel(dir)}, nil
}

// ErrUnseen is the error for a run of hammer --redis.
var ErrUnseen = errors.New("this run used an external Redis, so chaos cannot repeat its failover. " +
	"To imitate such a failover locally, run chaos hammer with :nodes=managed after the lock")

func isUnseen(dir string) bool {
	h, err := history.Open(results.HistoryPath(dir))
	return err == nil && h.Header.Unseen
}

// run runs the scenario once, writes its history to w, and prints its outcome. It adds later to the saved seed.
func (s *Saved) run(out, w io.Writer, later int64, do func(runner.Run, io.Writer) error) (*checker.Verdict, error) {
	m := s.Manifest
	m.Seed += later
	logs, err := os.MkdirTemp("", "lockchaos-replay-*")
	if err != nil {
		return nil, exit.Harness(err)
	}
	defer os.RemoveAll(logs)
	h := &history.History{}
	dir, err := os.Getwd()
	if err != nil {
		return nil, exit.Harness(err)
	}
	r := runner.Run{Name: m.Key.String(), World: m.World, Scenario: s.Scenario, Stretch: m.Stretch, Guard: m.Guard, Seed: m.Seed, Dir: dir, Logs: logs, Keep: h}
	if err := do(r, w); err != nil {
		return nil, exit.Harness(err)
	}
	v, err := checker.Judge(h)
	if err != nil {
		return nil, exit.Harness(err)
	}
	what := m.Scenario
	if m.Control {
		what += " without its faults"
	}
	fmt.Fprintf(out, "replayed %s %s (--guard %s, seed %d)", what, prose.Where(m.World), m.Guard, m.Seed)
	s.repeated = h
	if m.Incident != nil || m.IsOfHammer() { // such a run is about its incidents and outages, and not about its data
		fmt.Fprintln(out)
		return v, nil
	}
	fmt.Fprintf(out, ": %s\n", v.Outcome)
	if v.Story() != "" && v.Steps != nil {
		fmt.Fprintf(out, "  %s\n%s", clean.Text(v.Gist(v.MainFinding())), numbered(v.Steps))
		return v, nil
	}
	story := v.Story()
	if f := v.Failure(); story == "" && f != nil && f.LibraryFault() {
		story = f.Kind() + ": " + f.Words
	}
	if story != "" {
		fmt.Fprintf(out, "  %s\n", clean.Text(story))
	}
	return v, nil
}

// repeat runs the saved run again, and compares the results.
func (s *Saved) repeat(out io.Writer, do func(runner.Run, io.Writer) error) error {
	was, err := HistoryText(s.Dir)
	if err != nil {
		return exit.Usage(err)
	}
	var now bytes.Buffer
	v, err := s.run(out, &now, 0, do)
	if err != nil {
		return err
	}
	switch {
	case s.Manifest.World != scenario.Simulation:
		return s.compareOutcomes(out, v, " (on real servers, the individual steps always differ)")
	case s.olderModel > 0:
		fmt.Fprintln(out, "an older simulation made this run, so the individual steps are not compared")
		if err = s.compareOutcomes(out, v, ""); exit.Code(err) == results.ExitUnexpected {
			return s.modelChanged()
		}
		return err
	}
	if err := s.findIncidents(out); err != nil {
		return err
	}
	return s.compareBytes(out, was, now.Bytes())
}

// modelChanged is the error for a run of an older model that has another outcome on today's.
func (s *Saved) modelChanged() error {
	return inconclusive(fmt.Errorf("the saved run used model %d of the simulation, and the current model %d gives a different outcome. "+
		"The same seed gives different timings in each model, so the failure may still be possible. Run the test again, or replay with the release that saved it",
		s.olderModel, history.NewestModel))
}

// compareOutcomes looks for the incident of a failure file, or else compares the verdicts.
func (s *Saved) compareOutcomes(out io.Writer, now *checker.Verdict, why string) error {
	if err := s.findIncidents(out); err != nil || s.Manifest.Incident != nil {
		return err
	}
	return s.compareVerdicts(out, now, why)
}

// HistoryText returns the text of the history of a run.
func HistoryText(dir string) ([]byte, error) {
	return failure.ReadRunFile(dir, results.HistoryFile, history.MaxSize+history.MaxLine)
}

// compareBytes reports whether two histories are identical.
func (s *Saved) compareBytes(out io.Writer, was, now []byte) error {
	line, x, y := firstDifference(was, now)
	if line == 0 {
		fmt.Fprintf(out, "the history is identical: the replay repeated every recorded step (%d lines, %d bytes)\n", bytes.Count(now, []byte("\n")), len(now))
		return nil
	}
	fmt.Fprintf(out, "the history differs from line %d on:\n  saved: %s\n  now:   %s\n", line, x, y)
	reason := "the saved files were changed, or another version of chaos or of a library made them, or the simulation has a bug"
	if unlike := s.Manifest.Machine.VersionChanges(results.ThisMachine("")); len(unlike) > 0 {
		reason += " (it was saved with " + strings.Join(unlike, "; ") + ")"
	}
	return exit.Harness(errors.New("not identical: " + reason))
}

// firstDifference returns the number of the first line that differs, and both versions of the line.
// The first line is 1. It returns 0 if the texts are equal. Line ends count, even at the end of the
// file.
func firstDifference(was, now []byte) (line int, x, y string) {
	if bytes.Equal(was, now) {
		return 0, "", ""
	}
	a, b := slices.Collect(bytes.Lines(was)), slices.Collect(bytes.Lines(now))
	i := 0
	for i < min(len(a), len(b)) && bytes.Equal(a[i], b[i]) {
		i++
	}
	return i + 1, quoteLine(a, i), quoteLine(b, i)
}

// quoteLine formats a line for a message. It quotes invisible characters, and says if the line does
// not exist.
func quoteLine(lines [][]byte, i int) string {
	if i >= len(lines) {
		return "(no more lines)"
	}
	text, ended := strings.CutSuffix(string(lines[i]), "\n")
	if clean.Text(text) != text {
		text = strconv.Quote(text)
	}
	switch {
	case text == "":
		return "(an empty line)"
	case !ended:
		return text + " (without a line end)"
	}
	return text
}

// compareVerdicts compares only the verdicts. why is appended to the message for equal outcomes.
func (s *Saved) compareVerdicts(out io.Writer, now *checker.Verdict, why string) error {
	saved, err := s.verdict()
	if err != nil {
		return err
	}
	if saved.Outcome != now.Outcome {
		fmt.Fprintf(out, "the saved run was %s\n", saved.Outcome)
		return exit.Quietly(results.ExitUnexpected)
	}
	bugs, sameRules := saved.LibraryFaults(), !results.IsVersion1(s.Dir)
	if sameRules && len(bugs) > 0 && len(now.LibraryFaults()) == 0 {
		fmt.Fprintf(out, "the saved run showed a bug of the library (%s), this one shows none\n", bugs[0].Kind())
		return exit.Quietly(results.ExitUnexpected)
	}
	fmt.Fprintln(out, "the outcome is the same as in the saved run"+why)
	return nil
}

func (s *Saved) verdict() (*checker.Verdict, error) {
	var a results.Assessment
	if err := results.Load(s.Dir, results.VerdictFile, &a); err != nil || a.Verdict == nil {
		return nil, exit.Usage(fmt.Errorf("%s has no verdict to compare with: %w", s.Dir, err))
	}
	return a.Verdict, nil
}

// Finding returns the kind of the main finding of a saved run.
func (s *Saved) Finding() (string, error) {
	var a results.Assessment
	if err := results.Load(s.Dir, results.VerdictFile, &a); err != nil {
		return "", err
	}
	if a.Verdict != nil {
		if i := a.Verdict.MainFinding(); i >= 0 {
			return a.Verdict.Findings[i].Kind(), nil
		}
	}
	return "", fmt.Errorf("%s has no finding that can be kept: name one with --finding", s.Dir)
}
