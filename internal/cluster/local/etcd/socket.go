package etcd

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"path/filepath"
)

// longestPath is the limit of macOS for the path of a socket. Linux allows four bytes more.
const longestPath = 103

// atSocket calls open with a path to a socket that is short enough.
func atSocket[T any](path string, open func(path string) (T, error)) (opened T, err error) {
	if len(path) <= longestPath {
		return open(path)
	}
	short := "/tmp/lockchaos-" + rand.Text()
	if err := os.Symlink(filepath.Dir(path), short); err != nil {
		return opened, fmt.Errorf("the path %s is too long for a socket: use a shorter TMPDIR: %w", path, err)
	}
	defer os.Remove(short)
	return open(filepath.Join(short, filepath.Base(path)))
}

// dialer returns a function that connects to a socket.
func dialer(path string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		return atSocket(path, func(path string) (net.Conn, error) { return (&net.Dialer{}).DialContext(ctx, "unix", path) })
	}
}

func listen(path string) (net.Listener, error) {
	return atSocket(path, func(path string) (net.Listener, error) { return net.Listen("unix", path) })
}
