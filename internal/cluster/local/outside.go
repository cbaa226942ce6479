package local

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
)

// Outside describes the nodes of a cluster that run on other machines.
type Outside struct {
	// Servers are the nodes that run on other machines, by name. This program starts all other
	// nodes.
	Servers map[string]outside.Server
	// Announced maps each node to the address that it announces to the other nodes. It is a
	// loopback address that leads to this node on every machine. For a node without an entry, an
	// address is chosen here.
	Announced map[string]netip.AddrPort
	// Partial means that this program runs only some of the nodes. Another program then waits until
	// all nodes have found each other.
	Partial bool
}

// UpWith is like Up, for a cluster with nodes on other machines.
func (m *Machine) UpWith(ctx context.Context, spec cluster.Spec, out Outside) (*Cluster, error) {
	if err := m.validate(spec); err != nil {
		return nil, err
	}
	spec.Password = cmp.Or(spec.Password, rand.Text())
	if !wire.PlainPassword.MatchString(spec.Password) {
		return nil, fmt.Errorf("cluster %q: its password must be 16 to 64 letters and digits", spec.Name)
	}
	c := newCluster(m, spec, out)
	if err := m.enter(c); err != nil {
		return nil, fmt.Errorf("cluster %q: %w", spec.Name, err)
	}
	if err := c.up(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("cluster %q: %w", spec.Name, err), c.Close())
	}
	return c, nil
}

// addNodes adds all nodes to the group. A node on another machine gets a forwarder.
func (c *Cluster) addNodes() (err error) {
	for _, spec := range c.spec.Nodes {
		n := &service.Node{NodeSpec: spec}
		if s, ok := c.outside.Servers[n.Name]; ok {
			if n.Forwarder, err = outside.Open(n.Name, s, c.login); err != nil {
				return err
			}
		}
		c.group.Nodes = append(c.group.Nodes, n)
	}
	return nil
}
