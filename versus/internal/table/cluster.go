package table

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/history"
	"lockchaos/host"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// NeverGranted means that the hosts asked again and again without any fault, and none got the lock.
const NeverGranted Answer = "never-granted"

// hasCluster reports whether a lock of the table uses a Redis Cluster.
func (t *Table) hasCluster() bool {
	return slices.ContainsFunc(t.Locks, func(l *Lock) bool { return l.System.Sharded })
}

// addClusterRows adds the rows that only a Redis Cluster has, if the table has one.
func (t *Table) addClusterRows() {
	if !t.hasCluster() {
		return
	}
	t.Rows = slices.Insert(t.Rows, slices.Index(t.Rows, t.row("split"))+1, clusterRows()...)
}

func clusterRows() []*Row {
	return []*Row{
		{ID: "slot-moves", Title: "the lock's slot moves", noun: "a moving slot", Timed: true, variantOf: "no-fault", write: slotMoves,
			How: "A resharding moves the keys of the lock to another master. The slot stays open meanwhile."},
		{ID: "cluster-redlock", Title: "Redlock over its masters", noun: "Redlock over its masters", variantOf: "no-fault", hasMoment: true, write: redlockOverMasters,
			How: "Nothing fails, but redsync takes the three masters of one cluster for independent servers."},
	}
}

func (d *draft) needsCluster() {
	if !d.lock.System.Sharded {
		d.skip = &Skip{"no cluster", "this lock does not use a Redis Cluster", true}
	}
}

func slotMoves(d *draft) {
	d.needsCluster()
	d.lasting(faults.Spec{Kind: "move-slot"}, d.holding, w1Released)
}

func redlockOverMasters(d *draft) {
	d.needsCluster()
	d.Lock = scenario.Lock{System: "cluster-redlock", TTL: d.Lock.TTL}
	d.Guards, d.Deadline, d.grantless = d.Guards[:1], locks.Duration(d.settings.lasts()), true
}

// splitReadTimeout lets the rivals give up on the old master while w1 still has the lock.
const splitReadTimeout = 100 * time.Millisecond

// masterInMinority cuts off the master together with w1. The fault failover would miss the worst
// moment: it waits for the new master, and by then the old one refuses writes.
func masterInMinority(d *draft) {
	master, others := d.DataNodes()[:1], d.DataNodes()[1:]
	d.cutBetween(w1, master, d.HostNames()[1:], others, d.unhurried, w1Released)
	if d.stepped && d.Lock.System != locks.External {
		d.Lock.ReadTimeout = locks.Duration(splitReadTimeout)
	}
}

// masterWakes stops the master until it is replaced, while the acquire of w1 waits in its socket. The
// master answers that before it hears of its successor.
func masterWakes(d *draft) {
	const election = 1500 * time.Millisecond
	f := on("pause-node", scenario.RoleHolder)
	f.For = locks.Duration(2*cluster.NodeTimeout(d.settings.DownAfter) + election)
	d.add(f, d.acquiring)
}

// neverGranted tells of a run whose lock was never granted, or returns "". The checker has no verdict for such
// a run, so the answer needs acquires that the masters of a cluster have turned away.
func neverGranted(h *history.History) string {
	const least = 10
	moved := 0
	for _, e := range h.Events {
		if granted(e) {
			return ""
		}
		if e.Do == history.Acquire && strings.Contains(e.Text, "MOVED ") {
			moved++
		}
	}
	if moved < least {
		return ""
	}
	return fmt.Sprintf("Nobody got the lock. In %d acquires, the masters without its slot answered MOVED.", moved)
}

// clusterNotes names the settings of a Redis Cluster that are shorter than in production.
func (t *Table) clusterNotes() []string {
	if !t.hasCluster() {
		return nil
	}
	return []string{
		fmt.Sprintf("The cluster's node timeout is half of its down-after; the default of Redis is 15s. Its client reloads the slots after %s: by default, go-redis tries a dead master for up to 1m.",
			host.ClusterReload),
		"In the usual way, the cluster's master hangs during an acquire, and wakes after it was replaced.",
		fmt.Sprintf("When the network splits, the cluster's master is in the minority. Its clients have a read timeout of %s. The simulation has no cluster.", splitReadTimeout),
	}
}
