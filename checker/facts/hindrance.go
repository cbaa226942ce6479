package facts

import (
	"slices"
	"strings"
	"time"

	"lockchaos/internal/history"
)

// Hindrance says how faults kept an operation from removing a lock.
type Hindrance int

// The hindrances.
const (
	Unhindered   Hindrance = iota
	HostEnded              // the host ended before it answered
	HostPaused             // the host was stopped
	MessageHeld            // a request or a reply was lost or delayed
	MaybeHeld              // the client answered at once, but a fault may have held back its command
	NodeReadOnly           // the server refused writes
	NodeHung               // the server was stopped or slow
	NodeReplaced           // a failover was under way
)

// Hindered returns what kept an operation from removing the lock t. The operation is a release, or an
// acquire that gave no grant.
func (r *Run) Hindered(o *Op, t *Tenure) Hindrance {
	release := o.Call.Do == history.Release
	switch {
	case r.EndedIn(o) != nil:
		return HostEnded
	case r.History.Header.Stepped:
		return r.hinderedInSteps(o, t)
	case r.Interrupted(o) && !(r.refusedOwnLock(o) && r.Restored(o, t)), release && t.RemovedByHost() && r.Withheld(o):
		return MessageHeld
	case release && r.Stopped(o):
		return HostPaused
	case r.ReadOnly(o, t.Node), lackedReplicas(o):
		return NodeReadOnly
	case r.Hung(o, t.Node):
		return NodeHung
	case release && o.Result() == history.OK && r.Withheld(o):
		return MaybeHeld
	case r.heldElsewhere(o):
		return MessageHeld
	case r.FailsOver() && r.LastOf([]string{history.EndsNode, history.StopsNode}, Pos(t.Set), r.ReturnPos(o), t.Node) != nil:
		return NodeReplaced // the client may have turned to the new master, which a simulated history does not name
	}
	return Unhindered
}

// lackedReplicas reports whether a master with min-replicas-to-write has refused a command of an operation. It then
// refuses the release, too.
func lackedReplicas(o *Op) bool { return o.Ret != nil && strings.Contains(o.Ret.Text, "NOREPLICAS") }

// heldElsewhere reports whether an operation on remote servers outlasted a whole lease, and then had no clear result. The
// network to such servers has faults that the history lacks.
func (r *Run) heldElsewhere(o *Op) bool {
	h := r.History.Header
	return h.World == "remote" && o.Ret != nil && o.Result() == history.Unknown && o.Took() > h.TTL
}

// inFailover reports whether the Sentinels did not all take the server of t for the master, at some time between the
// start of t and the end of an operation. The client may then have changed its server, or lost its connection. It may
// hear of a failover before the history does.
func (r *Run) inFailover(o *Op, t *Tenure) bool {
	named := map[string]string{} // by each Sentinel, at the start of t
	end := r.TimeOf(r.ReturnPos(o)) + r.Tolerance.Busy
	for _, e := range r.Masters {
		switch {
		case e.Seq < t.Set.Seq:
			named[e.Text] = e.Node
		case e.T <= end:
			return true
		}
	}
	for _, node := range named {
		if node != t.Node {
			return true
		}
	}
	return false
}

// mayBeStranded reports whether an operation may have used a connection to an old master. A pool can keep one for any time.
func (r *Run) mayBeStranded(o *Op) bool {
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		return f.Does(history.StrandsConnections) && f.Start != nil && Pos(f.Start) <= r.ReturnPos(o)
	})
}

// refusedOwnLock reports whether the only server refused an acquire that had left a lock there. The
// client then got an answer from that server, so it could have removed the lock.
func (r *Run) refusedOwnLock(o *Op) bool { return o.Result() == history.Refused && r.Quorum() == 1 }

// hinderedInSteps needs no durations, because the faults of a stepped history name their operations. A
// client may send commands in the background, so later faults on its link count too.
func (r *Run) hinderedInSteps(o *Op, t *Tenure) Hindrance {
	end := r.Last()
	if t.End != nil {
		end = Pos(t.End)
	}
	var hits []*Fault
	for _, f := range r.Faults {
		if f.Op == o.ID || f.touches(o.Call.Host, t.Node) && f.Acted(r, Pos(o.Call), end) {
			hits = append(hits, f)
		}
	}
	switch {
	case len(hits) == 0 && r.Interrupted(o): // an earlier fault had broken the connection
		return MessageHeld
	case len(hits) == 0:
		return Unhindered
	case len(hits) == 1 && r.refusedOwnLock(o) && hits[0].lostReplyTo(t.Set, o):
		// The client repeated its command, and took its own lock for that of another host.
		return Unhindered
	case len(hits) == 1 && r.skippedCleanUp(o, t):
		return Unhindered
	case hits[0].Does(history.EndsHost):
		return HostEnded
	case hits[0].Does(history.StopsHost):
		return HostPaused
	case hits[0].Does(history.RefusesWrites):
		return NodeReadOnly
	}
	return MessageHeld
}

// touches reports whether the fault acts on a host, on a node, or on the link between them.
func (f *Fault) touches(host, node string) bool {
	return slices.ContainsFunc(f.Targets, func(t string) bool { return t == host || t == node || t == host+">"+node })
}

// lostReplyTo reports whether the fault broke the connection of the command that made a change in o.
func (f *Fault) lostReplyTo(change *history.Event, o *Op) bool {
	return f.Op == o.ID && f.Does(history.BreaksConnections) && f.Start != nil && f.Start.Seq < change.Seq && change.Seq < min(f.last.Seq, o.Ret.Seq)
}

// skippedCleanUp reports whether an acquire gave up after a late reply on a sound link, and sent nothing to
// remove the lock t, although much of its lease was left.
func (r *Run) skippedCleanUp(o *Op, t *Tenure) bool {
	if o.Call.Do != history.Acquire || o.Ret == nil || t.RemovedByHost() || t.LeaseEnd()-o.Ret.T < r.Tolerance.CleanUp {
		return false
	}
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool { return f.Op == o.ID && f.Heal != nil && f.Heal.Fault.How == history.OnlyReply })
}

// EndedIn returns the exit of a host that ended before it answered an operation, or nil.
func (r *Run) EndedIn(o *Op) *history.Event {
	if o.Ret != nil && (o.Result() != history.Unknown || o.Ret.Code != "" && o.Ret.Code != history.CodeNoAnswer) {
		return nil
	}
	for _, x := range r.Exits {
		if x.Host == o.Call.Host && x.Seq > o.Call.Seq {
			return x
		}
	}
	return nil
}

// Stopped reports whether a fault stopped the host during an operation. The answer may then be older
// than its recorded time suggests.
func (r *Run) Stopped(o *Op) bool {
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		return f.Stops(o.Call.Host) && f.Acted(r, Pos(o.Call), r.ReturnPos(o))
	})
}

// Troubled reports whether a fault acted on the host of g, on its links or on a node, between the
// acquire of g and the return of o.
func (r *Run) Troubled(g *Grant, o *Op) bool {
	return r.Withheld(o) || slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		return f.Felt(r, g.Called(), r.ReturnPos(o)) && f.Hits(func(t string) bool { return t == g.Host || !r.IsHost(t) })
	})
}

// Hung reports whether an operation got no answer or a late one, because a fault had stopped the
// server or slowed it down. In a group that fails over, the operation may have waited at another server.
func (r *Run) Hung(o *Op, node string) bool {
	return (o.Result() == history.Unknown || r.slow(o)) && slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		return f.Does(history.StopsNode, history.SlowsNode) && (slices.Contains(f.Targets, node) || r.FailsOver()) && f.Acted(r, Pos(o.Call), r.ReturnPos(o))
	})
}

// sendsUntil returns the last position at which a client may send the commands of an operation.
// Some clients report a release as done, and then send it in the background.
func (r *Run) sendsUntil(o *Op) int64 {
	if o.Call.Do == history.Release && o.Result() == history.OK {
		return r.instant(o.Ret.T + r.NormalDelay()).Pos
	}
	return r.ReturnPos(o)
}

// ReadOnly reports whether a fault made a server refuse all writes during an operation. In a group that
// fails over, the lock may have moved to another server.
func (r *Run) ReadOnly(o *Op, node string) bool {
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		return f.Does(history.RefusesWrites) && (slices.Contains(f.Targets, node) || r.FailsOver()) && f.Acted(r, Pos(o.Call), r.sendsUntil(o))
	})
}

// Interrupted reports whether an operation failed or was slow while a fault held back messages of
// its host. A slow operation counts whatever its result, because a client may report a timeout as a
// loss.
func (r *Run) Interrupted(o *Op) bool {
	return (o.Result() != history.OK && o.Result() != history.Gone || r.slow(o)) && r.Withheld(o)
}

// slow reports whether an operation took longer than the normal delay.
func (r *Run) slow(o *Op) bool { return o.Ret != nil && o.Took() > r.NormalDelay() }

// NormalDelay is the longest delay that needs no explanation.
func (r *Run) NormalDelay() time.Duration { return r.Tolerance.Delay }

// Withheld reports whether a fault held back messages of a host during an operation.
func (r *Run) Withheld(o *Op) bool { return slices.ContainsFunc(r.Faults, r.withholds(o)) }

// Restored reports whether the faults only delayed the messages of a host, and were over before an
// operation was answered. They then do not explain why a server kept the lock t: the client could
// still remove it.
func (r *Run) Restored(o *Op, t *Tenure) bool {
	away := r.withholds(o)
	return !slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		over := f.Heal != nil && Pos(t.Set) < Pos(f.Heal) && f.Until(r) < Pos(o.Ret)
		return away(f) && (!over || f.Does(history.EndsNode, history.CutsLinks, history.BreaksConnections))
	})
}

// withholds returns a filter for the faults that held back messages of a host during an operation.
func (r *Run) withholds(o *Op) func(*Fault) bool {
	to := r.sendsUntil(o)
	return func(f *Fault) bool {
		from, ends := Pos(o.Call), f.Does(history.EndsNode)
		if !ends && !f.Does(history.CutsLinks, history.DelaysMessages, history.BreaksConnections) {
			return false
		}
		if ends || f.Does(history.BreaksConnections) { // a host notices a broken connection only when it uses the connection again
			from = r.instant(o.Call.T - r.History.Header.TTL).Pos
			// A schedule can keep a host idle for any time, and a pool can keep a connection to a dead machine as long.
			if r.History.Header.Stepped || f.Silent && o.Result() == history.Unknown {
				from = 0
			}
			if g := r.ByGrant[o.Grant()]; g != nil { // the connection may be idle since the acquire, if renewals use another one
				from = min(from, g.Returned())
			}
		}
		return f.Op == o.ID || f.Felt(r, from, to) && f.Hits(func(target string) bool { return target == o.Call.Host || ends && r.lockNodes[target] })
	}
}
