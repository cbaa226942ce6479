// Package etcd starts the members of an etcd cluster, and records every change of a lock there.
package etcd

import (
	"context"
	"fmt"
	"os/exec"
	"strings"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/sys/peer"
)

// Service is a cluster of etcd servers.
var Service = service.Service{
	Kind: "etcd", Name: "etcd",
	For: "run published, --lock etcd", Install: "apt-get install etcd-server",
	New: New, Admit: peer.Admit, Probe: probe, Assemble: assemble,
	Observe: func(t service.Target) service.Observer { return &Observer{Target: t} },
}

// Command returns the command that starts the member m of a cluster, with its files in dir.
func Command(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd {
	var peers []string
	for _, p := range all {
		peers = append(peers, p.Name+"=http://"+p.Peer.Addr())
	}
	client, self := fmt.Sprintf("http://127.0.0.1:%d", port), "http://"+m.Peer.Addr()
	return exec.Command("etcd", "--name", m.Name, "--data-dir", dir, "--logger", "zap", "--log-level", "warn",
		"--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", self, "--initial-advertise-peer-urls", self, "--initial-cluster", strings.Join(peers, ","),
		"--heartbeat-interval", "20", "--election-timeout", "200") // in milliseconds; all members are on this machine
}

// probe checks that a member answers.
func probe(ctx context.Context, _ wire.Login, from, addr string) error {
	return wire.Login("").Get(ctx, from, "http://"+addr+"/version")
}
