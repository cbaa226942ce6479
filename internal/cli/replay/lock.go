package replay

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/program"
)

func (r *Replay) stillThere(bug string) error {
	fmt.Fprintf(r.Out, "The failure is STILL THERE on %s: %s\n", r.Lock, bug)
	return exit.Quietly(results.ExitUnexpected)
}

func (r *Replay) replaced(bug, other string) error {
	fmt.Fprintf(r.Out, "ANOTHER BUG on %s: we did not see %s, but the same faults now show %s\n", r.Lock, bug, other)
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
	library, _ := libraries.OfCommand(failure.Command(m))
	if library == nil {
		return
	}
	fmt.Fprintf(r.Out, "The saved run had %s.\n", library)
	if lock, err := scenario.Choose(r.Lock, map[string]any{lockspec.Kind: library.Form()}, ""); err == nil { // it may name a kind, or lack this one
		r.Lock = lock.Spec.String()
	}
}

// ReplaceLock gives the saved scenario another lock on the same nodes.
func (s *Saved) ReplaceLock(text string) error {
	next, err := withLock(s.original, text)
	if err != nil {
		return err
	}
	if !slices.Contains(next.Guards, s.Manifest.Guard) {
		return fmt.Errorf("the saved run has the guard %s, which needs fencing tokens. Write a scenario with your lock", s.Manifest.Guard)
	}
	if !next.RunsOn(s.Manifest.World) {
		s.Manifest.World = scenario.Local
	}
	s.Scenario = next
	return nil
}

func withLock(s *scenario.Scenario, text string) (*scenario.Scenario, error) {
	old := s.Lock
	l, err := scenario.Choose(text, nil, "")
	if errors.Is(err, scenario.ErrServerSetting) {
		return nil, fmt.Errorf("--lock %s: these settings change the faults, too. Compare both with %s versus --locks %s,%[1]s", text, program.Name(), old.System)
	}
	if err != nil {
		return nil, err
	}
	l = l.PreferNodes(string(old.Layout))
	next := *s
	if l.System != old.System {
		return withOtherSystem(s, l)
	}
	next.Lock.Layout = cmp.Or(l.Layout, old.Layout)
	options := old.Map()
	if old.Wait > 0 { // the saved lock keeps ignoring the answer
		options["wait_checked"] = old.WaitChecked
	}
	if err := cmp.Or(next.Lock.Configure(l.Spec.OwnSettings(), options), next.Lock.Check(next.Lock.Topology())); err != nil {
		return nil, fmt.Errorf("--lock %s: %w", text, err)
	}
	if !next.Lock.HasServersOf(old) {
		return nil, errOtherServers(l.Spec, next.Lock, old)
	}
	if l.System == locks.External {
		next.Lock.Command, next.Lock.Key, next.Lock.Settings = l.Command, cmp.Or(l.Key, old.Key), map[string]any{}
		maps.Copy(next.Lock.Settings, old.Settings)
		maps.Copy(next.Lock.Settings, l.Settings)
	}
	return &next, nil
}

// withOtherSystem moves the faults of a scenario to the servers of another kind of lock, unless they depend on the saved lock.
func withOtherSystem(s *scenario.Scenario, l scenario.Choice) (*scenario.Scenario, error) {
	switch options := s.Lock.Set(); {
	case options == nil:
		return s.WithLock(l.Spec.String())
	case !l.HasServersOf(s.Lock):
		return nil, errOtherServers(l.Spec, l.Lock, s.Lock)
	default:
		return nil, fmt.Errorf("--lock %s: the saved faults are timed for %s with its options (%s), so another lock could pass them by luck. %s",
			l.Spec, s.Lock.Name(), strings.Join(options, ", "), testAnew(l.Spec))
	}
}

func errOtherServers(spec lockspec.Spec, l, saved scenario.Lock) error {
	return fmt.Errorf("--lock %s has other servers (%s) than the saved run (%s), so it cannot get the same faults. %s",
		spec, deployment.DescribeServers(l.Topology()), deployment.DescribeServers(saved.Topology()), testAnew(spec))
}

func testAnew(spec lockspec.Spec) string {
	return fmt.Sprintf("To test it anew, run %s hammer --locks %s", program.Name(), program.Quote(program.CommaList([]string{spec.String()})))
}
