package twins

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
)

// design is a correct lock as three scripts. Each returns 1 or 0.
type design struct {
	name                  string
	can                   history.Abilities
	take, extend, release string
	// inValue is set if the client writes the end of its lease into the owner value.
	inValue bool
	// perHost is set if all acquires of a host have the same owner value, as those of a thread do.
	perHost bool
	// look is the mode, if any, whose hosts look for those of the other mode in a command of its own.
	look string
	// unchecked is set if the client passes on a grant whose lease is over.
	unchecked bool
	// eager is set if a waiter tries twice at once, as after a SUBSCRIBE. It does not check its grant.
	eager bool
	// keepsDead is set if live readers keep a dead one alive. Only a generated caller shows this bug.
	keepsDead bool
	// hidesErrors is the mode, if any, whose extend takes the reply MISCONF for a success.
	hidesErrors string
	// pause, if set, replaces the usual time between two tries of a waiter.
	pause *time.Duration
}

const (
	names   = "local call, key, me, ttl, mode, now, was = redis.call, KEYS[1], ARGV[1], tonumber(ARGV[2]), ARGV[3], tonumber(ARGV[4]), ARGV[5] "
	clock   = "local time = call('TIME') now = time[1] * 1000 + math.floor(time[2] / 1000) "
	ifOwner = "if call('GET', key) ~= was then return 0 end "
	ifField = "if call('HEXISTS', key, me) == 0 then return 0 end "
	setNX   = "return call('SET', key, me, 'NX', 'PX', ttl) and 1 or 0"
	renew   = "return call('PEXPIRE', key, math.max(ttl, call('PTTL', key)))"
	remove  = "return call('DEL', key)"
	sweep   = clock + `local all, held = call('HGETALL', key), 0
for i = 1, #all, 2 do
  if tonumber(all[i + 1]) < now then call('HDEL', key, all[i]) else held = held + 1 end
end `
	hold = "call('HSET', key, me, string.format('%d', now + ttl)) return 1"
)

func semaphore(name string, can history.Abilities) design {
	return design{
		name: name, can: can, take: sweep + "if held >= " + strconv.Itoa(max(can.Permits, 1)) + " then return 0 end " + hold,
		extend: sweep + ifField + hold, release: "return call('HDEL', key, me)",
	}
}

func counting(name string, can history.Abilities) design {
	return design{
		name: name, can: can,
		take:   "if call('EXISTS', key) == 1 then " + ifField + " end call('HINCRBY', key, me, 1) " + renew,
		extend: ifField + renew, release: ifField + "if call('HINCRBY', key, me, -1) > 0 then return 1 end " + remove,
	}
}

// webServer has the abilities that need nothing of a lock with a new owner value for each acquire.
var webServer = history.Abilities{Wait: true, Threads: true, Names: true, Endless: true, Cancel: true, ReleaseTwice: true}

var designs = []design{
	{name: "polling", can: history.Abilities{Wait: true, TTL: true}, take: setNX, extend: ifOwner + renew, release: ifOwner + remove},
	{name: "in-a-web-server", can: webServer, take: setNX, extend: ifOwner + renew, release: ifOwner + remove},
	{
		name: "lease-in-value", inValue: true,
		take:    "local old = call('GET', key) if old and tonumber(string.match(old, ':(%d+)$')) >= now then return 0 end call('SET', key, me) return 1",
		extend:  ifOwner + "call('SET', key, me) return 1",
		release: ifOwner + remove,
	},
	{name: "padded", take: "ttl = ttl * 1.5 " + setNX, extend: "ttl = ttl * 1.5 " + ifOwner + renew, release: ifOwner + remove},
	semaphore("lease-in-field", history.Abilities{}),
	semaphore("semaphore", history.Abilities{Permits: 2, Wait: true, TTL: true}),
	sortedSemaphore, counterSemaphore, timedReaders,
	counting("reentrant", history.Abilities{Reentry: true}),
	counting("unobserved", history.Abilities{Reentry: true, SeveralKeys: true, Wait: true}),
	{
		name: "readers", keepsDead: true, can: history.Abilities{Read: true, TTL: true, Wait: true},
		take:    "local held = call('HGET', key, 'mode') if held and held .. mode ~= 'readread' then return 0 end call('HSET', key, 'mode', mode, me, 1) " + renew,
		extend:  ifField + renew,
		release: ifField + "call('HDEL', key, me) if call('HLEN', key) > 1 then return 1 end " + remove,
	},
}

func named(name string) design {
	return designs[slices.IndexFunc(designs, func(d design) bool { return d.name == name })]
}

func (d design) system() locks.System {
	return locks.System{Name: d.name, Nodes: 1, Can: d.can, New: locks.Constructor(func(c locks.Config) (locks.Locker, error) { return client{d, c}, nil })}
}

type client struct {
	design
	locks.Config
}

func (c client) Acquire(ctx context.Context) (*locks.Grant, error) {
	return c.AcquireAs(ctx, locks.Ask{})
}

func (c client) AcquireAs(ctx context.Context, ask locks.Ask) (*locks.Grant, error) {
	h := &holder{client: c, ttl: cmp.Or(ask.TTL, c.TTL), mode: "write", owner: fmt.Sprintf("%s-%016x", c.Host, time.Now().UnixNano())}
	if c.perHost {
		h.owner = c.Host + "-0123456789abcdef"
	}
	if ask.Read {
		h.mode = history.ModeRead
	}
	for deadline, waited := time.Now().Add(ask.Wait), false; ; time.Sleep(*cmp.Or(c.pause, new(c.TTL/7))) {
		until, err := h.take(ctx)
		retriesAtOnce := c.eager && ask.Wait > 0 && !waited
		if retriesAtOnce && errors.Is(err, locks.ErrRefused) {
			until, err = h.take(ctx)
		}
		checksLease := !c.unchecked && !(c.eager && waited)
		switch {
		case err == nil && checksLease && !time.Now().Before(until):
			return nil, &locks.Error{Kind: locks.ErrTooLate}
		case err == nil:
			g := locks.NewGrant(until, h.renew, h.Leave)
			g.Owner, g.Nested = h.owner, h
			return g, nil
		case !errors.Is(err, locks.ErrRefused) || !time.Now().Before(deadline):
			return nil, err
		}
		waited = true
	}
}

type holder struct {
	client
	owner, mode string
	ttl         time.Duration
}

func (h *holder) take(ctx context.Context) (time.Time, error) {
	if h.look != h.mode {
		return h.run(ctx, h.design.take, locks.ErrRefused)
	}
	if until, err := h.run(ctx, "local held = call('HGET', key, 'mode') return (not held or held .. mode == 'readread') and 1 or 0", locks.ErrRefused); err != nil {
		return until, err
	}
	return h.run(ctx, "if call('HGET', key, 'mode') == mode and mode == 'write' then return 0 end call('HSET', key, 'mode', mode, me, 1) "+renew, locks.ErrRefused)
}

// run runs a script, and returns the end of a lease that it has set. no is the error for the reply 0.
func (h *holder) run(ctx context.Context, script string, no error) (time.Time, error) {
	now, owner := time.Now(), h.owner
	if h.inValue {
		id, _, _ := strings.Cut(owner, ":")
		owner = fmt.Sprint(id, ":", now.Add(h.ttl).UnixMilli())
	}
	done, err := h.Clients[0].Eval(ctx, names+script, []string{h.Name}, owner, h.ttl.Milliseconds(), h.mode, now.UnixMilli(), h.owner).Bool()
	switch {
	case err != nil:
		return now, &locks.Error{Kind: locks.ErrUnavailable, Cause: err}
	case !done:
		return now, &locks.Error{Kind: no, Definite: true}
	}
	h.owner = owner
	return now.Add(h.ttl), nil
}

func (h *holder) renew(ctx context.Context) (time.Time, error) {
	until, err := h.run(ctx, h.extend, locks.ErrLost)
	if h.hidesErrors == h.mode && strings.Contains(fmt.Sprint(err), "MISCONF") {
		return until.Add(h.ttl), nil
	}
	return inTime(until, err)
}

// inTime turns the success of an extend into a loss if its new lease is already over.
func inTime(until time.Time, err error) (time.Time, error) {
	if err == nil && !time.Now().Before(until) {
		return until, &locks.Error{Kind: locks.ErrLost}
	}
	return until, err
}

func (h *holder) Reenter(ctx context.Context) error {
	_, err := h.run(ctx, h.design.take, locks.ErrLost)
	return err
}

func (h *holder) Leave(ctx context.Context) error {
	_, err := h.run(ctx, h.release, locks.ErrLost)
	return err
}
