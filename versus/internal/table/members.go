package table

import (
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// This file has the settings and the faults of etcd and PostgreSQL. Their n1 leads at the start.

// elects reports whether the servers are another service that elects a leader. Only Redis has a persistence.
func (l *Lock) elects() bool { return l.Machines > 1 && l.Setup.Persistence == "" && !l.hasStandby() }

func (l *Lock) hasStandby() bool { return l.Options["standby"] == true }

// hasMembers reports whether faults can act between the servers of etcd or PostgreSQL.
func (l *Lock) hasMembers() bool { return l.system.Elects || l.hasStandby() }

func (l *Lock) isPostgres() bool { return l.system.Service == cluster.KindPostgres }

// lostRequest is how long a client may wait for a request that was lost in an election. A fault must last
// longer. Otherwise the table would wrongly say "till fixed".
const lostRequest = 8 * time.Second

// electionTimeout is the default of etcd. The longer down-after of a Sentinel would also lengthen its leases.
const electionTimeout = time.Second

// requestTimeout leaves time for another try within a lease. etcdctl waits 5 s.
func (s Settings) requestTimeout() string {
	return min(5*time.Second, s.TTL/3).Round(time.Millisecond).String()
}

// advised returns the options that the documentation of the lock asks for.
func (l *Lock) advised() map[string]any {
	switch {
	case l.system.Elects: // gRPC sends keepalives at most each 10 s
		return map[string]any{"request_timeout": l.settings.requestTimeout(), "keepalive": "20s"}
	case l.isPostgres() && l.hardened:
		return map[string]any{"request_timeout": l.settings.requestTimeout(), "keepalive": max(locks.Duration(l.settings.TTL), locks.MinKeepAlive).String()}
	}
	return nil
}

// sessionSafeguards describes the settings of etcd or PostgreSQL.
func (l *Lock) sessionSafeguards() (all []string) {
	if l.hasStandby() && l.Setup.MinReplicas > 0 {
		all = append(all, "synchronous standby")
	}
	if silence, ok := l.Options["keepalive"].(string); ok {
		all = append(all, "keepalives give up after "+silence)
	}
	if limit, ok := l.Options["request_timeout"].(string); ok {
		all = append(all, "request timeout "+limit)
	}
	return all
}

// pickServer returns the server that a fault hits.
func (d *draft) pickServer() string {
	if d.lock.system.Elects && d.way.also("a follower is hit") {
		return d.follower()
	}
	return scenario.RoleHolder
}

func (d *draft) follower() string { return d.DataNodes()[1] }

// without returns the nodes that are not in a list.
func (d *draft) without(nodes ...string) []string {
	return slices.DeleteFunc(d.NodeNames(), func(n string) bool { return slices.Contains(nodes, n) })
}

// cutBetween splits the network. Each side has hosts and nodes.
func (d *draft) cutBetween(hosts, nodes, otherHosts, otherNodes []string, from, until faults.Trigger) {
	d.lasting(faults.Spec{Kind: "partition", Hosts: slices.Concat(hosts, nodes), Nodes: otherNodes}, from, until)
	d.lasting(faults.Spec{Kind: "partition", Hosts: slices.Concat(otherHosts, otherNodes), Nodes: nodes}, from, until)
}

// outlastFault makes the work of w1 as long as the fault, if its client renews its session by itself.
func (d *draft) outlastFault() {
	if d.stepped && d.lock.system.Elects {
		d.hold = max(d.hold, d.settings.lasts())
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
	d.cutBetween(nil, leader, nil, lagging, d.acquiring, until)
}

// memberHangs stops the server through which w1 renews its session.
func memberHangs(d *draft) {
	server := d.pickSilent()
	if d.lock.system.Elects {
		d.renewThrough(server)
	}
	d.lasting(on("pause-node", server), d.stopping, d.unlessReplaced(w1Releases))
	d.outlastFault()
}

// memberIsolated cuts off one server together with w1.
func memberIsolated(d *draft) {
	alone := []string{d.pickSilent()}
	d.cutBetween(w1, alone, d.HostNames()[1:], d.without(alone...), d.holding, w1Releases)
	d.outlastFault()
}
