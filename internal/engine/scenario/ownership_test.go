package scenario

import (
	"errors"
	"strings"
	"testing"

	"lockchaos/faults"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/text/yamlfile"
)

// These faults of the catalogue work on servers that the run has not started: faults of links,
// faults of hosts, and clock jumps.
func TestCheckBorrowed(t *testing.T) {
	all, err := NewCatalogue(scenarios.Files).Find("*/*")
	if err != nil {
		t.Fatal(err)
	}
	counts := map[bool]int{}
	for _, s := range all {
		err := s.CheckOwnership(func(string) string { return "a plain server" })
		if s.Hammer != nil {
			continue
		}
		bad := 0
		for _, f := range s.Faults {
			switch f.Kind {
			case "partition", "hold", "delay", "reset", "toxic", "pause-host", "kill-host", "clock-jump", "db-lost-reply":
			default:
				bad++
			}
		}
		counts[bad > 0]++
		if (err != nil) != (bad > 0) {
			t.Errorf("%s, with %d faults of servers: %v", s.Name, bad, err)
		}
		var at *yamlfile.Error
		if err != nil && (!errors.As(err, &at) || at.Line == 0 || !strings.Contains(err.Error(), "a plain server")) {
			t.Errorf("%s: the error has no place: %v", s.Name, err)
		}
	}
	if counts[true] == 0 || counts[false] == 0 {
		t.Errorf("%d scenarios work on a plain server and %d do not, expected some of each", counts[false], counts[true])
	}
}

// CheckOwnership refuses a server fault only on a node that the run has not started. It also checks
// the faults that a hammer may draw.
func TestCheckBorrowedNodes(t *testing.T) {
	const head = `
name: borrowed
lock: {system: redlock, ttl: 1s}
hosts: 2
workload: {kind: counter, rounds: 4}
guards: [none]
control: none
expect: {none: {outcome: any}}
`
	for name, c := range map[string]struct{ tail, says string }{
		"another node":     {"faults: [{fault: crash-node, nodes: [n1, n3], from: at 0s, for: 1s}]", ""},
		"one of the nodes": {"faults:\n  - {fault: reset, from: at 0s}\n  - {fault: crash-node, nodes: [n1, n2], from: at 0s, for: 1s}", "borrowed.yaml:11: faults[1].fault: crash-node changes the server's process and needs an agent, but n2 is a plain server"},
		"the resource":     {"faults: [{fault: pause-node, nodes: [resource], from: at 0s, for: 1s}]", ""},
		"drawn":            {"hammer:\n  for: 1s\n  weights:\n    hold: 1\n    evict: 1", "borrowed.yaml:13: hammer.weights.evict: evict changes the server's keys and memory settings and needs an agent, but n2 is"},
		"never drawn":      {"hammer: {for: 1s, weights: {hold: 1, clock-jump: 2, partition: 1}}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := Parse([]byte(head+c.tail), "borrowed.yaml")
			if err != nil {
				t.Fatal(err)
			}
			err = s.CheckOwnership(func(node string) string {
				if node == "n2" {
					return "a plain server"
				}
				return ""
			})
			if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %v, expected %q", err, c.says)
			}
		})
	}
}

// Each kind of server fault names the part of the server that it changes. The exception is
// clock-jump: on a server that the run does not control, it shifts the TTLs of the keys instead.
func TestKindsAct(t *testing.T) {
	for _, k := range faults.Kinds() {
		server := k.Nodes && !k.Hosts || k.Failovers || k.Database && k.Real
		if want := server && k.Name != "clock-jump"; want != (k.Changes != "") {
			t.Errorf("%s changes %q", k.Name, k.Changes)
		}
	}
}
