// Package peer tells whether a TCP connection within this machine comes from the user who runs this
// program. A proxy asks before it logs in for a client that has no password.
package peer

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
)

// ErrStranger is wrapped by the error for a connection that cannot be traced to our own user.
var ErrStranger = errors.New("it does not come from the user who runs chaos")

// Check returns nil if the other end of an accepted connection belongs to our own user. Call it
// directly after Accept: the kernel forgets the owner of a closed socket. An error that does not wrap
// ErrStranger means that the system gave no answer.
func Check(c net.Conn) error {
	client, server := endpoint(c.RemoteAddr()), endpoint(c.LocalAddr())
	own, err := false, error(nil)
	if client.IsValid() && server.IsValid() {
		own, err = ownedBy(os.Geteuid(), client, server)
	}
	if err == nil && !own {
		err = ErrStranger
	}
	if err != nil {
		return fmt.Errorf("connection from %s: %w", c.RemoteAddr(), err)
	}
	return nil
}

func endpoint(a net.Addr) netip.AddrPort {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(tcp.AddrPort().Addr().Unmap(), uint16(tcp.Port))
}
