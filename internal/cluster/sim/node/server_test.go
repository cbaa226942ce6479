package node

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"

	"lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/testkit/redistest"
)

// server is a connection to a real redis-server that only this test uses.
type server struct {
	t    *testing.T
	conn net.Conn
	r    *bufio.Reader
	w    *bufio.Writer
	// newer means that the server is not the Redis 7.0 that the node follows.
	newer bool
}

// startServer starts a redis-server on a free port and ends it with the test.
func startServer(t *testing.T, args ...string) *server {
	t.Helper()
	real := redistest.Start(t, args...)
	s := dial(t, real.Addr)
	s.newer = !strings.Contains(real.Info(t.Context(), "server").Val(), "redis_version:7.0.")
	return s
}

func dial(t *testing.T, addr string) *server {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return &server{t: t, conn: conn, r: bufio.NewReader(conn), w: bufio.NewWriter(conn)}
}

func (s *server) send(args []string) {
	fmt.Fprintf(s.w, "*%d\r\n", len(args))
	for _, a := range args {
		fmt.Fprintf(s.w, "$%d\r\n%s\r\n", len(a), a)
	}
}

func (s *server) flush() {
	if err := s.w.Flush(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *server) do(args ...string) any {
	s.send(args)
	s.flush()
	return s.reply()
}

// reply reads one reply, and returns it in the types of Node.Do.
func (s *server) reply() any {
	line, err := s.r.ReadString('\n')
	if err != nil || len(line) < 3 {
		s.t.Fatalf("redis-server: %q, %v", line, err)
	}
	kind, rest := line[0], line[1:len(line)-2]
	n, _ := strconv.ParseInt(rest, 10, 64)
	switch kind {
	case '+':
		return resp.Status(rest)
	case '-':
		return resp.Error(rest)
	case ':':
		return n
	case '$':
		return s.bulk(n)
	}
	if n < 0 {
		return nil
	}
	out := make([]any, n)
	for i := range out {
		out[i] = s.reply()
	}
	return out
}

func (s *server) bulk(n int64) any {
	if n < 0 {
		return nil
	}
	b := make([]byte, n+2)
	if _, err := io.ReadFull(s.r, b); err != nil {
		s.t.Fatal(err)
	}
	return string(b[:n])
}
