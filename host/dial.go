package host

import (
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"lockchaos/locks"
)

// Dial returns a client of a node.
func Dial(addr, password string, o locks.Options) *redis.Client {
	return redis.NewClient(Options(addr, password, o))
}

// Options returns the options of a node's client. All settings that are not in o are the defaults of
// go-redis.
func Options(addr, password string, o locks.Options) *redis.Options {
	return &redis.Options{
		Addr:                  addr,
		Password:              password,
		ContextTimeoutEnabled: o.ContextTimeout,
		ReadTimeout:           o.ReadTimeout.D(),
		MaxRetries:            o.MaxRetries,
		// Only cloud services announce planned maintenance. No server here does.
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	}
}
