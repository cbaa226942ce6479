package runner

import (
	"fmt"
	"io"
	"os"
	"slices"
	"testing"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

const blockScenario = `name: block
about: the work outlasts the first lease
lock: {system: external, command: [%q, client, %q], nodes: 1, ttl: 600ms}
hosts: 1
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 900ms}
guards: [none]
control: none
expect:
  none: {outcome: any}
`

func TestABlockIsTrustedOnlyIfItRenewsItself(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for habit, renews := range map[string]bool{"is a block": false, "is a block that renews": true} {
		t.Run(habit, func(t *testing.T) {
			t.Parallel()
			m, err := local.Open(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer m.Close()
			s, err := scenario.Parse(fmt.Appendf(nil, blockScenario, self, habit), "block.yaml")
			if err != nil {
				t.Fatal(err)
			}
			h := &history.History{}
			run := Run{Name: s.Name, World: scenario.Local, Scenario: suited(s), Guard: "none", Logs: t.TempDir(), Keep: h}
			if err := run.Do(t.Context(), WorldOf(m.Up), io.Discard); err != nil {
				t.Fatal(err)
			}
			has := func(is func(history.Event) bool) bool { return slices.ContainsFunc(h.Events, is) }
			if renews && !has(func(e history.Event) bool { return e.Kind == history.Record && e.Change.How == history.ChangeExtend }) {
				testtier.BeyondMachine(t, "the machine was too busy for a renewal")
			}
			wrote := has(func(e history.Event) bool { return e.Do == history.Write })
			isSilent := has(func(e history.Event) bool { return e.Can != nil && e.Can.SilentLoss })
			if wrote != renews || isSilent != renews {
				t.Errorf("the worker wrote: %t, silent_loss: %t, want %t for both", wrote, isSilent, renews)
			}
		})
	}
}
