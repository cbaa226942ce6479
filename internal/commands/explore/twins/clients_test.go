package twins

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// These mistakes are in the client, not in a script. Each needs its own kind of schedule or rule.
func TestMistakesOfClientsAreFound(t *testing.T) {
	testtier.In(t, testtier.Long)
	type can = history.Abilities
	for _, c := range []struct {
		handmade
		nodes int
		can   can
		want  string
		twin  bool // also search the lock without its mistake
	}{
		{handmade{mistake: "a refused acquire keeps its votes"}, 3, can{}, checker.Orphan, false},
		{handmade{mistake: "the release stops at the first error"}, 3, can{}, checker.Orphan, true},
		{handmade{mistake: "a waiter deletes the lock when its time is over"}, 1, can{Wait: true}, checker.ForeignRelease, true},
		{handmade{mistake: "a waiter drops a late win", watchdog: true}, 1, can{Wait: true}, checker.Wedge, false},
		{handmade{mistake: "a waiter tries only twice"}, 1, can{Wait: true}, checker.Lockout, false},
		{handmade{mistake: "a second wait never wakes"}, 1, can{Wait: true}, checker.SleepingWaiter, false},
		{handmade{mistake: "a wait after a timeout never wakes"}, 1, can{Wait: true}, checker.SleepingWaiter, false},
		{handmade{mistake: "an error leaves a mutex locked"}, 1, can{}, checker.Wedge, false},
		{handmade{mistake: "the token comes first, from a counter for all locks"}, 1, can{}, checker.TokenRegression, false},
		{handmade{mistake: "the release compares first", digest: true}, 1, can{SeveralKeys: true}, checker.DoubleGrant, true},
		{handmade{mistake: "only the first renewal is sent"}, 1, can{}, checker.FalseLease, false},
		{handmade{mistake: "only the first renewal is sent", watchdog: true}, 1, can{}, checker.FalseLease, false},
		{handmade{mistake: "a failed renewal stops all later watchdogs", watchdog: true}, 1, can{}, checker.FalseLease, false},
		{handmade{mistake: "a late renewal stops the next watchdog", watchdog: true}, 1, can{}, checker.FalseLease, true},
		{handmade{mistake: "a stuck watchdog reports no loss", watchdog: true}, 1, can{SeveralKeys: true}, checker.DoubleGrant, true},
		{handmade{mistake: "a waiter gets no watchdog", watchdog: true}, 1, can{Wait: true}, checker.FalseLease, false},
		{handmade{mistake: "an inner release stops the watchdog", watchdog: true}, 1, can{Reentry: true}, checker.FalseLease, true},
	} {
		t.Run(c.mistake, func(t *testing.T) {
			expectFault(t, c.system(c.nodes, c.can), c.want)
			c.mistake = ""
			if c.twin {
				expectFault(t, c.system(c.nodes, c.can), "")
			}
		})
	}
}

func TestRaceOfReaderAndWriterIsFound(t *testing.T) {
	testtier.In(t, testtier.CI)
	d := named("readers")
	d.can = history.Abilities{Read: true}
	for _, d.look = range []string{"read", "write"} {
		expectFault(t, d.system(), checker.DoubleGrant)
	}
}

// A reader that leaves its inner hold must stay a reader.
func TestReentryOfReaderIsFound(t *testing.T) {
	testtier.In(t, testtier.CI)
	d := named("readers")
	d.can = history.Abilities{Read: true, Reentry: true}
	d.take = "local held = call('HGET', key, 'mode') if held and held .. mode ~= 'readread' then " + ifField + " end " +
		"call('HSET', key, 'mode', mode) call('HINCRBY', key, me, 1) " + renew
	last := d.release
	d.release = ifField + "if call('HINCRBY', key, me, -1) > 0 then return 1 end " + last
	expectFault(t, d.system(), "")
	d.release = ifField + "if mode == 'write' and call('HINCRBY', key, me, -1) > 0 then return 1 end " + last
	expectFault(t, d.system(), checker.DoubleGrant)
}

func TestKeyThatEndsWithItsFirstHolderIsFound(t *testing.T) {
	d := semaphore("first", history.Abilities{Permits: 2})
	d.take = strings.Replace(d.take, "return 1", "if held == 0 then call('PEXPIRE', key, ttl) end return 1", 1)
	d.extend = strings.Replace(d.extend, "return 1", renew, 1)
	expectFault(t, d.system(), checker.EarlyLoss)
}

// A lost release leaves an entry, and the next acquire of the thread adds one. This costs one lease, as any
// lost release does.
func TestOwnerOfThreadIsNotAccused(t *testing.T) {
	d := counting("thread", history.Abilities{Reentry: true})
	d.perHost = true
	expectFault(t, d.system(), "")
}

func TestDeadlineInWholeSecondsIsNotAccused(t *testing.T) {
	testtier.In(t, testtier.CI)
	d := named("lease-in-value")
	d.take = strings.Replace(d.take, ">= now", ">= now - now % 1000", 1)
	expectFault(t, d.system(), "")
}

// handmade is a Redlock that asks its nodes one after another. It is correct unless it has a mistake.
type handmade struct {
	locks.Config
	mistake          string
	watchdog, digest bool
	waited           bool
	failed           *atomic.Bool // an acquire has failed, or with a watchdog a renewal
	subscribed       *atomic.Bool // an earlier wait has left its entry behind
	current          *atomic.Pointer[handmadeGrant]
}

func (l handmade) system(nodes int, can history.Abilities) locks.System {
	return locks.System{Name: "handmade", Nodes: nodes, Can: can, New: locks.Constructor(func(c locks.Config) (locks.Locker, error) {
		l := l
		l.current = new(atomic.Pointer[handmadeGrant])
		l.Config, l.failed, l.subscribed = c, new(atomic.Bool), new(atomic.Bool)
		if l.digest {
			l.Name = fmt.Sprintf("%x", c.Name)
		}
		return l, nil
	})}
}

func (l handmade) has(mistake string) bool { return strings.HasPrefix(l.mistake, mistake) }

// vote runs a script on all nodes. no is the error if too few of them return 1.
func (l handmade) vote(ctx context.Context, script, owner string, no error) error {
	yes, silent, quorum := 0, 0, len(l.Clients)/2+1
	for _, c := range l.Clients {
		done, err := c.Eval(ctx, names+script, []string{l.Name}, owner, l.TTL.Milliseconds(), "", 0, owner).Bool()
		if err != nil && script == ifOwner+remove && l.has("the release stops") {
			return &locks.Error{Kind: locks.ErrUnavailable}
		}
		if err != nil {
			silent++
		} else if done {
			yes++
		}
	}
	switch {
	case yes >= quorum:
		return nil
	case yes+silent >= quorum:
		return &locks.Error{Kind: locks.ErrUnavailable}
	}
	return &locks.Error{Kind: no, Definite: true}
}

func (l handmade) Acquire(ctx context.Context) (*locks.Grant, error) {
	return l.AcquireAs(ctx, locks.Ask{})
}

func (l handmade) AcquireAs(ctx context.Context, ask locks.Ask) (*locks.Grant, error) {
	for deadline := time.Now().Add(ask.Wait); ; time.Sleep(l.TTL / 7) {
		if l.has("an error leaves a mutex") && l.failed.Load() {
			<-ctx.Done()
		}
		g, err := l.try(ctx)
		if errors.Is(err, locks.ErrUnavailable) && !l.watchdog {
			l.failed.Store(true)
		}
		if err == nil && l.waited && l.has("a waiter drops a late win") && time.Now().After(deadline) {
			return nil, &locks.Error{Kind: locks.ErrRefused, Definite: true}
		}
		givesUp := l.waited && l.has("a waiter tries only twice")
		if !errors.Is(err, locks.ErrRefused) || ask.Wait == 0 || givesUp {
			return g, err
		}
		if !l.waited && l.subscribed.Swap(l.has("a second wait")) {
			time.Sleep(time.Until(deadline))
			return nil, err
		}
		l.waited = true
		if !time.Now().Before(deadline) {
			l.subscribed.Store(l.has("a wait after a timeout"))
			if l.has("a waiter deletes") {
				l.Clients[0].Del(ctx, l.Name)
			}
			return nil, err
		}
	}
}

func (l handmade) try(ctx context.Context) (_ *locks.Grant, err error) {
	h, until := &handmadeGrant{handmade: l}, time.Now().Add(l.TTL)
	h.owner, _ = l.Value()
	var token int64
	if l.has("the token comes first") {
		token, err = l.Clients[0].Incr(ctx, "tokens").Result()
		if err != nil {
			return nil, &locks.Error{Kind: locks.ErrUnavailable}
		}
		until = time.Now().Add(l.TTL)
	}
	err = l.vote(ctx, setNX, h.owner, locks.ErrRefused)
	if l.waited && l.has("a waiter drops a late win") { // it starts its watchdog for any win
		until = time.Now().Add(l.TTL)
	}
	if err == nil && !time.Now().Before(until) {
		err = &locks.Error{Kind: locks.ErrTooLate}
	}
	if err != nil {
		if len(l.Clients) > 1 && !l.has("a refused acquire keeps") {
			_ = l.vote(ctx, undo, h.owner, locks.ErrLost)
		}
		return nil, err
	}
	g := locks.NewGrant(until, h.extend, h.release)
	if l.watchdog {
		g = locks.NewGrant(time.Time{}, func(context.Context) (time.Time, error) { return time.Time{}, errors.ErrUnsupported }, h.release)
		lost := make(chan struct{})
		g.Lost = lost
		go h.watch(ctx, time.AfterFunc(time.Until(until), func() { close(lost) }))
	}
	g.Owner, g.Token, g.Nested = h.owner, token, h
	return g, nil
}

// undo differs from the release, so that a mistake can be in only one of them.
const undo = ifOwner + remove + " -- after a failed acquire"

type handmadeGrant struct {
	handmade
	owner    string
	renewals int
	stopped  atomic.Bool
}

func (h *handmadeGrant) extend(ctx context.Context) (time.Time, error) {
	until := time.Now().Add(h.TTL)
	h.renewals++
	if h.renewals > 1 && h.has("only the first renewal") {
		return until, nil
	}
	return inTime(until, h.vote(ctx, ifOwner+renew, h.owner, locks.ErrLost))
}

// watch renews the lease. expiry reports the loss of the lock.
func (h *handmadeGrant) watch(ctx context.Context, expiry *time.Timer) {
	dead := h.failed.Load() && h.has("a failed renewal stops") || h.waited && h.has("a waiter gets no")
	h.current.Store(h)
	for time.Sleep(h.TTL / 3); !dead && !h.stopped.Load(); time.Sleep(h.TTL / 3) {
		blind := h.has("a stuck watchdog") && expiry.Stop()
		until, err := h.extend(ctx)
		if blind && err != nil {
			expiry.Reset(0)
		}
		if err != nil || !blind && !expiry.Stop() {
			h.failed.Store(true)
			if h.has("a late renewal") {
				h.current.Load().stopped.Store(true)
			}
			return
		}
		expiry.Reset(time.Until(until))
	}
	expiry.Stop()
}

func (h *handmadeGrant) release(ctx context.Context) error {
	h.stopped.Store(true)
	if !h.has("the release compares first") {
		return h.vote(ctx, ifOwner+remove, h.owner, locks.ErrLost)
	}
	if err := h.vote(ctx, ifOwner+"return 1", h.owner, locks.ErrLost); err != nil {
		return err
	}
	return h.vote(ctx, remove, h.owner, locks.ErrLost)
}

func (h *handmadeGrant) Reenter(context.Context) error { return nil }

func (h *handmadeGrant) Leave(context.Context) error {
	h.stopped.Store(h.has("an inner release stops"))
	return nil
}
