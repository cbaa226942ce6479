package sim

import (
	"slices"
	"time"

	"lockchaos/internal/cluster"
	machine "lockchaos/internal/cluster/sim/sentinel"
	"lockchaos/internal/cluster/timers"
)

// This file has what a failover needs of replication: how long a replica has been without its master, and how long it
// takes to follow a new one.

// fork is the point at which a new master has left the history of its old one.
type fork struct {
	replID int
	offset int64
}

// noHistory is the replication ID of a node that has lost its place in the stream.
const noHistory = -1

func syncDelayOf(spec cluster.NodeSpec) time.Duration { return timers.Of(spec, 0).SyncDelay }

// resync answers the SYNC of a replica. One that is only behind catches up at once. Any other needs a full copy, for
// which the master first waits, so that more replicas can share it.
func (r *replication) resync(to *replication) {
	isOnlyBehind := to.replID == r.replID || to.replID == r.forked.replID && to.offset <= r.forked.offset
	if r.syncDelay == 0 || isOnlyBehind && to.replID != noHistory {
		r.sendKeys(to)
		return
	}
	if slices.Contains(r.awaitingCopy, to) {
		return
	}
	r.awaitingCopy = append(r.awaitingCopy, to)
	if len(r.awaitingCopy) > 1 {
		return
	}
	crashes := r.s.crashes
	r.g.c.after(r.timers.Align(r.syncDelay), func() { r.s.deliver(crashes, r.sendCopies) })
}

func (r *replication) sendCopies() {
	for _, to := range r.awaitingCopy {
		r.sendKeys(to)
	}
	r.awaitingCopy = nil
}

// replTimeout is the silence after which a replica closes the link to its master.
const replTimeout = time.Minute

// report returns the part of INFO that a Sentinel reads.
func (r *replication) report() machine.Info {
	info := machine.Info{RunID: r.s.node.RunID(), Master: r.master, Offset: r.offset, IsPreferred: r.s.name == r.g.prefer}
	if r.master == "" || r.heard.IsZero() {
		return info
	}
	silence := time.Since(r.heard)
	if r.linkUp() {
		silence -= replTimeout
	}
	info.IsLinked, info.LinkDown = silence < 0, max(0, silence).Truncate(time.Second)
	return info
}
