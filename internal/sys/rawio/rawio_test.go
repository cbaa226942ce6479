package rawio

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"testing"
	"time"
)

func pair(t *testing.T) (near, far *net.TCPConn) {
	l, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	near, errDial := net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
	far, errAccept := l.AcceptTCP()
	if err := errors.Join(errDial, errAccept); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = near.Close(), far.Close() })
	return near, far
}

// A library decides by the type of an error whether it repeats a command.
func TestErrorsAreThoseOfThePlainConnection(t *testing.T) {
	ports := regexp.MustCompile(`:\d+`)
	for name, trouble := range map[string]func(near, far *net.TCPConn){
		"ended":  func(_, far *net.TCPConn) { far.Close() },
		"reset":  func(_, far *net.TCPConn) { _, _ = far.SetLinger(0), far.Close() },
		"closed": func(near, _ *net.TCPConn) { near.Close() },
		"late":   func(near, _ *net.TCPConn) { near.SetDeadline(time.Now().Add(time.Millisecond)) },
	} {
		errorsOf := func(wrap func(*net.TCPConn) net.Conn) string {
			near, far := pair(t)
			c := wrap(near)
			trouble(near, far)
			_, errRead := c.Read(make([]byte, 1))
			var errWrite error
			if name != "late" { // the deadline of a write has a timer of its own
				_, errWrite = c.Write([]byte("x"))
			}
			return ports.ReplaceAllString(fmt.Sprintf("%[1]T %[1]v, %[2]T %[2]v", errRead, errWrite), "")
		}
		got, want := errorsOf(func(c *net.TCPConn) net.Conn { return NewConn(c) }), errorsOf(func(c *net.TCPConn) net.Conn { return c })
		if got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestAWriteWaitsForRoom(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	sent, out := bytes.Repeat([]byte("0123456"), 1<<20), Of(w)
	n, err := out.WriteNow(sent)
	if err != nil || n == len(sent) {
		t.Fatalf("a pipe that nobody reads took %d bytes: %v", n, err)
	}
	go func() {
		defer w.Close()
		out.Write(sent[n:])
	}()
	if got, err := io.ReadAll(Of(r)); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d of %d bytes came: %v", len(got), len(sent), err)
	}
}
