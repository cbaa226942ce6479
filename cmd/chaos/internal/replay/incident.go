package replay

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/hammer"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// This file says whether the incidents of a hammer came back.

// findIncidents prints for each saved incident whether the repetition has one of its kind. The incident of a failure
// file also decides the exit code.
func (s *Saved) findIncidents(out io.Writer) error {
	if !hammer.Made(&s.Manifest) {
		return nil
	}
	now, err := hammer.Incidents(s.repeated)
	if err != nil {
		return exit.Harness(err)
	}
	if x := s.Manifest.Incident; x != nil {
		if tell(out, x.Kind, now) {
			return nil
		}
		if err := s.doubt(x.Kind); err != nil {
			return err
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

// tell prints and reports whether one of the incidents has a kind.
func tell(out io.Writer, kind string, now []results.Incident) bool {
	i := slices.IndexFunc(now, func(x results.Incident) bool { return x.Kind == kind })
	if i < 0 {
		fmt.Fprintf(out, "the saved failure (%s) did not happen again\n", clean.Text(kind))
		return false
	}
	fmt.Fprintf(out, "the saved failure (%s) happened again: %s\n", clean.Text(kind), clean.Text(now[i].Story))
	return true
}

// doubt returns an error if the repetition could not have shown a kind of incident.
func (s *Saved) doubt(kind string) error {
	why, err := hammer.Lacks(s.repeated, kind)
	if err != nil {
		return exit.Harness(err)
	}
	if why != "" {
		return exit.With(results.ExitInconclusive, errors.New("inconclusive: "+why))
	}
	return nil
}

// recheckIncident is like recheck for the incident of a failure file.
func (r *Replay) recheckIncident(s *Saved, do func(runner.Run, io.Writer) error) error {
	kind := clean.Text(s.Manifest.Incident.Kind)
	runs, tried := realTries, fmt.Sprintf("the saved round %d times", realTries)
	if s.Manifest.World == scenario.Simulation {
		runs, tried = 1, "the saved round with the saved seed"
	}
	for range runs {
		if _, err := s.run(r.Out, io.Discard, do); err != nil {
			return err
		}
		now, err := hammer.Incidents(s.repeated)
		if err != nil {
			return exit.Harness(err)
		}
		if tell(r.Out, kind, now) {
			return r.stillThere(kind)
		}
		if err := s.doubt(kind); err != nil {
			return err
		}
	}
	return r.gone(kind, tried)
}
