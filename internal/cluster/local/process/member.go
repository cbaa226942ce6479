package process

import (
	"context"
	"sync/atomic"
)

// Member is one server of a cluster of servers. It keeps its data when it is killed.
type Member struct {
	Server
	Peer     *Port       // the port for the other members
	Election *Port       // the port for electing a leader, if the members use another port for this
	down     atomic.Bool // the member was stopped or killed on purpose
}

// Down reports whether the member was stopped or killed on purpose.
func (m *Member) Down() bool { return m.down.Load() }

func (m *Member) Pause(ctx context.Context) (string, error) {
	m.down.Store(true)
	return m.Server.Pause(ctx)
}

func (m *Member) Resume(ctx context.Context) (string, error) {
	defer m.down.Store(false)
	return m.Server.Resume(ctx)
}

func (m *Member) Crash(ctx context.Context) (string, error) {
	m.down.Store(true)
	return m.Server.Crash(ctx)
}

// Restart starts the member again, with its old data.
func (m *Member) Restart(ctx context.Context) (string, error) {
	defer m.down.Store(false)
	return m.Server.Restart(ctx)
}

// Close ends the member and frees its ports.
func (m *Member) Close() error {
	defer m.Peer.Free()
	defer m.Election.Free()
	return m.Server.Close()
}
