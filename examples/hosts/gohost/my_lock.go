// This program is a lock on one Redis, with a lease and a fencing token. To test your own, let open
// call it. For WithLock(ctx, name, work), see hostkit_block.go.
package main

import (
	"crypto/rand"
	"time"
)

const (
	// The token must be created together with the lock.
	acquireScript = `if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")`
	extendScript  = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0`
	releaseScript = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`
)

// lease is one owner's claim to a key. Its time counts from each request, because a reply may come late.
// Its methods return ErrNo if the lock is busy or lost.
type lease struct {
	redis      Redis
	key, owner string
	ttl        time.Duration
}

func (l lease) acquire() (token int64, err error) {
	asked := time.Now()
	token, err = l.redis.Eval(acquireScript, l.key, l.owner, l.ttl.Milliseconds())
	switch {
	case err != nil:
		return 0, err
	case token == 0:
		return 0, ErrNo
	case time.Since(asked) >= l.ttl:
		return 0, ErrTooLate
	}
	return token, nil
}

func (l lease) extend() error {
	asked := time.Now()
	extended, err := l.redis.Eval(extendScript, l.key, l.owner, l.ttl.Milliseconds())
	if err != nil {
		return err
	}
	if extended == 0 || time.Since(asked) >= l.ttl {
		return ErrNo
	}
	return nil
}

func (l lease) release() error {
	removed, err := l.redis.Eval(releaseScript, l.key, l.owner)
	if err != nil {
		return err
	}
	if removed == 0 {
		return ErrNo
	}
	return nil
}

// open connects the lock to chaos.
func open(init Init) (Acquire, error) {
	redis := NewRedis(init)
	return func(name string, ask Ask) (*Grant, error) {
		l := lease{redis: redis, key: name, owner: rand.Text(), ttl: ask.TTL}
		token, err := l.acquire()
		if err != nil {
			return nil, err
		}
		return &Grant{Owner: l.owner, Token: token, Extend: l.extend, Release: l.release}, nil
	}, nil
}

func main() { Serve(nil, open) }
