package runner

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// TCP repeats the acquire after 6.2 s. That is after the cut, and longer than a run waits for a stuck lock.
func TestACallThatOutlastsItsFaultDoesNotEndTheRun(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	testtier.Needs(t, testtier.Redis, testtier.Linux)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	s, err := scenario.Parse([]byte(`
lock: {system: single, ttl: 400ms, read_timeout: 2m}
hosts: 1
workload: {rounds: 3}
guards: [none]
control: none
deadline: 2m
faults: [{fault: partition, silent: true, from: before w1 acquires 2, for: 4s}]
expect: {none: {outcome: safe}}
`), "late.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if v := assess(t, WorldOf(m.Up), scenario.Local, s).Verdict; v.Outcome != checker.Safe {
		t.Errorf("%s: %q", v.Outcome, v.Reasons)
	}
}
