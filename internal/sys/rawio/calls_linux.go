//go:build !race

package rawio

import (
	"net"
	"os"
	"syscall"
	"unsafe"
)

func withoutBlocking(plain any) syscall.RawConn {
	var c syscall.Conn
	switch p := plain.(type) { // a type that embeds one of these may have a Read of its own
	case *net.TCPConn:
		c = p
	case *os.File:
		c = p
	default:
		return nil
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return nil
	}
	blocks := true
	_ = raw.Control(func(fd uintptr) { // if it is closed, the plain calls say so
		flags, _, errno := syscall.RawSyscall(syscall.SYS_FCNTL, fd, syscall.F_GETFL, 0)
		blocks = errno != 0 || flags&syscall.O_NONBLOCK == 0
	})
	if blocks {
		return nil
	}
	return raw
}

func read(fd uintptr, b []byte) (int, syscall.Errno)  { return call(syscall.SYS_READ, fd, b) }
func write(fd uintptr, b []byte) (int, syscall.Errno) { return call(syscall.SYS_WRITE, fd, b) }

func call(number, fd uintptr, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(number, fd, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

func readNow(fd uintptr, b []byte) (int, error) {
	n, errno := read(fd, b)
	if errno != 0 {
		return 0, errno
	}
	return n, nil
}
