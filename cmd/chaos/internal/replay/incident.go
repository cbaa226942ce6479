package replay

import (
	"errors"
	"fmt"
	"io"

	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/hammer"
	"lockchaos/report/clean"
	"lockchaos/results"
)

// This file says whether the incidents of a hammer came back.

// findIncidents prints for each saved incident whether the repetition has one of its kind. The incident of a failure
// file also decides the exit code.
func (s *Saved) findIncidents(out io.Writer) error {
	if !hammer.Made(&s.Manifest) {
		return nil
	}
	now, err := hammer.Judge(s.repeated, s.Scenario)
	if err != nil {
		return exit.Harness(err)
	}
	if x := s.Manifest.Incident; x != nil {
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
	return nil
}

// tell prints and reports whether a round has a kind of incident.
func tell(out io.Writer, kind string, now *hammer.Verdict) bool {
	again := now.Find(kind)
	if again == nil {
		fmt.Fprintf(out, "the saved failure (%s) did not happen again\n", clean.Text(kind))
		return false
	}
	fmt.Fprint(out, happenedAgain(again))
	return true
}

func happenedAgain(x *results.Incident) string {
	return fmt.Sprintf("the saved failure (%s) happened again: %s\n", clean.Text(x.Kind), clean.Text(x.Story))
}
