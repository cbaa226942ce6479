package app

import (
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
)

func startSentinel(t *testing.T) (sentinel, master *redistest.Server) {
	sentinel, master = redistest.StartSentinel(t), redistest.Start(t)
	talk(t, sentinel.Addr, "SENTINEL MONITOR main "+strings.Replace(master.Addr, ":", " ", 1)+" 1")
	return sentinel, master
}

func startCluster(t *testing.T) (nodes []*redistest.Server) {
	bus := ""
	for _, slots := range []string{"0 8191", "8192 16383"} {
		bus = reservedPort(t)
		n := redistest.Start(t, "--cluster-enabled", "yes", "--cluster-port", bus)
		talk(t, n.Addr, "CLUSTER ADDSLOTSRANGE "+slots)
		nodes = append(nodes, n)
	}
	talk(t, nodes[0].Addr, "CLUSTER MEET "+strings.Replace(nodes[1].Addr, ":", " ", 1)+" "+bus)
	for _, n := range nodes {
		stalltest.Until(t, "the cluster has formed", func() bool {
			return strings.Contains(n.ClusterInfo(t.Context()).Val(), "cluster_state:ok")
		})
	}
	return nodes
}

// No reply tells a client how to get around the proxy.
func TestAddressesAreRewritten(t *testing.T) {
	t.Parallel()
	sentinel, master := startSentinel(t)
	nodes := startCluster(t)
	for _, c := range []struct {
		asked, named *redistest.Server
		commands     string
	}{
		{sentinel, master, "SENTINEL get-master-addr-by-name main;SENTINEL masters;sentinel master main"},
		{nodes[0], nodes[1], "CLUSTER SLOTS;CLUSTER SHARDS;CLUSTER NODES;GET a;SET a me NX;" + releaseLine + "a me"},
	} {
		w := openWatcher(t, c.asked.Addr, Names{}, time.Hour)
		for command := range strings.SplitSeq(c.commands, ";") {
			for _, hello := range []string{"HELLO 2", "HELLO 3"} {
				reply := talk(t, w.redis[0].addr, hello, command)
				has := func(addr string) bool { return contains(reply, strings.TrimPrefix(addr, "127.0.0.1:")) }
				if has(c.named.Addr) || has(c.asked.Addr) || !has(w.neighbours[0].addr) {
					t.Errorf("%s, %s: %q", hello, command, reply)
				}
			}
		}
	}
}
