package locks

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
)

var redsyncOptions = []string{"tries", "retry_delay", "drift_factor", "timeout_factor", "fail_fast", "set_nx_on_extend", "clean_up"}

// redlock is the unchanged library redsync v4, over five independent nodes.
func redlock() System {
	return System{
		Name:    "redlock",
		About:   "redsync v4 over five independent Redis nodes; no fencing token, unless the option token is set",
		Nodes:   5,
		OnThree: true,
		Options: append(slices.Clone(redsyncOptions), "breaker", "token"),
		Tokens:  []string{TokenNone, TokenNaive, TokenQuorum, TokenExternal},
		Redsync: true,
		New:     Constructor(newRedlock),
	}
}

// redsyncSingle is redsync v4 over one node, as many services run it.
func redsyncSingle() System {
	return System{
		Name:    "redsync-single",
		About:   "redsync v4 over one Redis node; no fencing token",
		Nodes:   1,
		Options: redsyncOptions,
		Redsync: true,
		New:     Constructor(newRedsync),
	}
}

type redsyncLocker struct {
	rs      *redsync.Redsync
	name    string
	nodes   int
	options []redsync.Option
	value   func() (string, error) // nil without the option clean_up
}

func newRedsync(c Config) (Locker, error) {
	o := c.Options
	if o.Breaker {
		return newBreakerLocker(c), nil
	}
	opts := []redsync.Option{
		redsync.WithExpiry(c.TTL),
		redsync.WithTries(max(o.Tries, 1)),
		redsync.WithFailFast(o.FailFast),
	}
	if c.Value != nil {
		opts = append(opts, redsync.WithGenValueFunc(c.Value))
	}
	switch {
	case o.RetryDelay > 0:
		opts = append(opts, redsync.WithRetryDelay(o.RetryDelay.D()))
	case c.Delay != nil:
		opts = append(opts, redsync.WithRetryDelayFunc(redsync.DelayFunc(c.Delay)))
	}
	if o.DriftFactor != nil {
		opts = append(opts, redsync.WithDriftFactor(*o.DriftFactor))
	}
	if o.TimeoutFactor != nil {
		opts = append(opts, redsync.WithTimeoutFactor(*o.TimeoutFactor))
	}
	if o.SetNXOnExtend {
		opts = append(opts, redsync.WithSetNXOnExtend())
	}
	var pools []redis.Pool
	for _, client := range c.Clients {
		pools = append(pools, goredis.NewPool(client))
	}
	l := &redsyncLocker{rs: redsync.New(pools...), name: c.Name, nodes: len(pools), options: slices.Clip(opts)}
	if o.CleanUp {
		l.value = c.Value
	}
	if o.CleanUp && c.Value == nil {
		l.value = func() (string, error) { return rand.Text(), nil }
	}
	return l, nil
}

func (l *redsyncLocker) lock(ctx context.Context) (*redsync.Mutex, error) {
	if l.value == nil {
		m := l.rs.NewMutex(l.name, l.options...)
		return m, m.LockContext(ctx)
	}
	value, err := l.value()
	if err != nil {
		return nil, err
	}
	return tryWithCleanUp(ctx, l.rs, l.name, value, l.options...)
}

func (l *redsyncLocker) Acquire(ctx context.Context) (*Grant, error) {
	m, err := l.lock(ctx)
	if err != nil {
		return nil, l.acquireError(err)
	}
	extend := func(ctx context.Context) (time.Time, error) {
		err := l.heldError(m.ExtendContext(ctx))
		return m.Until(), err
	}
	release := func(ctx context.Context) error { return l.heldError(m.UnlockContext(ctx)) }
	return &Grant{Owner: m.Value(), Until: m.Until(), Extend: extend, Release: release}, nil
}

// acquireError classifies an error of Lock. Before Lock returns, redsync releases the nodes that it
// has locked. But a request to a node that did not answer may still take effect. The error is then
// not definite.
func (l *redsyncLocker) acquireError(err error) *Error {
	votes := count(err)
	switch {
	case votes.broken > 0:
		return &Error{Kind: ErrUnavailable, Cause: err}
	case l.outvoted(votes):
		return &Error{Kind: ErrRefused, Definite: true, Cause: err}
	default: // a quorum voted for the grant, but too late
		return &Error{Kind: ErrTooLate, Cause: err}
	}
}

// heldError classifies the result of Unlock or Extend. The lock is certainly lost if too few nodes
// for a quorum may still have it.
func (l *redsyncLocker) heldError(ok bool, err error) error {
	switch {
	case ok:
		return nil
	case l.outvoted(count(err)):
		return &Error{Kind: ErrLost, Definite: true, Cause: err}
	}
	return &Error{Kind: ErrUnavailable, Cause: err}
}

// outvoted reports whether so many nodes refused that the remaining nodes are no quorum.
func (l *redsyncLocker) outvoted(v votes) bool { return l.nodes-v.against < l.nodes/2+1 }

// votes counts the nodes that did not agree. redsync joins their errors into one.
type votes struct {
	against int // nodes that store another value or none
	broken  int // nodes without an answer
}

func count(err error) votes {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		var v votes
		for _, e := range joined.Unwrap() {
			w := count(e)
			v.against += w.against
			v.broken += w.broken
		}
		return v
	}
	var taken *redsync.ErrTaken
	var node *redsync.ErrNodeTaken
	var broken *redsync.RedisError
	switch {
	case errors.As(err, &taken):
		return votes{against: len(taken.Nodes)}
	case errors.As(err, &node), errors.Is(err, redsync.ErrLockAlreadyExpired):
		return votes{against: 1}
	case errors.As(err, &broken):
		return votes{broken: 1}
	}
	return votes{}
}
