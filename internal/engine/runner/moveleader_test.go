package runner

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	_ "lockchaos/internal/client/locks/etcd"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// The second failover must find the new leader, and must leave out the paused n1.
const leaderMoves = `
name: leader-moves
lock: {system: etcd, ttl: 10s}
nodes: {down_after: 2s}
hosts: 2
workload: {rounds: 1, work: 5ms}
guards: [none]
expect: {none: {outcome: safe}}
order: [w2 acquires after w1 read, w1 writes after w2 acquired or after 1s]
faults:
  - {fault: failover, how: command, from: before w2 acquires, for: 100ms}
  - {fault: pause-node, nodes: [n1], from: before w2 writes, for: 3s}
  - {fault: failover, how: command, from: after w2 wrote, for: 100ms}
`

func TestEtcdMovesItsLeader(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	s, err := scenario.Parse([]byte(leaderMoves), "leader-moves.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if s.RunsOn(scenario.Remote) || s.RunsOn(scenario.Simulation) {
		t.Error("only this machine can move the leader of etcd")
	}
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	s.Control = scenario.NoControl
	a := assess(t, WorldOf(m.Up), scenario.Local, s)
	if a.Verdict.Outcome != checker.Safe || a.ExitCode() != results.ExitExpected {
		t.Errorf("%s: %v, %q", a.Verdict.Outcome, a.Differences, a.Verdict.Reasons)
	}
	h, err := history.Open(results.HistoryPath(a.Dir))
	if err != nil {
		t.Fatal(err)
	}
	proof := regexp.MustCompile(`^(n\d) led in term (\d+), .*name (n\d) as the leader in term (\d+)$`)
	var moves []string
	for _, e := range h.Events {
		f := e.Fault
		if f == nil || f.Name != "failover" {
			continue
		}
		t.Logf("%s %s at %v: %s", f.ID, f.Step, e.T, f.Proof)
		if (&facts.Fault{Effects: f.Effects}).Does(facts.StateLoss...) {
			t.Errorf("the effects %q would excuse a lost lock", f.Effects)
		}
		if m := proof.FindStringSubmatch(f.Proof); m != nil && f.Step == history.FaultProved {
			before, _ := strconv.Atoi(m[2])
			after, _ := strconv.Atoi(m[4])
			if after <= before {
				t.Errorf("the term has not risen: %s", f.Proof)
			}
			moves = append(moves, m[1]+">"+m[3])
		}
	}
	if got := strings.Join(moves, " "); got != "n1>n2 n2>n3" && got != "n1>n3 n3>n2" {
		t.Errorf("the proofs show the moves %q, want one to each follower of n1", got)
	}
}
