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
		New: func(c Config) (Locker, error) {
			if c.Options.Token == TokenExternal || c.Options.Token == TokenClock {
				return newSingleSeparateToken(c)
			}
			return newSingle(c), nil
		},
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
	counter     string // the key of the token counter
}

func newSingle(c Config) *singleLocker {
	if c.Value == nil {
		c.Value = randomValue
	}
	return &singleLocker{c, compareExtend, compareDelete, c.Clients[0], (*redis.Script).Run, c.Name + ":token"}
}

func randomValue() (string, error) {
	b := make([]byte, 16)
	_, err := rand.Read(b)
	return hex.EncodeToString(b), err
}

func (l *singleLocker) Acquire(ctx context.Context) (*Grant, error) {
	owner, err := l.Value()
	if err != nil {
		return nil, err
	}
	start := time.Now()
	token, err := l.eval(ctx, setAndMint, []string{l.Name, l.counter}, owner, l.TTL.Milliseconds())
	if err != nil {
		return nil, err
	}
	if token == 0 {
		return nil, &Error{Kind: ErrRefused, Definite: true}
	}
	until := start.Add(l.TTL)
	if !time.Now().Before(until) {
		return nil, &Error{Kind: ErrTooLate}
	}
	return &Grant{Owner: owner, Token: token, Until: until, lease: &singleLease{l, owner}}, nil
}

type singleLease struct {
	l     *singleLocker
	owner string
}

func (s *singleLease) extend(ctx context.Context) (time.Time, error) {
	start := time.Now()
	n, err := s.l.eval(ctx, s.l.expire, []string{s.l.Name}, s.owner, s.l.TTL.Milliseconds())
	if err != nil {
		return time.Time{}, err
	}
	if n == 0 {
		return time.Time{}, &Error{Kind: ErrLost, Definite: true}
	}
	if s.l.Stepped && time.Since(start) >= s.l.TTL { // elsewhere the caller looks at the clock, and saved runs replay that
		return time.Time{}, &Error{Kind: ErrLost}
	}
	return start.Add(s.l.TTL), nil
}

func (s *singleLease) release(ctx context.Context) error {
	n, err := s.l.eval(ctx, s.l.del, []string{s.l.Name}, s.owner)
	if err != nil {
		return err
	}
	if n == 0 {
		return &Error{Kind: ErrLost, Definite: true}
	}
	return nil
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
