// Package rawio reads and writes pipes and sockets without telling Go's scheduler of each system call.
//
// An ordinary call wakes the monitor thread of a process that was idle. For short messages to and fro, that thread
// costs more than the messages. A call that cannot block does not need it.
package rawio

import (
	"io"
	"net"
	"os"
	"syscall"
)

// Stream is a pipe or a socket. One goroutine at a time may read, and one may write. Deadlines, Close and errors work as
// for the plain one.
type Stream struct {
	plain   any
	raw     syscall.RawConn // nil if calls could block
	in, out transfer
}

// transfer is the running call of one direction. A closure for each call would be an allocation.
type transfer struct {
	data  []byte
	n     int
	errno syscall.Errno
	try   func(fd uintptr) (done bool)
}

// Of wraps an io.Reader, an io.Writer, or both. The Stream makes raw calls only for a non-blocking *os.File or
// *net.TCPConn. For any other value, it calls the methods of that value.
func Of(plain any) *Stream {
	s := &Stream{plain: plain, raw: withoutBlocking(plain)}
	s.in.try = func(fd uintptr) bool {
		s.in.n, s.in.errno = read(fd, s.in.data)
		return s.in.errno != syscall.EAGAIN
	}
	s.out.try = func(fd uintptr) bool {
		s.out.n, s.out.errno = write(fd, s.out.data)
		return true
	}
	return s
}

func (s *Stream) Read(b []byte) (int, error) {
	if s.raw == nil || len(b) == 0 {
		return s.plain.(io.Reader).Read(b)
	}
	s.in.data = b
	if s.raw.Read(s.in.try) != nil { // it is closed or late, and the plain call says so
		return s.plain.(io.Reader).Read(b)
	}
	switch {
	case s.in.errno != 0:
		return 0, s.failed("read", s.in.errno)
	case s.in.n == 0:
		return 0, io.EOF
	}
	return s.in.n, nil
}

// ReadNow reads what has arrived. Its error is syscall.EAGAIN if that is nothing. It may be called while another
// goroutine waits for the same connection.
func ReadNow(c syscall.RawConn, b []byte) (n int, err error) {
	if closed := c.Control(func(fd uintptr) { n, err = readNow(fd, b) }); closed != nil {
		return 0, closed
	}
	return n, err
}

func (s *Stream) Write(b []byte) (int, error) {
	n, err := s.WriteNow(b)
	if err != nil || n == len(b) {
		return n, err
	}
	more, err := s.plain.(io.Writer).Write(b[n:])
	return n + more, err
}

// WriteNow writes as much as it can without waiting, which may be nothing.
func (s *Stream) WriteNow(b []byte) (int, error) {
	s.out.data = b
	if s.raw == nil || len(b) == 0 || s.raw.Write(s.out.try) != nil || s.out.errno == syscall.EAGAIN {
		return 0, nil
	}
	if s.out.errno != 0 {
		return 0, s.failed("write", s.out.errno)
	}
	return s.out.n, nil
}

// failed words an error as the plain call would. A socket reports a reset only once, so no second call can do that.
func (s *Stream) failed(call string, errno syscall.Errno) error {
	switch p := s.plain.(type) {
	case net.Conn:
		return &net.OpError{Op: call, Net: p.LocalAddr().Network(), Source: p.LocalAddr(), Addr: p.RemoteAddr(), Err: os.NewSyscallError(call, errno)}
	case *os.File:
		return &os.PathError{Op: call, Path: p.Name(), Err: errno}
	}
	return errno
}

// Conn is a connection that reads and writes through a Stream.
type Conn struct {
	*net.TCPConn
	stream *Stream
}

func NewConn(c *net.TCPConn) Conn { return Conn{c, Of(c)} }

func (c Conn) Read(b []byte) (int, error)  { return c.stream.Read(b) }
func (c Conn) Write(b []byte) (int, error) { return c.stream.Write(b) }
