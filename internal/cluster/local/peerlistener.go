package local

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/sys/incoming"
)

// peerListener listens on the address that a node announces to the other nodes, its peers. It knows
// a peer by its source address, and passes the connection to the link from this peer.
//
//	n2 (127.0.1.2) ─► peerListener of n1 ─► link n2→n1 ─► n1
//	s1 (127.0.1.4) ─►                └► link s1→n1 ─►
type peerListener struct {
	node     string
	listener net.Listener
	links    map[netip.Addr]*links.Link // by source address; not changed after serve
	bus      *peerListener              // for the bus of a Redis Cluster, which uses the same links; or nil
}

func openPeerListener(node string, at netip.AddrPort) (*peerListener, error) {
	ln, err := net.Listen("tcp4", at.String())
	if err != nil {
		return nil, fmt.Errorf("node %s: cannot listen on %s for its peers: %w", node, at, err)
	}
	return &peerListener{node: node, listener: ln, links: map[netip.Addr]*links.Link{}}, nil
}

func (e *peerListener) addr() netip.AddrPort { return e.listener.Addr().(*net.TCPAddr).AddrPort() }

// serve passes connections to their links until close. Connections that arrive before serve is
// called wait in the queue of the listener.
func (e *peerListener) serve(admit func(*links.Link, *net.TCPConn) bool) {
	for c := range incoming.All(e.listener, nil) {
		tcp := c.(*net.TCPConn)
		from, _ := netip.ParseAddrPort(c.RemoteAddr().String())
		l, ok := e.links[from.Addr()]
		if !ok { // without a link, no fault would affect the connection
			slog.Warn("refused a connection: only other nodes of the group may connect to the announced address of a node", "node", e.node, "from", from)
			links.Abort(tcp)
			continue
		}
		admit(l, tcp)
	}
}

func (e *peerListener) close() {
	_ = e.listener.Close()
	if e.bus != nil {
		e.bus.close()
	}
}

// openBus gives a node of a Redis Cluster a port for its bus, and an address to announce for it.
func (e *peerListener) openBus(n *service.Node) (err error) {
	if e.bus, err = openPeerListener(n.Name, anyPort); err != nil {
		return err
	}
	e.bus.links, n.AnnouncedBus = e.links, e.bus.addr()
	n.Bus, err = process.ReservePort(0)
	return err
}

// sourceOf returns the address from which the i-th node of a cluster dials. Linux has all addresses
// of 127.0.0.0/8. On macOS, the user must add them.
func sourceOf(i int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(i + 1)}) }

// maxPeers is the maximum number of nodes with their own source address.
const maxPeers = 200

// failsOver reports whether the cluster has replicas or Sentinels.
func failsOver(spec cluster.Spec) bool {
	return slices.ContainsFunc(spec.Nodes, func(n cluster.NodeSpec) bool { return n.Role != cluster.RolePrimary })
}

// validatePeers checks the roles of the nodes, and that there is exactly one master.
func (m *Machine) validatePeers(spec cluster.Spec) error {
	if !failsOver(spec) {
		return nil
	}
	if slices.ContainsFunc(spec.Nodes, func(n cluster.NodeSpec) bool { return n.Role == cluster.RoleShard }) {
		return validateShards(spec)
	}
	masters := 0
	for _, n := range spec.Nodes {
		switch {
		case !slices.Contains([]string{cluster.RolePrimary, cluster.RoleReplica, cluster.RoleSentinel}, n.Role):
			return fmt.Errorf("cluster %q: node %s: unknown role %q", spec.Name, n.Name, n.Role)
		case n.Name != cluster.Resource && m.services[n.Kind].Join == nil:
			return fmt.Errorf("cluster %q: node %s: %s does not support roles", spec.Name, n.Name, m.services[n.Kind].Name)
		case n.Role == cluster.RolePrimary && n.Name != cluster.Resource && n.Name != cluster.Tokens:
			masters++
		}
	}
	if masters != 1 || len(spec.Nodes) > maxPeers {
		return fmt.Errorf("cluster %q: %d masters and %d nodes, expected one master and at most %d nodes",
			spec.Name, masters, len(spec.Nodes), maxPeers)
	}
	return nil
}

// anyPort stands for any free port of this machine.
var anyPort = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), 0)

// openPeerListeners gives each node an address to announce, and each local node a source address.
// It opens the listeners that local nodes need.
func (c *Cluster) openPeerListeners() error {
	if !failsOver(c.spec) {
		return nil
	}
	for i, s := range c.group.Nodes {
		if s.Name == cluster.Resource {
			continue
		}
		if s.Forwarder == nil {
			s.Source = sourceOf(i)
		}
		at, given := c.outside.Announced[s.Name]
		s.Announced = at
		if given && !c.hasLocalPeer(s.Name) {
			continue
		}
		if !given {
			at = anyPort
		}
		e, err := openPeerListener(s.Name, at)
		if err != nil {
			return err
		}
		c.peerListeners[s.Name], s.Announced = e, e.addr()
		if c.group.Sharded() {
			if err := e.openBus(s); err != nil {
				return err
			}
		}
	}
	return nil
}

// hasLocalPeer reports whether another node of the group runs on this machine.
func (c *Cluster) hasLocalPeer(node string) bool {
	return slices.ContainsFunc(c.group.Nodes, func(s *service.Node) bool {
		return s.Name != node && s.Name != cluster.Resource && s.Forwarder == nil
	})
}

// peerPairs returns the links that are needed: from each local node to its peers.
func (c *Cluster) peerPairs() []pair {
	var pairs []pair
	for _, near := range c.group.Nodes {
		for far := range c.peerListeners {
			if near.Source.IsValid() && near.Name != far {
				pairs = append(pairs, pair{near.Name, far})
			}
		}
	}
	return pairs
}

// memberPairs returns the links between members. These dial their links directly, and need no peerListener.
func (c *Cluster) memberPairs() (pairs []pair) {
	for _, near := range c.group.Nodes {
		for _, far := range c.group.Nodes {
			if near.Linked && far.Linked && near != far {
				pairs = append(pairs, pair{near.Name, far.Name})
			}
		}
	}
	return pairs
}

// admitPeers begins to pass the connections of peers to their links.
func (c *Cluster) admitPeers() {
	for _, p := range c.peerPairs() {
		c.peerListeners[p.node].links[c.group.Find(p.host).Source] = c.links[p]
	}
	for _, e := range c.peerListeners {
		c.serving.Go(func() { e.serve((*links.Link).Admit) })
		if e.bus != nil {
			addr := c.group.Find(e.node).Bus.Addr()
			c.serving.Go(func() { e.bus.serve(func(l *links.Link, peer *net.TCPConn) bool { return l.AdmitTo(peer, addr) }) })
		}
	}
}
