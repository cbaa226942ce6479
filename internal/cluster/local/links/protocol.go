package links

import (
	"context"
	"fmt"
	"net"
	"time"
)

// Protocol is the protocol on a link.
type Protocol struct {
	Name string
	// Commands means that the link can parse the requests, so a rule may name commands.
	Commands bool
	// Probe checks that the server at addr answers. It connects from the local address from.
	Probe func(ctx context.Context, from, addr string) error
	// Admit refuses a client by returning an error. It may be nil.
	Admit func(client net.Conn) error
	// KeepAlive means that the server relies on TCP keepalives, which the link must not answer during a cut.
	KeepAlive bool
}

// Probe checks that the node answers through the link.
func (l *Link) Probe(ctx context.Context) (time.Duration, error) {
	start := time.Now()
	if err := l.protocol.Probe(ctx, ProbeSource.String(), l.Addr()); err != nil {
		return 0, fmt.Errorf("%s: probe: %w", l.title, err)
	}
	return time.Since(start), nil
}
