package search

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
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
		d.needs(tally.When(tally.SlowDisk, "with a slow disk, which keeps the latest writes from the append-only file"))
		losesPower(d)
		return
	}
	restartsWithFile(d)
}

func restartsWithFile(d *draft) { d.restart(catalogue.RestartWithDisk) }
func restartsEmpty(d *draft)    { d.restart(catalogue.Restart) }

// restart brings a server back after the delay of its column, or around a later timeout.
func (d *draft) restart(f *catalogue.Fault) {
	delay := d.lock.Setup.RestartDelay
	if delay > 0 && d.lock.on.HasSentinel {
		d.holdsIf = fmt.Sprintf("the failover ends within %s after down-after, before the old master is back", deployment.FailoverTime)
	}
	i := d.injection(d.pickServer())
	i.On.Down = delay
	d.pickPhase(delay)
	if d.pickLengthOf(slices.DeleteFunc(d.lengths(), func(t time.Duration) bool { return t <= delay })) {
		i.On.Down = d.length
	}
	if f == catalogue.Restart && d.lock.System.Elects { // it can join only after an election, and the rivals must not wait for that
		i.On.Down = d.settings.Margin()
	}
	d.inject(f.Parts(i), d.holding, afterItsTime)
}

// losesPower uses a restart in two cases: the fault power-loss cannot keep a server down, and it is too slow for a
// race. The restart loses all data, unless the server syncs each write.
func losesPower(d *draft) {
	d.decidedBy = persistenceSettings
	staysDown, syncsAll := d.lock.Setup.RestartDelay > 0, d.Nodes.Persistence == cluster.PersistAlways
	i := d.injection(scenario.RoleHolder)
	i.On.SyncsEachWrite, i.On.Down = false, 0 // the run must prove that the server syncs
	switch {
	case syncsAll && (staysDown || d.lock.on.HasSentinel): // a master may return during its failover
		restartsWithFile(d)
		return
	case (staysDown || d.racer != "") && !syncsAll:
		restartsEmpty(d)
		return
	case d.lock.System.Elects && d.way.also("all members lose power"):
		i.Servers = []string{scenario.RoleAll}
	}
	i.Times.Work = 0 // w1 asks at once, so the fault waits for no other job
	cut := catalogue.PowerLoss.Parts(i)[0]
	cut.For = 0
	d.aroundAcquire(cut)
}
