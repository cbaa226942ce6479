package outside

import (
	"context"
	"net"
)

// Server is a server that this program did not start.
type Server struct {
	// Dial connects to the server, with TLS if it has that. Without LogIn, the new connection must be ready for commands.
	Dial func(ctx context.Context) (net.Conn, error)
	// LogIn logs in on a connection from Dial, when its client has given the password of the run. The client gets an
	// error reply of the server. LogIn needs NoPassword, and may be nil.
	LogIn func(server net.Conn) error
	// Guard wraps a connection from Dial for the client at the address from. It may be nil.
	Guard func(from string, server net.Conn) net.Conn
	// Listen is the address on this machine, as host:port. If it is empty, a free port is chosen.
	Listen string
	// NoPassword means that the server accepts commands without the password of the run, because it has
	// no password or because we log in. The forwarder then requires the password.
	NoPassword bool
	// RunID returns the run id of the server, for the proof of a failover.
	RunID func() string
	// Streams means that we may read the stream that the server sends to its replicas.
	Streams bool
}
