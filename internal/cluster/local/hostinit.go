package local

import (
	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
)

// InitOf completes the init of a host with its addresses and the password. If direct is set, the
// addresses are those of the nodes, not of the host's links.
func (c *Cluster) InitOf(name string, init host.Init, direct bool) (host.Init, error) {
	init.Host, init.Version = name, host.ProtocolVersion
	init.Password = c.Password()
	init.Nodes, init.Sentinel, init.Cluster = c.hostNodes(name), c.sentinelInit(name), c.clusterInit(name)
	if !direct {
		return init, nil
	}
	behind := map[string]string{}
	for _, n := range c.spec.Nodes {
		addr, err := c.NodeAddr(n.Name)
		if err != nil {
			return init, err
		}
		behind[c.links[pair{name, n.Name}].Addr()] = addr
		if n.OneAddress && n.Role == cluster.RolePrimary {
			behind[c.address.Of(name)] = addr
		}
	}
	for i, link := range init.Nodes {
		init.Nodes[i] = behind[link]
	}
	var addresses map[string]string
	if init.Sentinel != nil {
		addresses = init.Sentinel.Addresses
	} else if init.Cluster != nil {
		addresses = init.Cluster.Addresses
	}
	for announced, link := range addresses {
		addresses[announced] = behind[link]
	}
	return init, nil
}

// linksByAnnounced maps each address that a node announces to the link from a host to this node.
func (c *Cluster) linksByAnnounced(host string) map[string]string {
	addresses := map[string]string{}
	for _, n := range c.group.Nodes {
		if n.Announced.IsValid() {
			addresses[n.Announced.String()] = c.links[pair{host, n.Name}].Addr()
		}
	}
	return addresses
}
