package main

import (
	"fmt"
	"path/filepath"
	"testing"

	"lockchaos/results"
)

// Correct locks use their abilities on a real server, and are judged by the right rules.
func TestAbilities(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		lock, uses string
		hosts      int
		exit       int
		says       string
	}{
		{"wakeup", ", wait: 9s", 2, results.ExitExpected, "your own lock on one node."},
		{"wakeup", "", 2, results.ExitExpected, "not tested: wait"},
		{"reentry", ", reenter: true", 2, results.ExitExpected, "your own lock on one node."},
		{"readers", ", readers: [w1, w2]", 3, results.ExitExpected, "readers share the lock"},
		{"semaphore", "", 3, results.ExitExpected, "has 2 permits"},
		{"semaphore", "", 2, results.ExitInconclusive, "2 hosts cannot exceed 2 permits"},
		{"fair", "", 2, results.ExitExpected, "in several keys"},
		{"fair", ", wait: 1s", 2, results.ExitUsage, "workload.wait needs a lock that announces the ability wait"},
	} {
		t.Run(x.lock, func(t *testing.T) {
			t.Parallel()
			root := t.TempDir()
			file := filepath.Join(root, "able.yaml")
			write(t, file, fmt.Sprintf(`lock: {system: external, command: [python3, ../../examples/hosts/testdata/locks/%s.py, fixed], nodes: 1, ttl: 10s}
hosts: %d
workload: {rounds: 2, work: 20ms%s}
guards: [none]
expect: {none: {outcome: safe}}
`, x.lock, x.hosts, x.uses))
			command(t, "run", file, "--results", root).expect(t, x.exit, x.says)
		})
	}
}
