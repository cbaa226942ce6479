package locks

import (
	"context"
	"errors"
	"time"
)

// A separate token service keeps its counter when a lock server loses its data, and after a
// failover. But it cannot check whether a client still holds the lock. So the client checks the
// time after it has received the token. If its lease is over, there is no grant. Each token is then
// minted within its own lease. Tokens rise from lease to lease, as long as leases do not overlap.
//
//	w1  lock ├────── lease ──────┤
//	           mint ─► 1, clock ✓
//	w2                             lock ├────── lease ──────┤
//	                                     mint ─► 2, clock ✓
//
// Leases overlap if the lock server has lost the first lock. The later holder may then get the lower
// token. The resource accepts only the higher token, even if its owner no longer holds the lock.

var errNoTokens = errors.New("this cluster has no token service")

// newSingleSeparateToken returns the lock of the system single, with tokens from a separate service
// or from the host's clock.
func newSingleSeparateToken(c Config) (Locker, error) {
	t := &tokenLocker{Locker: takenBy(c, withoutToken), Config: c}
	t.mint = t.external
	if c.Options.Token == TokenClock {
		t.mint = t.clock
	}
	return t, nil
}

// clock mints a token from the host's clock, which can differ from the clocks of other hosts.
func (l *tokenLocker) clock(context.Context, string) (int64, error) {
	now := time.Now()
	if l.WallError != nil {
		now = now.Add(l.WallError())
	}
	if l.Host == "w1" {
		now = now.Add(l.Options.ClockAhead.D())
	}
	return now.UnixMilli(), nil
}

// external gets a token from the service, which does not check the lock.
func (l *tokenLocker) external(ctx context.Context, _ string) (int64, error) {
	if l.Tokens == nil {
		return 0, &Error{Kind: ErrUnavailable, Cause: errNoTokens}
	}
	token, err := raiseToken.Run(ctx, l.Tokens, []string{l.key()}).Int64()
	if err != nil {
		return 0, &Error{Kind: ErrUnavailable, Cause: err}
	}
	return token, nil
}
