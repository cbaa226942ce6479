// Package redistest starts a real redis-server for a test. Only tests import it.
package redistest

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

// Server is a redis-server for one test. It ends with the test or with the test process.
type Server struct {
	*redis.Client // connects directly to the server, not through the code under test
	Addr          string
	cmd           *exec.Cmd
}

// forks runs all forks on one thread that lives as long as the process. Otherwise the end of
// the forking thread would kill the child.
var forks = make(chan func())

func init() {
	go func() {
		runtime.LockOSThread()
		for f := range forks {
			f()
		}
	}()
}

// Start starts a server on a free port and returns when it is ready. args are additional
// arguments for redis-server.
func Start(t testing.TB, args ...string) *Server {
	t.Helper()
	return start(t, "Ready to accept connections", append([]string{"--save", ""}, args...))
}

// StartSentinel starts a Sentinel that does not monitor any master.
func StartSentinel(t testing.TB) *Server {
	t.Helper()
	config := filepath.Join(t.TempDir(), "sentinel.conf") // Sentinel writes to this file
	if err := os.WriteFile(config, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return start(t, "Sentinel ID is", []string{config, "--sentinel"})
}

func start(t testing.TB, ready string, args []string) *Server {
	t.Helper()
	testtier.Needs(t, testtier.Redis)
	var err error
	for range 5 { // another process may take the port first
		var s *Server
		if s, err = try(t, ready, args); err == nil {
			return s
		}
		if !strings.Contains(err.Error(), "Address already in use") {
			break
		}
		t.Logf("the start is repeated, because another process took the port: %v", err)
	}
	t.Fatal(err)
	return nil
}

// FreeAddress returns an address on which nobody listens at present.
func FreeAddress(t testing.TB) (addr, port string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	addr = l.Addr().String()
	return addr, addr[strings.LastIndex(addr, ":")+1:]
}

// Spawn starts a program that ends with the test or with the test process.
func Spawn(t testing.TB, cmd *exec.Cmd) error {
	cmd.SysProcAttr = subprocess.Attributes()
	started := make(chan error)
	forks <- func() { started <- cmd.Start() }
	if err := <-started; err != nil {
		return err
	}
	t.Cleanup((&Server{cmd: cmd}).Kill)
	return nil
}

func try(t testing.TB, ready string, args []string) (*Server, error) {
	addr, port := FreeAddress(t)
	cmd := exec.Command(cmp.Or(os.Getenv("LOCKCHAOS_REDIS_SERVER"), "redis-server"), append(slices.Clone(args), "--bind", "127.0.0.1", "--dir", t.TempDir(), "--port", port)...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := Spawn(t, cmd); err != nil {
		return nil, err
	}
	s := &Server{Addr: addr, cmd: cmd}
	lines := bufio.NewScanner(out)
	var said strings.Builder
	for lines.Scan() {
		said.WriteString("\n" + lines.Text())
		if strings.Contains(lines.Text(), ready) {
			go io.Copy(io.Discard, out)
			s.Client = redis.NewClient(&redis.Options{Addr: addr, ContextTimeoutEnabled: true})
			t.Cleanup(func() { s.Client.Close() })
			return s, nil
		}
	}
	return nil, errors.New("redis-server ended before it was ready:" + said.String())
}

// Kill may be called twice.
func (s *Server) Kill() {
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait()
}

// Stopped stops the server while f runs.
func (s *Server) Stopped(t testing.TB, f func()) {
	t.Helper()
	if err := s.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	defer s.cmd.Process.Signal(syscall.SIGCONT)
	f()
}

// Value returns the value of a key, or "" if the key does not exist.
func (s *Server) Value(t testing.TB, key string) string {
	t.Helper()
	v, err := s.Get(t.Context(), key).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		t.Fatal(err)
	}
	return v
}

// Until polls until ok returns true. It fails the test after 10 seconds.
func Until(t testing.TB, what string, ok func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeoutCause(t.Context(), 10*time.Second, fmt.Errorf("waiting until %s", what))
	defer cancel()
	for !ok() {
		select {
		case <-ctx.Done():
			t.Fatal(context.Cause(ctx))
		case <-time.After(time.Millisecond):
		}
	}
}
