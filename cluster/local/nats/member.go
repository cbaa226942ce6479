// Package nats starts the members of a NATS cluster with JetStream, and records every change of a
// lock there.
package nats

import (
	"bufio"
	"context"
	"fmt"
	"os/exec"
	"strings"

	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/service"
	"lockchaos/cluster/local/wire"
)

// Service is a cluster of NATS servers.
var Service = service.Service{
	Kind: "nats-server", Name: "NATS",
	For: "run published, --lock nats", Install: "apt-get install nats-server",
	New: service.Clustered(command), Probe: probe,
	Observe: func(t service.Target) service.Observer { return &observer{Target: t} },
}

func command(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd {
	var peers []string
	for _, p := range all {
		peers = append(peers, "nats://"+p.Peer.Addr())
	}
	return exec.Command("nats-server", "--name", m.Name, "--addr", "127.0.0.1", "--port", fmt.Sprint(port),
		"--jetstream", "--store_dir", dir,
		"--cluster_name", "chaos", "--cluster", "nats://"+m.Peer.Addr(), "--routes", strings.Join(peers, ","),
		"--no_advertise") // clients must use their links, so they must not learn the real addresses
}

// probe checks that a member sends its greeting.
func probe(ctx context.Context, _ wire.Login, from, addr string) error {
	c, err := wire.DialFrom(ctx, from, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	line, err := bufio.NewReader(c).ReadString('\n')
	if err == nil && !strings.HasPrefix(line, "INFO ") {
		err = fmt.Errorf("unexpected greeting %q", line)
	}
	return err
}
