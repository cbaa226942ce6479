package local

import (
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/sys/peer"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// exchange is a request without a password, and a part of the reply of a server that accepts it.
type exchange struct{ request, reply string }

var etcdVersion = exchange{"GET /version HTTP/1.0\r\n\r\n", "etcdserver"}

// exchanges has the protocols of each service. The first one is that of its clients.
var exchanges = map[string][]exchange{
	"Redis": {
		{"PING\r\n", "+PONG"},
		{packed([]byte("RCmb"), int32(2256), int16(1), make([]byte, 2246)), "RCmb"}, // a PING on the bus
	},
	"etcd": {etcdVersion},
	"NATS": {{"CONNECT {}\r\nPING\r\n", "PONG"}},
	"ZooKeeper": {
		{"srvr", "Mode: "},
		{packed(int64(99), int32(40), make([]byte, 40)), "server.1="},                                               // a vote of member 99
		{packed(int32(16), int64(0), int32(20), int64(99), int32(0x10000), int64(0), int32(-1)), packed(int32(17))}, // it joins the leader
	},
	"Kubernetes": {{"GET /version HTTP/1.0\r\n\r\n", "gitVersion"}, etcdVersion},
}

func packed(fields ...any) string {
	var b bytes.Buffer
	for _, f := range fields {
		binary.Write(&b, binary.BigEndian, f)
	}
	return b.String()
}

func shardNodes() (nodes []cluster.NodeSpec) {
	for i := range 6 {
		nodes = append(nodes, cluster.NodeSpec{Name: fmt.Sprint("n", i+1), Role: []string{cluster.RoleShard, cluster.RoleReplica}[i/3]})
	}
	return nodes
}

// Each service keeps other users out, on each port of its servers and of their links.
func TestEachServiceRefusesStrangers(t *testing.T) {
	t.Parallel()
	testtier.In(t, testtier.CI, testtier.Lease)
	for _, s := range services(nil) {
		if s.Kind == cluster.KindPostgres { // see TestStrangersAreRefused
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			nodes := threeNodes(s.Kind)
			switch s.Kind {
			case cluster.KindRedis:
				nodes = shardNodes()
			case "kube-apiserver":
				testtier.In(t, testtier.Lease)
				nodes = nodes[:1]
			}
			c, err := openPublic(t).Up(deadline(t), cluster.Spec{Nodes: nodes, Hosts: []cluster.HostSpec{{Name: "w1"}}})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if exchanges[s.Name] == nil {
				t.Fatal("add the requests of this service")
			}
			fronts := []string{c.links[pair{"w1", "n1"}].Addr()}
			for _, m := range c.group.Members {
				fronts = append(fronts, m.Port.Addr())
			}
			if s.Kind != cluster.KindRedis && s.Kind != "kube-apiserver" { // their clients send the password
				for _, addr := range fronts {
					if err := process.Poll(deadline(t), func() (bool, error) { return exchanges[s.Name][0].isServed(net.Dial("tcp", addr)), nil }); err != nil {
						t.Fatalf("our own user is refused at %s: %v", addr, err)
					}
				}
			}
			if os.Geteuid() == 0 {
				checkRefused(t, fronts, exchanges[s.Name], redistest.DialAsStranger)
			}
			// A server cannot tell users apart, so it must refuse even our own user.
			checkRefused(t, serverPorts(t, c), exchanges[s.Name], func(addr string) (net.Conn, error) { return net.Dial("tcp", addr) })
			for _, m := range c.group.Members {
				for _, file := range []string{m.Log, fmt.Sprintf("/proc/%d/cmdline", m.Proc.Pid)} {
					if b, err := os.ReadFile(file); err != nil || bytes.Contains(b, []byte(c.Password())) {
						t.Errorf("%s shows the password: %v", file, err)
					}
				}
			}
		})
	}
}

// checkRefused sends each request to each address, as plain text and by TLS without a certificate.
func checkRefused(t *testing.T, addrs []string, all []exchange, dial func(addr string) (net.Conn, error)) {
	var tries sync.WaitGroup
	defer tries.Wait()
	for _, addr := range addrs {
		tries.Go(func() {
			for _, e := range all {
				if e.isServed(dial(addr)) {
					t.Errorf("%s answers a stranger with %q", addr, e.reply)
				}
				if c, err := dial(addr); err == nil && e.isServed(tls.Client(c, &tls.Config{InsecureSkipVerify: true}), nil) {
					t.Errorf("%s answers a stranger by TLS with %q", addr, e.reply)
				}
			}
		})
	}
}

func (e exchange) isServed(c net.Conn, err error) bool {
	if err != nil {
		return false
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(time.Second)) // a server may wait for the rest of a request in another protocol
	io.WriteString(c, e.request)
	var got []byte
	for b := make([]byte, 4096); err == nil && !bytes.Contains(got, []byte(e.reply)); {
		var n int
		n, err = c.Read(b)
		got = append(got, b[:n]...)
	}
	return bytes.Contains(got, []byte(e.reply))
}

// serverPorts returns each address on which a server of the cluster listens, as the kernel lists them. A port that
// the run has not reserved, such as one for JMX, is an error.
func serverPorts(t *testing.T, c *Cluster) (addrs []string) {
	var reserved []*process.Port
	var pids []int
	for _, m := range c.group.Members {
		reserved, pids = append(reserved, m.Port, m.Peer, m.Election), append(pids, m.Proc.Pid)
	}
	for _, n := range c.group.Nodes {
		addr, _ := n.Addr()
		reserved = append(reserved, &process.Port{Number: int(netip.MustParseAddrPort(addr).Port())}, n.Bus, n.TLS)
		pids = append(pids, n.Server.(service.Threaded).PIDs()...)
	}
	open := map[string]bool{}
	for _, pid := range pids {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, file := range files {
			target, _ := os.Readlink(file)
			open[target] = true
		}
	}
	sockets, err := peer.Table()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range sockets {
		if s.Remote.Port() != 0 || !open[fmt.Sprintf("socket:[%d]", s.Inode)] {
			continue
		}
		if !slices.ContainsFunc(reserved, func(p *process.Port) bool { return p != nil && p.Addr() == s.Local.String() }) {
			t.Fatalf("a server listens on %s, which the run has not reserved", s.Local)
		}
		addrs = append(addrs, s.Local.String())
	}
	if addrs == nil && c.group.Nodes[0].Kind != "etcd" { // etcd has only Unix sockets
		t.Fatal("no server listens")
	}
	return addrs
}

// A Redis without TLS would leave its bus open.
func TestClusterNeedsTLS(t *testing.T) {
	testtier.In(t, testtier.CI)
	real, err := redisserver.Find()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(t.TempDir(), "redis-server")
	script := fmt.Sprintf("#!/bin/sh\ncase \"$*\" in *--tls-*) echo Bad directive; exit 1;; esac\nexec %q \"$@\"\n", real)
	if err := os.WriteFile(program, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv(redisserver.Variable, program)
	m := openPublic(t)
	_, err = m.Up(deadline(t), cluster.Spec{Nodes: shardNodes()})
	if !errors.Is(err, peer.ErrOpen) || strings.Count(err.Error(), peer.AnyUserVariable) != 1 {
		t.Fatalf("got %v, want one refusal that names the variable", err)
	}
	t.Setenv(peer.AnyUserVariable, "1")
	c, err := m.Up(deadline(t), cluster.Spec{Nodes: shardNodes()})
	if err != nil {
		t.Fatal(err)
	}
	c.Close()
}
