package search

import (
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
)

// This file has the faults of etcd and PostgreSQL. Their n1 leads at the start.

// hasMembers reports whether faults can act between the servers of etcd or PostgreSQL.
func (l *lock) hasMembers() bool { return l.System.Elects || l.HasStandby() }

// lostRequest is how long a client may wait for a request that was lost in an election. A fault must last
// longer. Otherwise the table would lack an answer.
const lostRequest = 8 * time.Second

// pickServer returns the server that a fault hits.
func (d *draft) pickServer() string {
	if d.lock.System.Elects && d.way.also("a follower is hit") {
		return d.follower()
	}
	return scenario.RoleHolder
}

func (d *draft) follower() string { return d.DataNodes()[1] }

// without returns the nodes that are not in a list.
func (d *draft) without(nodes ...string) []string {
	return slices.DeleteFunc(d.NodeNames(), func(n string) bool { return slices.Contains(nodes, n) })
}

// outlastFault makes the work of w1 as long as the fault, if its client renews its session by itself.
func (d *draft) outlastFault() {
	if d.stepped && d.lock.System.Elects {
		d.hold = max(d.hold, d.settings.Lasts())
	}
}

// renewThrough lets w1 open its session at one member. The client of etcd would choose any, and then renews only there.
func (d *draft) renewThrough(member string) {
	if d.stepped && d.lead == 0 {
		d.aroundAcquire(faults.Spec{Kind: "hold", Hosts: w1, Nodes: d.without(member)})
	}
}

// answerLate gives w1 the round trip of a real network while it opens its session. The client of etcd looks at its
// deadline once a second, so with the round trip of one machine, chance decides whether it notices the end in time.
func (d *draft) answerLate() {
	if d.stepped && d.lead == 0 {
		d.aroundAcquire(faults.Spec{Kind: "delay", Hosts: w1, Nodes: d.DataNodes(), Latency: locks.Duration(roundTrip / 2)})
	}
}

const roundTrip = 40 * time.Millisecond

// pickSilent returns the server that w1 uses for its session, and that falls silent for the others.
func (d *draft) pickSilent() string {
	server := d.NodesIn(d.pickServer(), faults.Kind{})[0]
	if server == d.follower() { // the leader stays, and ends the session on time
		d.answerLate()
	}
	return server
}

// membersLag cuts one follower or all from the leader.
func (d *draft) membersLag(until faults.Trigger) {
	leader, lagging := d.DataNodes()[:1], d.DataNodes()[1:]
	if len(lagging) > 1 && d.way.also("only one follower lags") {
		lagging = lagging[:1]
	}
	d.lasting(faults.Spec{Kind: "partition", Hosts: leader, Nodes: lagging}, d.acquiring, until)
	d.lasting(faults.Spec{Kind: "partition", Hosts: lagging, Nodes: leader}, d.acquiring, until)
}

// memberHangs stops the server through which w1 renews its session.
func memberHangs(d *draft) {
	server := d.pickSilent()
	if d.lock.System.Elects {
		d.renewThrough(server)
	}
	d.inject(catalogue.ServerPause.Parts(d.injection(server)), d.holding, d.unlessReplaced(w1Releases))
	d.outlastFault()
}

// memberIsolated cuts off one server together with w1.
func memberIsolated(d *draft) {
	d.split(w1, []string{d.pickSilent()}, d.holding, w1Releases)
	d.outlastFault()
}
