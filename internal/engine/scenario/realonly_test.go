package scenario

import (
	"fmt"
	"strings"
	"testing"

	"lockchaos/faults"
)

func withFault(system, keys string) (*Scenario, error) {
	return Parse(fmt.Appendf(nil, `name: a
lock: {system: %s, ttl: 1s}
faults: [{%s, from: at 1s, for: 1s}]
hosts: 2
workload: {kind: counter, rounds: 1}
guards: [none]
needs: {after: {grants: 1}}
expect: {none: {outcome: safe}}
`, system, keys), "a.yaml")
}

func TestBadToxicsAndClusterFaults(t *testing.T) {
	for _, c := range [][3]string{
		{"single", "fault: toxic, type: slice", "did you mean slicer"},
		{"single", "fault: toxic, type: timeout, stream: both", `stream: "both"`},
		{"single", "fault: toxic, type: timeout, toxicity: 0", "toxicity: 0, expected"},
		{"single", "fault: toxic, type: bandwidth", "needs the attribute rate"},
		{"single", "fault: toxic, type: bandwidth, attributes: {rate: 0}", "attributes.rate: 0"},
		{"single", "fault: toxic, type: latency, attributes: {latency: 10ms}", "10ms"},
		{"single", "fault: toxic, type: timeout, attributes: {timout: 1}", `no attribute "timout"`},
		{"single", "fault: toxic, type: slicer, attributes: {average_size: 2, size_variation: 9}", "less than average_size"},
		{"single", "fault: partition, type: slicer", "does not accept the key type"},
		{"sentinel", "fault: move-slot", "needs a Redis Cluster"},
		{"cluster", "fault: read-only, nodes: [n1]", "does not allow read-only"},
		{"cluster", "fault: cut-replication, nodes: [n5]", "n5 does not follow"},
	} {
		if _, err := withFault(c[0], c[1]); err == nil || !strings.Contains(err.Error(), "a.yaml:3") || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s: got %v, want %q in line 3", c[1], err, c[2])
		}
	}
}

func TestRolesInACluster(t *testing.T) {
	s, err := withFault("cluster", "fault: move-slot")
	if err != nil {
		t.Fatal(err)
	}
	for role, want := range map[string]string{RoleMinority: "n3 n6", RoleMajority: "n1 n2 n4 n5", RoleReplicas: "n4", RoleAll: "n1 n2 n3 n4 n5 n6"} {
		if got := strings.Join(s.NodesIn(role, faults.Kind{}), " "); got != want {
			t.Errorf("%s: got %s, want %s", role, got, want)
		}
	}
}
