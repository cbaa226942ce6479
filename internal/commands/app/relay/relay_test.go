package relay

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// The hook sees each request once, also if the client is slow to begin. The service gets its own name.
func TestRequests(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s got %s", r.Host, body)
	}))
	defer service.Close()
	addr, seen := service.Listener.Addr().String(), make(chan *Request, 1)
	r, err := Open(t.Context(), "127.0.0.1", addr, false, func(net.Addr) Hook {
		return func(_ context.Context, r *Request, _ []byte) Done {
			return func(bool) bool { seen <- r; return false }
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for _, wait := range []time.Duration{0, 2 * firstWord} {
		conn, err := net.Dial("tcp", r.Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		time.Sleep(wait)
		replies := bufio.NewReader(conn)
		for _, rest := range []string{"Content-Length: 2\r\n\r\nhi", "Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n"} {
			fmt.Fprint(conn, "POST /pay HTTP/1.1\r\nHost: relay\r\n"+rest)
			reply, err := http.ReadResponse(replies, nil)
			if err != nil {
				t.Fatal(err)
			}
			body, _ := io.ReadAll(reply.Body)
			if got := <-seen; string(body) != addr+" got hi" || got == nil || !got.Accepted() || string(got.Body) != "hi" {
				t.Errorf("%q, %+v", body, got)
			}
		}
	}
}
