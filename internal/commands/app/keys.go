package app

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// This file has each change that an experiment makes to a key of the application. The changes use a
// connection of our own, so they never become part of a client's transaction.

// lockKey is the place of a lock.
type lockKey struct {
	name  string
	copy  string // the key in Redis; the experiment NoLock gives each owner its own
	field string // empty if the lock is the whole key
	word  int    // the index of the key in the command
}

// replaceScript removes a lock if it still has the owner ARGV[1]. ARGV[2] is its field. If ARGV[3]
// names a new owner, that owner gets the lock for ARGV[4] milliseconds.
const replaceScript = `local key, owner, field, heir = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
local kind = redis.call('type', key).ok
if field ~= '' then
	if kind ~= 'hash' or redis.call('hget', key, field) ~= owner then return 0 end
	if heir == '' then redis.call('hdel', key, field) else redis.call('hset', key, field, heir) end
	return 1
end
local found = kind == 'string' and redis.call('get', key) == owner or kind == 'zset' and redis.call('zscore', key, owner)
local entry = {heir, 1}
if kind == 'hash' then
	local all = redis.call('hgetall', key)
	for i, text in ipairs(all) do
		found = found or text == owner
		if text == owner and i % 2 == 0 then entry = {all[i - 1], heir} end
	end
end
if not found then return 0 end
redis.call('del', key)
if heir == '' then return 1 end
if kind == 'hash' then redis.call('hset', key, entry[1], entry[2])
elseif kind == 'zset' then redis.call('zadd', key, '+inf', heir)
else redis.call('set', key, heir) end
return redis.call('pexpire', key, ARGV[4])`

// changeLimit is the time limit for one change. Changes also happen after a run was cancelled.
const changeLimit = 5 * time.Second

// replace takes a lock from its owner on one server, and gives it to heir unless that is empty. It
// reports whether the owner still had the lock. mu is held.
func (o *observer) replace(h *Hold, f *redisFront, heir string) (done bool) {
	done = o.handOver(h, f, heir, rivalWait)
	if done {
		o.leave(h, f.node, Taken, time.Now())
		o.notify()
	}
	return done
}

// handOver changes the key as replace does, but records nothing. mu is held.
func (o *observer) handOver(h *Hold, f *redisFront, heir string, lease time.Duration) (done bool) {
	ctx, cancel := context.WithTimeout(context.Background(), changeLimit)
	defer cancel()
	err := f.in(ctx, h.db, func(c redis.Cmdable) (err error) {
		done, err = c.Eval(ctx, replaceScript, []string{h.copy}, h.Owner, h.field, heir, lease.Milliseconds()).Bool()
		return err
	})
	if err != nil {
		o.err = fmt.Errorf("cannot remove the lock %s from Redis at %s: %w", shorten(h.Key), f.url.Host, err)
	}
	return done
}

// takeAway ends a hold on all its servers, as the end of its lease does. mu is held.
func (o *observer) takeAway(h *Hold) {
	for _, f := range slices.Clone(h.servers) {
		o.replace(h, f, "")
	}
}

// cleanUp removes the locks that a finished run has left behind, so that an experiment need not wait
// for them. It leaves each key that was not shown or named to be a lock.
func (o *observer) cleanUp(known *Knowledge) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, l := range o.locks {
		for _, h := range slices.Clone(l.open) {
			if h.Owner == rival || known.takesLock(h.Key, h.form) {
				o.takeAway(h)
			}
		}
	}
	return o.err
}

// place returns the place that a command uses in Redis. In the experiment without a lock, each
// owner gets its own key, so no owner excludes another. mu is held.
func (e *experiment) place(c *command, key lockKey) lockKey {
	if e.Fault != NoLock || key.field != "" {
		return key
	}
	open := e.lock(key.name).open
	if !e.tries(c) {
		for _, fits := range []func(*Hold) bool{
			func(h *Hold) bool { return c.names(h.Owner) },
			func(h *Hold) bool { return h.from == c.from },
			func(*Hold) bool { return true },
		} {
			if i := slices.IndexFunc(open, fits); i >= 0 {
				key.copy = open[i].copy
				break
			}
		}
		return key
	}
	if c.front.mode == clusterMode && !strings.Contains(key.copy, "}") {
		key.copy = "{" + key.copy + "}" // the copy must be in the same slot
	}
	owner := e.requestedOwner(c)
	key.copy += "~~" + owner
	// Only a script that is told its owner can be reentrant, and only a Redlock asks several servers.
	if owner == "" || c.script == "" && e.quorum == 1 {
		e.copies++
		key.copy += "~" + strconv.Itoa(e.copies)
	}
	return key
}

// keepCopy gives a copy a TTL that outlasts the run. The copy must not expire while a write is
// delayed, but must vanish if this program is killed. mu is held.
func (e *experiment) keepCopy(h *Hold) {
	end, limited := e.ctx.Deadline()
	if !limited || h.field != "" || !strings.Contains(h.copy, "~~") || len(h.servers) == 0 {
		return
	}
	_ = h.servers[len(h.servers)-1].in(e.ctx, h.db, func(c redis.Cmdable) error { // the run may have ended
		return c.PExpire(e.ctx, h.copy, time.Until(end)).Err()
	})
}
