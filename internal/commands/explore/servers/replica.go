package servers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/concurrent"
)

const lagRule = "lag"

// ackLimit returns how long WAIT may take without counting as blocked, if the replica does not lag. A virtual clock
// stands still meanwhile.
func (s *stage) ackLimit() time.Duration {
	if s.passTime != nil {
		return 3 * time.Second
	}
	return 100 * time.Millisecond
}

var _ stepping.Replicated = (*stage)(nil)

func (s *stage) serverAt(node int) string { return stepping.ServerAt(node, s.tookOver) }

func (s *stage) Lag(on bool) error {
	link := s.cluster.Link(s.serverAt(1), s.serverAt(0))
	s.lags = on
	if on {
		return link.Apply(s.ctx, lagRule, cluster.Rule{Direction: cluster.Both})
	}
	return cmp.Or(link.Lift(s.ctx, lagRule), s.awaitReplica())
}

func (s *stage) TakeOver() error {
	master, replica := s.serverAt(0), s.serverAt(1)
	for node := range s.controls {
		s.closeControl(node)
	}
	_, crashed := s.cluster.CrashNode(s.ctx, master)
	_, promoted := s.cluster.Command(s.ctx, replica, "REPLICAOF", "NO", "ONE")
	if err := errors.Join(crashed, promoted); err != nil {
		return err
	}
	s.tookOver, s.lags = true, false
	// A lock that waits for a replica needs one again.
	if _, err := s.cluster.StartNode(s.ctx, master); err != nil {
		return err
	}
	if err := s.cluster.Follow(s.ctx, master, replica); err != nil {
		return err
	}
	s.resyncs = true
	err := s.awaitReplica()
	s.resyncs = false
	s.cluster.Settle(replica)
	return err
}

// awaitReplica waits until the replica has all that the master has written, unless it lags on purpose.
func (s *stage) awaitReplica() error {
	if !s.subject.Replica || s.lags {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, answerLimit)
	defer cancel()
	written, _, err := s.offset(ctx, 0, "master_repl_offset")
	for tries := 1; err == nil; tries++ {
		got, linked, failed := s.offset(ctx, 1, "slave_repl_offset")
		if failed == nil && linked && got >= written {
			return nil
		}
		err = cmp.Or(failed, concurrent.Sleep(ctx, 200*time.Microsecond))
		if err == nil && s.passTime != nil && s.resyncs && tries%5 == 0 { // a server sends its first copy from a timer
			err = s.passTime(100 * time.Millisecond)
		}
	}
	return fmt.Errorf("wait for the replica: %w", err)
}

func (s *stage) offset(ctx context.Context, node int, field string) (offset int64, linked bool, err error) {
	text, err := s.cluster.Direct(s.serverAt(node)).Info(ctx, "replication").Result()
	info := resp.Info(text)
	offset, _ = strconv.ParseInt(info[field], 10, 64) // a node that has just started may lack it
	return offset, info["master_link_status"] == "up", err
}
