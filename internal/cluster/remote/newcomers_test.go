package remote

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
)

// Connections without the token cannot lock out a client that has the token. The agent closes the
// oldest connections, even if they have sent a request that it refused.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	t.Parallel()
	addr, _ := agent(t)
	known, err := overOneConnection(t, addr)
	if err != nil {
		t.Fatal(err)
	}
	var idle []net.Conn
	for range 3 * maxNewcomers {
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		idle = append(idle, c)
	}
	for i, c := range idle[:maxNewcomers] {
		_ = c.SetReadDeadline(time.Now().Add(headerTimeout / 2)) // before the server closes the connection because it is idle
		if _, err := c.Read(make([]byte, 1)); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("connection %d of %d is still open: %v", i, len(idle), err)
		}
	}
	if _, err := AskHealth(deadline(t), addr, token); err != nil {
		t.Error(err)
	}
	if err := known(); err != nil {
		t.Errorf("a connection with the token was closed, too: %v", err)
	}
}

// overOneConnection queries the health of an agent. The returned function repeats the query over
// the same connection.
func overOneConnection(t *testing.T, addr string) (more func() error, err error) {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { c.Close() })
	more = func() error {
		r, err := newRequest(deadline(t), http.MethodGet, addr, pathHealth, token, nil)
		if err == nil {
			err = r.Write(c)
		}
		if err == nil {
			_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
			_, err = io.ReadAtLeast(c, make([]byte, 4096), 100)
		}
		return err
	}
	return more, more()
}

// A job cannot use a name as a path to other files, or make the agent listen on a public address.
func TestJobsStayInside(t *testing.T) {
	t.Parallel()
	addr, _ := agent(t)
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret+".log", []byte("a secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := hold(deadline(t), Member{Name: "l", Agent: addr}, token, "test")
	if err != nil {
		t.Fatal(err)
	}
	defer c.close(deadline(t))
	outside := strings.Repeat("../", 20) + strings.TrimPrefix(secret, "/")
	peers := []cluster.NodeSpec{{Name: "n1"}, {Name: "n2", Role: cluster.RoleReplica}}
	for _, bad := range []job{
		{Self: outside, Spec: cluster.Spec{Nodes: peers}, Peers: map[string]string{"n1": "127.0.0.1:1"}},
		{Self: outside, Spec: cluster.Spec{Nodes: []cluster.NodeSpec{{Name: outside}}}},
		{Self: "n2", Spec: cluster.Spec{Nodes: peers}, Peers: map[string]string{"n1": "127.0.0.1:1"},
			Announced: map[string]netip.AddrPort{"n1": netip.MustParseAddrPort("0.0.0.0:0"), "n2": netip.MustParseAddrPort("127.91.0.2:7377")}},
		{Self: "n1", Spec: cluster.Spec{Nodes: peers[:1], Password: "a-password\nloadmodule"}},
	} {
		if _, err := c.call(deadline(t), http.MethodPut, pathNode, bad); err == nil {
			t.Errorf("the agent runs %+v", bad)
		}
		log := filepath.Join(t.TempDir(), "log")
		if err := c.saveLog(deadline(t), log); err == nil {
			b, _ := os.ReadFile(log)
			t.Errorf("a log of %+v: %q", bad, b)
		}
	}
}
