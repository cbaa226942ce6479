package replay

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/program"
	"lockchaos/libraries"
	"lockchaos/locks"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

func (r *Replay) stillThere(bug string) error {
	fmt.Fprintf(r.Out, "The failure is STILL THERE on %s: %s\n", r.Lock, bug)
	return exit.Quietly(results.ExitUnexpected)
}

func (r *Replay) replaced(bug, other string) error {
	fmt.Fprintf(r.Out, "ANOTHER BUG on %s: %s is gone, but the same run now shows %s\n", r.Lock, bug, other)
	return exit.Quietly(results.ExitUnexpected)
}

// isNew reports whether a finding is a bug of the library that the saved verdict lacks. That may be nil.
func isNew(f *checker.Finding, saved *checker.Verdict) bool {
	return f != nil && f.LibraryFault() && (saved == nil || !repeats(saved, f))
}

func (r *Replay) gone(bug, tried string) error {
	_, err := fmt.Fprintf(r.Out, "The bug is gone on %s. We ran %s, and did not see the bug %s.\n", r.Lock, tried, bug)
	return err
}

// NameLibrary prints the library of the saved run, or the versions in its Go adapter. If --lock has no kind, it gets the saved one.
func (r *Replay) NameLibrary(m *results.Manifest) {
	if m.Adapter != nil {
		fmt.Fprintf(r.Out, "The saved run had %s.\n", strings.Join(m.Adapter, ", "))
	}
	command := failure.Command(m)
	library, _ := libraries.OfCommand(command)
	if library == nil {
		return
	}
	fmt.Fprintf(r.Out, "The saved run had %s.\n", library)
	if lock, err := scenario.Choose(r.Lock, nil, ""); err == nil {
		r.Lock = lock.PreferKind(command[len(command)-1]).Text
	}
}

// ReplaceLock gives the saved scenario another lock on the same nodes.
func (s *Saved) ReplaceLock(text string) error {
	old := s.Scenario.Lock
	l, err := scenario.Choose(text, nil, "")
	if name, _, hasSettings := strings.Cut(text, ":"); err != nil && hasSettings && name == old.System {
		return fmt.Errorf("--lock %s: these settings change the faults, too. Compare both with %s versus --locks %s,%[1]s", text, program.Name(), name)
	}
	if err != nil {
		return err
	}
	l = l.PreferNodes(string(old.Layout))
	next := *s.Scenario
	switch {
	case l.System != old.System:
		with, err := s.Scenario.WithLock(l.Text)
		if err != nil {
			return err
		}
		next = *with
	case l.System != locks.External:
	case l.Layout != cmp.Or(old.Layout, "1"):
		return fmt.Errorf("%s does not run on the nodes of the saved run (%s)", l.Text, cmp.Or(old.Layout, "1"))
	default:
		next.Lock.Command, next.Lock.Key, next.Lock.Settings = l.Command, cmp.Or(l.Key, old.Key), map[string]any{}
		maps.Copy(next.Lock.Settings, old.Settings)
		maps.Copy(next.Lock.Settings, l.Settings)
	}
	if !slices.Contains(next.Guards, s.Manifest.Guard) {
		return fmt.Errorf("the saved run has the guard %s, which needs fencing tokens. Write a scenario with your lock", s.Manifest.Guard)
	}
	if !next.RunsOn(s.Manifest.World) {
		s.Manifest.World = scenario.Local
	}
	s.Scenario = &next
	return nil
}

// realTries is how many runs on real servers must lack a finding until it counts as gone.
const realTries = 3

// recheck runs the saved scenario, whose lock is replaced, and looks for its finding.
func (r *Replay) recheck(s *Saved, do func(runner.Run, io.Writer) error) error {
	saved, err := s.verdict()
	if err != nil {
		return err
	}
	bug := saved.Failure()
	if bug == nil {
		return exit.Usage(errors.New("the saved run has no finding, so it cannot check another lock: use chaos run --lock"))
	}
	needed, tried := realTries, fmt.Sprintf("the saved scenario %d times", realTries)
	if s.Manifest.World == scenario.Simulation {
		needed, tried = 1, "the saved scenario with the saved seed"
	}
	doubt := ""
	for left := 2 * realTries; left > 0 && needed > 0; left-- {
		v, err := s.run(r.Out, io.Discard, do)
		switch {
		case err != nil:
			return err
		case repeats(v, bug):
			return r.stillThere(bug.Kind())
		case isNew(v.Failure(), saved):
			return r.replaced(bug.Kind(), v.Failure().Kind())
		case v.Disturbed != "":
			doubt = v.Disturbed
		case len(v.Reasons) > 0:
			doubt, left = v.Reasons[0], 0
		default:
			needed--
		}
	}
	if needed > 0 {
		return exit.With(results.ExitInconclusive, errors.New("inconclusive: "+doubt))
	}
	if bug.LibraryFault() {
		fmt.Fprintf(r.Out, "A scenario tries only one timing. To try each command, run %s explore --lock %s\n", program.OutsideContainers(), program.Quote(r.Lock))
	}
	return r.gone(bug.Kind(), tried)
}

// repeats reports whether a verdict has a finding again. A bug of a library must be one again.
func repeats(v *checker.Verdict, bug *checker.Finding) bool {
	return slices.ContainsFunc(v.Findings, func(f checker.Finding) bool {
		return f.ID == bug.ID && !f.Excused && (f.LibraryFault() || !bug.LibraryFault())
	})
}
