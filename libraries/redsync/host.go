//go:build ignore

// The Mutex of redsync as a host of lockchaos.
package main

import (
	"context"
	"errors"
	"regexp"
	"runtime/debug"
	"strings"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
)

var can = map[string]any{"wait": true, "ttl": true, "threads": true, "names": true, "cancel": true, "release_twice": true}

func main() { Serve(can, open) }

func open(init Init) (Acquire, error) {
	option := func(name string) time.Duration {
		ms, _ := init.Options[name].(float64)
		return millis(ms)
	}
	var pools []redis.Pool
	for _, addr := range init.Nodes {
		pools = append(pools, newPool(addr, init.Password, option("read_timeout")))
	}
	var changed []string
	if init.Options["own_tries"] == nil && !init.Stepped {
		changed = append(changed, "1 try unless the worker waits (usually 32)")
	}
	pause, random := option("retry_delay"), false
	switch {
	case pause != 0:
	case init.Options["own_timeouts"] == nil:
		pause = 100 * time.Millisecond
		changed = append(changed, "retry delay 100 ms (usually 50 to 250)")
	case before43():
		pause = 500 * time.Millisecond // the default of these versions
	default:
		pause, random = 150*time.Millisecond, true // the mean of the default
	}
	can["scaled"], can["poll_ms"] = strings.Join(changed, ", "), pause.Milliseconds()
	if random {
		can["poll_ms"] = 250
	}
	locks := redsync.New(pools...)
	return func(name string, ask Ask) (*Grant, error) {
		settings := []redsync.Option{redsync.WithExpiry(ask.TTL)}
		if ask.Wait > 0 || init.Options["own_tries"] == nil {
			settings = append(settings, redsync.WithTries(1+int(ask.Wait/pause)))
		}
		if !random {
			settings = append(settings, redsync.WithRetryDelay(pause))
		}
		mutex := locks.NewMutex(name, settings...)
		if err := lock(ask.Context, mutex); err != nil {
			return nil, answer(false, err)
		}
		grant := &Grant{
			Extend:  func() error { return answer(mutex.Extend()) },
			Release: func() error { return answer(mutex.Unlock()) },
		}
		if m, ok := any(mutex).(interface{ Until() time.Time }); ok { // old versions do not tell the end of the lease
			grant.Since = m.Until().Add(-ask.TTL)
		}
		return grant, nil
	}, nil
}

// before43 reports whether the version of redsync is older than 4.3.
func before43() bool {
	info, _ := debug.ReadBuildInfo()
	return regexp.MustCompile(`/redsync/v4\sv4\.[012]\.`).MatchString(info.String())
}

// lock passes the context on, if this version takes one.
func lock(ctx context.Context, mutex *redsync.Mutex) error {
	if m, ok := any(mutex).(interface{ LockContext(context.Context) error }); ok {
		return m.LockContext(ctx)
	}
	return mutex.Lock()
}

// answer reads the text of an error, because its type depends on the version.
func answer(ok bool, err error) error {
	if ok {
		return nil
	}
	if err == nil || errors.Is(err, redsync.ErrFailed) {
		return ErrNo
	}
	if joined, ok := err.(interface{ WrappedErrors() []error }); ok {
		return answerOfNodes(joined.WrappedErrors())
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		return answerOfNodes(joined.Unwrap())
	}
	for _, refusal := range []string{"already taken", "already expired", "failed to extend"} {
		if strings.Contains(err.Error(), refusal) {
			return ErrNo
		}
	}
	return err
}

// answerOfNodes is a refusal only if no node has failed.
func answerOfNodes(errs []error) error {
	for _, err := range errs {
		if !errors.Is(answer(false, err), ErrNo) {
			return err
		}
	}
	return ErrNo
}
