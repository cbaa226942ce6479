package serve

import (
	"fmt"
	"os"
	"path"
	"slices"
	"time"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/report"
	"lockchaos/internal/text/input"
)

// The file in which examples/ci/night.py saves what it has decided about a result, and the format of that file.
const (
	decisionFile    = "decision.json"
	decisionFormat  = "lockchaos-decision"
	decisionVersion = 1
)

// outcome says how a nightly job has ended. It fails for each outcome but notWorse and accepted.
type outcome string

const (
	notWorse   outcome = "passed"
	accepted   outcome = "accepted"
	worse      outcome = "worse"
	noBaseline outcome = "no-baseline" // a failed result, with nothing to compare it with
	undecided  outcome = "inconclusive"
)

// decision judges a result by its comparison with a baseline. A job saves it whole, because chaos clean deletes the
// baseline of a regression that lasts.
type decision struct {
	Format  string  `json:"format"`
	Version int     `json:"version"`
	Outcome outcome `json:"outcome"`
	// Baseline is the start of the result that it was compared with. It is zero for a first result.
	Baseline time.Time `json:"baseline"`
	report.Differences

	problem string   // says why the saved decision cannot be read
	settled []string // the titles of the parts that can hide no new failure, although the outcome is undecided
}

// savedDecision returns nil if no job has saved one in the folder.
func savedDecision(root *os.Root, dir string) *decision {
	var d decision
	text, err := resultstore.ReadFile(listedFiles{root}, path.Join(dir, decisionFile))
	if isMissing(err) {
		return nil
	}
	if err == nil {
		err = input.JSON(text, &d)
	}
	switch {
	case err != nil:
	case d.Format != decisionFormat || d.Version != decisionVersion:
		err = fmt.Errorf("format %q version %d, expected %s version %d", d.Format, d.Version, decisionFormat, decisionVersion)
	case !slices.Contains([]outcome{notWorse, accepted, worse, noBaseline, undecided}, d.Outcome):
		err = fmt.Errorf("unknown outcome %q", d.Outcome)
	default:
		return &d
	}
	return &decision{Outcome: undecided, problem: resultstore.Unreadable(decisionFile, err)}
}
