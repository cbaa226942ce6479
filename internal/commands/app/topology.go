package app

import (
	"context"
	"fmt"
	"net"
	"slices"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/commands/app/addresses"
)

// The modes of a Redis server whose clients also connect to other servers.
const (
	sentinelMode = "sentinel"
	clusterMode  = "cluster"
)

// grouped reports whether the server belongs to a cluster, or is a Sentinel.
func (f *redisFront) grouped() bool { return f.mode == sentinelMode || f.mode == clusterMode }

// masters returns the servers that have the data behind the addresses that the user gave.
func (lab *Lab) masters(ctx context.Context) ([]*redisFront, error) {
	var list []*redisFront
	for _, f := range lab.redis {
		if !f.grouped() {
			list = append(list, f)
			continue
		}
		all, err := f.masterAddresses(ctx)
		if err == nil && len(all) == 0 {
			err = fmt.Errorf("it is a %s that knows no master", f.mode)
		}
		if err != nil {
			return nil, settingError("cannot use Redis at %s: %w", f.url.Redacted(), err)
		}
		for _, addr := range all {
			host, port, _ := net.SplitHostPort(addr)
			master, err := lab.neighbour(f, host, port, false)
			if err != nil {
				return nil, err
			}
			if !slices.Contains(list, master) {
				list = append(list, master)
			}
		}
	}
	return list, nil
}

func (f *redisFront) masterAddresses(ctx context.Context) (list []string, err error) {
	if f.mode == clusterMode {
		//lint:ignore SA1019 Redis 6 has no CLUSTER SHARDS.
		slots, err := f.client.ClusterSlots(ctx).Result()
		for _, s := range slots {
			list = append(list, s.Nodes[0].Addr)
		}
		return list, err
	}
	masters := redis.NewMapStringStringSliceCmd(ctx, "sentinel", "masters")
	err = f.client.Process(ctx, masters)
	for _, m := range masters.Val() {
		list = append(list, net.JoinHostPort(m["ip"], m["port"]))
	}
	return list, err
}

// neighbour returns the local address for a server that another server has named. It opens the
// address at the first call. Both servers have the same login and the same TLS settings.
func (lab *Lab) neighbour(by *redisFront, host, port string, sentinel bool) (*redisFront, error) {
	if host == "" || host == "?" {
		host = by.url.Hostname()
	}
	addr := net.JoinHostPort(host, port)
	lab.mu.Lock()
	defer lab.mu.Unlock()
	for _, f := range slices.Concat(lab.redis, lab.neighbours) {
		if f.options.Addr == addr {
			return f, nil
		}
	}
	switch {
	case lab.closed:
		return nil, net.ErrClosed
	case !lab.servers.Owned && !isLoopback(host):
		return nil, settingError("Redis at %s names the server %s, which is not on this machine. To allow it, add --i-own-these-servers", by.url.Host, addr)
	}
	near, _, _ := net.SplitHostPort(by.addr)
	f := &redisFront{forwarder: by.forwarder, listen: net.JoinHostPort(near, "0"), options: by.options, node: by.node}
	f.options.Addr, f.url.Host = addr, addr
	if sentinel || by.mode == clusterMode {
		f.mode = by.mode
	}
	if f.options.TLSConfig != nil && net.ParseIP(host) == nil {
		f.options.TLSConfig = f.options.TLSConfig.Clone()
		f.options.TLSConfig.ServerName = host
	}
	if err := lab.serveRedis(f); err != nil {
		return nil, err
	}
	lab.neighbours = append(lab.neighbours, f)
	return f, nil
}

// localAddresses maps the servers that f names to addresses that a client can reach. sentinels says
// that the named servers are Sentinels.
func (lab *Lab) localAddresses(f *redisFront, client net.Conn, sentinels bool) addresses.Map {
	near, _, _ := net.SplitHostPort(client.LocalAddr().String())
	return func(host, port string) (string, string) {
		if port == "0" { // the server does not know the address yet
			return host, port
		}
		other, err := lab.neighbour(f, host, port, sentinels)
		if err != nil {
			lab.current.Load().missed(err.Error())
			return near, "0" // the client must not bypass the proxy
		}
		_, port, _ = net.SplitHostPort(other.addr)
		return near, port
	}
}
