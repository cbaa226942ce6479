package runner

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// forgetful kills the server of the counter between two rounds.
const forgetful = `lock: {system: single, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 4, work: 1ms, rest: 5ms}
guards: [none, version]
faults:
  - {fault: restart-node, nodes: [resource], from: after w1 released 2}
needs: {before: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe}
  version: {outcome: safe}
`

// The resource keeps its counter after a crash. Otherwise the lock would be blamed for the loss.
func TestResourceRemembers(t *testing.T) {
	t.Parallel()
	s, err := scenario.Parse([]byte(forgetful), "forgetful.yaml")
	if err != nil {
		t.Fatal(err)
	}
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	for _, guard := range s.Guards {
		h, _ := simulate(t, s, guard, 1)
		remembers(t, guard, verdict(t, s, guard, h), h)
		remembers(t, guard, onServers(t, m, measure(t.Context()), s, guard), nil)
	}
}

func remembers(t *testing.T, guard string, v *checker.Verdict, h *history.History) {
	t.Helper()
	world := scenario.Local
	if h != nil {
		world = h.Header.World
	}
	if v.Outcome != checker.Safe || v.Counts.Final != v.Counts.Expected || v.Counts.Final < 4 {
		t.Errorf("on %s, guard %s: %s, the resource is at %d, but its writes add up to %d: %v",
			world, guard, v.Outcome, v.Counts.Final, v.Counts.Expected, v.Reasons)
	}
}
