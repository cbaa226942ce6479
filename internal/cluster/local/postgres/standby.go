package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/protocol/pglogin"
)

// manager fails over, because PostgreSQL does not do so by itself. It promotes the standby if the primary is
// silent for downAfter. The old primary becomes read-only when it answers again.
type manager struct {
	primary, standby *Node
	link             string // the address at which the standby reaches the primary
	downAfter        time.Duration
	stop             context.CancelFunc
	done             sync.WaitGroup

	mu       sync.Mutex
	promoted bool
	heard    func(by, master string)
}

// probeInterval is the least time between two probes of the primary. Each costs it a new process.
const probeInterval = 125 * time.Millisecond

// join lets the standby follow the primary. Both began as copies of one template, so it needs no base backup.
func join(ctx context.Context, g *service.Group) (service.Failovers, error) {
	first, second := g.WithRole(cluster.RolePrimary)[0], g.WithRole(cluster.RoleReplica)[0]
	m := &manager{primary: first.Server.(*Node), standby: second.Server.(*Node), downAfter: max(second.DownAfter, cluster.DefaultDownAfter)}
	var err error
	if m.link, err = g.Via(second.Name, first.Name); err != nil {
		return nil, err
	}
	if err := m.standby.follow(ctx, m.primary, m.link, first.MinReplicas > 0); err != nil {
		return nil, fmt.Errorf("node %s does not follow %s: %w", second.Name, first.Name, err)
	}
	watching, stop := context.WithCancel(context.Background())
	m.stop = stop
	m.done.Go(func() { m.watch(watching) })
	return m, nil
}

// follow makes n the standby of a primary, which it reaches at addr.
func (n *Node) follow(ctx context.Context, primary *Node, addr string, synchronous bool) error {
	ctx, cancel := context.WithTimeout(ctx, process.ReadyTimeout)
	defer cancel()
	host, port, _ := net.SplitHostPort(addr)
	err := n.configure(fmt.Sprintf("primary_conninfo = 'host=%s port=%s user=%s password=%s'", host, port, pglogin.User, primary.login))
	state := "async"
	if synchronous {
		state = "sync"
		err = errors.Join(err, primary.configure("synchronous_standby_names = '*'"))
	}
	if err != nil {
		return err
	}
	streams := fmt.Sprintf("SELECT EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '%s')", state)
	return errors.Join(primary.await(ctx, streams), n.await(ctx, "SELECT true")) // the standby gets its password from the primary
}

func (m *manager) watch(ctx context.Context) {
	if !m.replace(ctx) {
		return
	}
	m.mu.Lock()
	m.promoted = true
	heard := m.heard
	m.mu.Unlock()
	if heard != nil {
		heard(m.standby.Name, m.standby.Name)
	}
	_ = process.PollEvery(ctx, probeInterval, func() (bool, error) { return m.reachesPrimary(ctx) && m.fence(ctx) == nil, nil })
}

// replace waits until the primary has been silent for too long, and reports whether it has promoted the standby then.
func (m *manager) replace(ctx context.Context) bool {
	answered := time.Now()
	err := process.PollEvery(ctx, max(probeInterval, m.downAfter/30), func() (bool, error) {
		if m.reachesPrimary(ctx) {
			answered = time.Now()
		}
		return time.Since(answered) >= m.downAfter, nil
	})
	if err != nil {
		return false
	}
	// A dead primary must be read-only before a client can use its successor, because it may start at any time.
	if m.primary.hasEnded() && m.primary.configure(readOnly) != nil {
		return false
	}
	return m.standby.promote(ctx) == nil
}

func (n *Node) promote(ctx context.Context) error {
	return n.await(ctx, "SELECT CASE WHEN pg_is_in_recovery() THEN pg_promote() ELSE true END")
}

func (m *manager) reachesPrimary(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, m.downAfter/4)
	defer cancel()
	return AskForTLS(ctx, links.ProbeSource.String(), m.link) == nil
}

// fence makes the old primary read-only and ends its sessions. Clients then choose the new primary.
func (m *manager) fence(ctx context.Context) error {
	if err := m.primary.configure(readOnly); err != nil {
		return err
	}
	if err := m.primary.await(ctx, "SELECT current_setting('transaction_read_only')::bool"); err != nil {
		return err
	}
	var ended int
	return m.primary.query(ctx, `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
		WHERE backend_type = 'client backend' AND application_name <> '`+ownName+`'`, &ended)
}

const readOnly = "default_transaction_read_only = on"

// Master implements cluster.Failovers.
func (m *manager) Master(context.Context) (string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.promoted {
		return m.standby.Name, nil
	}
	return m.primary.Name, nil
}

// AwaitFailover implements cluster.Failovers.
func (m *manager) AwaitFailover(ctx context.Context, old string) (string, error) {
	err := process.Poll(ctx, func() (bool, error) {
		master, err := m.Master(ctx)
		return master != old, err
	})
	return m.standby.Name + " was promoted", err
}

// OnSwitch implements cluster.Failovers.
func (m *manager) OnSwitch(heard func(by, master string)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.heard = heard
}

// Close implements service.Failovers.
func (m *manager) Close() {
	m.stop()
	m.done.Wait()
}
