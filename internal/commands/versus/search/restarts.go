package search

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/protocol/redisconf"
)

// This file has the rows in which a server comes back.

var persistenceSettings = []string{redisconf.AppendOnly, redisconf.AppendFsync, redisconf.NoSyncOnRewrite}

// The kill of a run loses no write, because the run first stops the syncs. While a slow disk delays a sync, a real
// kill loses the latest writes, as a power loss does. So that fault stands for it.
const slowDisk = "the disk is slow, so the kill loses the latest writes as a power loss does"

func restarts(d *draft) {
	d.decidedBy = persistenceSettings
	if d.way.alsoIf(d.Nodes.Persistence == cluster.PersistEverySec, slowDisk) {
		d.needs(result.When(result.SlowDisk, "with a slow disk, which keeps the latest writes from the append-only file"))
		losesPower(d)
		return
	}
	restartsWithFile(d)
}

func restartsWithFile(d *draft) {
	delay := d.lock.Setup.RestartDelay
	if delay > 0 && d.lock.System.Sentinels > 0 {
		d.holdsIf = fmt.Sprintf("the failover ends within %s after down-after, before the old master is back", column.FailoverTime)
	}
	f := on("restart-node", d.pickServer())
	f.Down = locks.Duration(delay)
	d.pickPhase(delay)
	tooShort := func(t time.Duration) bool { return t <= delay }
	if d.pickLengthOf(slices.DeleteFunc(d.lengths(), tooShort)) {
		f.Down = locks.Duration(d.length)
	}
	d.add(f, d.holding)
}

func restartsEmpty(d *draft) {
	d.Nodes.Persistence = cluster.PersistNone
	restartsWithFile(d)
	switch f := &d.Faults[len(d.Faults)-1]; {
	case d.lock.System.Elects: // it can join only after an election, and the rivals must not wait for that
		f.Empty, f.Down = true, locks.Duration(d.settings.Margin())
	case d.lock.System.Durable:
		d.skip = untried("keeps its disk", "chaos cannot restart this server without its disk")
	}
}

// losesPower uses a restart in two cases: the fault power-loss cannot keep a server down, and it is too slow for a
// race. The restart loses all data, unless the server syncs each write.
func losesPower(d *draft) {
	d.decidedBy = persistenceSettings
	staysDown, syncsAll := d.lock.Setup.RestartDelay > 0, d.Nodes.Persistence == cluster.PersistAlways
	switch {
	case syncsAll && (staysDown || d.lock.System.Sentinels > 0): // a master may return during its failover
		restartsWithFile(d)
	case (staysDown || d.racer != "") && !syncsAll:
		restartsEmpty(d)
	case d.lock.System.Elects && d.way.also("all members lose power"):
		d.aroundAcquire(on("power-loss", scenario.RoleAll))
	default:
		d.aroundAcquire(on("power-loss", scenario.RoleHolder))
	}
}
