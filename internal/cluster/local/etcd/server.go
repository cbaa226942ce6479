package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wallclock"
)

// server is one member. etcd takes the host and port of a unix:// URL for a file in its working directory.
// The socket for clients is named after Member.Election, a port that etcd does not need.
type server struct {
	*service.Door
	group   *service.Group
	spec    cluster.NodeSpec
	sockets string         // the working directory
	doors   []net.Listener // see link
	emptied bool           // the member has lost its disk, and must join again
	wall    wallclock.Clock
}

// New returns a member that listens only on Unix sockets, in a directory that other users cannot enter.
func New(g *service.Group, node string) (service.Server, error) {
	s := &server{group: g, sockets: filepath.Join(g.Dir, ".etcd")}
	if n := g.Find(node); n != nil { // the store of Kubernetes is no node
		s.spec = n.NodeSpec
	}
	if s.spec.Linked {
		s.sockets = filepath.Join(s.sockets, node)
	}
	if err := os.MkdirAll(s.sockets, 0o700); err != nil {
		return nil, err
	}
	m, err := g.Member(node, s.command)
	if err != nil {
		return nil, err
	}
	s.Door = service.NewDoor(m, dialer(s.socket(m.Election)))
	return s, nil
}

func (s *server) socket(name *process.Port) string { return filepath.Join(s.sockets, name.Addr()) }

func (s *server) command(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd {
	var peers []string
	for _, p := range all {
		peers = append(peers, p.Name+"=unix://"+p.Peer.Addr())
	}
	cmd := exec.Command("etcd", "--name", m.Name, "--data-dir", dir, "--logger", "zap", "--log-level", "warn",
		"--listen-client-urls", "unix://"+m.Election.Addr(), "--advertise-client-urls", fmt.Sprintf("http://127.0.0.1:%d", port),
		"--listen-peer-urls", s.peerURL(), "--initial-advertise-peer-urls", s.peerURL(), "--initial-cluster", strings.Join(peers, ","),
		"--heartbeat-interval", "20", "--election-timeout", "200") // in milliseconds; all members are on this machine
	cmd.Dir = s.sockets
	cmd.Err = errors.Join(cmd.Err, os.RemoveAll(s.socket(m.Election))) // a killed member leaves its socket
	cmd.Args = append(cmd.Args, "--strict-reconfig-check=false")       // it refuses a new member for 5 s after each start
	if election := s.spec.DownAfter.Milliseconds(); election > 0 {     // the last value of a flag counts
		cmd.Args = append(cmd.Args, "--heartbeat-interval", fmt.Sprint(election/10), "--election-timeout", fmt.Sprint(election))
	}
	if s.emptied {
		cmd.Args = append(cmd.Args, "--initial-cluster-state", "existing")
	}
	return cmd
}

// Empty implements service.Replaceable.
func (s *server) Empty() (string, error) {
	return s.Control(func() (string, error) {
		s.emptied = true
		return "its data directory was removed", os.RemoveAll(s.group.DirOf(s.Name))
	})
}

// Restart implements service.Server.
func (s *server) Restart(ctx context.Context) (string, error) {
	how := ""
	if s.emptied {
		if err := s.replace(ctx); err != nil {
			return "", fmt.Errorf("node %s: cannot add it to its cluster again: %w", s.Name, err)
		}
		how = " as a new member"
	}
	proof, err := s.Door.Restart(ctx)
	if err != nil {
		return "", err
	}
	s.emptied = false
	return proof + how, s.wall.Restore(ctx, s)
}

// Sync implements service.Disk.
func (s *server) Sync(context.Context) (string, error) {
	return "etcd syncs its log before each reply", nil
}

// CutPower implements service.Disk.
func (s *server) CutPower(ctx context.Context) (string, error) {
	proof, err := s.Crash(ctx)
	return proof + ", nothing was cut: etcd syncs its log before each reply", err
}

// JumpClock implements service.Clock.
func (s *server) JumpClock(ctx context.Context, by time.Duration) (string, error) {
	return s.wall.Jump(ctx, s, by)
}

// SetClockRate implements service.Clock.
func (s *server) SetClockRate(context.Context, float64) (string, error) {
	return "", errors.ErrUnsupported
}

// Family implements wallclock.Server.
func (s *server) Family() ([]int, error) { return []int{s.Proc.Pid}, nil }

// Time implements wallclock.Server. etcd tells its time only in the headers of HTTP.
func (s *server) Time(ctx context.Context) (time.Time, time.Duration, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.Port.Addr()+"/version", nil)
	if err != nil {
		return time.Time{}, 0, err
	}
	reply, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return time.Time{}, 0, err
	}
	defer reply.Body.Close()
	shown, err := http.ParseTime(reply.Header.Get("Date"))
	return shown, time.Second, err
}

// Close implements service.Server.
func (s *server) Close() error {
	for _, l := range s.doors {
		_ = l.Close()
	}
	return s.Door.Close()
}
