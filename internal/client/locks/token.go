package locks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// The values of Options.Token select the source of fencing tokens. redsync itself has none.
const (
	TokenNone = "none"
	// TokenNaive raises a counter on each node and takes the highest. Tokens do not always rise
	// from grant to grant, because the node with the highest counter may not answer.
	TokenNaive = "naive"
	// TokenQuorum reads the counter of a majority, and stores the highest plus one on a majority. A
	// node agrees only while it holds the lock for this grant. Two majorities share a node, so the
	// next grant reads the counter there. Tokens rise as long as no node loses its counter.
	TokenQuorum = "quorum"
	// TokenScript mints the token in the script that takes the lock, on one node.
	TokenScript = "script"
	// TokenExternal gets the token from a separate service: see external.go.
	TokenExternal = "external"
	// TokenClock is the time of the host's clock, in milliseconds. Tokens may fall if the clocks of
	// hosts differ.
	TokenClock = "clock"
)

// MintsWith reports whether grants carry a fencing token with these options.
func (s System) MintsWith(o Options) bool {
	return s.Mints || o.Token != "" && o.Token != TokenNone
}

var (
	raiseToken = redis.NewScript(`return redis.call("INCR", KEYS[1])`)
	// If the client sends this command twice, the second one is refused, which may cost a grant.
	// Accepting an equal counter would be worse: two grants could get the same token.
	storeToken = redis.NewScript(`
if redis.call("GET", KEYS[1]) == ARGV[1] and tonumber(redis.call("GET", KEYS[2]) or "0") < tonumber(ARGV[2]) then
  redis.call("SET", KEYS[2], ARGV[2])
  return 1
end
return 0`)
)

// tokenLocker adds tokens to the grants of another Locker.
type tokenLocker struct {
	Locker
	Config
	mint func(ctx context.Context, owner string) (int64, error)
}

// newRedlock returns the unchanged redsync, with tokens if the options ask for them.
func newRedlock(c Config) (Locker, error) {
	l, err := newRedsync(c)
	if err != nil {
		return nil, err
	}
	t := &tokenLocker{Locker: l, Config: c}
	switch c.Options.Token {
	case TokenNaive:
		t.mint = t.naive
	case TokenQuorum:
		t.mint = t.quorum
	case TokenExternal:
		t.mint = t.external
	default:
		return l, nil
	}
	return t, nil
}

// Acquire returns a grant only if it has a token and its lease is not over. Minting takes time,
// too.
func (l *tokenLocker) Acquire(ctx context.Context) (*Grant, error) {
	g, err := l.Locker.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	g.Token, err = l.mint(ctx, g.Owner)
	if err == nil && !time.Now().Before(g.Until) {
		err = &Error{Kind: ErrTooLate}
	}
	if err != nil {
		ctx, cancel := l.limit(context.WithoutCancel(ctx))
		defer cancel()
		_ = g.Release(ctx) // if this fails, the lock ends with its TTL
		return nil, err
	}
	return g, nil
}

// limit returns a context with the time limit that redsync sets for one try.
func (l *tokenLocker) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, tryTimeout(l.Config))
}

func tryTimeout(c Config) time.Duration {
	factor := 0.05
	if f := c.Options.TimeoutFactor; f != nil {
		factor = *f
	}
	return time.Duration(float64(c.TTL) * factor)
}

func (l *tokenLocker) key() string { return l.Name + ":token" }

func (l *tokenLocker) naive(ctx context.Context, _ string) (int64, error) {
	return l.maxOfMajority(ctx, "the counter was raised", func(ctx context.Context, c *redis.Client) (int64, bool, error) {
		n, err := raiseToken.Run(ctx, c, []string{l.key()}).Int64()
		return n, true, err
	})
}

func (l *tokenLocker) quorum(ctx context.Context, owner string) (int64, error) {
	top, err := l.maxOfMajority(ctx, "the counter was read", func(ctx context.Context, c *redis.Client) (int64, bool, error) {
		n, err := c.Get(ctx, l.key()).Int64()
		if errors.Is(err, redis.Nil) {
			return 0, true, nil
		}
		return n, true, err
	})
	if err != nil {
		return 0, err
	}
	token := top + 1
	_, err = l.maxOfMajority(ctx, "the token was stored", func(ctx context.Context, c *redis.Client) (int64, bool, error) {
		stored, err := storeToken.Run(ctx, c, []string{l.Name, l.key()}, owner, token).Int64()
		return token, stored == 1, err
	})
	return token, err
}

// maxOfMajority calls ask for all nodes at the same time. If ask returned yes for a majority, it returns
// the highest number. By default, it waits for all nodes, as redsync does. With the option fail_fast, it
// waits only for a majority. The error message begins with what, such as "the counter was raised".
func (l *tokenLocker) maxOfMajority(ctx context.Context, what string, ask func(context.Context, *redis.Client) (n int64, yes bool, err error)) (int64, error) {
	ctx, cancel := l.limit(ctx)
	defer cancel() // cancel the requests that are still running, as redsync does
	type answer struct {
		n   int64
		yes bool
	}
	answers := make(chan answer, len(l.Clients))
	for _, c := range l.Clients {
		go func() {
			n, yes, err := ask(ctx, c)
			answers <- answer{n, yes && err == nil}
		}()
	}
	var top int64
	yes, need := 0, len(l.Clients)/2+1
	for range l.Clients {
		if a := <-answers; a.yes {
			yes++
			top = max(top, a.n)
		}
		if l.Options.FailFast && yes >= need {
			break
		}
	}
	if yes < need {
		return 0, &Error{Kind: ErrUnavailable, Cause: fmt.Errorf("%s on %d of %d nodes, %d are needed", what, yes, len(l.Clients), need)}
	}
	return top, nil
}
