// Package service is the contract of a lock service: how its servers start, and how its lock is
// recorded. Each service has a folder of its own, and one entry in the list of package local.
package service

import (
	"context"
	"time"

	"lockchaos/cluster/local/wire"
	"lockchaos/history"
)

// Service is a kind of server that can keep a lock.
type Service struct {
	// Kind identifies the service in cluster.NodeSpec and in locks.System.
	Kind string
	// Name is the name of the product, for messages.
	Name string
	// For says which runs need the service, and Install is the command that installs it.
	// "chaos doctor" prints both.
	For, Install string
	// Find returns the path of the server's program, or "" if it is missing. If Find is nil, Kind
	// is the name of a program in PATH.
	Find func() string
	// New returns the server of a node, without starting it. Most services use Plain or Clustered.
	New func(g *Group, node string) (Server, error)
	// Probe checks that a server answers. Network faults use it to prove their effect.
	Probe Probe
	// Observe returns an observer that is not open yet.
	Observe func(Target) Observer
}

// Probe checks that the server at addr answers. It connects from the local address from, unless
// that is empty. A service without passwords ignores login.
type Probe func(ctx context.Context, login wire.Login, from, addr string) error

// With returns the probe for one login.
func (p Probe) With(login wire.Login) func(ctx context.Context, from, addr string) error {
	return func(ctx context.Context, from, addr string) error { return p(ctx, login, from, addr) }
}

// Server is a server of any kind. It keeps its port and its files until Close. Each fault method
// returns a text that proves its effect.
type Server interface {
	// Open starts the server for the first time and waits until it answers.
	Open(ctx context.Context) error
	Addr() (string, error)
	LogFile() string
	// Pause stops the processes of the server, and Resume resumes them.
	Pause(ctx context.Context) (proof string, err error)
	Resume(ctx context.Context) (proof string, err error)
	// Crash kills the server. Restart starts it again with the data that is on disk.
	Crash(ctx context.Context) (proof string, err error)
	Restart(ctx context.Context) (proof string, err error)
	Close() error
}

// Observer records each change of a lock in the history.
type Observer interface {
	// Open waits until hosts can take the lock at every node. Then it records history.ChangeFound
	// and begins to observe.
	Open(ctx context.Context) error
	// Drain waits until the history contains all changes that a host can know of by now.
	Drain()
	// Close is also called if Open has failed.
	Close()
}

// Target is the lock that an Observer records.
type Target struct {
	*Group
	Rec   *history.Recorder
	Node  string        // the first node; in the history, it stands for all nodes
	Addr  string        // the address of Node
	Lock  string        // the name of the lock in the history
	Key   string        // the name of the lock at the server
	TTL   time.Duration // the lease that hosts ask for
	Hosts []string
}

// Record adds a change to the history. by is the host that made the change, or "" if the server does
// not tell. A deletion without a host may come from any host.
func (t Target) Record(owner, by string, c history.Change) {
	if c.How == history.ChangeDelete && by == "" {
		c.Maybe = t.Hosts
	}
	t.Rec.Add(history.Event{Kind: history.Record, Node: t.Node, Lock: t.Lock, Host: by, Owner: owner, Change: &c})
}
