package search

import (
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
)

// This file has the failovers behind one address.

const inSync = "the replicas are up to date"

func dropsConnections(d *draft) {
	d.inject(catalogue.Dropped.Parts(d.injection()), d.holding, afterItsTime)
	if d.lock.on.Lags {
		d.lag(catalogue.Dropped, w1Released)
	} else {
		d.holdsIf = inSync
	}
}

// strands leaves the connections on the old primary. In a way of the search, the rivals connect anew, and so does the
// holder after its work. Otherwise a client that never comes back would hide the answer.
func strands(f *catalogue.Fault) func(*draft) {
	return func(d *draft) {
		d.holdsIf = inSync
		if d.way.alsoIf(d.lock.on.Lags, "the replica lags") {
			d.needs(tally.When(tally.Lag, "if the replica lacks the latest writes"))
			d.inject(f.Prelude(d.injection()), d.acquiring, w1Released)
			d.mayRefuseAfter(0)
		}
		move := d.inject(f.Parts(d.injection()), d.holding, afterItsTime)
		if d.stepped {
			move.Hosts = d.HostNames()[1:]
			d.inject(catalogue.Reset.Parts(d.injection()), w1Releases, afterItsTime).Optional = true
		}
	}
}

// twoPrimaries moves the address only when w1 has the lock, because w1 may open its connection with its acquire.
func twoPrimaries(d *draft) {
	move := catalogue.TwoPrimaries.Parts(d.injection())[0]
	move.Hosts = d.HostNames()[1:]
	if !d.stepped || d.lead > 0 {
		d.add(move, d.holding)
		return
	}
	d.lasting(move, d.acquiring, d.read)
	d.mayRefuseAfter(0)
}
