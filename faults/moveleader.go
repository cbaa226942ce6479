package faults

import (
	"context"
	"slices"

	"lockchaos/internal/history"
)

// leaderMover is a world that can run etcd: see local.Cluster.LeaderMover.
type leaderMover interface {
	LeaderMover() func(ctx context.Context, running []string) (proof string, err error)
}

// newFailover returns the failover that suits the lock servers.
func newFailover(c Controls, s Spec, id string) Fault {
	if w, ok := c.(leaderMover); ok && s.How == howCommand {
		if move := w.LeaderMover(); move != nil {
			return &movedLeader{s, move}
		}
	}
	return &failedOver{c: c, spec: s, id: id}
}

// movedLeader is a failover of etcd.
type movedLeader struct {
	spec Spec
	move func(ctx context.Context, running []string) (string, error)
}

// movedLeaderEffects lack history.ReplacesMaster. The checker would take that for a loss of state and excuse a lost
// lock, but the new leader has every committed write.
var movedLeaderEffects = []string{history.SlowsNode}

// Targets returns all members, because no member can commit a write during the handover.
func (f *movedLeader) Targets() []string { return f.spec.members.nodes }

func (f *movedLeader) Start(ctx context.Context) (string, error) {
	if err := f.spec.owner.reserve([]property{mastership}, nil, f.Targets()...); err != nil {
		return "", err
	}
	defer f.spec.owner.release(mastership)
	isDown := func(node string) bool { return f.spec.owner.otherFault(down, node) != noFault }
	return f.move(ctx, slices.DeleteFunc(slices.Clone(f.Targets()), isDown))
}

func (f *movedLeader) Heal(context.Context) (string, error) { return "nothing to undo", nil }
