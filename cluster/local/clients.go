package local

import (
	"context"
	"net"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster"
)

// noLink is returned for a link that does not exist. Its methods return the error.
type noLink struct{ err error }

var _ cluster.Link = noLink{}

func (n noLink) Apply(context.Context, string, cluster.Rule) error { return n.err }
func (n noLink) Lift(context.Context, string) error                { return n.err }
func (n noLink) Delay(context.Context, string, time.Duration, time.Duration) error {
	return n.err
}
func (n noLink) Undelay(context.Context, string) error        { return n.err }
func (n noLink) Reset(context.Context) (int, error)           { return 0, n.err }
func (n noLink) Probe(context.Context) (time.Duration, error) { return 0, n.err }
func (n noLink) Counts() cluster.Counts                       { return cluster.Counts{} }

// noClient returns a client whose commands fail with err.
func noClient(err error) *redis.Client {
	return redis.NewClient(&redis.Options{
		MaxRetries: -1, DialerRetries: 1, Dialer: func(context.Context, string, string) (net.Conn, error) { return nil, err },
	})
}
