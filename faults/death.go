package faults

import (
	"cmp"
	"context"
	"slices"

	"lockchaos/internal/cluster"
)

// death kills servers and starts them again. With Spec.Silent, their machines die, and not only their processes.
type death struct {
	c     Controls
	spec  Spec
	id    string
	links *links // all links of the dead machines; nil if only processes have died
}

func newDeath(c Controls, s Spec, id string) *death { return &death{c: c, spec: s, id: id} }

// begin kills the nodes. It silences their links first, so that the close of a dying process reaches nobody.
func (d *death) begin(ctx context.Context, nodes []string, kill func(context.Context, string) (string, error)) (string, error) {
	killAll := func() (string, error) {
		return each(nodes, func(n string) (string, error) { return kill(ctx, n) })
	}
	if !d.spec.Silent {
		return killAll()
	}
	m := d.spec.members
	d.links = newPairLinks(d.c, d.spec, d.id, slices.Concat(crossing(nodes, m.hosts, nodes), crossing(nodes, m.peers, m.peers)))
	silenced := d.links.apply(ctx, cluster.Rule{Silent: true, Drop: true, Direction: cluster.Both})
	killed, err := killAll() // even after an error, because end starts the nodes
	if err := cmp.Or(silenced, err); err != nil {
		return "", err
	}
	silence, err := d.links.proveSilence(ctx)
	return killed + "; " + silence, err
}

// end starts the nodes. As on a real machine, the network is back before the server.
func (d *death) end(ctx context.Context, nodes []string) (string, error) {
	if d.links != nil {
		if err := d.links.lift(ctx); err != nil {
			return "", err
		}
	}
	return each(nodes, func(n string) (string, error) { return d.c.StartNode(ctx, n) })
}
