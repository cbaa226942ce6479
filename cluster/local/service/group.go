package service

import (
	"context"
	"os/exec"
	"path/filepath"

	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/wire"
)

// Group is the state that all servers of one service share in a run.
type Group struct {
	Dir     string // contains a directory for each node
	Logs    string // contains a log file for each node
	Mark    string // see process.Environment
	Spawn   *process.Spawner
	Login   wire.Login        // the password of the run
	Members []*process.Member // the servers that Member has returned
}

// DirOf returns the directory for the files of a node. It does not create it.
func (g *Group) DirOf(node string) string { return filepath.Join(g.Dir, node) }

// LogOf returns the path of a node's log file.
func (g *Group) LogOf(node string) string { return filepath.Join(g.Logs, node+".log") }

// Process returns a server with one process and one port. The server counts as started when ready
// succeeds.
func (g *Group) Process(node string, command func(port int) *exec.Cmd, ready Probe) process.Server {
	return process.Server{Name: node, Log: g.LogOf(node), Mark: g.Mark, Spawn: g.Spawn, Command: command, Probe: ready.With(g.Login)}
}

// MemberCommand returns the command that starts the member m of a cluster, with its files in dir.
// Clients connect to port.
type MemberCommand func(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd

// Member adds a server to Members, and returns it.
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

// Plain returns Service.New for a server with one process, one port and no files. command must keep
// the server in the foreground.
func Plain(command func(port int) *exec.Cmd, ready Probe) func(*Group, string) (Server, error) {
	return func(g *Group, node string) (Server, error) {
		s := g.Process(node, command, ready)
		return &s, nil
	}
}

// Clustered returns Service.New for servers that form one cluster. They must not tell clients their
// own addresses, because a direct connection bypasses network faults.
func Clustered(command MemberCommand) func(*Group, string) (Server, error) {
	return func(g *Group, node string) (Server, error) { return g.Member(node, command) }
}
