package peer

import (
	"net"
	"net/netip"
	"testing"

	"golang.org/x/sys/unix"

	"lockchaos/internal/testkit/testtier"
)

// Java reaches an IPv4 address with an IPv6 socket.
func TestTheOtherEndIsOpenUntilItsClientGivesUp(t *testing.T) {
	testtier.Needs(t, testtier.IPv6)
	l := listen(t, "127.0.0.1:0")
	fd, err := unix.Socket(unix.AF_INET6, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err == nil {
		err = unix.Connect(fd, &unix.SockaddrInet6{Addr: netip.MustParseAddr("::ffff:127.0.0.1").As16(), Port: l.Addr().(*net.TCPAddr).Port})
	}
	if err == nil { // a close then leaves nothing in the kernel
		err = unix.SetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1})
	}
	if err != nil {
		t.Fatal(err)
	}
	c := accept(t, l)
	if _, err := askKernel(endpoint(c.RemoteAddr()), endpoint(c.LocalAddr())); hasSockDiag() != (err == nil) {
		t.Errorf("sock_diag counts as working: %t, but its answer is %v", hasSockDiag(), err)
	}
	if !OtherEnd(c).IsOpen {
		t.Error("an open end counts as closed")
	}
	unix.Close(fd)
	if OtherEnd(c).IsOpen {
		t.Error("a closed end counts as open")
	}
}
