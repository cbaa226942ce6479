package locks

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// singleBareDel releases with a plain DEL, a common mistake: it removes the lock even if another
// client holds it.
func singleBareDel() System {
	return System{
		Name:  "single-bare-del",
		About: "like single, but the release does not check the owner: it is a plain DEL",
		Nodes: 1, Mints: true,
		New: Constructor(func(c Config) (Locker, error) {
			l := newSingle(c)
			l.del = bareDelete
			return l, nil
		}),
	}
}

// singleBareExpire extends with a plain PEXPIRE. It prolongs the lock even if another client holds
// it, and reports success to the former holder.
func singleBareExpire() System {
	return System{
		Name:  "single-bare-expire",
		About: "like single, but the extend does not check the owner: it is a plain PEXPIRE",
		Nodes: 1, Mints: true,
		New: Constructor(func(c Config) (Locker, error) {
			l := newSingle(c)
			l.expire = bareExpire
			return l, nil
		}),
	}
}

// singleSetThenExpire takes the lock with one command and sets its TTL with the next. Code from
// before Redis 2.6.12 does this, because SET had no option PX then. If the client ends between the
// two commands, the lock never expires. See https://redis.io/docs/latest/commands/setnx/.
func singleSetThenExpire() System {
	return System{
		Name:  "single-set-then-expire",
		About: "SET NX without a TTL, and then PEXPIRE; the release checks the owner, and there is no fencing token",
		Nodes: 1,
		New:   Constructor(func(c Config) (Locker, error) { return takenBy(c, setThenExpire), nil }),
	}
}

var (
	bareDelete = redis.NewScript(`return redis.call("DEL", KEYS[1])`)
	bareExpire = redis.NewScript(`return redis.call("PEXPIRE", KEYS[1], ARGV[2])`)
)

// setThenExpire takes the lock without a TTL, and then sets one.
func setThenExpire(ctx context.Context, l *singleLocker, owner string) (*Grant, error) {
	start := time.Now()
	if err := l.set(ctx, owner, 0); err != nil {
		return nil, err
	}
	if _, err := l.eval(ctx, bareExpire, []string{l.Name}, owner, l.TTL.Milliseconds()); err != nil {
		return nil, &Error{Kind: ErrUnavailable, Cause: err} // not definite, because the first command has taken the lock
	}
	return inTime(l.grant(owner, 0, start))
}
