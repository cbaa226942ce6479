package search

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/protocol/redisconf"
	"lockchaos/internal/sys/vclock"
)

// This file chooses the values of the faults that need more than anyValues.

// w1 is the holder that the faults aim at.
var w1 = []string{scenario.HostName(0)}

// lastDial is a time after a failover at which no client still dials the dead master.
const lastDial = 10 * time.Second

func dies(d *draft) {
	server, until := d.pickServer(), d.unlessReplaced(w1Released)
	if d.lock.on.HasReplicas {
		d.holdsIf = inSync
	}
	if d.lock.on.HasSentinel { // an earlier return is another fault
		d.length += lastDial
	}
	d.stop(catalogue.Crash, server, until)
	if d.lock.hasMembers() && len(d.DataNodes()) > 1 && server == scenario.RoleHolder && d.way.also("the other servers lag") {
		d.membersLag(until)
		d.mayRefuseAfter(0)
	}
}

// onlyItsOutage is for a fault that the search already has with another client.
func onlyItsOutage(d *draft) {
	d.skip = untried("no search", "the search tries a dead machine only with your own client")
}

// masterReturns brings the master back just after its failover, or at each step of it. A delayed restart rules the steps out.
func masterReturns(d *draft) {
	i := d.pickStopped(catalogue.ReturningMaster, scenario.RoleHolder)
	delay := d.lock.Setup.RestartDelay
	d.pickLengthOf(slices.DeleteFunc(d.failoverSteps(), func(t time.Duration) bool { return t < delay }))
	d.length = max(d.length, delay)
	i.Length = d.length
	d.inject(catalogue.ReturningMaster.Parts(i), d.holding, afterItsTime)
	words := fmt.Sprintf("if the master is back after %s", d.length)
	if !d.condition.Has(tally.OtherTimes) {
		words += fmt.Sprintf(", with a lease of %s and a down-after of %s", d.settings.TTL, d.lock.Setup.DownAfter)
	}
	d.needs(tally.When(tally.Return, words))
}

func (d *draft) stop(f *catalogue.Fault, server string, until faults.Trigger) {
	d.inject(f.Parts(d.pickStopped(f, server)), d.holding, until)
}

// pickStopped lets the machine of a server die or hang. Rivals that wait for it can miss a lost lock, so another way hits only
// the process.
func (d *draft) pickStopped(f *catalogue.Fault, server string) catalogue.Injection {
	i := d.injection(server)
	isDifferent := d.lock.on.HasSentinel || f != catalogue.ServerPause && d.lock.System.Replicas > 0
	i.Refuses = d.way.alsoIf(isDifferent, "only the server's process fails, not its machine")
	if !i.Refuses && server == scenario.RoleHolder {
		i.Servers = []string{scenario.RoleMachine}
	}
	return i
}

// unlessReplaced returns the step at which a server comes back. A master stays away for the whole
// fault instead: if it came back in the middle of its failover, chance would decide the cell.
func (d *draft) unlessReplaced(step faults.Trigger) faults.Trigger {
	if d.lock.on.HasSentinel || d.lock.HasStandby() {
		return afterItsTime
	}
	return step
}

func diesUnreplicated(d *draft) {
	until := d.unlessReplaced(w1Released)
	d.stop(catalogue.LaggingCrash, scenario.RoleHolder, until)
	lag := d.lag(catalogue.LaggingCrash, until)
	if d.lock.on.HasSentinel {
		lag.Nodes = d.pickLagging()
	}
}

// lag adds the prelude of a fault that meets replicas without the lock.
func (d *draft) lag(f *catalogue.Fault, until faults.Trigger) *faults.Spec {
	i := d.injection()
	d.mayRefuseAfter(0)
	if d.needsReplicas() > 0 && d.lead == 0 { // the master may die only after that patience, and a lag cannot heal without it
		i.Length += d.patience
	}
	lag := d.inject(f.Prelude(i), d.acquiring, until)
	lag.Most += locks.Duration(i.Length - d.length)
	return lag
}

// needsReplicas returns the number of replicas without which a master of Redis gives no lock.
func (d *draft) needsReplicas() int {
	if !d.lock.on.HasSentinel && !d.lock.on.OneAddress {
		return 0
	}
	return max(d.Lock.Wait, d.lock.Setup.MinReplicas)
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
		d.prefer(replicas[0])
	}
	return replicas[:1]
}

func (d *draft) prefer(replica string) {
	d.Nodes.Prefer = replica
	d.needs(tally.When(tally.Priority, "if replica-priority prefers the replica that lags"))
}

func evicts(d *draft) {
	d.decidedBy = []string{redisconf.MaxMemory, redisconf.Policy}
	if d.lock.Setup.NoEviction { // without a limit, too
		d.Nodes.Eviction = cluster.EvictNone
	}
	d.meetHold(catalogue.Evict)
}

func plannedFailover(d *draft) {
	i := d.injection(scenario.RoleMachine)
	if !d.lock.HasStandby() { // its switchover is a stop of the primary
		i.Length = d.settings.Margin()
		d.pickHeadStart()
	}
	d.inject(catalogue.PlannedFailover.Parts(i), d.holding, afterItsTime)
}

func hangs(d *draft) {
	switch {
	case d.lock.on.IsSharded && d.stepped && d.lead == 0:
		shardWakes(d)
	case d.lock.hasMembers():
		memberHangs(d)
	default:
		d.pickPhase(0)
		d.pickLength()
		d.stop(catalogue.ServerPause, scenario.RoleHolder, d.unlessReplaced(w1Releases))
	}
}

// masterWakes ends the hang at each step of the failover.
func masterWakes(d *draft) {
	steps := d.failoverSteps()
	d.length = steps[len(steps)-1]
	d.pickPhase(0)
	d.pickLengthOf(steps)
	d.inject(catalogue.WakingMaster.Parts(d.injection(scenario.RoleHolder)), d.holding, afterItsTime)
}

func isSlow(d *draft) {
	d.pickPhase(0)
	if d.lock.on.HasSentinel && d.pickLengthOf(d.failoverSteps()) {
		isOverloaded(d)
		return
	}
	d.inject(catalogue.Delay.Parts(d.injection(scenario.RoleHolder)), d.acquiring, w1Released)
}

// isOverloaded lets a master answer so late that the Sentinels replace it, although it still runs each command.
func isOverloaded(d *draft) {
	d.needs(tally.When(tally.Overload, "if the master's replies take longer than down-after"))
	master := d.DataNodes()[:1]
	askers := slices.Concat(d.HostNames(), d.without(master...))
	d.lasting(faults.Spec{Kind: "hold", Hosts: askers, Nodes: master, Direction: string(cluster.Replies), Optional: true}, d.holding, afterItsTime)
}

func holderCutOff(d *draft) {
	if d.lock.System.Elects && d.way.also("a round trip of the holder takes "+roundTrip.String()) {
		d.answerLate()
	}
	d.pickLengthOf(d.aroundTimeouts())
	d.inject(catalogue.CutOff.Parts(d.injection()), d.holding, w1Releases)
	d.Lock.Watchdog, d.hold = true, max(d.hold, d.settings.Lasts())
}

func workerClockJumps(d *draft) {
	i := d.injection()
	_, i.Length = catalogue.WorkerClock.Length(i.Times)
	if d.way.also("the clock of the holder jumps back") {
		i.Length = -i.Length
	} else {
		i.Worker = i.Other
	}
	d.inject(catalogue.WorkerClock.Parts(i), d.holding, afterItsTime)
}

func afterMinorityCut(f *catalogue.Fault) func(*draft) {
	return func(d *draft) {
		i, then := d.injection(), valuesOf(f.Of).write
		// Some clients wait for each server. They get the lock only when the cut has ended.
		if d.Quorum() > 1 && d.lead == 0 && d.way.also("the partition heals during the acquire") {
			i.Length = d.settings.TTL / 5
			d.inject(f.Prelude(i), d.acquiring, afterItsTime)
			then(d)
			return
		}
		d.cutMinority(f)
		then(d)
		if q := d.Quorum(); q > 1 && d.stepped { // at worst, the nodes that know the last token answer too late
			d.lasting(faults.Spec{Kind: "partition", Hosts: d.HostNames()[1:2], Nodes: d.DataNodes()[1:q]}, d.holding, w1Released)
		}
	}
}

func impossible(needs string) *tally.Omission {
	return &tally.Omission{Short: "n/a", Why: "it needs " + needs, Impossible: true, Obstacle: tally.MissingPart}
}

func untried(short, why string) *tally.Omission { return &tally.Omission{Short: short, Why: why} }

// skipOf returns why the search cannot give a fault to the lock of a draft, or nil.
func (d *draft) skipOf(f faults.Spec) *tally.Omission {
	kind, _ := faults.Of(f)
	switch sys := d.lock.System; {
	case d.lock.on.IsRedis:
	case f.Empty && !sys.Elects:
		return untried("keeps its disk", "chaos cannot restart this server without its disk")
	case f.Nodes != nil && kind.Nodes && !kind.AnyServer() && !slices.Contains(sys.Faults, f.Kind):
		return untried("Redis only", fmt.Sprintf("chaos does not have the fault %s for this server", f.Kind))
	}
	return nil
}

// skipOn returns why a lock cannot get a fault in any way, or nil.
func skipOn(l *lock, f *catalogue.Fault) *tally.Omission {
	switch {
	case !f.AppliesTo(l.on):
		return impossible(f.Needs)
	case f == clusterRedlock && !l.on.IsSharded:
		return impossible(catalogue.MoveSlot.Needs)
	case f.SetsWorkerClock && l.world != scenario.Simulation:
		if err := vclock.Probe(); err != nil {
			return untried("no client clock", "chaos cannot give a worker its own clock here: "+err.Error())
		}
	}
	return nil
}
