package runner

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

const withRoles = `
name: roles
lock: {system: %s, ttl: 5s, context_timeout: true}
hosts: 2
workload: {rounds: 2, work: 5ms, rest: 5ms}
guards: [none]
expect: {none: {outcome: any}}
order: [%s]
faults: [%s]
`

func TestRolesFindTheirNodes(t *testing.T) {
	const cutN1 = "{fault: partition, nodes: [n1], from: before w1 acquires, until: after w1 acquired},"
	const failover = "{fault: failover, how: command, from: before w1 acquires, for: 10ms},"
	for _, c := range []struct{ lock, before, role, want string }{
		{"single", "", "holder", "n1"},
		{"single", "", "majority", "n1"},
		{"single", "", "minority", "has no minority"},
		{"redlock", "", "replicas", "has no replicas"},
		{"redlock", "", "minority", "n4 n5"},
		{"redlock", "", "holder, majority", "n1 n2 n3"},
		{"redlock", cutN1, "holder", "n2"},
		{"sentinel", "", "minority", "n3 s3"},
		{"sentinel", "", "all", "n1 n2 n3 s1 s2 s3"},
		{"sentinel", failover, "holder", "n3"},
	} {
		faults := fmt.Sprintf("%s {fault: pause-node, nodes: [%s], from: after w1 read, for: 50ms}", c.before, c.role)
		s, err := scenario.Parse(fmt.Appendf(nil, withRoles, c.lock, "w2 acquires after w1 read", faults), "roles.yaml")
		if err != nil {
			if !strings.Contains(err.Error(), c.want) || !strings.HasPrefix(err.Error(), "roles.yaml:9") {
				t.Errorf("%+v: %v", c, err)
			}
			continue
		}
		h, _ := simulate(t, s, "none", 1)
		got := ""
		for _, e := range h.Events {
			if f := e.Fault; f != nil && f.Name == "pause-node" && f.Step == history.FaultProved {
				got = strings.Join(f.Targets, " ")
			}
		}
		if got != c.want {
			t.Errorf("%+v: the fault hit %q", c, got)
		}
	}
}

// w2 cannot write while w1 has the lock, so w1 continues at the time limit of its order.
func TestOrderWithTimeLimit(t *testing.T) {
	s, err := scenario.Parse(fmt.Appendf(nil, withRoles, "single", "w2 acquires after w1 read, w1 writes after w2 wrote or after 1s", ""), "order.yaml")
	if err != nil {
		t.Fatal(err)
	}
	h, _ := simulate(t, s.Stretched(2), "none", 1)
	verdict(t, s, "none", h)
	for _, e := range h.Events {
		if e.Do == history.Write {
			if e.Host != "w1" || e.T.Round(time.Second) != 2*time.Second {
				t.Errorf("the first write is from %s at %s", e.Host, e.T)
			}
			return
		}
	}
	t.Error("nobody wrote")
}

// w2 waits at the paused master, and gets the lock from the next one too late. That is no fault of its library.
func TestHungMasterExcusesTheNext(t *testing.T) {
	text := strings.NewReplacer("5s", "1s", ", context_timeout: true", "", "hosts: 2", "hosts: 3").Replace(withRoles)
	s, err := scenario.Parse(fmt.Appendf(nil, text, "sentinel", "", "{fault: pause-node, nodes: [holder], from: after w1 read 2, for: 2s}"), "roles.yaml")
	if err != nil {
		t.Fatal(err)
	}
	h, _ := simulate(t, s, "none", 1)
	if v, err := checker.Judge(h); err != nil || len(v.Findings) == 0 || len(v.LibraryFaults()) > 0 {
		t.Errorf("%+v, %v", v, err)
	}
}
