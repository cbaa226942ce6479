package search

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/scenario"
)

// This file has the ways in which the network splits.

func splits(d *draft) {
	switch {
	case d.lock.on.IsSharded:
		masterInMinority(d)
	case d.lock.hasMembers() || d.lock.on.HasLeader:
		memberIsolated(d)
	case d.pickSplit():
	case d.lock.on.HasReplicas:
		masterIsolated(d)
	default:
		d.pickLength()
		d.split(w1, []string{scenario.RoleMajority}, d.acquiring, w1Released)
	}
}

// split cuts the network in two. One side has some hosts and nodes.
func (d *draft) split(hosts, nodes []string, from, until faults.Trigger) {
	f := catalogue.Partition
	if len(hosts) == 0 { // a scenario names the side with hosts
		hosts, nodes = d.HostNames(), d.without(nodes...)
	}
	if len(nodes) == 0 {
		f = catalogue.CutOff
	}
	d.inject(f.Parts(d.injection(nodes...)), from, until).Hosts = hosts
}

// masterIsolated cuts off the master together with w1, with its rivals, or with w1 and a replica.
func masterIsolated(d *draft) {
	with := w1
	switch d.way.pick("", "the competing workers are on the old master's side", withReplica) {
	case 1:
		with = d.HostNames()[1:]
	case 2:
		masterKeepsReplica(d)
		return
	}
	d.lasting(faults.Spec{Kind: "failover", How: "isolate", Hosts: with}, d.unhurried, w1Released)
	if d.lead == 0 { // w1 asks after the failover
		d.mayRefuseAfter(d.settings.DownAfter + deployment.FailoverTime)
	}
}

const withReplica = "the old master keeps a replica"

func masterKeepsReplica(d *draft) {
	old := []string{d.DataNodes()[0], d.DataNodes()[d.lock.System.Replicas]}
	d.split(w1, old, d.holding, w1Released) // w1 needs the Sentinels to find the master
}

// sides returns each way to split the network, as the side of the first server. The other servers are alike, and so
// are the Sentinels, so only their number matters.
func (d *draft) sides() (all []side) {
	servers := d.DataNodes()
	sentinels := d.without(servers...)
	for _, hosts := range [][]string{w1, d.HostNames()[1:], d.HostNames(), nil} {
		for firstSentinel := len(sentinels); firstSentinel >= 0; firstSentinel-- {
			for firstOther := len(servers); firstOther > 0; firstOther-- {
				nodes := slices.Concat(servers[:1], servers[firstOther:], sentinels[firstSentinel:])
				isWhole := len(hosts) == d.Hosts && len(nodes) == len(servers)+len(sentinels)
				if !isWhole {
					all = append(all, side{hosts, nodes, firstSentinel < len(sentinels)})
				}
			}
		}
	}
	return all
}

// side is one part of a split network.
type side struct {
	hosts, nodes []string
	hasSentinel  bool
}

// pickSplit reports whether the way has one of all splits, and not a usual one.
func (d *draft) pickSplit() bool {
	var options []string
	sides := d.sides()
	for _, s := range sides {
		options = append(options, fmt.Sprintf("one side has %s", strings.Join(slices.Concat(s.hosts, s.nodes), ", ")))
	}
	i := d.way.widen(options)
	if i < 0 {
		return false
	}
	if d.lock.on.HasReplicas && !sides[i].hasSentinel { // a minority of the Sentinels does not change when the failover comes
		d.pickLength()
	}
	d.split(sides[i].hosts, sides[i].nodes, d.holding, w1Released)
	return true
}

// cutMinority makes a minority of the servers unreachable while w1 acquires.
func (d *draft) cutMinority(f *catalogue.Fault) {
	if !d.lock.on.HasSentinel {
		d.prepare(f, d.injection())
		return
	}
	// Clients use no replica, so the cut matters only to its replication.
	cut := faults.Spec{Kind: "cut-replication", Nodes: []string{scenario.RoleMinority}}
	behind := d.NodesIn(scenario.RoleMinority, faults.Kind{Data: true})
	if len(behind) > 0 && d.way.also("the replica-priority of the unreachable replica makes it the master") {
		d.prefer(behind[0])
		d.lasting(cut, d.acquiring, w1Released)
		return
	}
	if d.needsReplicas() > d.lock.System.Replicas-len(behind) && d.lead == 0 { // w1 gets no lock during the cut, so the cut must end by itself
		cut.For = locks.Duration(d.length)
	}
	d.aroundAcquire(cut)
}
