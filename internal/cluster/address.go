package cluster

import (
	"context"
	"net"
)

// Address is the only address that the hosts know of a primary and its replica, see NodeSpec.OneAddress. A connection
// stays with the node that it has reached.
type Address interface {
	// Lead sends new connections to a node. With "", they get a reset.
	Lead(node string)
	// Promote makes the replica a primary without scripts. The old primary is not told.
	Promote(ctx context.Context) (node string, err error)
	// Demote makes a node a replica of the primary.
	Demote(ctx context.Context, node string) error
	// Disconnect closes the open connections of some hosts, and returns their number.
	Disconnect(hosts ...string) int
	// Silence lets nothing pass between the hosts and a node any more, not even the packets of TCP itself.
	Silence(ctx context.Context, node string) error
	// Dial connects as a host does, and logs in. Its commands are not recorded.
	Dial(ctx context.Context, host string) (net.Conn, error)
}
