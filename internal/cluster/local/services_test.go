package local

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
)

// echo is the smallest possible service: a program, and a probe in its protocol.
var echo = service.Service{Kind: "echo", Name: "Echo", New: func(g *service.Group, node string) (service.Server, error) { return g.Member(node, startEcho) }, Probe: probeEcho}

func startEcho(_ []*process.Member, _ *process.Member, _ string, port int) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), partVariable+"=echo", fmt.Sprintf("%s=%d", baseVariable, port))
	return cmd
}

func probeEcho(ctx context.Context, _ wire.Login, from, addr string) error {
	c, err := wire.DialFrom(ctx, from, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	if _, err := io.WriteString(c, "ping"); err != nil {
		return err
	}
	reply := make([]byte, len("ping"))
	if _, err = io.ReadFull(c, reply); err == nil && string(reply) != "ping" {
		err = fmt.Errorf("unexpected reply %q", reply)
	}
	return err
}

// playEcho is the server of the service echo.
func playEcho() {
	l, err := net.Listen("tcp4", "127.0.0.1:"+os.Getenv(baseVariable))
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go func() { _, _ = io.Copy(c, c) }()
	}
}

// A new kind of server can be started, probed, paused, killed and restarted like all others.
func TestNewService(t *testing.T) {
	m := open(t)
	m.services[echo.Kind] = echo
	const node = "n1"
	c, err := m.Up(deadline(t), cluster.Spec{Nodes: []cluster.NodeSpec{{Name: node, Kind: "echo"}}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx := deadline(t)
	addr, err := c.NodeAddr(node)
	if err != nil {
		t.Fatal(err)
	}
	probe := func(answers bool) {
		t.Helper()
		longest := 10 * time.Second
		if !answers {
			longest = 100 * time.Millisecond
		}
		ctx, cancel := context.WithTimeout(ctx, longest)
		defer cancel()
		if _, err := c.Link("w1", node).Probe(ctx); (err == nil) != answers {
			t.Errorf("probe: %v, want an answer: %t", err, answers)
		}
	}
	probe(true)
	for _, step := range []struct {
		do      func(context.Context, string) (string, error)
		proof   string
		answers bool
	}{
		{c.PauseNode, "process state T", false},
		{c.ResumeNode, "process state", true}, // S, or R on a busy machine
		{c.CrashNode, "signal: killed", false},
		{c.StartNode, "pid", true},
		{c.PauseNode, "process state T", false},
		{c.CrashNode, "signal: killed", false}, // a kill also works while the server is stopped
		{c.StartNode, "pid", true},
	} {
		proof, err := step.do(ctx, node)
		if err != nil || !strings.Contains(proof, step.proof) {
			t.Fatalf("proof %q, %v, want %q", proof, err, step.proof)
		}
		probe(step.answers)
	}
	if now, err := c.NodeAddr(node); err != nil || now != addr {
		t.Errorf("its address was %s and is %s, %v", addr, now, err)
	}
	if _, err := c.StartNode(ctx, node); err == nil {
		t.Error("a running node was started again")
	}
	if _, err := c.CutPower(ctx, node); err == nil || !strings.Contains(err.Error(), "Echo does not support") {
		t.Error("a power cut of a server that is no service.Disk:", err)
	}
}
