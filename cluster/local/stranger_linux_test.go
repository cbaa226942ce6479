package local

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"lockchaos/cluster"
	"lockchaos/cluster/local/service"
	"lockchaos/internal/redistest"
	"lockchaos/internal/testtier"
)

// requests has, for each service without a login by its clients, a request and a part of its reply.
var requests = map[string][2]string{
	"etcd":        {"GET /version HTTP/1.0\r\n\r\n", "etcdserver"},
	"nats-server": {"CONNECT {}\r\nPING\r\n", "PONG"},
}

// Each service keeps other users out on all its ports, or the guarantees say that it does not.
func TestEachServiceRefusesStrangers(t *testing.T) {
	t.Parallel()
	for _, s := range services(nil) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			promises, err := os.ReadFile("../../docs/limits.md")
			if err != nil || !strings.Contains(string(promises), "\n| "+s.Name+" | ") {
				t.Errorf("docs/limits.md does not say who can reach %s: %v", s.Name, err)
			}
			switch s.Kind {
			case cluster.KindRedis, cluster.KindPostgres: // see TestStrangersAreRefused
			case "kube-apiserver": // its store comes from etcd.New
			case "zookeeper":
				if !strings.Contains(string(promises), "| ZooKeeper | **Open.**") {
					t.Error("docs/limits.md does not call ZooKeeper open")
				}
			default:
				checkDoor(t, s)
			}
		})
	}
}

func checkDoor(t *testing.T, s service.Service) {
	testtier.In(t, testtier.CI)
	exchange, ok := requests[s.Kind]
	if !ok {
		t.Fatal("add a request for this service")
	}
	m := openPublic(t)
	c, err := m.Up(deadline(t), cluster.Spec{Nodes: threeNodes(s.Kind), Hosts: []cluster.HostSpec{{Name: "w1"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	served := func(conn net.Conn, err error) bool {
		if err != nil {
			return false
		}
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(time.Minute))
		io.WriteString(conn, exchange[0])
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			if strings.Contains(lines.Text(), exchange[1]) {
				return true
			}
		}
		return false
	}
	member := c.group.Members[0]
	for _, addr := range []string{member.Port.Addr(), c.links[pair{"w1", "n1"}].Addr()} {
		if !served(net.Dial("tcp", addr)) {
			t.Errorf("our own user is refused at %s", addr)
		}
		if os.Geteuid() == 0 && served(redistest.DialAsStranger(addr)) {
			t.Errorf("another user is served at %s", addr)
		}
	}
	for _, addr := range []string{member.Peer.Addr(), member.Election.Addr()} {
		if served(net.Dial("tcp", addr)) {
			t.Errorf("the server itself needs no password at %s", addr)
		}
	}
	if b, err := os.ReadFile(member.Log); err != nil || bytes.Contains(b, []byte(c.Password())) {
		t.Errorf("the log shows the password: %v", err)
	}
	if b, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", member.Proc.Pid)); err != nil || bytes.Contains(b, []byte(c.Password())) {
		t.Errorf("the arguments show the password: %v", err)
	}
}
