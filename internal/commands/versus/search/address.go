package search

import (
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/scenario"
)

// This file has the rows in which servers behind one address fail over.

const inSync = "the replicas are up to date"

// behindAddress has the kinds of hammer for the rows in which such servers get another fault.
var behindAddress = map[string]string{
	result.Dies: "dropped", "dies-unreplicated": "dropped", "planned-failover": "demoted", result.Hangs: "silent", splitRow: "two-primaries",
	"restarts-empty": "",
}

func failover(how string) faults.Spec { return faults.Spec{Kind: "failover", How: how} }

// dropConnections stands for a primary that dies.
func (d *draft) dropConnections() {
	f := failover("dropped")
	f.For = locks.Duration(d.lock.Setup.Address.Gap)
	d.add(f, d.holding)
}

// strand leaves the connections on the old primary. In a way of the search, the rivals connect anew, and so does the
// holder after its work. Otherwise a client that never comes back would hide the answer.
func (d *draft) strand(how string, from faults.Trigger) {
	f := failover(how)
	if !d.stepped {
		d.add(f, from)
		return
	}
	f.Hosts = d.HostNames()[1:]
	d.add(f, from)
	d.add(faults.Spec{Kind: "reset", Hosts: w1, Nodes: d.DataNodes(), Optional: true}, w1Releases)
}

// movesLagging lets a failover meet a replica that lags, if the way chooses that.
func (d *draft) movesLagging(how string, from faults.Trigger) {
	d.holdsIf = inSync
	if d.way.alsoIf(d.lock.Setup.Address.Lags, "the replica lags") {
		d.needs(result.When(result.Lag, "if the replica lacks the latest writes"))
		d.lasting(on("cut-replication", scenario.RoleReplicas), d.acquiring, w1Released)
		d.mayRefuseAfter(0)
	}
	d.strand(how, from)
}

// twoPrimaries moves the address only when w1 has the lock, because w1 may open its connection with its acquire.
func twoPrimaries(d *draft) {
	f := failover("two-primaries")
	f.Hosts = d.HostNames()[1:]
	if !d.stepped || d.lead > 0 {
		d.add(f, d.holding)
		return
	}
	d.lasting(f, d.acquiring, d.read)
	d.mayRefuseAfter(0)
}
