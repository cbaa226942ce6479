// Package address puts a primary and its replica behind one address, as a managed service or a load balancer does.
// Each host has a listener of its own, so that its connections use its links:
//
//	w1 ─► listener of w1 ─┬► link w1→n1 ─► n1
//	                      └► link w1→n2 ─► n2
package address

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/sys/incoming"
)

// Address implements cluster.Address and service.Failovers.
type Address struct {
	group     *service.Group
	link      func(host, node string) *links.Link
	listeners map[string]net.Listener // by host
	serving   sync.WaitGroup

	mu               sync.Mutex
	primary, replica string
	target           string // of new connections
	clients          []client
	onSwitch         func(by, primary string)
}

type client struct {
	*net.TCPConn
	host string
}

// Open opens a listener for each host. They lead to the primary.
func Open(g *service.Group, hosts []cluster.HostSpec, link func(host, node string) *links.Link) (*Address, error) {
	a := &Address{
		group: g, link: link, listeners: map[string]net.Listener{}, onSwitch: func(string, string) {},
		primary: g.WithRole(cluster.RolePrimary)[0].Name, replica: g.WithRole(cluster.RoleReplica)[0].Name,
	}
	for _, h := range hosts {
		l, err := links.Listen("127.0.0.1:0")
		if err != nil {
			a.Close()
			return nil, fmt.Errorf("worker %s: cannot listen on a free port of 127.0.0.1: %w", h.Name, err)
		}
		a.listeners[h.Name] = l
	}
	a.Lead(a.primary)
	for host, l := range a.listeners {
		a.serving.Go(func() { a.serve(host, l) })
	}
	return a, nil
}

// Of returns the address as a host knows it.
func (a *Address) Of(host string) string { return a.listeners[host].Addr().String() }

func (a *Address) serve(host string, l net.Listener) {
	for c := range incoming.All(l, nil) {
		a.admit(host, c.(*net.TCPConn))
	}
}

func (a *Address) admit(host string, c *net.TCPConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.target == "" {
		links.Abort(c)
		return
	}
	if len(a.clients) == cap(a.clients) { // some clients open a connection for each command
		a.clients = slices.DeleteFunc(a.clients, client.isClosed)
	}
	a.clients = append(a.clients, client{c, host})
	a.link(host, a.target).Admit(c)
}

func (c client) isClosed() bool {
	raw, err := c.SyscallConn()
	return err != nil || raw.Control(func(uintptr) {}) != nil
}

// Lead sends new connections to a node.
func (a *Address) Lead(node string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for host, l := range a.listeners {
		if a.target != "" {
			a.link(host, a.target).Front(nil)
		}
		if node != "" {
			a.link(host, node).Front(l)
		}
	}
	a.target = node
}

// Disconnect closes the connections of some hosts.
func (a *Address) Disconnect(hosts ...string) (closed int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range a.clients {
		if slices.Contains(hosts, c.host) && c.Close() == nil {
			closed++
		}
	}
	return closed
}

// Silence hides a node from the hosts. Their kernels notice it too, so TCP keepalives and TCP_USER_TIMEOUT work.
func (a *Address) Silence(ctx context.Context, node string) (err error) {
	for host := range a.listeners {
		err = errors.Join(err, a.link(host, node).Apply(ctx, "address", cluster.Rule{Silent: true, Drop: true, Direction: cluster.Both}))
	}
	return err
}

// Dial connects as a host does.
func (a *Address) Dial(ctx context.Context, host string) (net.Conn, error) {
	return a.group.Login.Dial(ctx, links.ProbeSource.String(), a.Of(host))
}

// Promote makes the replica the primary. Redis 7 replicates no scripts, and older versions may keep them.
func (a *Address) Promote(ctx context.Context) (string, error) {
	a.mu.Lock()
	node := a.replica
	a.mu.Unlock()
	if err := errors.Join(a.send(ctx, node, "REPLICAOF", "NO", "ONE"), a.send(ctx, node, "SCRIPT", "FLUSH")); err != nil {
		return "", err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.primary, a.replica = node, a.primary
	a.onSwitch(node, node)
	return node, nil
}

// Demote lets a node follow the primary.
func (a *Address) Demote(ctx context.Context, node string) error {
	primary, _ := a.Master(ctx)
	at := a.group.Find(primary).Announced
	return a.send(ctx, node, "REPLICAOF", at.Addr().String(), strconv.Itoa(int(at.Port())))
}

func (a *Address) send(ctx context.Context, node string, command ...any) error {
	addr, err := a.group.Find(node).Addr()
	if err == nil {
		err = a.group.Clients.Send(ctx, addr, command...)
	}
	if err != nil {
		return fmt.Errorf("node %s: %s: %w", node, command[0], err)
	}
	return nil
}

// Master returns the primary.
func (a *Address) Master(context.Context) (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.primary, nil
}

// AwaitFailover fails, because only Promote replaces the primary.
func (a *Address) AwaitFailover(context.Context, string) (string, error) {
	return "", errors.New("servers behind one address do not fail over by themselves")
}

// OnSwitch calls heard after each promotion.
func (a *Address) OnSwitch(heard func(by, primary string)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.onSwitch = heard
}

// Close closes the listeners. The links close the connections.
func (a *Address) Close() {
	for _, l := range a.listeners {
		_ = l.Close()
	}
	a.serving.Wait()
}
