package local

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	toxiproxy "github.com/Shopify/toxiproxy/v2"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/postgres"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/service"
)

// Machine runs clusters on this computer. It owns the work directory of the harness process, its
// children and its Toxiproxy server. Each harness process has one Machine, which can run several
// clusters at the same time.
type Machine struct {
	// Command is the command that runs the built-in host. It may be set before the first Up.
	Command []string

	work   *process.Workdir
	spawn  *process.Spawner
	toxi   *toxiproxy.ApiServer
	limits hostLimits
	clocks clock.Method

	template *postgres.Template
	services map[string]service.Service // by kind

	mu       sync.Mutex
	clusters map[*Cluster]bool
	serial   int
	closed   bool
}

// Open cleans up after dead harnesses, and makes the work directory. It succeeds even if the
// cleaning fails.
func Open(ctx context.Context) (*Machine, error) {
	m, err := openIn(process.BaseDir())
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

func openIn(base string) (*Machine, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot find the chaos executable, which also runs the built-in workers: %w", err)
	}
	if err := addressable(links.ProbeSource); err != nil {
		return nil, err
	}
	if err := process.MakeBase(base); err != nil {
		return nil, err
	}
	m := &Machine{
		Command:  []string{self, "host"},
		clusters: map[*Cluster]bool{}, toxi: links.NewToxiproxy(), limits: defaultLimits,
	}
	_, _ = Sweep(base) // the remains of a dead harness must not stop this one
	if m.work, err = process.NewWorkdir(base); err != nil {
		return nil, err
	}
	if m.clocks, err = clock.MethodFor(redisserver.Service.Find(), m.work.Dir); err != nil {
		return nil, errors.Join(err, m.work.Remove())
	}
	m.spawn = process.NewSpawner(m.work.Note)
	m.template = postgres.NewTemplate(m.work.Dir, m.spawn)
	m.services = map[string]service.Service{}
	for _, s := range services(m.template) {
		m.services[s.Kind] = s
	}
	return m, nil
}

// addAddresses is the command that gives macOS all loopback addresses that we use.
const addAddresses = "for a in 0.2 1.1 1.2 1.3 1.4 1.5 1.6 1.7; do sudo ifconfig lo0 alias 127.0.$a; done"

// addressable checks that programs can dial from an address of 127.0.0.0/8. macOS has only
// 127.0.0.1 by default.
func addressable(a netip.Addr) error {
	l, err := net.ListenTCP("tcp4", net.TCPAddrFromAddrPort(netip.AddrPortFrom(a, 0)))
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		return &process.SettingError{Err: fmt.Errorf("this machine does not have the address %s: run: %s", a, addAddresses)}
	}
	if err != nil {
		return err
	}
	return l.Close()
}

// Clocks returns the method by which the clocks of nodes are set.
func (m *Machine) Clocks() string { return m.clocks.String() }

// Dir returns the work directory.
func (m *Machine) Dir() string { return m.work.Dir }

// Close ends all clusters and removes the work directory. It may be called twice.
func (m *Machine) Close() error {
	m.mu.Lock()
	if m.closed {
		m.mu.Unlock()
		return nil
	}
	m.closed = true
	list := slices.Collect(maps.Keys(m.clusters))
	m.mu.Unlock()

	var all error
	for _, c := range list {
		all = errors.Join(all, c.Close())
	}
	m.template.Close()
	m.spawn.Close()
	(&sweep{dir: m.work.Dir, boot: process.BootID()}).killMarked()
	return errors.Join(all, m.work.Remove())
}

// enter adds a cluster to the machine, with a new id and a directory.
func (m *Machine) enter(c *Cluster) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return errors.New("the machine is closed")
	}
	m.serial++
	c.id = fmt.Sprintf("c%d", m.serial)
	c.dir = filepath.Join(m.work.Dir, c.id)
	if err := os.Mkdir(c.dir, 0o700); err != nil {
		return fmt.Errorf("cannot make the cluster's directory: %w", err)
	}
	m.clusters[c] = true
	return nil
}

func (m *Machine) leave(c *Cluster) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.clusters, c)
}

// Version returns the first line of redis-server --version.
func (m *Machine) Version(ctx context.Context) (string, error) {
	path, err := redisserver.Find()
	if err != nil {
		return "", err
	}
	return process.Version(ctx, path)
}

var (
	_ cluster.Cluster      = (*Cluster)(nil)
	_ cluster.Prefixed     = (*Cluster)(nil)
	_ cluster.NodeControl  = (*Cluster)(nil)
	_ cluster.ClockControl = (*Cluster)(nil)
	_ cluster.Conditions   = (*Cluster)(nil)
	_ cluster.Commander    = (*Cluster)(nil)
	_ cluster.Failovers    = (*Cluster)(nil)
)

// Start starts a command of the user. The command and its children end with this program.
func (m *Machine) Start(what string, cmd *exec.Cmd) (*process.Process, error) {
	return m.spawn.Spawn(what, cmd)
}
