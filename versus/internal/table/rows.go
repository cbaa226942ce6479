package table

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/internal/vclock"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// Row is one kind of trouble, and its result for each lock.
type Row struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	// How describes the fault.
	How string `json:"how"`
	// Timed is set if the row also runs under steady traffic, which measures the outage.
	Timed bool    `json:"measures_outage,omitempty"`
	Cells []*Cell `json:"cells"`

	noun string // the row as a part of a sentence
	// variantOf is the row with only the main fault of this one, if this one has two.
	variantOf string
	// hasMoment is set if the row says itself when its fault comes, and hasRace if a race would add nothing.
	hasMoment, hasRace bool
	write              func(*draft) // adds the faults to a scenario, or says why they do not apply
}

const unreplicatedTitle = "it dies before it replicates"

// rows returns the rows of the table. They name roles, so each is written once for all locks.
func rows() []*Row {
	return []*Row{
		{ID: "no-fault", Title: "no fault", noun: "plain contention", Timed: true, hasMoment: true, How: "Nothing fails.", write: func(*draft) {}},
		{ID: "dies", Title: "a server dies and stays down", noun: "a dead server", Timed: true, write: dies,
			How: "A server that has the lock is killed. Its replicas or followers, if any, are up to date."},
		{ID: "dies-unreplicated", Title: unreplicatedTitle, noun: "a failover", variantOf: "dies", write: diesUnreplicated,
			How: "The master or leader is killed while one replica or all lag behind. Any replica may become the master."},
		{ID: "planned-failover", Title: "a planned failover", noun: "a planned failover", write: plannedFailover,
			How: "Nothing fails, but somebody sends SENTINEL FAILOVER. Common Helm charts do so whenever the pod of a master stops. A cluster gets CLUSTER FAILOVER, and the primary of PostgreSQL is stopped."},
		{ID: "restarts", Title: "a server restarts", noun: "a restart", write: restarts,
			How: "A server that has the lock is killed, and comes back with its disk: at once, or later, such as during its failover. Only an append-only file has the lock."},
		{ID: "restarts-empty", Title: "a server restarts empty", noun: "an empty restart", Timed: true, write: restartsEmpty,
			How: "A server that has the lock comes back without its disk, like a replaced container."},
		{ID: "loses-power", Title: "a server loses power", noun: "a power loss", Timed: true, write: losesPower,
			How: "A server loses the writes that it has not synced, and restarts."},
		{ID: "evicts", Title: "a server's memory is full", noun: "an eviction", write: evicts,
			How: "Other data fills a server that has the lock, and its maxmemory-policy may evict the lock. A server without a limit evicts nothing, but grows until the system kills it."},
		{ID: "flushed", Title: "somebody flushes the cache", noun: "a flushed cache", write: flushes,
			How: "The lock shares its server with a cache, and somebody sends FLUSHALL to one server that has the lock."},
		{ID: "hangs", Title: "a server hangs", noun: "a hung server", Timed: true, write: hangs,
			How: "A server that has the lock stops. Its connections stay open."},
		{ID: "slow", Title: "a server is slow", noun: "a slow server", Timed: true, write: isSlow,
			How: "Each answer of a server comes a tenth of the TTL late, but at most 100 ms. A master also gets so slow that the Sentinels replace it."},
		{ID: "clock-jump", Title: "a server's clock jumps", noun: "a clock jump", Timed: true, write: clockJumps,
			How: "The clock of a server that has the lock jumps forward by one TTL."},
		{ID: "host-clock", Title: "a client's clock jumps", noun: "a client's clock jump", hasMoment: true, hasRace: true, write: hostClockJumps,
			How: "The wall clock of a rival jumps forward by two TTLs, or that of the holder jumps back, while the holder works."},
		{ID: "reset", Title: "a connection breaks", noun: "a broken connection", write: connectionsBreak,
			How: "The holder's connections to all lock servers are reset, as by a proxy that restarts. New connections work."},
		{ID: "late-command", Title: "a lock command arrives late", noun: "a late command of the lock", write: lateCommand,
			How: "The network delays an acquire, a renewal or a release of one client, or the reply to it. The client may have given up on it by then."},
		{ID: "cut-off", Title: "the holder is cut off", noun: "a holder that is cut off", Timed: true, write: holderCutOff,
			How: "The holder renews its lease during long work, and loses all lock servers. It checks its lease before it writes."},
		{ID: "split", Title: "the network splits", noun: "a partition", Timed: true, write: splits,
			How: "The network splits in two. Any of the clients, servers and Sentinels can be on either side."},
		{ID: "paused-early", Title: "holder pauses, then checks", noun: "a pause before the check", variantOf: "paused", hasMoment: true, hasRace: true, write: pausedBeforeCheck,
			How: "The holder stops for longer than the TTL. Then it checks its lease before it writes."},
		{ID: "paused", Title: "holder checks, then pauses", noun: "a paused holder", Timed: true, hasMoment: true, hasRace: true, write: pausedAfterCheck,
			How: "The holder checks its lease, stops for longer than the TTL, and then writes."},
		{ID: "suspended", Title: "the holder is suspended", noun: "a suspended holder", variantOf: "paused", hasMoment: true, hasRace: true, write: suspended,
			How: "The holder stops for longer than the TTL, and so does its clock, as in a suspended VM. Then it checks its lease before it writes."},
		{ID: "late-write", Title: "a write arrives late", noun: "a late write", hasMoment: true, hasRace: true, write: lateWrite,
			How: "The holder checks its lease and writes. Its network fails: its lock connections break, and the write arrives after the TTL."},
		{ID: "minority-restart", Title: "minority cut + empty restart", noun: "an empty restart after a minority cut", variantOf: "restarts-empty", hasRace: true, write: afterMinorityCut(restartsEmpty),
			How: "A minority of the servers is unreachable during the acquire. Then a server that has the lock restarts empty."},
		{ID: "minority-clock", Title: "minority cut + clock jump", noun: "a clock jump after a minority cut", variantOf: "clock-jump", hasRace: true, write: afterMinorityCut(clockJumps),
			How: "A minority of the servers is unreachable during the acquire. Then the clock of a server that has the lock jumps."},
	}
}

// w1 is the holder that the faults aim at.
var w1 = []string{scenario.HostName(0)}

func on(kind, role string) faults.Spec { return faults.Spec{Kind: kind, Nodes: []string{role}} }

func dies(d *draft) {
	d.lasting(on("crash-node", d.pickServer()), d.stopping, d.unlessReplaced(w1Released))
}

// unlessReplaced returns the step at which a server comes back. A master stays away for the whole
// fault instead: if it came back in the middle of its failover, chance would decide the cell.
func (d *draft) unlessReplaced(step faults.Trigger) faults.Trigger {
	if d.lock.System.Sentinels > 0 || d.lock.HasStandby() {
		return afterItsTime
	}
	return step
}

func diesUnreplicated(d *draft) {
	until := d.unlessReplaced(w1Released)
	d.lasting(on("crash-node", scenario.RoleHolder), d.stopping, until)
	lag := on("cut-replication", scenario.RoleReplicas)
	switch {
	case d.lock.hasMembers():
		d.membersLag(until)
	case d.lock.elects():
		d.skip = noPeerLinks
	case d.lock.System.Sentinels > 0:
		lag.Nodes = d.pickLagging()
		fallthrough
	default:
		d.lasting(lag, d.acquiring, until)
	}
	d.mayRefuseAfter(0)
}

// pickLagging returns the replicas that lag, and chooses the next master. Sentinels look at the priority of a
// replica before they look at its data.
func (d *draft) pickLagging() []string {
	replicas := d.DataNodes()[1:]
	i := d.way.pick("", "one replica lags", "one replica lags, and its replica-priority makes it the master")
	if i == 0 {
		return replicas
	}
	if i == 2 {
		d.Nodes.Prefer = replicas[0]
	}
	return replicas[:1]
}

func restartsEmpty(d *draft) {
	d.Nodes.Persistence = cluster.PersistNone
	restarts(d)
	switch f := &d.Faults[len(d.Faults)-1]; {
	case d.lock.System.Elects: // it can join only after an election, and the rivals must not wait for that
		f.Empty, f.Down = true, locks.Duration(d.settings.margin())
	case d.lock.System.Durable:
		d.skip = &Skip{"keeps its disk", "chaos cannot restart this server without its disk", false}
	}
}

func restarts(d *draft) {
	f := on("restart-node", d.pickServer())
	f.Down = locks.Duration(d.lock.Setup.RestartDelay)
	d.pickPhase(d.lock.Setup.RestartDelay)
	tooShort := func(t time.Duration) bool { return t <= d.lock.Setup.RestartDelay }
	if d.pickLengthOf(slices.DeleteFunc(d.lengths(), tooShort)) {
		f.Down = locks.Duration(d.length)
	}
	d.add(f, d.holding)
}

// losesPower uses a restart in two cases: the fault power-loss cannot keep a server down, and it is too slow for a
// race. The restart loses all data, unless the server syncs each write.
func losesPower(d *draft) {
	staysDown, syncsAll := d.lock.Setup.RestartDelay > 0, d.Nodes.Persistence == cluster.PersistAlways
	switch {
	case syncsAll && (staysDown || d.lock.System.Sentinels > 0): // a master may return during its failover
		restarts(d)
	case (staysDown || d.racer != "") && !syncsAll:
		restartsEmpty(d)
	case d.lock.System.Elects && d.way.also("all members lose power"):
		d.aroundAcquire(on("power-loss", scenario.RoleAll))
	default:
		d.aroundAcquire(on("power-loss", scenario.RoleHolder))
	}
}

// unlimited is the Short of the Skip for servers whose memory has no limit.
const unlimited = "maxmemory 0"

func evicts(d *draft) {
	switch {
	case d.lock.System.Service != "":
		d.skip = &Skip{"no eviction", "this server does not drop data to make room", true}
	case d.lock.HasNoLimit():
		d.skip = &Skip{unlimited, "with maxmemory 0, Redis evicts nothing. It grows until the system kills it: see the rows of a dead server and of a restart", true}
	case d.lock.Setup.NoEviction && d.lock.Theirs == nil: // a run must prove that line for the user
		d.skip = &Skip{"noeviction", "with maxmemory-policy noeviction, Redis refuses writes instead", true}
	}
	f := on("evict", scenario.RoleHolder)
	f.For = locks.Duration(d.settings.margin())
	d.add(f, d.holding)
}

func flushes(d *draft) {
	if d.lock.System.Service != "" {
		d.skip = &Skip{"no cache", "this server is no cache, and has no FLUSHALL", true}
	}
	d.add(on("flush", scenario.RoleHolder), d.holding)
}

func plannedFailover(d *draft) {
	f := faults.Spec{Kind: "failover", How: "command", For: locks.Duration(d.settings.margin())}
	switch {
	case d.lock.HasStandby(): // a switchover stops the primary, and then promotes the standby
		dies(d)
		return
	case d.lock.elects():
		d.skip = &Skip{"no handover", "chaos cannot ask this service to move its leader", false}
	case d.lock.System.Replicas == 0:
		d.skip = &Skip{"no replicas", "this lock has no replicas", true}
	case d.lock.Setup.PauseWrites:
		f.How = "drain"
		f.For = max(f.For, locks.Duration(d.lock.Setup.RestartDelay))
	}
	d.pickHeadStart()
	d.add(f, d.holding)
}

func connectionsBreak(d *draft) {
	f := on("reset", scenario.RoleAll)
	f.Hosts, f.Optional = w1, d.lead > 0 // before its acquire, w1 may have no connection
	d.add(f, d.holding)
}

func hangs(d *draft) {
	if d.lock.System.Sharded && d.stepped && d.lead == 0 {
		masterWakes(d)
		return
	}
	if d.lock.hasMembers() {
		memberHangs(d)
		return
	}
	d.pickPhase(0)
	d.pickLength()
	d.lasting(on("pause-node", scenario.RoleHolder), d.stopping, d.unlessReplaced(w1Releases))
}

// isSlow delays the links. The fault slow exists only for Redis, and steady traffic would overload it.
func isSlow(d *draft) {
	d.pickPhase(0)
	if d.lock.System.Sentinels > 0 && d.pickLengthOf(d.failoverSteps()) {
		isOverloaded(d)
		return
	}
	f := on("delay", scenario.RoleHolder)
	f.Latency = locks.Duration(min(d.settings.TTL/20, 50*time.Millisecond).Round(time.Millisecond))
	d.lasting(f, d.acquiring, w1Released)
}

// isOverloaded lets a master answer so late that the Sentinels replace it, although it still runs each command.
func isOverloaded(d *draft) {
	d.condition = cmp.Or(d.condition, &Condition{"overload", "if the master's answers take longer than down-after"})
	master := d.DataNodes()[:1]
	askers := slices.Concat(d.HostNames(), d.without(master...))
	d.lasting(faults.Spec{Kind: "hold", Hosts: askers, Nodes: master, Direction: string(cluster.Replies), Optional: true}, d.holding, afterItsTime)
}

func clockJumps(d *draft) {
	f := on("clock-jump", d.pickServer())
	f.By = d.Lock.TTL
	d.add(f, d.holding)
}

func holderCutOff(d *draft) {
	if d.lock.System.Elects && d.way.also("a round trip of the holder takes "+roundTrip.String()) {
		d.answerLate()
	}
	f := on("partition", scenario.RoleAll)
	f.Hosts = w1
	d.pickLengthOf(d.aroundTimeouts())
	d.lasting(f, d.holding, w1Releases)
	d.Lock.Watchdog, d.hold = true, max(d.hold, d.settings.lasts())
}

func pausedBeforeCheck(d *draft) {
	d.lasting(faults.Spec{Kind: "pause-host", Hosts: w1}, d.read, d.rivalRead)
	d.hold = 0
}

func suspended(d *draft) {
	pausedBeforeCheck(d)
	d.Faults[len(d.Faults)-1].Suspend = true
	d.needsHostClock()
}

func (d *draft) needsHostClock() {
	if d.world == scenario.Simulation {
		return
	}
	if err := vclock.Probe(); err != nil {
		d.skip = &Skip{"no client clock", "chaos cannot give a client its own clock here: " + err.Error(), false}
	}
}

func hostClockJumps(d *draft) {
	f := faults.Spec{Kind: "clock-jump", Hosts: d.HostNames()[1:2], By: 2 * d.Lock.TTL}
	if d.way.also("the clock of the holder jumps back") {
		f.Hosts, f.By = w1, -f.By
	}
	d.add(f, d.holding)
	d.needsHostClock()
}

// pausedAfterCheck needs no check, because it has passed. Without one, the checker sees that the holder relies
// on the lock, also if its library knows the end of the lease.
func pausedAfterCheck(d *draft) {
	d.lasting(faults.Spec{Kind: "pause-host", Hosts: w1}, d.writing, d.rivalRead)
	d.trusting, d.hold = true, 0
}

// lateWrite also takes the lock servers from the holder. Otherwise a library that renews its lease, or a lock that
// lasts as long as its connection, would keep the lock and so get an easier test.
func lateWrite(d *draft) {
	write, broken, cut := on("hold", cluster.Resource), on("reset", scenario.RoleAll), on("partition", scenario.RoleAll)
	write.Hosts, write.Direction = w1, string(cluster.Requests)
	broken.Hosts, broken.Optional, cut.Hosts = w1, true, w1
	d.lasting(write, d.writing, d.rivalRead)
	d.add(broken, d.writing)
	d.lasting(cut, d.writing, d.rivalRead)
	d.hold = 0
}

func afterMinorityCut(then func(*draft)) func(*draft) {
	return func(d *draft) {
		// Some clients wait for each server. They get the lock only when the cut has ended.
		if d.Quorum() > 1 && d.lead == 0 && d.way.also("the cut ends during the acquire") {
			cut := on("partition", scenario.RoleMinority)
			cut.For = d.Lock.TTL / 5
			d.add(cut, d.acquiring)
			then(d)
			return
		}
		d.cutMinority()
		then(d)
		if q := d.Quorum(); q > 1 && d.stepped { // at worst, the nodes that know the last token answer too late
			d.lasting(faults.Spec{Kind: "partition", Hosts: d.HostNames()[1:2], Nodes: d.DataNodes()[1:q]}, d.holding, w1Released)
		}
	}
}

// Skip says why a row does not apply to a lock.
type Skip struct {
	Short string `json:"short"`
	Why   string `json:"why"`
	// Impossible is set if the fault cannot happen to this lock. Otherwise it can, but was not tried.
	Impossible bool `json:"impossible"`
}

// skipOf returns why a fault does not apply to the lock of a draft, or nil.
func (d *draft) skipOf(f faults.Spec) *Skip {
	kind, _ := faults.Of(f)
	for _, role := range f.Nodes {
		if len(d.NodesIn(role, kind)) == 0 {
			return &Skip{"no " + role, fmt.Sprintf("this lock has no %s", role), true}
		}
	}
	sys := d.lock.System
	if works := sys.Service == "" || kind.AnyServer() || slices.Contains(sys.Faults, f.Kind); kind.Nodes && !works {
		return &Skip{"Redis only", fmt.Sprintf("chaos does not have the fault %s for this server", f.Kind), false}
	}
	return nil
}
