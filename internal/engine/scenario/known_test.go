package scenario_test

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
)

func selected(t *testing.T, keys string) []*scenario.Scenario {
	t.Helper()
	suite, err := scenario.ParseSuite([]byte("suite: s\n"+keys), "s.yaml")
	if err != nil {
		t.Fatal(err)
	}
	sel, err := suite.Select(scenario.NewCatalogue(scenarios.Files))
	if err != nil {
		t.Fatal(err)
	}
	return sel.Scenarios
}

// A known fault is as expected and has a name. What breaks every lock is not listed.
func TestKnownFaults(t *testing.T) {
	const anything = "locks: [redislock]\nknown: {redislock: {outcome: any}}\n"
	stale := []checker.Finding{{ID: checker.StaleHolder, Blame: checker.BlameHolder}, {ID: checker.LostUpdate, Follows: 1}}
	for keys, want := range map[string][]string{
		anything + "scenarios: [single/late-answer]":         {checker.StaleHolder},
		anything + "scenarios: [single/pause-after-acquire]": nil,
		"locks: [postgres]\nscenarios: [single/reset-links]": {checker.StaleHolder},
	} {
		e, v := selected(t, keys)[0].Expect["none"], &checker.Verdict{Outcome: checker.Violated, Findings: stale}
		if got, diffs := e.KnownFaults(v), e.Compare(v); !slices.Equal(got, want) || len(diffs) > 0 {
			t.Errorf("%s: known %v, differences %v", keys, got, diffs)
		}
	}
}

func TestNothingWaitsForTheEndOfAnAdvisoryLock(t *testing.T) {
	for _, s := range selected(t, "locks: [postgres]\nscenarios: [single/pause-after-acquire, single/partition-holder, single/told-in-time]") {
		if s.Faults[0].For == 0 || len(s.Order) > 1 || s.Needs.During.Grants > 0 || s.Demand.During.Grants == 0 {
			t.Errorf("%s", s.Source)
		}
	}
}

func TestExcept(t *testing.T) {
	const keys = "locks: [redislock, etcd]\nscenarios: [{scenario: single/overrun, except: [etcd]}]"
	if got := selected(t, keys); len(got) != 1 || got[0].Name != "redislock/overrun" {
		t.Errorf("%d scenarios", len(got))
	}
	_, err := scenario.ParseSuite([]byte("suite: s\n"+strings.Replace(keys, "[etcd]", "[etdc]", 1)), "s.yaml")
	if err == nil || !strings.Contains(err.Error(), "s.yaml:3") {
		t.Errorf("a wrong name: %v", err)
	}
}

func TestNameOfCommand(t *testing.T) {
	for command, want := range map[string]string{
		"python3 locks/semaphore.py fixed": "semaphore", "python3 my_lock.py": "my-lock", "./host --tries 3": "host-tries",
		"java -cp lib/a.jar MyLock": "mylock", "java -jar host.jar --fair": "host-fair", "redis-py": "redis-py",
	} {
		if got := selected(t, "locks: ["+command+"]\nscenarios: [single/baseline]")[0].Name; got != want+"/baseline" {
			t.Errorf("%s: %s", command, got)
		}
	}
}
