package suites_test

import (
	"path"
	"slices"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/engine/scenario/suites"
	"lockchaos/internal/testkit/testtier"
)

func selected(t *testing.T, name string) (*scenario.Suite, *scenario.Selection) {
	t.Helper()
	s, err := scenario.FindSuite(name, suites.Files)
	if err != nil || s == nil {
		t.Fatalf("suite %s: %v, %v", name, s, err)
	}
	sel, err := s.Select(scenario.NewCatalogue(scenarios.Files))
	if err != nil {
		t.Fatal(err)
	}
	return s, sel
}

// Each suite is valid, is named after its file and refers only to existing scenarios. Its canary
// must be violated in both worlds.
func TestSuites(t *testing.T) {
	testtier.In(t, testtier.Main)
	names, err := scenario.SuiteNames(suites.Files)
	if err != nil || !slices.Equal(names, []string{"default", "full", "lock", "published", "quick"}) {
		t.Errorf("%v, %v", names, err)
	}
	for _, name := range names {
		s, sel := selected(t, name)
		if s.Name != name || s.About == "" || len(s.About) > 110 {
			t.Errorf("%s: called %s, about has %d characters", name, s.Name, len(s.About))
		}
		if e := sel.Canary.Expect[sel.Canary.Guards[0]]; e.Outcome != "violated" {
			t.Errorf("%s: its canary is expected to be %s", name, e.Outcome)
		}
		for _, world := range []string{scenario.Local, scenario.Simulation} {
			if !sel.Canary.RunsOn(world) {
				t.Errorf("%s: its canary does not run on %s", name, world)
			}
		}
	}
	if s, _ := selected(t, suites.Default); s.Name != suites.Default {
		t.Errorf("the default suite is %s", s.Name)
	}
}

// The full suite has every scenario of the catalogue, except those with a hammer, which draw random
// faults. It lists them by name, or by a pattern for one experiment with every lock system.
func TestFullIsFull(t *testing.T) {
	s, sel := selected(t, "full")
	all, err := scenario.NewCatalogue(scenarios.Files).Find("*/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, one := range all {
		i := slices.IndexFunc(sel.Scenarios, func(o *scenario.Scenario) bool { return o.Name == one.Name })
		switch {
		case one.Hammer != nil:
		case i < 0:
			t.Errorf("%s is not in the full suite", one.Name)
		case !slices.Equal(sel.Scenarios[i].Guards, one.Guards):
			t.Errorf("%s is there without some of its guards: %v of %v", one.Name, sel.Scenarios[i].Guards, one.Guards)
		}
	}
	for _, e := range s.Scenarios {
		if ok, _ := path.Match(e.Scenario, "any/experiment"); ok {
			t.Errorf("%q stands for any experiment: a new one would not be noticed", e.Scenario)
		}
	}
}

// Each published lock meets the same faults, if its service can have them.
func TestPublishedLocksMeetFaults(t *testing.T) {
	s, sel := selected(t, "published")
	runs := map[string][]string{}
	for _, one := range sel.Scenarios {
		lock, name := path.Split(one.Name)
		runs[path.Clean(lock)] = append(runs[path.Clean(lock)], name)
	}
	for _, lock := range s.Locks {
		for _, name := range []string{"baseline", "pause-after-acquire", "partition-holder", "kill-holder", "hung-node", "late-answer"} {
			if !slices.Contains(runs[lock], name) {
				t.Errorf("%s has no scenario %s, only %v", lock, name, runs[lock])
			}
		}
	}
}

// A hung server can break a connection while a host waits. The known bug of go-zookeeper then shows.
func TestKnownBugByChance(t *testing.T) {
	_, sel := selected(t, "published")
	i := slices.IndexFunc(sel.Scenarios, func(s *scenario.Scenario) bool { return s.Name == "go-zookeeper/hung-node" })
	v := &checker.Verdict{Outcome: checker.Safe, Findings: []checker.Finding{{ID: checker.Wedge, Blame: checker.BlameLibrary}, {ID: checker.Unavailable}}}
	if e := sel.Scenarios[i].Expect["none"]; len(e.Compare(v)) > 0 || !slices.Equal(e.KnownFaults(v), []string{checker.Wedge}) {
		t.Errorf("differences %v, known %v", e.Compare(v), e.KnownFaults(v))
	}
}
