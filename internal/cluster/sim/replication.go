package sim

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/draws"
	"lockchaos/internal/cluster/sim/node"
	"lockchaos/internal/cluster/sim/node/resp"
)

// replication sends the writes of a master to its replicas, without waiting for them. Each lock
// node has a replication, because each of them can become the master.
//
//	replica ── SYNC ─────────► master   when it begins to follow, or has missed a message
//	        ◄─ all keys ──────
//	        ◄─ write, write, …          one message for the effects of a command
//	        ◄─ empty write ───          a request for an ACK: once a second, and for a WAIT
//	        ── ACK offset ───►          how much the replica has received
type replication struct {
	g           *group
	s           *server
	timers      *draws.Stream // for the timeouts of WAIT
	minReplicas int           // number of replicas that a write needs
	maxLag      time.Duration

	master string     // the node that this replica follows; "" for a master
	replID int        // replication ID, as in Redis: each new master begins another one
	offset int64      // number of bytes that the node has sent or received
	synced bool       // the replica has received all writes up to the offset
	writes [][]string // effects of the command under way

	forked       fork
	heard        time.Time     // when a replica last got a write or a heartbeat; zero since a start
	syncDelay    time.Duration // before a full copy
	awaitingCopy []*replication

	acks    map[string]ack // the last ACK of each replica
	waiters []*waiter
	// woke is set from the end of a pause until the next heartbeat. Redis counts its good replicas only then, so it
	// takes writes meanwhile.
	woke bool
}

// ack is the offset up to which a replica has received all writes, and the time of its report.
type ack struct {
	offset int64
	at     time.Time
}

// waiter is a WAIT without an answer yet.
type waiter struct {
	m             *message
	wants, offset int64
}

// maxLag is how long a master counts a replica for min-replicas-to-write after its last ACK. Redis
// compares whole seconds, so a limit of 1 s allows almost 2 s.
func maxLag(spec cluster.NodeSpec) time.Duration {
	return time.Duration(max(1, spec.MaxLag)+1) * time.Second
}

func newReplication(g *group, s *server, spec cluster.NodeSpec, timers *draws.Stream) *replication {
	r := &replication{g: g, s: s, timers: timers, minReplicas: spec.MinReplicas, maxLag: maxLag(spec), synced: true, acks: map[string]ack{}}
	r.forked, r.heard, r.syncDelay = fork{replID: noHistory}, time.Now(), syncDelayOf(spec)
	s.node = node.New(node.Options{
		Name: spec.Name, Seed: uint64(g.c.seed), Persistence: spec.Persistence,
		OnWrite: func(args []string) { r.writes = append(r.writes, args) },
	})
	if first := g.nodes[0]; s.name != first {
		r.master = first
		s.node.SetReplica(true)
		g.node(first).acks[s.name] = ack{at: time.Now()}
	}
	return r
}

// do runs a command. answered is false for a WAIT, because its answer comes later.
func (r *replication) do(m *message) (answered bool) {
	switch {
	case m.is("INFO"):
		m.reply = r.info()
	case m.is("REPLICAOF"):
		r.follow(m.args[1])
		m.reply = resp.Status("OK")
	case m.is("SYNC"):
		r.resync(r.g.node(m.link.host))
	case m.is("ACK"):
		if m.args[1] == strconv.Itoa(r.replID) {
			r.acks[m.link.host] = ack{number(m.args[2]), time.Now()}
			r.answerWaits(nil)
		}
	default:
		if !r.woke && r.minReplicas > 0 {
			r.s.node.SetFewReplicas(r.master == "" && r.count(0, time.Now().Add(-r.maxLag)) < int64(r.minReplicas))
		}
		r.g.c.run(r.s, m)
		if len(r.writes) > 0 {
			r.g.noteWrite(r.s, m)
			r.replicate(r.writes)
			r.writes = nil
		}
		if m.is("WAIT") && m.reply == int64(0) && m.stream != nil { // the node has checked the arguments
			r.wait(m)
			return false
		}
	}
	return true
}

// replicas returns the replicas that this node believes to be running.
func (r *replication) replicas() []*replication {
	var all []*replication
	for _, name := range r.g.nodes {
		if to := r.g.node(name); to.master == r.s.name && !r.g.c.link(name, r.s.name).isKnownDown(to.s) {
			all = append(all, to)
		}
	}
	return all
}

// replicate sends writes to all replicas. If there are no writes, it asks the replicas for an ACK.
func (r *replication) replicate(writes [][]string) {
	replID, before, size := r.replID, r.offset, int64(1)
	for _, write := range writes {
		for _, word := range write {
			size += int64(len(word))
		}
	}
	r.offset += size
	for _, to := range r.replicas() {
		r.push(to, size, func() {
			switch {
			case !to.synced: // the replica is still waiting for all keys
			case to.replID != replID || to.offset != before:
				to.sync()
			case len(writes) == 0:
				to.offset += size
				to.heard = time.Now()
				to.ack()
			default:
				to.offset += size
				to.s.node.Apply(writes)
				to.g.c.recordChange(to.s, nil)
				to.writes = nil
			}
		})
	}
}

// push sends a message to a replica, and calls do when it arrives.
func (r *replication) push(to *replication, size int64, do func()) {
	crashes := to.s.crashes
	r.g.c.push(r.g.c.link(to.s.name, r.s.name), size, func() {
		to.s.deliver(crashes, func() {
			if to.master == r.s.name {
				do()
			}
		})
	})
}

func (r *replication) ack() {
	r.g.c.send(r.s, r.master, nil, "ACK", strconv.Itoa(r.replID), strconv.FormatInt(r.offset, 10))
}

// sync asks the master for all its keys.
func (r *replication) sync() {
	r.synced = false
	r.g.c.send(r.s, r.master, nil, "SYNC")
}

// sendKeys sends all keys to a replica. If this node is itself a replica, it sends nothing.
func (r *replication) sendKeys(to *replication) {
	if r.master != "" {
		return
	}
	keys, replID, offset := r.s.node.Snapshot(), r.replID, r.offset
	r.push(to, offset+1, func() {
		to.s.node.Load(keys)
		r.g.c.recordState(to.s)
		to.replID, to.offset, to.synced = replID, offset, true
		to.heard = time.Now()
		to.ack()
	})
}

// count returns the number of replicas that have all writes up to an offset, and that sent an ACK
// after a given time.
func (r *replication) count(offset int64, after time.Time) int64 {
	n := int64(0)
	for _, to := range r.replicas() {
		if a := r.acks[to.s.name]; a.offset >= offset && a.at.After(after) {
			n++
		}
	}
	return n
}

// wait handles the command WAIT, which a client sends after a write. Its arguments are the number
// of replicas that must have the write, and a timeout in milliseconds.
func (r *replication) wait(m *message) {
	w, crashes := &waiter{m: m, wants: number(m.args[1]), offset: r.offset}, r.s.crashes
	if limit := time.Duration(number(m.args[2])) * time.Millisecond; limit > 0 {
		r.g.c.after(r.timers.Align(limit), func() { r.s.deliver(crashes, func() { r.answerWaits(w) }) })
	}
	r.waiters = append(r.waiters, w)
	r.answerWaits(nil)
	r.replicate(nil)
}

// answerWaits answers each WAIT that enough replicas have acknowledged. If expired is not nil, its
// timeout is over, so answerWaits answers it in any case.
func (r *replication) answerWaits(expired *waiter) {
	r.waiters = slices.DeleteFunc(r.waiters, func(w *waiter) bool {
		n := r.count(w.offset, time.Time{})
		if n < w.wants && w != expired {
			return false
		}
		w.m.reply = n
		r.g.c.after(r.timers.Align(1), w.m.answer) // not now: the next command may be a WAIT, too
		return true
	})
}

// number parses an argument that is known to be a number.
func number(s string) int64 {
	n, _ := strconv.ParseInt(s, 10, 64)
	return n
}

// follow makes the node a replica of the given master. If the argument is "NO", the node becomes a
// master itself.
func (r *replication) follow(master string) {
	if master == "NO" {
		master, r.g.promoted = "", r.s.name
	}
	if master != r.master {
		r.master = master
		r.s.disconnect()
		r.begin()
	}
}

// begin starts the role of a node after a start or a change of role.
func (r *replication) begin() {
	r.woke, r.awaitingCopy = false, nil
	r.s.node.SetReplica(r.master != "")
	if r.master != "" {
		r.sync()
		return
	}
	clear(r.acks)
	r.forked = fork{r.replID, r.offset}
	r.g.lastReplID++
	r.replID = r.g.lastReplID
}

// restart begins the role of a node after a crash. A replica without an append-only file loads the copy that its master
// once sent, and so knows its place in the stream.
func (r *replication) restart() {
	persistence := r.s.node.Persistence()
	if r.master == "" || persistence == node.PersistEverySec || persistence == node.PersistAlways {
		r.replID = noHistory
	}
	r.offset, r.heard = 0, time.Time{}
	r.begin()
}

// linkUp reports whether a replica receives the writes of its master.
func (r *replication) linkUp() bool {
	m := r.g.node(r.master)
	return r.synced && !r.g.c.link(r.s.name, r.master).isKnownDown(m.s) && m.master == "" && m.replID == r.replID
}

// heartbeat runs once a second. A master asks each replica how much it has received. A replica
// without a connection to its master asks for a copy of all keys.
func (r *replication) heartbeat() {
	r.woke = false
	if r.master == "" {
		r.replicate(nil)
	} else if !r.linkUp() {
		r.sync()
	}
}

// info returns the reply to INFO, with the state of the replication.
func (r *replication) info() any {
	link := "down"
	if r.master != "" && r.linkUp() {
		link = "up"
	}
	return fmt.Sprintf("%smaster_host:%s\r\nmaster_link_status:%s\r\nslave_repl_offset:%d\r\nmaster_repl_offset:%d\r\n",
		r.s.node.Run("INFO"), r.master, link, r.offset, r.offset)
}
