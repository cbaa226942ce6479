package local

import (
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/address"
	"lockchaos/internal/cluster/local/links"
)

// openAddress puts the nodes behind one address, if their spec asks for that. The replica must have joined.
func (c *Cluster) openAddress() error {
	if !c.spec.Nodes[0].OneAddress {
		return nil
	}
	a, err := address.Open(&c.group, c.spec.Hosts, func(host, node string) *links.Link { return c.links[pair{host, node}] })
	if err != nil {
		return err
	}
	c.failovers.Close()
	c.failovers, c.address = a, a
	return nil
}

// Address returns nil unless the nodes are behind one address.
func (c *Cluster) Address() cluster.Address {
	if c.address == nil {
		return nil
	}
	return c.address
}
