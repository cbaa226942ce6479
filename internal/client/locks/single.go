package locks

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net"
	"time"

	"github.com/redis/go-redis/v9"
)

// single is the lock of the Redis documentation, with a fencing token. It takes the lock by SET NX
// PX with a random value, and mints the token by INCR in the same script. Release and extend
// compare the value first. See https://redis.io/docs/latest/commands/set/#patterns.
func single() System {
	return System{
		Name:  "single",
		About: "one Redis: one script takes the lock with SET NX PX and returns a fencing token; the release deletes the key only if it has the random value of its owner",
		Nodes: 1, Mints: true,
		Options: []string{"token", "clock_ahead"},
		Tokens:  []string{TokenScript, TokenExternal, TokenClock},
		New: Constructor(func(c Config) (Locker, error) {
			if c.Options.Token == TokenExternal || c.Options.Token == TokenClock {
				return newSingleSeparateToken(c)
			}
			return newSingle(c), nil
		}),
	}
}

var (
	setAndMint = redis.NewScript(`
if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then
  return redis.call("INCR", KEYS[2])
end
if redis.call("GET", KEYS[1]) == ARGV[1] then -- the client sent this twice; the token is still ours
  return tonumber(redis.call("GET", KEYS[2]))
end
return 0`)
	compareExtend = redis.NewScript(`
if redis.call("GET", KEYS[1]) == ARGV[1] then
  return redis.call("PEXPIRE", KEYS[1], ARGV[2])
end
return 0`)
	compareDelete = redis.NewScript(`
if redis.call("GET", KEYS[1]) == ARGV[1] then
  return redis.call("DEL", KEYS[1])
end
return 0`)
)

type singleLocker struct {
	Config
	expire, del *redis.Script // scripts with the lock as KEYS, and the owner and the new TTL as ARGV
	server      redis.Scripter
	send        func(*redis.Script, context.Context, redis.Scripter, []string, ...any) *redis.Cmd
	counter     string                                                  // the key of the token counter
	take        func(ctx context.Context, owner string) (*Grant, error) // the commands of one try
}

func newSingle(c Config) *singleLocker {
	if c.Value == nil {
		c.Value = randomValue
	}
	l := &singleLocker{c, compareExtend, compareDelete, c.Clients[0], (*redis.Script).Run, c.Name + ":token", nil}
	l.take = l.setAndMint
	return l
}

func randomValue() (string, error) {
	b := make([]byte, 16)
	_, err := rand.Read(b)
	return hex.EncodeToString(b), err
}

// Acquire tries once.
func (l *singleLocker) Acquire(ctx context.Context) (*Grant, error) {
	owner, err := l.Value()
	if err != nil {
		return nil, err
	}
	return l.take(ctx, owner)
}

func (l *singleLocker) setAndMint(ctx context.Context, owner string) (*Grant, error) {
	start := time.Now()
	token, err := l.eval(ctx, setAndMint, []string{l.Name, l.counter}, owner, l.TTL.Milliseconds())
	if err != nil {
		return nil, err
	}
	if token == 0 {
		return nil, &Error{Kind: ErrRefused, Definite: true}
	}
	return inTime(l.grant(owner, token, start))
}

// grant returns the grant of a try that began at start.
func (l *singleLocker) grant(owner string, token int64, start time.Time) *Grant {
	return &Grant{
		Owner: owner, Token: token, Until: start.Add(l.TTL),
		Extend:  func(ctx context.Context) (time.Time, error) { return l.extend(ctx, owner) },
		Release: func(ctx context.Context) error { return l.whileHeld(ctx, l.del, owner) },
	}
}

// inTime refuses a grant whose lease is already over.
func inTime(g *Grant) (*Grant, error) {
	if !time.Now().Before(g.Until) {
		return nil, &Error{Kind: ErrTooLate}
	}
	return g, nil
}

func (l *singleLocker) extend(ctx context.Context, owner string) (time.Time, error) {
	start := time.Now()
	if err := l.whileHeld(ctx, l.expire, owner, l.TTL.Milliseconds()); err != nil {
		return time.Time{}, err
	}
	if l.Stepped && time.Since(start) >= l.TTL { // elsewhere the caller looks at the clock, and saved runs replay that
		return time.Time{}, &Error{Kind: ErrLost}
	}
	return start.Add(l.TTL), nil
}

// whileHeld runs a script that returns 0 if the owner has lost the lock.
func (l *singleLocker) whileHeld(ctx context.Context, s *redis.Script, args ...any) error {
	n, err := l.eval(ctx, s, []string{l.Name}, args...)
	if err == nil && n == 0 {
		return &Error{Kind: ErrLost, Definite: true}
	}
	return err
}

// eval runs a script on the one node and returns its number.
func (l *singleLocker) eval(ctx context.Context, s *redis.Script, keys []string, args ...any) (int64, error) {
	n, err := l.send(s, ctx, l.server, keys, args...).Int64()
	if err != nil && !errors.Is(err, redis.Nil) { // redis.Nil means that the script returned false
		return 0, l.unreachable(err)
	}
	return n, nil
}

// unreachable classifies an error of the Redis client. If the connection was refused, certainly
// nothing was sent. But if the client retries, the error is only that of the last try. An earlier
// try may have reached the server.
func (l *singleLocker) unreachable(err error) *Error {
	var op *net.OpError
	definite := l.Options.MaxRetries == -1 && errors.As(err, &op) && op.Op == "dial"
	return &Error{Kind: ErrUnavailable, Definite: definite, Cause: err}
}
