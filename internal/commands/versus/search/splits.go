package search

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/scenario"
)

// This file has the ways in which the network splits.

var noPeerLinks = untried("no peer links", "chaos cannot cut the links between the members of this service")

func splits(d *draft) {
	switch sys := d.lock.System; {
	case sys.Sharded:
		masterInMinority(d)
	case sys.OneAddress:
		twoPrimaries(d)
	case d.lock.hasMembers():
		memberIsolated(d)
	case d.lock.Elects():
		d.skip = noPeerLinks
	case d.pickSplit():
	case sys.Replicas > 0:
		masterIsolated(d)
	default:
		d.pickLength()
		rivals, holder := on("partition", scenario.RoleMajority), on("partition", scenario.RoleMinority)
		rivals.Hosts, holder.Hosts = d.HostNames()[1:], w1
		d.lasting(rivals, d.acquiring, w1Released)
		if sys.Nodes > 2 {
			d.lasting(holder, d.acquiring, w1Released)
		}
	}
}

// masterIsolated cuts off the master together with w1, with its rivals, or with w1 and a replica.
func masterIsolated(d *draft) {
	with := w1
	switch d.way.pick("", "the rivals stay with the old master", withReplica) {
	case 1:
		with = d.HostNames()[1:]
	case 2:
		masterKeepsReplica(d)
		return
	}
	d.lasting(faults.Spec{Kind: "failover", How: "isolate", Hosts: with}, d.unhurried, w1Released)
	if d.lead == 0 { // w1 asks after the failover
		d.mayRefuseAfter(d.settings.DownAfter + column.FailoverTime)
	}
}

const withReplica = "the old master keeps a replica"

func masterKeepsReplica(d *draft) {
	old := []string{d.DataNodes()[0], d.DataNodes()[d.lock.System.Replicas]}
	from := d.holding // w1 needs the Sentinels to find the master
	d.cutBetween(w1, old, d.HostNames()[1:], d.without(old...), from, w1Released)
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
	near := sides[i]
	farHosts := slices.DeleteFunc(d.HostNames(), func(h string) bool { return slices.Contains(near.hosts, h) })
	nearSources, farSources, farNodes := near.hosts, farHosts, d.without(near.nodes...)
	if d.lock.System.Replicas > 0 { // independent servers have no links between them
		nearSources, farSources = slices.Concat(near.hosts, near.nodes), slices.Concat(farHosts, farNodes)
		if !near.hasSentinel { // a minority of the Sentinels does not change when the failover comes
			d.pickLength()
		}
	}
	for _, f := range []faults.Spec{{Hosts: nearSources, Nodes: farNodes}, {Hosts: farSources, Nodes: near.nodes}} {
		if len(f.Hosts) > 0 && len(f.Nodes) > 0 {
			f.Kind = "partition"
			d.lasting(f, d.holding, w1Released)
		}
	}
	return true
}

// cutMinority makes a minority of the servers unreachable while w1 acquires.
func (d *draft) cutMinority() {
	if d.lock.System.Sentinels == 0 {
		d.aroundAcquire(on("partition", scenario.RoleMinority))
		return
	}
	// Clients use no replica, so the cut matters only to its replication.
	cut := on("cut-replication", scenario.RoleMinority)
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
