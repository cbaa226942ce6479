package replay

import (
	"errors"
	"fmt"
	"io"

	"lockchaos/checker/chain"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/text/clean"
)

// This file says whether the incidents of a hammer came back.

// findIncidents prints for each saved incident whether the repetition has one of its kind. The incident of a failure
// file also decides the exit code.
func (s *Saved) findIncidents(out io.Writer) error {
	if !s.Manifest.IsOfHammer() {
		return nil
	}
	now, err := hammer.CountRound(s.repeated, s.Scenario)
	if err != nil {
		return exit.Harness(err)
	}
	if x := s.Manifest.Incident; x != nil {
		if s.isWithdrawn(x.Kind) {
			fmt.Fprintf(out, "an earlier release counted %s in this run, but today's checker does not\n", clean.Text(x.Kind))
			if s.Manifest.World == scenario.Simulation && s.olderModel == 0 { // the histories must still be identical
				return nil
			}
			return exit.Quietly(results.ExitInconclusive)
		}
		if tell(out, x.Kind, now) {
			return nil
		}
		if why := now.Lacks(x.Kind); why != "" {
			return inconclusive(errors.New(why))
		}
		return exit.Quietly(results.ExitUnexpected)
	}
	saved, err := failure.Incidents(s.Dir, "")
	if err != nil {
		return exit.Usage(err)
	}
	for _, x := range saved {
		tell(out, x.Kind, now)
	}
	for _, x := range now.Outages {
		fmt.Fprintf(out, "the replay has an outage (%s):%s", clean.Text(x.Kind), story(&x))
	}
	return nil
}

// judge returns the verdict of the saved round.
func (s *Saved) judge() (*hammer.Round, error) {
	h, err := history.Open(results.HistoryPath(s.Dir))
	if err != nil {
		return nil, err
	}
	return hammer.CountRound(h, s.original)
}

func (s *Saved) isWithdrawn(kind string) bool {
	was, err := s.judge()
	return err == nil && was.Find(kind) == nil
}

// tell prints and reports whether a round has a kind of incident.
func tell(out io.Writer, kind string, now *hammer.Round) bool {
	again := now.Find(kind)
	if again == nil {
		fmt.Fprintf(out, "the saved failure (%s) did not happen again\n", clean.Text(kind))
		return false
	}
	fmt.Fprint(out, happenedAgain(again))
	return true
}

func happenedAgain(x *results.Incident) string {
	return fmt.Sprintf("the saved failure (%s) happened again:%s", clean.Text(x.Kind), story(x))
}

// story ends a line, and has the steps of an incident in further lines.
func story(x *results.Incident) string {
	if x.Steps == nil {
		return " " + clean.Text(x.Story) + "\n"
	}
	return "\n" + numbered(x.Steps)
}

func numbered(steps chain.Chain) (text string) {
	for i, line := range steps.Lines() {
		text += fmt.Sprintf("%3d. %s\n", i+1, clean.Text(line))
	}
	return text
}
