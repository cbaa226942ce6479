package relay

import (
	"context"
	"io"
	"net"
	"testing"
)

func TestAHookBreaksAConnectionOnlyAtAReply(t *testing.T) {
	service, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	go func() { // it echoes one byte, unless that is a farewell
		for conn, err := service.Accept(); err == nil; conn, err = service.Accept() {
			b := make([]byte, 1)
			if conn.Read(b); b[0] != 'q' {
				conn.Write(b)
			}
			conn.Close()
		}
	}()
	replies := make(chan bool, 1)
	r, err := Open(t.Context(), "127.0.0.1", service.Addr().String(), false, func(net.Addr) Hook {
		return func(context.Context, *Request, []byte) Done {
			return func(hasReply bool) bool { replies <- hasReply; return hasReply }
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for message, want := range map[string]bool{"w": true, "q": false} {
		conn, err := net.Dial("tcp", r.Addr())
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(conn, message)
		if got, _ := io.ReadAll(conn); len(got) > 0 || <-replies != want {
			t.Errorf("%s: the client got %q, and the hook must see a reply: %v", message, got, want)
		}
		conn.Close()
	}
}
