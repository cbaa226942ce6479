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
		New: Constructor(func(c Config) (Locker, error) { return takenBy(c, mintAfter), nil }),
	}
}

// singleMintBefore takes the token first. Tokens then rise in the order of the requests, not in the
// order of the grants.
func singleMintBefore() System {
	return System{
		Name:  "single-mint-before",
		About: "like single, but the token comes from a command before the SET",
		Nodes: 1, Mints: true,
		New: Constructor(func(c Config) (Locker, error) { return takenBy(c, mintBefore), nil }),
	}
}

// takenBy returns the lock of the system single, with other commands for a try.
func takenBy(c Config, take func(context.Context, *singleLocker, string) (*Grant, error)) Locker {
	l := newSingle(c)
	l.take = func(ctx context.Context, owner string) (*Grant, error) { return take(ctx, l, owner) }
	return l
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
	return l.grant(owner, 0, start), nil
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
	return inTime(l.grant(owner, token, start))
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
