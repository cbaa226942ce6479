package redisserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/service"
)

// slotMove is a move of the lock's slot that has begun.
type slotMove struct{ from, to *service.Node }

const (
	migrateLimit = 5 * time.Second
	mostKeys     = 10_000 // far more than a run keeps in one slot
)

// BeginMove does the first steps of a resharding: it opens the lock's slot on two masters, and moves
// its keys. handOver must call migrate, which moves the keys.
func (s *Shards) BeginMove(ctx context.Context, handOver func(from, to string, migrate func() error) error) (string, error) {
	from, _ := s.owner()
	m := &slotMove{from, s.follower(ctx, "")}
	if m.to == nil {
		return "", fmt.Errorf("no master besides %s answers", from.Name)
	}
	if err := s.setSlot(ctx, m.to, "IMPORTING", m.from); err != nil {
		return "", err
	}
	s.swapMove(m)
	if err := s.setSlot(ctx, m.from, "MIGRATING", m.to); err != nil {
		return "", err
	}
	var keys []string
	if err := handOver(m.from.Name, m.to.Name, func() (err error) { keys, err = s.migrate(ctx, m); return err }); err != nil {
		return "", fmt.Errorf("node %s: cannot move the keys of slot %d to %s: %w", m.from.Name, s.slot, m.to.Name, err)
	}
	if err := s.redirects(ctx, m, "ASK"); err != nil {
		return "", err
	}
	return fmt.Sprintf("%s moved the keys [%s] of slot %d to %s, and answers ASK", m.from.Name, strings.Join(keys, " "), s.slot, m.to.Name), nil
}

func (s *Shards) migrate(ctx context.Context, m *slotMove) ([]string, error) {
	keys, err := s.clients[m.from].ClusterGetKeysInSlot(ctx, s.slot, mostKeys).Result()
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	slices.Sort(keys)
	host, port, _ := net.SplitHostPort(s.clients[m.to].Options().Addr)
	if m.to.TLS != nil { // MIGRATE uses TLS if the bus does
		port = fmt.Sprint(m.to.TLS.Number)
	}
	command := []any{"MIGRATE", host, port, "", 0, migrateLimit.Milliseconds(), "AUTH", string(s.group.Login), "KEYS"}
	for _, key := range keys {
		command = append(command, key)
	}
	return keys, s.clients[m.from].Do(ctx, command...).Err()
}

// EndMove gives the slot to the master that has its keys.
func (s *Shards) EndMove(ctx context.Context) (string, error) {
	m := s.swapMove(nil)
	if m == nil {
		return "no slot was moving", nil
	}
	if err := errors.Join(s.setSlot(ctx, m.to, "NODE", m.to), s.setSlot(ctx, m.from, "NODE", m.to), s.redirects(ctx, m, "MOVED")); err != nil {
		return "", err
	}
	if _, err := s.roleOf(ctx, m.to); err != nil {
		return "", err
	}
	return s.AwaitFailover(ctx, m.from.Name)
}

func (s *Shards) swapMove(m *slotMove) (old *slotMove) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old, s.move = s.move, m
	return old
}

func (s *Shards) setSlot(ctx context.Context, at *service.Node, state string, other *service.Node) error {
	if err := s.clients[at].Do(ctx, "CLUSTER", "SETSLOT", s.slot, state, shardID(s.group, other)).Err(); err != nil {
		return fmt.Errorf("node %s: CLUSTER SETSLOT %d %s: %w", at.Name, s.slot, state, err)
	}
	return nil
}

// redirects checks that the old master sends clients of the lock to the new one.
func (s *Shards) redirects(ctx context.Context, m *slotMove, how string) error {
	want := fmt.Sprintf("%s %d %s", how, s.slot, m.to.Announced)
	if reply := s.clients[m.from].Exists(ctx, s.group.LockKey); !redis.HasErrorPrefix(reply.Err(), want) {
		return fmt.Errorf("node %s answers %q, expected %q", m.from.Name, reply, want)
	}
	return nil
}
