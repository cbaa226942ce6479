package locks

import (
	"context"
	"time"
)

// singleMintAfter takes the lock with one command and the fencing token with the next. This is
// common if another service creates the tokens. If the lease ends between the two commands, the next
// holder may have a lower token than the former one.
func singleMintAfter() System {
	return System{
		Name:  "single-mint-after",
		About: "like single, but it fetches the token after the SET, so a paused worker can get a higher token than the next holder",
		Nodes: 1, Mints: true, Careless: true,
		New: func(c Config) (Locker, error) { return newMintApart(c, mintAfter) },
	}
}

// singleMintBefore takes the token first. Tokens then rise in the order of the requests, not in the
// order of the grants.
func singleMintBefore() System {
	return System{
		Name:  "single-mint-before",
		About: "like single, but the token comes from a command before the SET",
		Nodes: 1, Mints: true,
		New: func(c Config) (Locker, error) { return newMintApart(c, mintBefore) },
	}
}

// mintApart mints the token by a separate command.
type mintApart struct {
	*singleLocker
	acquire func(ctx context.Context, l *singleLocker, owner string) (*Grant, error)
}

func newMintApart(c Config, acquire func(context.Context, *singleLocker, string) (*Grant, error)) (Locker, error) {
	return &mintApart{newSingle(c), acquire}, nil
}

// Acquire tries once.
func (l *mintApart) Acquire(ctx context.Context) (*Grant, error) {
	owner, err := l.Value()
	if err != nil {
		return nil, err
	}
	return l.acquire(ctx, l.singleLocker, owner)
}

func mintAfter(ctx context.Context, l *singleLocker, owner string) (*Grant, error) {
	g, err := withoutToken(ctx, l, owner)
	if err != nil {
		return nil, err
	}
	if g.Token, err = l.eval(ctx, raiseToken, []string{l.Name + ":token"}); err != nil {
		_ = g.Release(ctx) // if this fails, the lock ends with its TTL
		return nil, err
	}
	return g, nil
}

// withoutToken takes the lock without a token.
func withoutToken(ctx context.Context, l *singleLocker, owner string) (*Grant, error) {
	start := time.Now()
	if err := l.set(ctx, owner, l.TTL); err != nil {
		return nil, err
	}
	return &Grant{Owner: owner, Until: start.Add(l.TTL), lease: &singleLease{l, owner}}, nil
}

func mintBefore(ctx context.Context, l *singleLocker, owner string) (*Grant, error) {
	token, err := l.eval(ctx, raiseToken, []string{l.Name + ":token"})
	if err != nil {
		return nil, err
	}
	start := time.Now()
	if err := l.set(ctx, owner, l.TTL); err != nil {
		return nil, err
	}
	until := start.Add(l.TTL)
	if !time.Now().Before(until) {
		return nil, &Error{Kind: ErrTooLate}
	}
	return &Grant{Owner: owner, Token: token, Until: until, lease: &singleLease{l, owner}}, nil
}

// set takes the lock with a single command. With a TTL of 0, the lock never expires.
func (l *singleLocker) set(ctx context.Context, owner string, ttl time.Duration) error {
	ok, err := l.Clients[0].SetNX(ctx, l.Name, owner, ttl).Result()
	if err != nil {
		return l.unreachable(err)
	}
	if !ok {
		return &Error{Kind: ErrRefused, Definite: true}
	}
	return nil
}
