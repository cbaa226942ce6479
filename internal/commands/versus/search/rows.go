package search

import (
	"cmp"

	"lockchaos/internal/commands/versus/result"
)

// row is one kind of trouble. See result.Row for the first fields.
type row struct {
	id, title, how, hammer string
	timed                  bool
	// hasMoment is set if the row says itself when its fault comes, and hasRace if a race would add nothing.
	hasMoment, hasRace bool
	write              func(*draft) // adds the faults to a scenario, or says why they do not apply
}

const (
	slowRow  = "slow"
	splitRow = "split"
)

// isSingle reports whether a row has one fault of the servers or their network.
func (r *row) isSingle() bool { return !r.hasMoment && !r.hasRace }

// NameRows gives the rows of a table the fields that a saved table lacks. A saved row keeps its title.
func NameRows(t *result.Table) {
	for _, r := range append(rows(), clusterRows()...) {
		if named := t.Row(r.id); named != nil {
			named.Title = cmp.Or(named.Title, r.title)
			named.Single, named.Hammer = r.isSingle(), r.hammer
			named.HammerBehindAddress = r.hammerBehindAddress()
		}
	}
}

// rows returns the rows of the table. They name roles, so each is written once for all locks.
func rows() []*row {
	return []*row{
		{id: result.NoFault, title: "no fault", timed: true, hasMoment: true, how: "Nothing fails.", write: func(*draft) {}},
		{id: result.Dies, title: "a server dies", timed: true, hammer: "crash", write: diesInSync,
			how: "A server that has the lock is killed, and stays down. Its replicas or followers, if any, are up to date."},
		{id: "dies-unreplicated", title: "a master dies, replicas lag", hammer: "lagging-crash", write: diesUnreplicated,
			how: "The master or leader is killed while one replica or all lag behind. Any replica may become the master."},
		{id: "planned-failover", title: "a planned failover", write: plannedFailover,
			how: "Nothing fails, but somebody sends SENTINEL FAILOVER. Common Helm charts do so whenever the pod of a master stops. A cluster gets CLUSTER FAILOVER, etcd moves its leader, and the primary of PostgreSQL is stopped."},
		{id: "restarts", title: "a server restarts", write: restarts,
			how: "A server that has the lock is killed, and comes back with its disk: at once, or later, such as during its failover. Only an append-only file has the lock. With appendfsync everysec, a slow disk keeps writes from that file for up to 2 s, and the kill loses them."},
		{id: "restarts-empty", title: "a server restarts empty", timed: true, hammer: "restart", write: restartsEmpty,
			how: "A server that has the lock comes back without its disk, like a replaced container."},
		{id: "loses-power", title: "a server loses power", timed: true, write: losesPower,
			how: "A server loses the writes that it has not synced, and restarts."},
		{id: result.Evicts, title: "a server's memory is full", write: evicts,
			how: "Other data fills a server that has the lock, and its maxmemory-policy may evict the lock. A server without a limit evicts nothing, but grows until the system kills it."},
		{id: result.Flushed, title: "somebody flushes the cache", write: flushes,
			how: "The lock shares its server with a cache, and somebody sends FLUSHALL to one server that has the lock."},
		{id: result.Hangs, title: "a server hangs", timed: true, hammer: "server-pause", write: hangs,
			how: "A server that has the lock stops. Its connections stay open."},
		{id: slowRow, title: "a server is slow", timed: true, hammer: "delay", write: isSlow,
			how: "Each answer of a server comes a tenth of the TTL late, but at most 100 ms. A master also gets so slow that the Sentinels replace it."},
		{id: "clock-jump", title: "a server's clock jumps", timed: true, hammer: "clock-jump", write: clockJumps,
			how: "The clock of a server that has the lock jumps forward by one TTL."},
		{id: "host-clock", title: "a client's clock jumps", hasMoment: true, hasRace: true, write: hostClockJumps,
			how: "The wall clock of a rival jumps forward by two TTLs, or that of the holder jumps back, while the holder works."},
		{id: "reset", title: "a connection breaks", write: connectionsBreak,
			how: "The holder's connections to all lock servers are reset, as by a proxy that restarts. New connections work."},
		{id: "late-command", title: "a lock command arrives late", write: lateCommand,
			how: "The network delays an acquire, a renewal or a release of one client, or the reply to it. The client may have given up on it by then."},
		{id: "cut-off", title: "the holder is cut off", timed: true, write: holderCutOff,
			how: "The holder renews its lease during long work, and loses all lock servers. It checks its lease before it writes."},
		{id: splitRow, title: "the network splits", timed: true, hammer: "partition", write: splits,
			how: "The network splits in two. Any of the clients, servers and Sentinels can be on either side."},
		{id: "paused-early", title: "holder pauses, then checks", hasMoment: true, hasRace: true, write: pausedBeforeCheck,
			how: "The holder stops for longer than the TTL. Then it checks its lease before it writes."},
		{id: result.Paused, title: "holder checks, then pauses", timed: true, hasMoment: true, hasRace: true, hammer: "pause", write: pausedAfterCheck,
			how: "The holder checks its lease, stops for longer than the TTL, and then writes."},
		{id: "suspended", title: "the holder is suspended", hasMoment: true, hasRace: true, write: suspended,
			how: "The holder stops for longer than the TTL, and so does its clock, as in a suspended VM. Then it checks its lease before it writes."},
		{id: "late-write", title: "a write arrives late", hasMoment: true, hasRace: true, hammer: "late-write", write: lateWrite,
			how: "The holder checks its lease and writes. Its network fails: its lock connections break, and the write arrives after the TTL."},
		{id: "minority-restart", title: "minority cut + empty restart", hasRace: true, hammer: "minority-restart", write: afterMinorityCut(restartsEmpty),
			how: "A minority of the servers is unreachable during the acquire. Then a server that has the lock restarts empty."},
		{id: result.MinorityClock, title: "minority cut + clock jump", hasRace: true, hammer: "minority-clock", write: afterMinorityCut(clockJumps),
			how: "A minority of the servers is unreachable during the acquire. Then the clock of a server that has the lock jumps."},
	}
}
