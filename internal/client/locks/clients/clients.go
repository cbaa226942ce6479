// Package clients connects the package locks to the clients of other services than Redis. They do without locks.Config,
// because each package that sees its go-redis client takes seconds longer to compile.
package clients

import (
	"context"
	"time"
)

// Config has the parts of locks.Config and of its options that these clients need.
type Config struct {
	Nodes                          []string
	Password, Name, Host           string
	Careful                        bool
	TTL, KeepAlive, RequestTimeout time.Duration
	ForRequest                     func(context.Context) (context.Context, context.CancelFunc)
}

// Open has the constructor of each system's client, which returns a locks.Locker. Only init functions change it.
var Open = map[string]func(Config) (any, error){}

// Add adds the client of a system.
func Add[Locker any](system string, open func(Config) (Locker, error)) {
	Open[system] = func(c Config) (any, error) { return open(c) }
}
