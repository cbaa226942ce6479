package search

import (
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
)

// This file has what only a Redis Cluster needs.

func redlockOverMasters(d *draft) {
	d.Lock = scenario.Lock{System: "cluster-redlock", TTL: d.Lock.TTL}
	d.Deadline, d.grantless = locks.Duration(d.settings.Lasts()), true
}

// splitReadTimeout lets the rivals give up on the old master while w1 still has the lock.
const splitReadTimeout = 100 * time.Millisecond

// masterInMinority cuts off the master together with w1. The fault failover would miss the worst
// moment: it waits for the new master, and by then the old one refuses writes.
func masterInMinority(d *draft) {
	d.split(w1, d.DataNodes()[:1], d.unhurried, w1Released)
	if d.stepped && d.Lock.System != locks.External {
		d.Lock.ReadTimeout = locks.Duration(splitReadTimeout)
		d.needs(tally.When(tally.ShortTimeout, "if the clients give up on an unresponsive master after "+splitReadTimeout.String()))
	}
}

// shardWakes stops the master until it is replaced, while the acquire of w1 waits in its socket. The
// master answers that before it hears of its successor.
func shardWakes(d *draft) {
	const election = 1500 * time.Millisecond
	i := d.injection(scenario.RoleHolder)
	i.Length = 2*cluster.NodeTimeout(d.settings.DownAfter) + election
	d.inject(catalogue.ServerPause.Parts(i), d.acquiring, afterItsTime)
}
