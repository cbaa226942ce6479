package cli

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// w1 holds the lock until w2 has read, so each result depends on no timing.
func TestStandbyLosesTheLock(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	const scenario = `lock: {ttl: %[1]s, request_timeout: %[1]s, system: postgres, standby: true}
nodes: {down_after: %[1]s}
hosts: 2
workload: {kind: counter, rounds: 1}
guards: [none]
control: none
deadline: 10m
order: [w2 acquires after w1 read or after 9m, w1 writes after w2 read or after 9m]
faults: [{from: before w2 acquires, until: after w1 released, most: 9m, %[2]s}]
needs: {after: {grants: 0}}
needs_each: {after: {grants: 0}}
expect: {none: {outcome: violated, findings: [%[3]s], may: [stale-holder, stale-write, lost-update]}}
`
	for name, c := range map[string]struct{ fault, finding string }{
		"crash": {"fault: crash-node, nodes: [n1]", "double-grant/state-loss"},
		"split": {"fault: partition, hosts: [n2, w2], nodes: [n1]", "double-grant/split"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "failover.yaml")
			write(t, file, fmt.Sprintf(scenario, stalltest.Lease(time.Second).Round(time.Second), c.fault, c.finding))
			call := command(t, "run", file, "--results", t.TempDir())
			admitPostgres(t, call.tmp)
			call.expect(t, results.ExitExpected, "PostgreSQL")
		})
	}
}
