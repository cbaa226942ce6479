package page

import (
	"context"
	"io"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// Both hosts read and write long after the fault, so the moments of the lost update alone would not show it.
func TestPictureIncludesTheCause(t *testing.T) {
	const rest = `
name: late
hosts: 2
workload: {kind: counter, rounds: 1, work: 500ms}
guards: [none]
expect: {none: {outcome: violated}}
`
	for moment, text := range map[string]string{
		"The clock of n1 jumps 20 s forward": `
lock: {system: single, ttl: 20s}
order: [w2 acquires after w1 acquired, w1 reads at 6s, w2 reads at 6s]
faults: [{fault: clock-jump, nodes: [n1], by: 20s, from: at 1s}]`,
		"n1 dies": `
lock: {system: sentinel, ttl: 20s}
nodes: {prefer: n2}
order: [w1 acquires at 500ms, w2 acquires after w1 acquired, w1 reads at 6s, w2 reads at 6s]
faults:
- {fault: cut-replication, nodes: [n2], from: at 100ms, for: 8s}
- {fault: crash-node, nodes: [n1], from: at 1s, for: 8s}`,
	} {
		s, err := scenario.Parse([]byte(text+rest), "late.yaml")
		if err != nil {
			t.Fatal(err)
		}
		r := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: "none", Seed: 1, Keep: &history.History{}}
		vtime.Bubble(t, func() { err = r.Do(context.Background(), runner.Simulated, io.Discard) })
		if err != nil {
			t.Fatal(err)
		}
		run := saved(t, r.Keep, manifest("none"))
		if v := run.Verdict; v.Findings[v.MainFinding()].ID != checker.LostUpdate {
			t.Fatalf("%s: %+v", moment, v.Findings)
		}
		if !strings.Contains(render(t, run), moment) {
			t.Errorf("the page lacks the moment %q: %+v", moment, run.Timeline().Steps.Words())
		}
	}
}
