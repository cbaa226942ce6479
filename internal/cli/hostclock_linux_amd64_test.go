package cli

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// w1 checks its lease only after w2 has written. A right clock then stops it.
const lateCheck = `lock: {%s, ttl: %s}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, discipline: checks-lease}
guards: [none]
control: none
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 wrote
faults:
  - {hosts: [w1], from: after w1 read, %s}
expect:
  none: %s
`

func TestClockOfAHost(t *testing.T) {
	const broken, safe = "{outcome: violated, findings: [lost-update], may: [false-lease, stale-holder, stale-write]}", "{outcome: safe, may: [stale-holder]}"
	const hosts = "system: external, nodes: 1, command: "
	examples := repo.Path("examples/hosts")
	for host, world := range map[string][2]string{
		"simulated": {"sim", "system: single"},
		"Go":        {"local", "system: single"},
		"Python":    {"local", hosts + "[python3, " + examples + "/my_lock.py]"},
		"Node":      {"local", hosts + "[env, NODE_PATH=/usr/share/nodejs, node, " + examples + "/my_lock.js]"},
	} {
		for name, c := range map[string]struct{ fault, expect, says string }{
			"paused":    {"fault: pause-host, until: after w2 wrote, most: 1m", safe, "as expected"},
			"suspended": {"fault: pause-host, until: after w2 wrote, most: 1m, suspend: true", broken, "clock of a worker"},
			"slow":      {"fault: clock-rate, until: after w1 released, most: 1m, rate: 0.01", broken, "clock of a worker"},
			"set back":  {"fault: clock-jump, by: -1h", safe, "as expected"},
		} {
			t.Run(host+"/"+name, func(t *testing.T) {
				if world[0] != "sim" {
					testtier.In(t, testtier.Languages)
				}
				t.Parallel()
				file := filepath.Join(t.TempDir(), "clock.yaml")
				lease := min(stalltest.Lease(time.Second), 7*time.Second) // an order waits for at most 10 s
				write(t, file, fmt.Sprintf(lateCheck, world[1], lease, c.fault, c.expect))
				command(t, "run", file, "--on", world[0], "--results", t.TempDir()).expect(t, 0, c.says)
			})
		}
	}
}

// The rival finds the permits expired by its own clock.
func TestRivalWhoseClockIsAhead(t *testing.T) {
	testtier.In(t, testtier.Long)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	const scenario = `lock: {system: external, nodes: 1, ttl: 1m, command: [python3, ../../examples/hosts/testdata/locks/skew.py%s]}
hosts: 3
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms}
guards: [none]
control: none
order:
  - w2 acquires after w1 acquired
  - w3 acquires after w2 acquired
  - w1 checks after w3 acquired or after 2s
  - w2 checks after w3 acquired or after 2s
faults:
  - {fault: clock-jump, hosts: [w3], by: 90s, from: before w3 acquires}
expect:
  none: %s
`
	for form, expect := range map[string]string{"": "{outcome: violated, findings: [double-grant]}", ", fixed": "{outcome: safe}"} {
		t.Run(form, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "clock.yaml")
			write(t, file, fmt.Sprintf(scenario, form, expect))
			command(t, "run", file, "--results", t.TempDir()).expect(t, 0)
		})
	}
}
