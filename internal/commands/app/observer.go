package app

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/protocol/rediscmd"
)

// observer follows the traffic of one run. It changes nothing by itself: its user may.
type observer struct {
	user     user
	commands commands
	quorum   int             // the number of servers on which an owner must have its key
	ctx      context.Context // ends with the run
	seen     atomic.Int64    // number of messages to all servers
	command  atomic.Int64    // process id of the command
	lookups  atomic.Int64    // number of connections whose process may still be looked up
	// waitsForJobs means that a client has blocked on a list, a sorted set or a stream.
	waitsForJobs atomic.Bool
	sessions     atomic.Int64 // number of open connections to PostgreSQL

	mu sync.Mutex
	Trial
	changed    chan struct{}       // closed at the next change; nil if nobody waits
	err        error               // why a lock could not be changed
	fields     map[string][]string // for each hash, the latest fields that were taken like locks
	migrations int                 // number of statements on the tables of migration tools
	misses     misses
	unanswered map[*time.Time]bool // when each request that waits for its reply was sent
}

// user is the part of a command that acts on the traffic: an experiment, the gate of Twice, or the
// listener of a Watcher.
type user interface {
	// The observer holds mu during these calls.
	follows(key string) bool
	place(c *command, key lockKey) lockKey
	began(h *Hold)
	ended(h *Hold)
	accepted(w *Write)
	// executed may return a function. The client then gets no reply, and its connection breaks after that function.
	executed(s verdict.Step, from *sender) (beforeBreak func())

	// These calls may wait.
	beforeWrite(ctx context.Context, w *Write) (record, delayed bool)
	beforeStep(ctx context.Context, s verdict.Step)
	beforeLock(c *command, u *use) (send bool)
	acquired(h *Hold, gone func() bool) error
	isDown() bool
}

// bystander is a user that does nothing.
type bystander struct{}

func (bystander) follows(string) bool                                        { return true }
func (bystander) place(_ *command, key lockKey) lockKey                      { return key }
func (bystander) began(*Hold)                                                {}
func (bystander) ended(*Hold)                                                {}
func (bystander) accepted(*Write)                                            {}
func (bystander) executed(verdict.Step, *sender) func()                      { return nil }
func (bystander) beforeWrite(context.Context, *Write) (record, delayed bool) { return true, false }
func (bystander) beforeStep(context.Context, verdict.Step)                   {}
func (bystander) beforeLock(*command, *use) bool                             { return true }
func (bystander) acquired(*Hold, func() bool) error                          { return nil }
func (bystander) isDown() bool                                               { return false }

// maxLookups limits the connections of a run whose process is looked up. A lookup takes milliseconds.
const maxLookups = 100

func newObserver(c commands, quorum int, known *Knowledge) *observer {
	o := &observer{user: bystander{}, commands: c, quorum: quorum, ctx: context.Background(), Trial: *newTrial(known),
		fields: map[string][]string{}, unanswered: map[*time.Time]bool{}}
	o.lookups.Store(maxLookups)
	return o
}

// snapshot returns the record so far as a value of its own.
func (o *observer) snapshot() *Trial {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.Trial.clone()
}

// request records that a client waits for a reply. mu is held, also when replied is called.
func (o *observer) request() (replied func()) {
	sent := new(time.Now())
	o.unanswered[sent] = true
	return func() {
		if o.unanswered[sent] {
			o.slowest = max(o.slowest, time.Since(*sent))
			delete(o.unanswered, sent)
		}
	}
}

// blocked reports whether a request has waited for its reply for longer than a time. mu is held.
func (o *observer) blocked(longer time.Duration) bool {
	for sent := range o.unanswered {
		if time.Since(*sent) > longer {
			return true
		}
	}
	return false
}

// notify wakes the goroutines that wait on t.changed. mu is held.
func (o *observer) notify() {
	if o.changed != nil {
		close(o.changed)
		o.changed = nil
	}
}

// maxFields limits the fields of one hash that a script or an expiry is checked against.
const maxFields = 16

// isLock reports whether a key is followed as a lock. A quiet run follows each key that may be one.
// An experiment follows a key only after a command that took a lock in the quiet runs. mu is held.
func (o *observer) isLock(c *command, key lockKey) bool {
	if o.locks[key.name] == nil {
		switch {
		case o.known != nil && !o.known.takesLock(key.name, c.form()),
			o.known == nil && !c.Takes() && c.script == "" && !(c.Action == rediscmd.SetValue && c.Expiry.Timed() && o.names.named(key.name)),
			o.names.ignored(key.name), !o.user.follows(key.name):
			return false
		}
		o.lock(key.name)
	}
	if hash := keyName(c.db, key.copy, ""); key.field != "" && !slices.Contains(o.fields[hash], key.field) {
		o.fields[hash] = append(o.fields[hash][max(0, len(o.fields[hash])-maxFields):], key.field)
	}
	return true
}

// tries reports whether a command tries to get a lock. mu is held.
func (o *observer) tries(c *command) bool {
	_, ok := o.acquires[c.script]
	return c.Takes() || ok
}

// releases reports whether a command releases locks. mu is held.
func (o *observer) releases(c *command) bool { return c.deletes() || o.releaseForms[c.form()] }

// requestedOwner returns the owner that a command tries to get a lock for. It is empty if a script
// makes the owner. mu is held.
func (o *observer) requestedOwner(c *command) string {
	if at := o.acquires[c.script]; at >= 0 && at < len(c.arguments()) {
		return c.arguments()[at]
	}
	return ""
}

// end closes the record of a run, and returns it. It changes no key.
func (o *observer) end() *Trial {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	for _, h := range o.Holds {
		if h.over(now) && o.Fault != NoLock {
			o.close(h, Expired, now)
		} else {
			o.close(h, Unended, now)
		}
	}
	return o.Trial.clone()
}

// noteRelease remembers the reply to a successful release. It reports whether a failed release must
// get that reply, so that the application raises no error about its lost lock.
func (o *observer) noteRelease(c *command, key lockKey, removed bool, reply []byte) (conceal bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.known == nil {
		if removed {
			o.releaseReplies[c.form()] = string(reply)
		}
		return false
	}
	return (o.known.conceal || o.Fault == NoLock) && !removed && o.releaseReplies[c.form()] != "" &&
		slices.ContainsFunc(o.lock(key.name).former, (*Hold).lost)
}
