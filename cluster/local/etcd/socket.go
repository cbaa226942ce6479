package etcd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/service"
)

// New returns a member that listens only on Unix sockets, in a directory that other users cannot enter.
func New(g *service.Group, node string) (service.Server, error) {
	private := filepath.Join(g.Dir, ".etcd")
	if err := os.MkdirAll(private, 0o700); err != nil {
		return nil, err
	}
	// etcd takes the host and port of a unix:// URL for a file in its working directory. It has no port
	// for elections, so that number is free to name the socket for clients.
	m, err := g.Member(node, func(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd {
		cmd := Command(all, m, dir, port)
		cmd.Dir = private
		cmd.Err = errors.Join(cmd.Err, os.RemoveAll(filepath.Join(private, m.Election.Addr()))) // a killed member leaves its socket
		for i, flag := range cmd.Args {
			switch flag {
			case "--listen-client-urls":
				cmd.Args[i+1] = "unix://" + m.Election.Addr()
			case "--listen-peer-urls", "--initial-advertise-peer-urls", "--initial-cluster":
				cmd.Args[i+1] = strings.ReplaceAll(cmd.Args[i+1], "http://", "unix://")
			}
		}
		return cmd
	})
	if err != nil {
		return nil, err
	}
	return service.NewDoor(m, func(ctx context.Context) (net.Conn, error) {
		return dialSocket(ctx, filepath.Join(private, m.Election.Addr()))
	}), nil
}

// longestPath is the limit of macOS for the path of a socket. Linux allows four bytes more.
const longestPath = 103

func dialSocket(ctx context.Context, path string) (net.Conn, error) {
	if len(path) > longestPath {
		short := "/tmp/lockchaos-" + rand.Text()
		if err := os.Symlink(path, short); err != nil {
			return nil, fmt.Errorf("the path %s is too long for a socket: use a shorter TMPDIR: %w", path, err)
		}
		defer os.Remove(short)
		path = short
	}
	return (&net.Dialer{}).DialContext(ctx, "unix", path)
}
