package search

import (
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// This file has the choices that all rows share: the race, the holder and the moment.

const longWork = "the holder renews its lease during long work"

// Options of pickMoment. The next command is the first renewal, or else the write.
const (
	usualMoment       = 0
	justBeforeAcquire = 1
	justBeforeNext    = 4
)

var inARace = tally.When(tally.Race, "if the holder has only a bare majority of the servers, as when two clients ask at once")

// pickRace lets another client ask just before w1. Its requests reach only a minority in time, so w1 gets a bare
// majority without any fault.
func (d *draft) pickRace() {
	if d.lock.System.Quorum() == 1 || d.Hosts == scenario.MaxHosts || !d.way.also("two clients ask at once") {
		return
	}
	d.needs(inARace)
	d.racer = scenario.HostName(d.Hosts)
	d.Hosts++
	asks := before(d.racer, history.Acquire, 1)
	start := d.prelude + d.settings.Margin()
	d.wait(asks, start)
	d.acquires = start + d.settings.TTL/60 // the racer has not given up yet
	late := faults.Spec{Kind: "hold", Hosts: []string{d.racer}, Nodes: []string{scenario.RoleMajority}, Direction: string(cluster.Requests)}
	late.Until, late.Optional = faults.On(after("w1", history.Read, 1)), true
	d.add(late, faults.On(asks))
}

// pickHolder chooses between one lease and long work with renewals. The long work outlasts the fault, a delayed
// restart, and the lease that the servers may have then.
func (d *draft) pickHolder() {
	d.way.renews = d.way.also(longWork)
	if !d.way.renews {
		return
	}
	d.Lock.Watchdog = true
	d.hold = d.settings.Lasts() + d.lock.Setup.RestartDelay + d.settings.TTL
}

// pickMoment moves the faults to a command of the holder. A row with two faults starts its first at acquiring, and
// its second at holding. So both come before the command, or the command comes between them, or both come after it.
func (d *draft) pickMoment() {
	commands, times := []string{"the acquire", "the write"}, []time.Duration{0, d.hold}
	if d.Lock.Watchdog { // each later renewal is like the first
		commands, times = []string{"the acquire", "a renewal"}, []time.Duration{0, d.settings.TTL / 3}
	}
	margin := d.settings.Margin()
	options, offsets := []string{""}, []time.Duration{0}
	for i, command := range commands {
		options = append(options, "just before "+command, "around "+command, "just after "+command)
		offsets = append(offsets, times[i]-3*margin, times[i]-margin, times[i]+margin)
	}
	if !d.Lock.Watchdog { // the hold ends with the write
		options = slices.Delete(options, len(options)-2, len(options))
	}
	d.way.moment = d.way.pick(options...)
	if d.way.moment == usualMoment {
		return
	}
	acquires := d.prelude + 4*margin
	at := acquires + offsets[d.way.moment]
	d.acquires = acquires
	d.lead = 2 * margin
	d.acquiring, d.holding = faults.At(at), faults.At(at+d.lead)
	d.unhurried = d.holding
	if at < acquires {
		d.mayRefuseAfter(acquires)
	}
}
