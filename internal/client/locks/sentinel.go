package locks

import (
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
		New:     newSentinel,
	}
}

// defaultWait is the default of the option wait_timeout.
const defaultWait = 100 * time.Millisecond

func newSentinel(c Config) (Locker, error) {
	l := newSingle(c)
	if c.Options.Wait == 0 {
		return l, nil
	}
	return &waitingLocker{l}, nil
}

// waitingLocker sends WAIT after each acquire. The master answers with the number of replicas that
// have the lock.
type waitingLocker struct{ *singleLocker }

// tooFewError says that WAIT counted too few replicas.
type tooFewError struct {
	acked int64
	want  int
}

func (e *tooFewError) Error() string {
	return fmt.Sprintf("%d of %d replicas have acknowledged the lock", e.acked, e.want)
}

func (l *waitingLocker) Acquire(ctx context.Context) (*Grant, error) {
	owner, err := l.Value()
	if err != nil {
		return nil, err
	}
	start := time.Now()
	token, acked, err := l.evalWait(ctx, setAndMint, []string{l.Name, l.Name + ":token"}, owner, l.TTL.Milliseconds())
	if err != nil {
		return nil, err
	}
	if token == 0 {
		return nil, &Error{Kind: ErrRefused, Definite: true}
	}
	lease := &singleLease{l.singleLocker, owner}
	if l.Options.WaitChecked && acked < int64(l.Options.Wait) {
		return nil, l.giveBack(ctx, lease, acked)
	}
	until := start.Add(l.TTL)
	if !time.Now().Before(until) {
		return nil, &Error{Kind: ErrTooLate}
	}
	if l.Options.WaitOnExtend {
		return &Grant{Owner: owner, Token: token, Until: until, lease: &waitingLease{lease, l}}, nil
	}
	return &Grant{Owner: owner, Token: token, Until: until, lease: lease}, nil
}

// waitingLease sends WAIT after each extend. A master that is cut off still confirms an extend, but its successor
// has only the earlier expiry.
type waitingLease struct {
	*singleLease
	locker *waitingLocker
}

func (s *waitingLease) extend(ctx context.Context) (time.Time, error) {
	l, start := s.locker, time.Now()
	extended, acked, err := l.evalWait(ctx, l.expire, []string{l.Name}, s.owner, l.TTL.Milliseconds())
	switch {
	case err != nil:
		return time.Time{}, err
	case extended == 0:
		return time.Time{}, &Error{Kind: ErrLost, Definite: true}
	case acked < int64(l.Options.Wait):
		return time.Time{}, &Error{Kind: ErrUnavailable, Cause: &tooFewError{acked, l.Options.Wait}}
	}
	return start.Add(l.TTL), nil
}

// giveBack releases a lock that too few replicas have. If the release fails, the lock may stay
// taken until the end of its TTL.
func (l *waitingLocker) giveBack(ctx context.Context, lease *singleLease, acked int64) error {
	cause := &tooFewError{acked, l.Options.Wait}
	if err := lease.release(ctx); err != nil {
		return &Error{Kind: ErrUnavailable, Cause: errors.Join(cause, err)}
	}
	return &Error{Kind: ErrUnavailable, Definite: true, Cause: cause}
}

// evalWait sends a script and a WAIT in one pipeline, because WAIT counts the replicas that have
// the writes of its own connection.
func (l *waitingLocker) evalWait(ctx context.Context, s *redis.Script, keys []string, args ...any) (token, acked int64, err error) {
	timeout := l.Options.WaitTimeout.D()
	if timeout == 0 {
		timeout = defaultWait
	}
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
