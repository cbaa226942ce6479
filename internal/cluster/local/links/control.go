package links

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"lockchaos/internal/cluster"
)

// Apply sets a rule. The rule applies to everything that is sent after Apply has returned. A rule
// that drops everything also drops the bytes that are under way. An id can have only one rule at a
// time.
func (l *Link) Apply(ctx context.Context, id string, r cluster.Rule) error {
	nr, err := newRule(id, r)
	if err == nil && nr.names != nil && !l.protocol.Commands {
		err = fmt.Errorf("only Redis commands can be matched, but the node is a %s server", l.protocol.Name)
	}
	if err != nil {
		return fmt.Errorf("%s: rule %q: %w", l.title, id, err)
	}
	l.mu.Lock()
	now := l.rules.Load()
	if now.find(id) >= 0 {
		l.mu.Unlock()
		return fmt.Errorf("%s: rule %q is already active: lift it first, or use another id", l.title, id)
	}
	err = l.swap(append(slices.Clone(now.rules), nr))
	l.mu.Unlock()
	l.awaitWrites(ctx)
	return err
}

// Lift ends a rule. When it returns, the held bytes are being delivered.
func (l *Link) Lift(_ context.Context, id string) error {
	l.mu.Lock()
	now := l.rules.Load()
	i := now.find(id)
	if i < 0 {
		l.mu.Unlock()
		return nil
	}
	err := l.swap(slices.Delete(slices.Clone(now.rules), i, i+1))
	l.mu.Unlock()
	if now.rules[i].drop {
		l.closeBroken()
	}
	return err
}

// closeBroken closes the connections that have lost bytes, unless another rule still drops in the
// same direction. As long as the link is cut, its host must not notice anything.
func (l *Link) closeBroken() {
	rs := l.rules.Load()
	for _, c := range l.open() {
		for d := range directions {
			if !rs.drops[d] && c.hasLost(d) {
				c.closeClient()
			}
		}
	}
}

// swap replaces the rules. mu must be held.
func (l *Link) swap(rules []rule) error {
	rs := newRuleSet(rules)
	defer close(l.rules.Swap(rs).changed)
	for c := range l.conns {
		c.follow(rs)
	}
	return l.answerDials()
}

// awaitWrites waits for writes that began under the old rules. It waits for 50 ms at most, because
// a write hangs if the receiver does not read.
func (l *Link) awaitWrites(ctx context.Context) {
	const longest = 50 * time.Millisecond
	until := time.Now().Add(longest)
	for _, c := range l.open() {
		for _, s := range c.sinks {
			for s.busy.Load() && ctx.Err() == nil && time.Now().Before(until) {
				runtime.Gosched()
			}
		}
	}
}

// Reset breaks the open connections with a TCP reset on both sides, and returns their number. It
// keeps connections that the host has already closed, because their held bytes must still arrive.
func (l *Link) Reset(context.Context) (int, error) {
	n := 0
	for _, c := range l.open() {
		if c.clientGone.Load() {
			continue
		}
		c.reset()
		if !c.probe {
			n++
		}
	}
	return n, nil
}

// callToxiproxy runs a call of Toxiproxy's API, at most until ctx ends. Each link runs only one
// such call at a time. A call hangs only if the receiver of a connection does not read. Then all
// connections are reset, so that the call can end.
func (l *Link) callToxiproxy(ctx context.Context, what string, call func() error) error {
	select {
	case l.control <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("%s: %s: the previous call has not ended: %w", l.title, what, ctx.Err())
	}
	done := make(chan error, 1)
	go func() {
		defer func() { <-l.control }()
		done <- call()
	}()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("%s: %s: %w", l.title, what, err)
		}
		return nil
	case <-ctx.Done():
		for _, c := range l.open() {
			c.reset()
		}
		return fmt.Errorf("%s: %s: Toxiproxy did not answer in time, so the link's connections were reset: %w",
			l.title, what, ctx.Err())
	}
}
