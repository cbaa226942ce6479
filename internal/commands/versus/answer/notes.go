package answer

import (
	"fmt"

	"lockchaos/checker"
	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// This file has the limits of the table. It needs columns that have just run.

// note is a sentence about the locks that it concerns.
type note struct {
	concerns func(*export.Lock) bool
	text     string
}

func notesOn(t *export.File, notes []note) (all []string) {
	for _, n := range notes {
		if locks := lists.Where(t.Locks, n.concerns); locks != nil {
			all = append(all, labels(locks)+": "+n.text)
		}
	}
	return all
}

func isRedis(l *export.Lock) bool      { return l.System.Service == "" }
func isEtcd(l *export.Lock) bool       { return l.System.Elects }
func isManaged(l *export.Lock) bool    { return l.System.OneAddress }
func hasSentinels(l *export.Lock) bool { return l.System.Sentinels > 0 }

// isRedlock reports whether the lock needs a majority of independent Redis servers.
func isRedlock(l *export.Lock) bool {
	return l.Servers > 1 && l.Setup.Persistence != "" && l.Setup.DownAfter == 0
}

// elects reports whether the servers are another service that elects a leader. Only Redis has a persistence.
func elects(l *export.Lock) bool {
	return l.Machines > 1 && l.Setup.Persistence == "" && !l.HasStandby()
}

func hasShortTimers(l *export.Lock) bool { return hasSentinels(l) && !l.Setup.StockTimers }

const interventionsTitle = "How these runs differ from production"

// interventions lists what a run does to a server or a client although production does not, and what that means for the cells.
func interventions(t *export.File) []string {
	isReal := t.World != scenario.Simulation
	syncsEachSecond := func(l *export.Lock) bool { return l.Setup.Persistence == cluster.PersistEverySec }
	holder := fmt.Sprintf("Each holder checks its lease before it writes. Without renewals, a holder keeps the lock for at most %s, 90 %% of its lease. "+
		"A holder without these precautions can fail under every fault.", t.Settings.Hold())
	return append([]string{holder}, notesOn(t, []note{
		{syncsEachSecond, "killing a server loses no write, because the run first turns off fsync with CONFIG SET. Restarts are therefore also tested with a slow disk, where a kill does lose writes. Before a power loss, the run forces one fsync."},
		{func(l *export.Lock) bool { return isRedis(l) && l.Setup.Persistence != cluster.PersistSnapshots }, "the servers take no snapshots. A snapshot is almost always older than a lock, so it would not preserve the lock."},
		{func(l *export.Lock) bool { return isRedis(l) && !l.Setup.NoEviction }, "to fill a server's memory, the run lowers maxmemory with CONFIG SET. Your server evicts the lock only when its memory is full."},
		{func(l *export.Lock) bool { return isRedis(l) && isReal }, "a server pauses its writes for a moment while a run sets its clock. chaos reads each server's replication stream, but never counts as a replica."},
		{hasShortTimers, "each Sentinel has a different down-after, so that the first election succeeds. The Sentinels poll faster than by default, with failover-timeout 2s, a TILT of 0.5s and parallel-syncs 2. " +
			"Your failover can take seconds longer, and minutes after a second fault: add :stock to use the default timers of Redis. A cell of the table says so if its result needs a quick failover."},
		{hasSentinels, "some trials set replica-priority, so that the lagging replica becomes the master. A cell of the table says so if its result needs this setting."},
		{func(l *export.Lock) bool { return isRedis(l) && l.System.Replicas > 0 && !l.Setup.StockTimers }, "a master pings its replicas each second, and sends them a full copy without delay."},
		{func(l *export.Lock) bool { return l.System.Sharded }, fmt.Sprintf("the node timeout is half of down-after, not 15s. The client reloads the slots after %s, not 1m.", host.ClusterReload)},
		{isManaged, "the servers imitate a managed Redis. A restart is faster than a failover. To find two holders, the competing workers reconnect after the failover."},
		{func(l *export.Lock) bool { return l.AddedToken }, "the lock has no fencing token of its own. We add one in the runs with a fence, and only in those."},
		{isEtcd, "the client knows all members, sends keepalives, and ends its session if a request gets no reply. The election timeout is 1s, unless the column sets down_after."},
		{func(l *export.Lock) bool { return elects(l) && !isEtcd(l) }, "the servers' timeouts are set for short runs, and a fault hits the first member. The client has its default timeouts, so it may wait for a hung member."},
		{(*export.Lock).HasStandby, "PostgreSQL has no failover of its own. The run promotes the standby once the primary has been unreachable for the time down-after. The old primary becomes read-only when it is back."},
		{(*export.Lock).IsPostgres, "the lock lasts as long as its connection. During long work, the holder tests this connection three times in each TTL."},
	})...)
}

// limits says what the table assumes, and what it did not try.
func limits(t *export.File) []string {
	s, isReal := t.Settings, t.World != scenario.Simulation
	all := []string{`Downtime is measured by the scripted trials of hammer, with the counter workload. A cell that reads "one holder" has no such measurement, so the fault may still stop the work.`}
	if isReal {
		all = append(all, "The cost of a lock is measured in a plain loop, without faults. Times are medians, rounded to the digits on which up to three measurements agree. "+
			"The round trip is added between workers and servers, and between a Redis and its replicas.")
	}
	if t.Machine.AcceptsDials {
		all = append(all, t.Machine.NotSilent())
	}
	if s.TTL < deployment.RedsyncTTL {
		all = append(all, fmt.Sprintf("The TTL of %s is shorter than in production (redsync's default is %s). An outage that lasts until a lease expires grows with the TTL, so pass your own --ttl.", s.TTL, deployment.RedsyncTTL))
	}
	return append(all, notesOn(t, []note{
		{func(l *export.Lock) bool {
			return hasSentinels(l) && l.Theirs == nil && l.Setup.DownAfter < deployment.StockDownAfter
		},
			fmt.Sprintf("down-after is shorter than its default of %s. The downtime of a failover grows with down-after, so pass your own --down-after.", deployment.StockDownAfter)},
		{isRedlock, "when two clients ask at once, the winner may hold only a bare majority, such as three of five servers. If one of these servers then loses the lock, a second client can acquire it."},
		{func(l *export.Lock) bool { return l.Lock.Tries > 1 }, "redsync retries a refused attempt within one acquire, after a pause. These retries affect the downtime, and the cost with several clients."},
		{hasSentinels, "a paused master that resumes in the middle of a failover may still have a replica, which then confirms a lock that the new master lacks."},
		{func(l *export.Lock) bool { return l.Lock.Wait > 0 }, "WAIT is not consensus: the lock is lost if Sentinel promotes a replica that did not confirm the write. See the scenario sentinel/wait-one."},
		{func(l *export.Lock) bool { return l.Hardened && l.Lock.AcquireTimeout > 0 }, "an acquire has a timeout. An acquire that waited for the failover would return a lock whose lease has already expired."},
		{func(l *export.Lock) bool { return l.Setup.MinReplicas > 0 && !l.HasStandby() },
			"a master that is partitioned from its replicas accepts writes for min-replicas-max-lag, and up to 2 s more. Without WAIT, a lock from that time can outlast the failover."},
		{func(l *export.Lock) bool { return l.Setup.RestartDelay > 0 }, "Redis has no setting for the delayed restart. Whatever starts the server must wait, for at least the longest TTL."},
		{func(l *export.Lock) bool { return l.Setup.Persistence == cluster.PersistAlways }, "the cost of appendfsync always is that of the disk under TMPDIR. Yours may be much slower."},
		{func(l *export.Lock) bool { return l.System.Sharded }, "in the usual variant, the master hangs during an acquire, and resumes after it was replaced. In a network partition, the master is on the minority side."},
		{(*export.Lock).HasStandby, "advisory locks are only in the memory of the primary, so each failover loses them. A synchronous standby does not change that."},
		{isEtcd, "the cost with several clients is that of TryLock. Each attempt writes a key, and fails if any older key exists, even that of another failed attempt. Lock waits in a queue instead."},
		{elects, "no round trip is added between the members, so an acquire on a real network costs one more."},
		{func(l *export.Lock) bool { return len(l.Command) > 0 && isReal }, "the measured cost includes the pipe to the adapter and a proxy, so the real cost is lower."},
	})...)
}

// disagreements explains the cells in which two runs differ.
func disagreements(t *export.File) (all []string) {
	same := 0
	for _, c := range cases(t) {
		switch {
		case c.Simulated == "" || c.Simulated == checker.Unclear || c.Answer == checker.Unclear || t.World == scenario.Simulation:
		case c.Simulated.Failed() == c.Answer.Failed():
			same++
		case c.Answer.Failed():
			all = append(all, cellName(c)+": the lock failed on real servers, but held in the simulation, where the timing of messages and timers differs.")
		default:
			all = append(all, cellName(c)+": the lock held on real servers, but failed in the simulation. Rely on the worse answer.")
		}
		if c.Discarded != "" {
			all = append(all, fmt.Sprintf("%s: the lock failed in a trial that load on this machine disturbed, so that trial does not count for this fault. See %s.", cellName(c), c.Discarded))
		}
	}
	if same > 0 {
		all = append(all, fmt.Sprintf("The simulation gives the same answer as the real servers in %d cells.", same))
	}
	return all
}
