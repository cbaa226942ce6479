package redistest

import (
	"errors"
	"net"
	"syscall"
)

// DialAsStranger connects with a socket that belongs to the user nobody. It needs root on Linux.
func DialAsStranger(addr string) (net.Conn, error) {
	const nobody = 65534
	d := net.Dialer{Control: func(_, _ string, c syscall.RawConn) error {
		var owned error
		err := c.Control(func(fd uintptr) { owned = syscall.Fchown(int(fd), nobody, nobody) })
		return errors.Join(err, owned)
	}}
	return d.Dial("tcp", addr)
}
