package local

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/service"
)

func (c *Cluster) redis(node string) *redisserver.Node {
	return c.group.Find(node).Server.(*redisserver.Node)
}

// addNode adds a Redis server without starting it.
func addNode(t *testing.T, c *Cluster, spec cluster.NodeSpec) *redisserver.Node {
	c.group.Nodes = append(c.group.Nodes, &service.Node{NodeSpec: spec})
	s, err := redisserver.Service.New(&c.group, spec.Name)
	if err != nil {
		t.Fatal(err)
	}
	return s.(*redisserver.Node)
}

func get(t *testing.T, c *Cluster, node, key string) string {
	t.Helper()
	var err error
	for range 3 { // a connection in the pool may be older than the restart
		var v string
		if v, err = c.Direct(node).Get(deadline(t), key).Result(); err == nil || errors.Is(err, redis.Nil) {
			return v
		}
		t.Logf("GET %s on %s failed, and its connection is replaced: %v", key, node, err)
	}
	t.Fatal(err)
	return ""
}

func set(t *testing.T, c *Cluster, node, key, value string) {
	t.Helper()
	if err := c.Direct(node).Set(deadline(t), key, value, 0).Err(); err != nil {
		t.Fatal(err)
	}
}

func TestRestart(t *testing.T) {
	t.Parallel()
	keeps := map[string]bool{cluster.PersistNone: false, cluster.PersistSnapshots: false, cluster.PersistEverySec: true, cluster.PersistAlways: true, "": false}
	for persistence, keep := range keeps {
		t.Run("persistence "+persistence, func(t *testing.T) {
			t.Parallel()
			c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: persistence}}})
			restart(t, c, keep)
		})
	}
}

func restart(t *testing.T, c *Cluster, keep bool) {
	ctx := deadline(t)
	addr, err := c.NodeAddr("n1")
	if err != nil {
		t.Fatal(err)
	}
	id := c.RunID("n1")
	set(t, c, "n1", "key", "value")
	if _, err := c.StartNode(ctx, "n1"); err == nil {
		t.Error("started a node that runs")
	}
	proof, err := c.CrashNode(ctx, "n1")
	if err != nil || !strings.Contains(proof, "signal: killed") || !strings.Contains(proof, "refused") {
		t.Fatal(proof, err)
	}
	if _, err := c.CrashNode(ctx, "n1"); err == nil {
		t.Error("crashed a node twice")
	}
	proof, err = c.StartNode(ctx, "n1")
	if err != nil || !strings.HasPrefix(proof, "run id "+id[:8]) {
		t.Fatal(proof, err)
	}
	if now, _ := c.NodeAddr("n1"); now != addr || c.RunID("n1") == id {
		t.Errorf("address %s → %s, run id %s → %s", addr, now, id, c.RunID("n1"))
	}
	if v := get(t, c, "n1", "key"); (v == "value") != keep {
		t.Errorf("after the restart the key is %q, want it kept: %v", v, keep)
	}
}

func TestPauseNode(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
	ctx := deadline(t)
	if proof, err := c.PauseNode(ctx, "n1"); err != nil || !strings.HasPrefix(proof, "process state T") {
		t.Fatal(proof, err)
	}
	addr, _ := c.NodeAddr("n1")
	short, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	if _, err := c.login.Ask(short, addr, "PING"); err == nil {
		t.Error("a paused node answers")
	}
	if proof, err := c.ResumeNode(ctx, "n1"); err != nil || strings.Contains(proof, "state T") {
		t.Fatal(proof, err)
	}
	if _, err := c.login.Ask(ctx, addr, "PING"); err != nil {
		t.Error(err)
	}
	if _, err := c.PauseNode(ctx, "n9"); err == nil || !strings.Contains(err.Error(), "n1") {
		t.Error("an unknown node: want an error that lists the nodes:", err)
	}
}

// TestPortTaken starts a node on a port on which another server already listens.
func TestPortTaken(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
	other, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	go func() { // it accepts connections and closes them
		for {
			conn, err := other.Accept()
			if err != nil {
				return
			}
			conn.Close()
		}
	}()
	n := addNode(t, c, cluster.NodeSpec{Name: "n2"})
	tries := 0
	n.Reserve = func(number int) (*process.Port, error) {
		if tries++; tries == 1 {
			return &process.Port{Number: other.Addr().(*net.TCPAddr).Port, Fd: -1}, nil
		}
		return process.ReservePort(number)
	}
	if err := n.Open(deadline(t)); err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	if tries != 2 {
		t.Errorf("%d ports were tried, want 2", tries)
	}
}

func TestPortIsKept(t *testing.T) {
	t.Parallel()
	p, err := process.ReservePort(0)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Free()
	if ln, err := net.Listen("tcp4", p.Addr()); err == nil { // Go sets SO_REUSEADDR, so this may succeed
		ln.Close()
	}
	if _, err := net.DialTimeout("tcp4", p.Addr(), time.Second); err == nil {
		t.Error("a reserved port accepts connections")
	}
}

func TestNodeThatDoesNotStart(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
	n := addNode(t, c, cluster.NodeSpec{Name: "n2", Persistence: "sometimes"})
	err := n.Open(deadline(t))
	defer n.Close()
	if err == nil || !strings.Contains(err.Error(), "appendfsync") || !strings.Contains(err.Error(), n.Log) {
		t.Error("want the last lines of the log and its name:", err)
	}
}

func TestSpecIsChecked(t *testing.T) {
	t.Parallel()
	m := open(t)
	for want, spec := range map[string]cluster.Spec{
		"no nodes":       {},
		"../n1":          {Nodes: []cluster.NodeSpec{{Name: "../n1"}}},
		"twice":          {Nodes: []cluster.NodeSpec{{Name: "a"}}, Hosts: []cluster.HostSpec{{Name: "a"}}},
		`"sometimes"`:    {Nodes: []cluster.NodeSpec{{Name: "a", Persistence: "sometimes"}}},
		"host name \"\"": {Nodes: []cluster.NodeSpec{{Name: "a"}}, Hosts: []cluster.HostSpec{{}}},
	} {
		if _, err := m.Up(deadline(t), spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %s: %v", want, err)
		}
	}
}

func TestLogs(t *testing.T) {
	t.Parallel()
	logs := filepath.Join(t.TempDir(), "a", "logs")
	up(t, cluster.Spec{Logs: logs, Nodes: []cluster.NodeSpec{{Name: "n1"}, {Name: "n2"}, {Name: "n3"}}})
	for i := range 3 {
		path := filepath.Join(logs, fmt.Sprintf("n%d.log", i+1))
		b, err := os.ReadFile(path)
		if err != nil || !strings.Contains(string(b), "Ready to accept connections") {
			t.Errorf("%s: %v\n%s", path, err, b)
		}
	}
}

func TestCommand(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
	for _, x := range []struct {
		args []any
		want string
	}{
		{[]any{"SET", "k", 7}, "OK <nil>"},
		{[]any{"INCR", "k"}, "8 <nil>"},
		{[]any{"GET", "none"}, "<nil> <nil>"},
		{[]any{"LPUSH", "k", "v"}, "<nil> node n1: LPUSH: WRONGTYPE Operation against a key holding the wrong kind of value"},
	} {
		v, err := c.Command(deadline(t), "n1", x.args...)
		if got := fmt.Sprint(v, " ", err); got != x.want {
			t.Errorf("%v: got %s, want %s", x.args, got, x.want)
		}
	}
	if _, err := c.Command(deadline(t), "n9", "PING"); err == nil || !strings.Contains(err.Error(), `unknown node "n9"`) {
		t.Errorf("got %v", err)
	}
}

func TestRestartLoadsTheLastSnapshot(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: cluster.PersistSnapshots}}})
	ctx := deadline(t)
	client := c.Direct("n1")
	if points := client.ConfigGet(ctx, "save").Val()["save"]; !strings.Contains(points, "60 10000") {
		t.Errorf("save is %q, expected the default of Redis", points)
	}
	set(t, c, "n1", "key", "saved")
	if err := client.Save(ctx).Err(); err != nil {
		t.Fatal(err)
	}
	set(t, c, "n1", "key", "later")
	_, crashed := c.CrashNode(ctx, "n1")
	if _, started := c.StartNode(ctx, "n1"); crashed != nil || started != nil {
		t.Fatal(crashed, started)
	}
	if v := get(t, c, "n1", "key"); v != "saved" {
		t.Errorf("after the restart the key is %q", v)
	}
}
