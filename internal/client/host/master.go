package host

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/sys/rawio"
)

// DialMaster returns a client of the current master, which it finds through the Sentinels.
func DialMaster(s SentinelInit, password string, o locks.Options) *redis.Client {
	options := MasterOptions(s, password, o)
	options.PipelinePoolSize = -1 // an acquire with WAIT must use the warm connection: a new one needs a Sentinel
	return redis.NewFailoverClient(options)
}

// MasterOptions is like Options, for a client of the current master.
func MasterOptions(s SentinelInit, password string, o locks.Options) *redis.FailoverOptions {
	return &redis.FailoverOptions{
		MasterName:            s.Master,
		SentinelAddrs:         s.Sentinels,
		SentinelPassword:      password,
		Password:              password,
		Dialer:                mappedDialer(s),
		ContextTimeoutEnabled: o.ContextTimeout,
		ReadTimeout:           o.ReadTimeout.D(),
		MaxRetries:            o.MaxRetries,
		PoolSize:              o.PoolSize(),
	}
}

// mappedDialer returns a dialer that replaces an address from a Sentinel by the address at which
// this host reaches the same server.
func mappedDialer(s SentinelInit) func(context.Context, string, string) (net.Conn, error) {
	dial := redis.NewDialer(&redis.Options{DialTimeout: dialTimeout}) // with the keepalives of go-redis
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		to, mapped := s.Addresses[addr]
		if !mapped {
			to = addr
		}
		c, err := dial(ctx, network, to)
		if err != nil || !mapped {
			return c, err
		}
		named, err := netip.ParseAddrPort(addr)
		if err != nil {
			_ = c.Close()
			return nil, fmt.Errorf("a Sentinel names %q, expected an IP address and a port: %w", addr, err)
		}
		return &namedConn{rawio.NewConn(c.(*net.TCPConn)), net.TCPAddrFromAddrPort(named)}, nil
	}
}

// dialTimeout is the default of go-redis.
const dialTimeout = 5 * time.Second

// namedConn reports the address from the Sentinel as its remote address. The client uses this
// address to close connections to nodes that are no longer the master.
type namedConn struct {
	rawio.Conn
	to net.Addr
}

func (c *namedConn) RemoteAddr() net.Addr { return c.to }
