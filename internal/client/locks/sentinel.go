package locks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// sentinel is the same lock as single, but on the current master of a Sentinel group. The token is
// minted there, too. So a failover that loses the lock also loses the token counter.
func sentinel() System {
	return System{
		Name:  "sentinel",
		About: "like single, on the master of a Sentinel group; the master has two replicas, and the option wait makes each acquire wait for them",
		Nodes: 1, Replicas: 2, Sentinels: 3, Mints: true,
		Options: []string{"wait", "wait_timeout", "wait_checked", "wait_on_extend"},
		New:     Constructor(newSentinel),
	}
}

// defaultWait is the default of the option wait_timeout.
const defaultWait = 100 * time.Millisecond

func newSentinel(c Config) (Locker, error) {
	l := newSingle(c)
	if c.Options.Wait != 0 {
		l.take = l.takeAndWait
	}
	return l, nil
}

// tooFew returns an error if WAIT has counted too few replicas.
func (l *singleLocker) tooFew(acked int64) error {
	if acked >= int64(l.Options.Wait) {
		return nil
	}
	return fmt.Errorf("%d of %d replicas have acknowledged the lock", acked, l.Options.Wait)
}

// takeAndWait sends WAIT after the acquire. The master answers with the number of replicas that
// have the lock.
func (l *singleLocker) takeAndWait(ctx context.Context, owner string) (*Grant, error) {
	start := time.Now()
	token, acked, err := l.evalWait(ctx, setAndMint, []string{l.Name, l.counter}, owner, l.TTL.Milliseconds())
	if err != nil {
		return nil, err
	}
	if token == 0 {
		return nil, &Error{Kind: ErrRefused, Definite: true}
	}
	g := l.grant(owner, token, start)
	if cause := l.tooFew(acked); cause != nil && l.Options.WaitChecked {
		err := g.Release(ctx) // if this fails, the lock may stay taken until the end of its TTL
		return nil, &Error{Kind: ErrUnavailable, Definite: err == nil, Cause: errors.Join(cause, err)}
	}
	if l.Options.WaitOnExtend {
		g.Extend = func(ctx context.Context) (time.Time, error) { return l.extendAndWait(ctx, owner) }
	}
	return inTime(g)
}

// extendAndWait sends WAIT after the extend. A master that is cut off still confirms an extend, but its successor
// has only the earlier expiry.
func (l *singleLocker) extendAndWait(ctx context.Context, owner string) (time.Time, error) {
	start := time.Now()
	extended, acked, err := l.evalWait(ctx, l.expire, []string{l.Name}, owner, l.TTL.Milliseconds())
	switch {
	case err != nil:
		return time.Time{}, err
	case extended == 0:
		return time.Time{}, &Error{Kind: ErrLost, Definite: true}
	}
	return start.Add(l.TTL), Unavailable(l.tooFew(acked))
}

// evalWait sends a script and a WAIT in one pipeline, because WAIT counts the replicas that have
// the writes of its own connection.
func (l *singleLocker) evalWait(ctx context.Context, s *redis.Script, keys []string, args ...any) (token, acked int64, err error) {
	timeout := cmp.Or(l.Options.WaitTimeout.D(), defaultWait)
	send := func(eval func(redis.Scripter) *redis.Cmd) error {
		var script, wait *redis.Cmd
		_, _ = l.Clients[0].Pipelined(ctx, func(p redis.Pipeliner) error { // each command has its own error
			script, wait = eval(p), p.Do(ctx, "wait", l.Options.Wait, timeout.Milliseconds())
			return nil
		})
		if token, err = script.Int64(); err == nil {
			acked, err = wait.Int64()
		}
		return err
	}
	err = send(func(c redis.Scripter) *redis.Cmd { return s.EvalSha(ctx, c, keys, args...) })
	if redis.HasErrorPrefix(err, "NOSCRIPT") {
		err = send(func(c redis.Scripter) *redis.Cmd { return s.Eval(ctx, c, keys, args...) })
	}
	if err != nil {
		return 0, 0, l.unreachable(err)
	}
	return token, acked, nil
}
