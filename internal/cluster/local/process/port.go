package process

import (
	"errors"
	"fmt"
	"runtime"
	"syscall"
	"time"
)

// ReadyTimeout is the time limit for the start of a server. On a busy machine, kube-apiserver can
// need 30 s.
const ReadyTimeout = 60 * time.Second

// PortAttempts is the maximum number of ports that are tried for a new server.
const PortAttempts = 5

// ErrPortTaken means that another process has taken a port that was free.
var ErrPortTaken = errors.New("its port is taken")

// Port is a port of 127.0.0.1 that is reserved for one node: bound, but not listened on. A server
// that sets SO_REUSEADDR, as Redis does, can listen on it. While the node is down, no other process
// gets the port, and connections are refused.
type Port struct {
	Number int
	Fd     int
}

// ReservePort reserves a port: any free one if number is 0.
func ReservePort(number int) (*Port, error) {
	syscall.ForkLock.RLock()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(fd)
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, fmt.Errorf("cannot reserve a port: %w", err)
	}
	p := &Port{Number: number, Fd: fd}
	if err := p.bind(); err != nil {
		p.Free()
		return nil, fmt.Errorf("cannot reserve port %d of 127.0.0.1: %w", number, err)
	}
	if runtime.GOOS == "darwin" { // on macOS, a server cannot listen on a port that is bound here
		p.Free()
		p.Fd = -1
	}
	return p, nil
}

func (p *Port) bind() error {
	if err := syscall.SetsockoptInt(p.Fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return err
	}
	if err := syscall.Bind(p.Fd, &syscall.SockaddrInet4{Port: p.Number, Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return err
	}
	sa, err := syscall.Getsockname(p.Fd)
	if err != nil {
		return err
	}
	p.Number = sa.(*syscall.SockaddrInet4).Port // the type is right, because the socket is IPv4
	return nil
}

func (p *Port) Addr() string { return fmt.Sprintf("127.0.0.1:%d", p.Number) }

func (p *Port) Free() { _ = syscall.Close(p.Fd) }
