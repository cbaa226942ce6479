package scenario

import (
	"fmt"
	"strings"
	"testing"
)

func TestFaultsOfOtherServices(t *testing.T) {
	const text = "lock: {ttl: 3s, %s}\nhosts: 2\nworkload: {rounds: 1}\nguards: [none]\nexpect: {none: {outcome: any}}\nfaults: [{from: at 1s, %s}]\n"
	const standby = "system: postgres, standby: true"
	for _, c := range []struct{ lock, fault, refusal string }{
		{standby, "fault: partition, hosts: [n2], nodes: [n1], for: 1s", ""},
		{standby, "fault: partition, hosts: [n1, n2], nodes: [n1, n2], for: 1s", ""},
		{standby, "fault: partition, hosts: [n1], nodes: [n2], for: 1s", "n1 opens no connection to its standby"},
		{standby, "fault: failover, how: kill, for: 1s", "failover does not work on postgres"},
		{standby, "fault: failover, how: command, for: 1s", "failover does not work on postgres"},
		{"system: nats", "fault: failover, how: command, for: 1s", "failover needs replicas and Sentinels"},
		{"system: etcd", "fault: failover, how: command, for: 1s", ""},
		{"system: external, nodes: etcd, command: [host]", "fault: failover, how: command, for: 1s", ""},
		{"system: etcd", "fault: failover, how: kill, for: 1s", "faults[0].how: etcd accepts only how: command"},
		{"system: etcd", "fault: failover, how: drain, for: 1s", "faults[0].how: etcd accepts only how: command"},
		{"system: etcd", "fault: failover, how: isolate, for: 1s", "faults[0].how: etcd accepts only how: command"},
		{"system: etcd", "fault: failover, how: command, for: 1s, settle: true", "it needs Sentinels"},
		{"system: etcd", "fault: cut-replication, nodes: [n2], for: 1s", "cut-replication needs replicas and Sentinels"},
		{standby, "fault: restart-node, nodes: [n1], empty: true", "only for the lock servers of Redis and etcd"},
		{"system: etcd", "fault: restart-node, nodes: [n1], empty: true", ""},
		{"system: sentinel", "fault: restart-node, nodes: [n1], empty: true, settle: true", ""},
		{"system: single", "fault: restart-node, nodes: [resource], empty: true", "only for the lock servers"},
		{"system: single", "fault: restart-node, nodes: [n1], settle: true", "it needs Sentinels"},
		{"system: single", "fault: restart-node, nodes: [n1], after: 1s", `it needs a from such as "after holder read"`},
		{"system: single", "fault: restart-node, nodes: [n1], work: -1s", "expected above 0"},
		{"system: single", "fault: crash-node, nodes: [n1], until: after holder read", ""},
		{"system: single", "fault: crash-node, nodes: [n1], until: at 2s then after holder read", "a time or a step"},
		{"system: etcd", "fault: partition, hosts: [n1], nodes: [n2], for: 1s", ""},
		{"system: etcd", "fault: clock-rate, nodes: [n1], rate: 2, for: 1s", "clock-rate works only on Redis"},
		{"system: nats", "fault: power-loss, nodes: [n1], for: 100ms", "power-loss works only on Redis"},
		{"system: etcd, standby: true", "fault: crash-node, nodes: [n1], for: 1s", "has no option standby"},
	} {
		_, err := Parse(fmt.Appendf(nil, text, c.lock, c.fault), "s.yaml")
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s, %s: %v, expected %q", c.lock, c.fault, err, c.refusal)
		}
	}
}
