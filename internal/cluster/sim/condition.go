package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/node"
	"lockchaos/internal/sys/concurrent"
)

// early is the first part of each second, in which SyncNode syncs. The node itself syncs at the
// start of the next second of its clock, so at least 700 ms later.
const early = 300 * time.Millisecond

var errRate = errors.New("its clock does not run at the rate of the machine, so the time of its next sync is unknown")

// SyncNode waits for the early part of a second and syncs the node's file.
func (c *Cluster) SyncNode(ctx context.Context, name string) (string, error) {
	s, err := c.server(name)
	if err != nil {
		return "", err
	}
	if s.node.Persistence() != node.PersistEverySec {
		return "persistence " + s.node.Persistence() + ": there is nothing to wait for", nil
	}
	if s.node.Rate() != 1 { // at another rate, the seconds of the node have another length
		return "", errRate
	}
	if into := time.Duration(s.node.Now().Nanosecond()); into > early {
		if err := concurrent.Sleep(ctx, c.timers[""].Align(time.Second-into)); err != nil {
			return "", err
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.down || s.paused {
		return "", errNodeDown
	}
	s.node.Sync()
	return "simulated file synced", nil
}

// CutPower kills a node. The writes that the node has not synced are lost.
func (c *Cluster) CutPower(_ context.Context, name string) (string, error) {
	return c.kill(name, func(s *server) (string, error) {
		const killed = "simulated process killed, "
		lost := s.node.PowerLoss()
		switch p := s.node.Persistence(); {
		case p == node.PersistNone:
			return killed + "nothing was on disk", nil
		case p == node.PersistSnapshots:
			return killed + "only its last snapshot was on disk", nil
		case p == node.PersistAlways:
			return killed + "all keys were synced", nil
		case lost == 0:
			return "", fmt.Errorf("%w: no key was written since the last sync", cluster.ErrIdle)
		}
		return fmt.Sprintf("%s%d key(s) back to their state at the last sync", killed, lost), nil
	})
}

// EmptyNode removes the files of a crashed node.
func (c *Cluster) EmptyNode(_ context.Context, name string) (string, error) {
	return c.withNode(name, func(s *server) (string, error) {
		if !s.down {
			return "", errNodeUp
		}
		s.node.LoseDisk()
		if s.replication != nil {
			s.replication.replID = noHistory
		}
		return "its simulated files were removed", nil
	})
}

// EvictKeys removes the keys that the policy of a node allows, as if other clients had filled its memory. Keys that are
// written later stay.
func (c *Cluster) EvictKeys(_ context.Context, name string) (string, error) {
	return c.withNode(name, func(s *server) (string, error) {
		if s.down || s.paused {
			return "", errNodeDown
		}
		evict := s.node.Evict
		switch c.spec.EvictionOf(name) {
		case cluster.EvictNone:
			return "its memory is full, and it evicted nothing", nil
		case cluster.EvictVolatile:
			evict = s.node.EvictVolatile
		}
		gone, err := evict()
		c.recordChange(s, nil)
		switch {
		case err != nil:
			return "", err
		case len(gone) == 0:
			return "", fmt.Errorf("%w: it has no key", cluster.ErrIdle)
		}
		return "evicted: " + strings.Join(gone, ", "), nil
	})
}

// FreeMemory ends the eviction. The simulation has nothing to undo.
func (c *Cluster) FreeMemory(_ context.Context, name string) (string, error) {
	if _, err := c.server(name); err != nil {
		return "", err
	}
	return "nothing is evicted any more", nil
}

// SlowNode makes a node spend the given latency on each command. The node runs one command after
// the other.
func (c *Cluster) SlowNode(ctx context.Context, name string, latency time.Duration) (string, error) {
	s, err := c.server(name)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	slow := s.latency != 0
	if !slow {
		s.latency = latency
	}
	c.mu.Unlock()
	if slow {
		return "", errors.New("the node is already slow")
	}
	pings := cluster.Pings(latency)
	median, err := c.medianPing(ctx, name, pings)
	if err != nil {
		return "", err
	}
	if median < latency {
		return "", fmt.Errorf("PING took %s at the median, expected %s or more", median, latency)
	}
	return fmt.Sprintf("PING took %s (median of %d)", median, pings), nil
}

// RestoreSpeed makes a node fast again. The node then runs all waiting commands immediately.
func (c *Cluster) RestoreSpeed(ctx context.Context, name string) (string, error) {
	s, err := c.server(name)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	latency := s.latency
	s.latency, s.busyUntil = 0, time.Time{}
	c.catchUp(s)
	c.mu.Unlock()
	pings := cluster.Pings(latency)
	median, err := c.medianPing(ctx, name, pings)
	if err != nil {
		return "", err
	}
	// A PING also takes time on the link.
	if most := 2 * c.latency.Max; median > max(latency/2, most) {
		return "", fmt.Errorf("the server is still slow: the median PING takes %s", median)
	}
	return fmt.Sprintf("PING took %s (median of %d)", median, pings), nil
}

func (c *Cluster) medianPing(ctx context.Context, name string, pings int) (time.Duration, error) {
	var took []time.Duration
	for range pings {
		d, err := c.operator[name].Probe(ctx)
		if err != nil {
			return 0, err
		}
		took = append(took, d)
	}
	slices.Sort(took)
	return took[len(took)/2], nil
}

// enqueue puts a message into the queue of a slow server. The cluster's mutex is held.
func (c *Cluster) enqueue(s *server, m *message) {
	now := time.Now()
	if s.busyUntil.Before(now) {
		s.busyUntil = now
	}
	d := m.link.timers.Align(s.busyUntil.Sub(now) + s.latency)
	s.busyUntil = now.Add(d)
	m.due = s.busyUntil
	s.queue = append(s.queue, m)
	c.after(d, func() { c.turn(s, m) })
}

// turn runs a message at a slow server when its turn has come. It does nothing if the message was
// lost, or if the server was stopped meanwhile.
func (c *Cluster) turn(s *server, m *message) {
	i := slices.Index(s.queue, m)
	if i < 0 || s.paused || time.Now().Before(m.due) {
		return
	}
	s.queue = slices.Delete(s.queue, i, i+1)
	if c.perform(s, m) {
		m.answer()
	}
}
