// Package kubernetes runs the API server of Kubernetes, which keeps Leases.
package kubernetes

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"lockchaos/internal/cluster/local/etcd"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
)

// Service is one API server. Its Leases are recorded at its etcd.
var Service = service.Service{
	Kind: "kube-apiserver", Name: "Kubernetes",
	For: "run published, --lock leaderelection", Install: "scripts/kube-apiserver.sh # in a clone of lockchaos",
	New: newServer, Probe: probe,
	Observe: func(t service.Target) service.Observer { return &etcd.Observer{Target: t, Lease: true} },
}

// server is an API server with its own etcd. Faults affect only the API server.
type server struct {
	process.Server
	store service.Server // its etcd
	dir   string
	login wire.Login
}

func newServer(g *service.Group, node string) (service.Server, error) {
	store, err := etcd.New(g, node+"-etcd")
	if err != nil {
		return nil, err
	}
	s := &server{store: store, dir: g.DirOf(node), login: g.Login}
	s.Server = g.Process(node, s.command, probe)
	return s, nil
}

// Open starts both servers for the first time.
func (s *server) Open(ctx context.Context) error {
	if err := s.store.Open(ctx); err != nil {
		return err
	}
	if err := s.write(); err != nil {
		return fmt.Errorf("node %s: %w", s.Name, err)
	}
	return s.Server.Open(ctx)
}

// Close ends both servers.
func (s *server) Close() error { return errors.Join(s.Server.Close(), s.store.Close()) }

// PIDs returns the processes of both servers.
func (s *server) PIDs() []int {
	return append(s.Server.PIDs(), s.store.(service.Threaded).PIDs()...)
}

func (s *server) file(name string) string { return filepath.Join(s.dir, name) }

// write writes the password and a key. The server does not start without them.
func (s *server) write() error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return err
	}
	return errors.Join(
		os.MkdirAll(s.dir, 0o700),
		os.WriteFile(s.file("key"), pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), 0o600),
		os.WriteFile(s.file("password"), fmt.Appendf(nil, "%s,chaos,chaos,system:masters\n", s.login), 0o600),
	)
}

func (s *server) command(port int) *exec.Cmd {
	store, _ := s.store.Addr() // it runs already
	return exec.Command("kube-apiserver", "--bind-address", "127.0.0.1", "--secure-port", fmt.Sprint(port), "--cert-dir", s.dir,
		"--etcd-servers", "http://"+store, "--storage-media-type", "application/json", // the observer reads JSON
		"--token-auth-file", s.file("password"),
		"--service-account-issuer", "https://localhost", "--service-account-key-file", s.file("key"), "--service-account-signing-key-file", s.file("key"),
		"--service-cluster-ip-range", "10.0.0.0/24")
}

func probe(ctx context.Context, login wire.Login, from, addr string) error {
	return login.Get(ctx, from, "https://"+addr+"/readyz")
}
