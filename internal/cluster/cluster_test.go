package cluster

import (
	"strings"
	"testing"
)

func TestSentinelsOf(t *testing.T) {
	s := Spec{
		Nodes: []NodeSpec{{Name: "n1"}, {Name: "s1", Role: RoleSentinel}, {Name: "s2", Role: RoleSentinel}, {Name: "s3", Role: RoleSentinel}},
		Hosts: []HostSpec{{Name: "free"}, {Name: "ours", Sentinel: "s2"}, {Name: "adapter", Sentinel: "s2", Command: []string{"./lock"}}},
	}
	for host, want := range map[string]string{"free": "s1 s2 s3", "ours": "s2", "adapter": "s2 s3 s1"} {
		if got := strings.Join(s.SentinelsOf(host), " "); got != want {
			t.Errorf("%s gets %s, want %s", host, got, want)
		}
	}
}
