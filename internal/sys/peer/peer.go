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

// IsRoot reports whether the other end of an accepted connection is known to belong to root.
func IsRoot(c net.Conn) bool {
	is, _ := ownedBy(0, endpoint(c.RemoteAddr()), endpoint(c.LocalAddr()))
	return is
}

// AnyUserVariable opens the ports of our servers to other users, such as an adapter in a container.
const AnyUserVariable = "LOCKCHAOS_ANY_USER"

// AnyUser reports whether AnyUserVariable is set.
func AnyUser() bool { return os.Getenv(AnyUserVariable) == "1" }

// Admit is like Check, but obeys AnyUserVariable.
func Admit(c net.Conn) error {
	if AnyUser() {
		return nil
	}
	return Check(c)
}

// CanAdmit returns an error if Admit would refuse our own user, because the system hides the owners of sockets.
func CanAdmit() error {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	c, err := net.Dial("tcp4", l.Addr().String())
	if err != nil {
		return err
	}
	defer c.Close()
	accepted, err := l.Accept()
	if err != nil {
		return err
	}
	defer accepted.Close()
	if err := Admit(accepted); err != nil {
		return fmt.Errorf("%w: this system does not tell the user of a connection (%v)", ErrOpen, err)
	}
	return nil
}

// ErrOpen is wrapped by the error for a server that would be open to other users.
var ErrOpen = errors.New("chaos cannot keep other users of this machine out (to admit them, set " + AnyUserVariable + "=1)")

func endpoint(a net.Addr) netip.AddrPort {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(tcp.AddrPort().Addr().Unmap(), uint16(tcp.Port))
}
