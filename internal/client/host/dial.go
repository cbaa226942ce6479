package host

import (
	"context"
	"net"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/sys/rawio"
)

// Dial returns a client of a node.
func Dial(addr, password string, o locks.Options) *redis.Client {
	return redis.NewClient(Options(addr, password, o))
}

// dialRaw is like Dial, for a process that sleeps between its commands. The node sees no difference.
func dialRaw(addr, password string, o locks.Options) *redis.Client {
	options := Options(addr, password, o)
	dial := redis.NewDialer(&redis.Options{DialTimeout: dialTimeout})
	options.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := dial(ctx, network, addr)
		if tcp, ok := c.(*net.TCPConn); ok {
			return rawio.NewConn(tcp), nil
		}
		return c, err
	}
	return redis.NewClient(options)
}

// Options returns the options of a node's client. All settings that are not in o are the defaults of
// go-redis.
func Options(addr, password string, o locks.Options) *redis.Options {
	return &redis.Options{
		Addr:                  addr,
		Password:              password,
		ContextTimeoutEnabled: o.ContextTimeout || o.Breaker,
		ReadTimeout:           o.ReadTimeout.D(),
		MaxRetries:            o.MaxRetries,
		PoolSize:              o.PoolSize(),
		// Only cloud services announce planned maintenance. No server here does.
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	}
}
