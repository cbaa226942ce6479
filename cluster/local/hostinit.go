package local

import "lockchaos/host"

// InitOf completes the init of a host with its addresses and the password. If direct is set, the
// addresses are those of the nodes, not of the host's links.
func (c *Cluster) InitOf(name string, init host.Init, direct bool) (host.Init, error) {
	init.Host, init.Version = name, host.ProtocolVersion
	init.Password = c.Password()
	init.Nodes, init.Sentinel = c.hostNodes(name), c.sentinelInit(name)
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
	}
	for i, link := range init.Nodes {
		init.Nodes[i] = behind[link]
	}
	if s := init.Sentinel; s != nil {
		for announced, link := range s.Addresses {
			s.Addresses[announced] = behind[link]
		}
	}
	return init, nil
}
