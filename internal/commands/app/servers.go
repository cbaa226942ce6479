package app

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/sys/peer"
)

// Servers has the addresses of the application's servers. Open starts a private server for each
// missing address.
type Servers struct {
	Redis []string // host:port, or a URL such as rediss://user:password@host:port/0
	// Listen has the addresses at which the application expects its Redis servers, as host:port or
	// port. Listen[i] is forwarded to Redis[i]. A server without an address in Listen gets a free
	// port.
	Listen   []string
	Postgres string // host:port, or a URL such as postgres://user:password@host:port/name
	// ListenPostgres is like Listen, for PostgreSQL.
	ListenPostgres string
	// Through has other TCP services, as NAME=host:port or NAME=URL. Each gets a relay.
	Through []string
	Names   Names
	// Owned allows servers on other machines that a Sentinel or a cluster names.
	Owned bool
	// AnyUser lets the proxies serve other users of this machine, too.
	AnyUser bool
}

// isPostgres reports whether u is empty or the URL of a PostgreSQL server.
func isPostgres(u string) bool { return u == "" || strings.HasPrefix(u, "postgres") }

// Remote returns the addresses that are not on this machine.
func (s *Servers) Remote() []string {
	var list []string
	all := slices.Clone(s.Redis)
	for _, service := range s.Through {
		_, addr, _ := strings.Cut(service, "=")
		all = append(all, addr)
	}
	if _, settings, err := readPostgres(s.Postgres); s.Postgres != "" && err == nil {
		for _, server := range append(settings.Fallbacks, &pgconn.FallbackConfig{Host: settings.Host, Port: settings.Port}) {
			if network, addr := pgconn.NetworkAddress(server.Host, server.Port); network == "tcp" && !slices.Contains(all, addr) {
				all = append(all, addr)
			}
		}
	}
	for _, text := range all {
		if !strings.Contains(text, "://") {
			text = "tcp://" + text
		}
		u, err := url.Parse(text)
		if err != nil || u.Host == "" {
			continue // Open reports the error
		}
		if !isLoopback(u.Hostname()) {
			list = append(list, u.Host)
		}
	}
	return list
}

func isLoopback(host string) bool {
	addrs, err := net.LookupHost(host)
	return err == nil && !slices.ContainsFunc(addrs, func(a string) bool { return !net.ParseIP(a).IsLoopback() })
}

// admit decides whether a proxy serves a client. On loopback, the client must belong to our
// user or to the command. Containers come through other addresses, and their user is unknown.
func (lab *Lab) admit(client net.Conn) error {
	if lab.servers.AnyUser || !client.LocalAddr().(*net.TCPAddr).IP.IsLoopback() {
		return nil
	}
	err := peer.Check(client)
	if err == nil {
		return nil
	}
	if root := int(lab.current.Load().command.Load()); root != 0 {
		if group, _ := process.GroupOf(root); socketOwner(group, client.RemoteAddr()) != 0 { // the command may have ended
			return nil
		}
	}
	return fmt.Errorf("%w. To allow it, add --any-user", err)
}

// withLoopback adds the loopback address if listen is only a port.
func withLoopback(listen string) string {
	if listen == "" || strings.Contains(listen, ":") {
		return listen
	}
	return "127.0.0.1:" + listen
}

// forwarder is a local address that is forwarded to a server of the application.
type forwarder struct {
	addr string
	url  url.URL // the URL of the server itself
}

// local returns the URL for the application. It is the URL of the server, but with the local address.
func (f forwarder) local() string {
	u := f.url
	u.Host = f.addr
	return u.String()
}

// startPrivate starts a private server for each missing address.
func (s *Servers) startPrivate(ctx context.Context, m *local.Machine, database bool) (*local.Cluster, error) {
	spec := cluster.Spec{Name: "app"}
	if len(s.Redis) == 0 {
		for i := range max(1, len(s.Listen)) {
			spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: privateName(i), Databases: 16})
		}
	}
	if s.Postgres == "" && database {
		spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: "postgres", Kind: cluster.KindPostgres})
	}
	if len(spec.Nodes) == 0 {
		return nil, nil
	}
	return m.Up(ctx, spec)
}

func privateName(i int) string { return "redis" + strconv.Itoa(i+1) }
