package redistest

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/stalltest"
)

// Stock is a server with the defaults of Redis, which keeps its port and its files across a restart.
type Stock struct {
	Server
	Port int
	args []string
}

// lastPort stays below the ports of outgoing connections, which could take that of a dead server.
var lastPort atomic.Int32

// StartStock starts a server with a config file. args follow that file.
func StartStock(t testing.TB, config string, args ...string) *Stock {
	t.Helper()
	s, dir := new(Stock), t.TempDir()
	for s.Addr == "" {
		s.Port = 12000 + os.Getpid()%16*1000 + int(lastPort.Add(1))
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", s.Port)); err == nil {
			s.Addr = l.Addr().String()
			_ = l.Close()
		}
	}
	file := filepath.Join(dir, "redis.conf")
	if err := os.WriteFile(file, fmt.Appendf(nil, "bind 127.0.0.1\nport %d\ndir %q\n%s", s.Port, dir, config), 0o600); err != nil {
		t.Fatal(err)
	}
	s.args, s.Client = append([]string{file}, args...), redis.NewClient(&redis.Options{Addr: s.Addr})
	t.Cleanup(func() { _ = s.Close() })
	s.spawn(t)
	stalltest.Until(t, "the server answers", func() bool { return s.Ping(t.Context()).Err() == nil })
	return s
}

func (s *Stock) spawn(t testing.TB) {
	s.cmd = exec.Command(cmp.Or(os.Getenv("LOCKCHAOS_REDIS_SERVER"), "redis-server"), s.args...)
	if err := Spawn(t, s.cmd); err != nil {
		t.Error(err)
	}
}

// Killed kills the server, and starts it again after f.
func (s *Stock) Killed(t testing.TB, f func()) {
	s.Kill()
	f()
	s.spawn(t)
}
