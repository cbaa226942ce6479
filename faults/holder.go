package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lockchaos/cluster"
)

// Holder stands in the nodes of a Spec for a server that has the lock when the fault starts.
const Holder = "holder"

// LockIn names the key of the lock and the nodes that can keep it. Call it before Run if a fault
// has the target Holder.
func (s *Schedule) LockIn(key string, nodes []string) { s.lockKey, s.lockNodes = key, nodes }

// aim replaces the target Holder of a fault by a node, and creates the fault.
func (s *Schedule) aim(f *scheduledFault) error {
	if f.fault != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, actionLimit)
	defer cancel()
	node, err := s.holder(ctx, f)
	if err != nil {
		return fmt.Errorf("find the server that has the lock: %w", err)
	}
	spec := f.spec
	spec.Nodes = append([]string{node}, slices.DeleteFunc(slices.Clone(spec.Nodes), func(n string) bool { return n == Holder || n == node })...)
	fault := f.kind.make(s.controls, spec, f.id)
	s.mu.Lock()
	defer s.mu.Unlock()
	f.spec.Nodes, f.fault = spec.Nodes, fault
	return nil
}

// holder returns the master of a group. Among independent nodes, it returns the first one that has
// the most frequent owner. If the lock is free, it returns the first node that runs.
func (s *Schedule) holder(ctx context.Context, f *scheduledFault) (string, error) {
	if g, ok := s.controls.(cluster.Failovers); ok {
		if master, err := g.Master(ctx); err == nil { // the error means that the nodes have no master
			return master, nil
		}
	}
	best, most := "", -1
	byOwner := map[string][]string{}
	for _, n := range s.lockNodes {
		if by, _ := f.spec.owner.blocker(down, []string{n}); by != noFault {
			continue
		}
		exists, err := s.controls.Command(ctx, n, "EXISTS", s.lockKey)
		if err != nil {
			return "", err
		}
		first, votes := n, 0
		if exists == int64(1) {
			value, _ := s.controls.Command(ctx, n, "GET", s.lockKey) // all keys that are no strings count as one owner
			owner := fmt.Sprint(value)
			byOwner[owner] = append(byOwner[owner], n)
			first, votes = byOwner[owner][0], len(byOwner[owner])
		}
		if votes > most {
			best, most = first, votes
		}
	}
	if best == "" {
		return "", errors.New("other faults have stopped all lock nodes")
	}
	return best, nil
}
