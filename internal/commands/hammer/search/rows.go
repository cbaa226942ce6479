package search

import (
	"time"

	"lockchaos/internal/engine/catalogue"
)

// This file gives each fault of the catalogue its search.

// row is a fault with its search. id is its ID in versus.json.
type row struct {
	*catalogue.Fault
	id string
	values
}

// values says how a search chooses the target, the moment and the length of a fault.
type values struct {
	// hasMoment is set if write says itself when the fault comes, and hasRace if a race would add nothing.
	hasMoment, hasRace bool
	write              func(*draft) // adds the faults to a scenario, or says why they cannot run
}

// NoFault is the ID of the row without a fault.
const NoFault = "no-fault"

// LastingID returns the ID of a row in the names of its checks and runs, which baselines compare. Each failover behind
// one address shares it with the fault that it resembles.
func LastingID(id string) string {
	resembles := map[*catalogue.Fault]*catalogue.Fault{
		catalogue.Dropped: catalogue.LaggingCrash, catalogue.Demoted: catalogue.PlannedFailover,
		catalogue.Silent: catalogue.ServerPause, catalogue.TwoPrimaries: catalogue.Partition,
	}
	if f := resembles[catalogue.FindStored(id)]; f != nil {
		return f.Stored()
	}
	return id
}

// These two rows test a lock without a fault.
var (
	noFault        = &catalogue.Fault{Name: NoFault, Title: "no fault", About: "Nothing fails."}
	clusterRedlock = &catalogue.Fault{
		Name: "cluster-redlock", Title: "Redlock over its masters",
		About: "Nothing fails, but redsync takes the three masters of one cluster for independent servers.",
	}
)

func rowOf(f *catalogue.Fault) *row { return &row{f, f.Stored(), valuesOf(f)} }

// valuesOf has the faults for which we know more values than the catalogue does. Each other one gets anyValues.
func valuesOf(f *catalogue.Fault) values {
	switch f {
	case noFault:
		return values{hasMoment: true, write: func(*draft) {}}
	case clusterRedlock:
		return values{hasMoment: true, write: redlockOverMasters}
	case catalogue.WorkerClock:
		return values{hasMoment: true, hasRace: true, write: workerClockJumps}
	case catalogue.MinorityRestart, catalogue.MinorityClock:
		return values{hasRace: true, write: afterMinorityCut(f)}
	}
	known := map[*catalogue.Fault]func(*draft){
		catalogue.CutOff: holderCutOff, catalogue.LateCommand: lateCommand,
		catalogue.Restart: restartsEmpty, catalogue.RestartWithDisk: restarts, catalogue.PowerLoss: losesPower, catalogue.Evict: evicts,
		catalogue.Crash: dies, catalogue.CrashWithSettings: onlyItsOutage, catalogue.LaggingCrash: diesUnreplicated, catalogue.ReturningMaster: masterReturns,
		catalogue.ServerPause: hangs, catalogue.WakingMaster: masterWakes, catalogue.Delay: isSlow, catalogue.Partition: splits,
		catalogue.PlannedFailover: plannedFailover,
		catalogue.Dropped:         dropsConnections, catalogue.Demoted: strands(f), catalogue.Silent: strands(f), catalogue.TwoPrimaries: twoPrimaries,
	}
	if write := known[f]; write != nil {
		return values{write: write}
	}
	return anyValues(f)
}

// anyValues searches a fault with only what the catalogue says of it.
func anyValues(f *catalogue.Fault) values {
	if f.OfHolder {
		return values{hasMoment: true, hasRace: true, write: func(d *draft) { d.keepFromWriting(f) }}
	}
	return values{write: func(d *draft) { d.meetHold(f) }}
}

// keepFromWriting lets a fault of the holder last until a rival has read. A holder that stops after its check needs no
// check. Without one, the checker sees that it relies on the lock, also if its library knows the end of the lease.
func (d *draft) keepFromWriting(f *catalogue.Fault) {
	from := d.read
	if f.AfterCheck {
		from = d.writing
	}
	d.prepare(f, d.injection())
	d.inject(f.Parts(d.injection()), from, d.rivalRead)
	d.trusting, d.hold = f.AfterCheck && f.Stops, 0
}

// meetHold tries each target of a fault, and both ends of its lengths. A fault that we repair, or that must meet a
// failover, ends around each timeout instead.
func (d *draft) meetHold(f *catalogue.Fault) {
	i, until := d.injection(), afterItsTime
	if f.HitsServer() {
		i = d.injection(d.pickServer())
	}
	least, most := f.Length(i.Times)
	i.Length = most
	switch {
	case f.Repaired:
		until = w1Released
		fallthrough
	case f.Leads:
		d.pickLength()
		i.Length = d.length
	case least < most && d.pickTime("the fault has a size of only %s", []time.Duration{least}) > 0:
		i.Length = least
	}
	d.prepare(f, i)
	d.inject(f.Parts(i), d.holding, until)
}
