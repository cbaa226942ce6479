package app

import (
	"slices"
	"sync"
	"time"

	"lockchaos/internal/commands/app/look"
	"lockchaos/internal/commands/app/tap"
	"lockchaos/internal/protocol/rediscmd"
)

// A Watcher must not change what a client gets. So it learns the effect of a plain command from its
// reply, and the effect of a script from a look over a connection of its own. The reply waits for that
// look, so an owner cannot release its lock before the Watcher has seen it.

// lockLimits is the size up to which a Watcher reads a key. A larger key is no lock.
var lockLimits = look.Limits{Members: 32, Bytes: 4 << 10}

const (
	// lookPatience is how long a command or a reply waits for a look.
	lookPatience = 100 * time.Millisecond
	// maxLooks limits the keys of one command that get a look.
	maxLooks = 16
	// maxProbes limits the looks per second that find no possible lock, for a script of unknown meaning.
	maxProbes = 20
)

// sight is a look that may still be on its way. nil means that no look was taken.
type sight func() (look.Key, error)

// heard is one use of a lock by a command that a Watcher has overheard.
type heard struct {
	key           lockKey
	before, after sight
}

// overhear returns what a Watcher wants to know about a command.
func (n *listener) overhear(conn *redisConn, words [][]byte, guarded bool) tap.Call {
	s := n.commands.find(words)
	switch {
	case s == nil:
		return conn.overhearControl(words)
	case s.fetches:
		conn.noteRead(words)
		return tap.Call{}
	case s.read:
		return tap.Call{}
	}
	c := conn.parse(s, words, guarded)
	var locks []heard
	for _, u := range n.uses(c) {
		if u.write != nil {
			n.write(n.ctx, u.write)
		}
		if u.lock {
			locks = append(locks, heard{key: u.key})
		}
	}
	if len(c.Keys) == 0 && c.script == "" {
		n.write(n.ctx, c.write(0))
	}
	locks = n.begin(c, locks)
	if len(locks) == 0 {
		return tap.Call{}
	}
	return tap.Call{
		Ready: func() {
			for _, l := range locks {
				if l.before != nil {
					_, _ = l.before() // sight keeps the result
				}
			}
		},
		Answered: func(reply []byte) func() { return n.lookAfter(c, locks, reply) },
	}
}

// overhearControl handles a command without keys.
func (r *redisConn) overhearControl(words [][]byte) tap.Call {
	onReply, rewrite := r.control(words)
	if onReply == nil {
		return tap.Call{Rewrite: rewrite}
	}
	return tap.Call{Answered: func(reply []byte) func() {
		ok := len(reply) > 0 && reply[0] == '+'
		return func() { onReply(ok) }
	}}
}

// begin chooses the uses of locks that are worth following, and marks the command as pending on them.
//
// A script of unknown meaning also gets a look before it runs. Otherwise the renewal of a lock that is
// older than the Watcher would look like an acquire.
func (n *listener) begin(c *command, all []heard) (chosen []heard) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, h := range all {
		l := n.lock(h.key.name)
		switch {
		case c.showsEffect(h.key):
		case len(chosen) >= maxLooks:
			continue
		case len(l.open) > 0, slices.ContainsFunc(l.pending, n.tries), n.tries(c), n.releases(c):
		case c.script != "" && (n.namesFormerOwner(c, l) || n.idleProbes()[c.script] < maxProbes):
			h.before = n.ask(c, h.key)
		default:
			continue
		}
		l.pending, chosen = append(l.pending, c), append(chosen, h)
	}
	return chosen
}

// showsEffect reports whether the reply to a command tells what it did to a lock.
func (c *command) showsEffect(key lockKey) bool {
	switch c.Action {
	case rediscmd.SetValue, rediscmd.Expire, rediscmd.Delete:
		return !c.Unclear
	case rediscmd.SetFields, rediscmd.ExpireFields, rediscmd.DeleteFields:
		return !c.Unclear && key.field != ""
	}
	return false
}

func (n *listener) ask(c *command, key lockKey) sight {
	return sync.OnceValues(c.front.reader(n.limits, n.patience).Ask(c.db, key.copy, key.field))
}

// lookAfter begins the looks after a command. It returns a function that records the effect.
func (n *listener) lookAfter(c *command, locks []heard, reply []byte) (record func()) {
	// A script that fails may have changed keys before. Each other error means that nothing ran.
	ran := len(reply) > 0 && (reply[0] != '-' || c.script != "" && !isRefusal(reply))
	for i := range locks {
		if ran && !c.showsEffect(locks[i].key) {
			locks[i].after = n.ask(c, locks[i].key)
		}
	}
	reply = append([]byte(nil), reply...)
	return func() {
		c.onHeldLock = n.namesHolder(c, locks)
		for _, l := range locks {
			switch {
			case reply == nil:
				n.loseTrack(l.key, "a connection ended before the reply, or used CLIENT REPLY, MONITOR, or SUBSCRIBE inside MULTI")
			case ran:
				n.recordHeard(c, l, reply)
			}
			n.finishPending(c, l.key)
		}
	}
}

// reader returns the connection for the looks of a Watcher.
func (f *redisFront) reader(limits look.Limits, patience time.Duration) *look.Reader {
	f.opening.Do(func() { f.looks = look.NewReader(f.options, limits, patience) })
	return f.looks
}
