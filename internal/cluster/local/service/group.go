package service

import (
	"context"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/hashslot"
)

// Group is the state that all servers of a run share.
type Group struct {
	Dir     string // contains a directory for each node
	Logs    string // contains a log file for each node
	Mark    string // see process.Environment
	Spawn   *process.Spawner
	Login   wire.Login    // the password of the run
	Clients *wire.Clients // for servers that speak the Redis protocol
	Clocks  clock.Method  // how this machine sets the clocks of servers
	Prefix  string        // the prefix of all keys of the run
	LockKey string        // the key of the lock
	Nodes   []*Node
	Members []*process.Member // the servers that Member has returned
	// Via returns the address of the link from one node to another. It works from Join and Assemble on.
	Via func(from, to string) (string, error)

	certificate *Certificate // nil before the first call of Certify
}

// Node is a node of the run.
type Node struct {
	cluster.NodeSpec
	Server    Server             // nil if the node runs on another machine
	Forwarder *outside.Forwarder // nil if the node runs on this machine
	// If nodes have roles, they reach each other through links. For this, a server must dial from
	// Source, and tell its peers the address Announced.
	Source    netip.Addr
	Announced netip.AddrPort
	// AnnouncedBus is like Announced, for the bus of a Redis Cluster. It leads to the port Bus.
	AnnouncedBus netip.AddrPort
	Bus          *process.Port
	// TLS is the port for clients that have the Certificate of the run. It is nil if the server has none.
	TLS *process.Port
}

// Addr returns the address of the node itself, not of a link to it. A restart does not change it.
func (n *Node) Addr() (string, error) {
	if n.Forwarder != nil {
		return n.Forwarder.Addr(), nil
	}
	return n.Server.Addr()
}

// Find returns the node with this name, or nil.
func (g *Group) Find(name string) *Node {
	if i := slices.IndexFunc(g.Nodes, func(n *Node) bool { return n.Name == name }); i >= 0 {
		return g.Nodes[i]
	}
	return nil
}

// WithRole returns the nodes with a role, except the resource and the token service.
func (g *Group) WithRole(role string) []*Node {
	return slices.DeleteFunc(slices.Clone(g.Nodes), func(n *Node) bool {
		return n.Role != role || n.Name == cluster.Resource || n.Name == cluster.Tokens
	})
}

// Sharded reports whether the nodes form a Redis Cluster.
func (g *Group) Sharded() bool { return len(g.WithRole(cluster.RoleShard)) > 0 }

// SlotKey returns the full name of a key that the master of the lock accepts.
func (g *Group) SlotKey(name string) string {
	if g.Sharded() {
		return hashslot.Beside(g.LockKey, ":"+name)
	}
	return g.Prefix + name
}

// DirOf returns the directory for the files of a node. It does not create it.
func (g *Group) DirOf(node string) string { return filepath.Join(g.Dir, node) }

// LogOf returns the path of a node's log file.
func (g *Group) LogOf(node string) string { return filepath.Join(g.Logs, node+".log") }

// Process returns a server with one process and one port. The server counts as started when ready
// succeeds.
func (g *Group) Process(node string, command func(port int) *exec.Cmd, ready Probe) process.Server {
	return process.Server{
		Name: node, Log: g.LogOf(node), Mark: g.Mark, Spawn: g.Spawn, Command: command, Reserve: process.ReservePort,
		Ready: func(ctx context.Context, s *process.Server) error { return s.Await(ctx, ready.With(g.Login)) },
	}
}

// MemberCommand returns the command that starts the member m of a cluster, with its files in dir.
// Clients connect to port.
type MemberCommand func(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd

// Member adds a server to Members, and returns it. The server must not tell clients its own address,
// because a direct connection bypasses network faults.
func (g *Group) Member(node string, command MemberCommand) (*process.Member, error) {
	peer, err := process.ReservePort(0)
	if err != nil {
		return nil, err
	}
	election, err := process.ReservePort(0)
	if err != nil {
		peer.Free()
		return nil, err
	}
	m := &process.Member{Peer: peer, Election: election}
	m.Server = g.Process(node, func(port int) *exec.Cmd { return command(g.Members, m, g.DirOf(node), port) }, listens)
	g.Members = append(g.Members, m)
	return m, nil
}

// listens checks that a member accepts connections. It sends no request, because a member answers
// only when a majority is up.
func listens(ctx context.Context, _ wire.Login, from, addr string) error {
	c, err := wire.DialFrom(ctx, from, addr)
	if err != nil {
		return err
	}
	return c.Close()
}
