package app

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Trial is one run of the command.
type Trial struct {
	Record
	commands commands
	quorum   int                     // the number of servers on which an owner must have its key
	known    *Knowledge              // results of the quiet runs; nil in a quiet run
	ctx      context.Context         // ends with the run
	seen     atomic.Int64            // number of commands to Redis
	command  atomic.Int64            // process id of the command
	limitTTL func(node int, h *Hold) // sets the TTL of the key to the time limit of the run, in case this program is killed

	mu             sync.Mutex
	changed        chan struct{} // closed at the next change
	locks          map[string]*lock
	names          wordIndex              // the names of all locks
	acquires       map[string]int         // for each script that gets a lock, the index of the argument with the owner
	changeReplies  map[string]bool        // by script and reply: whether this reply means that the script changed data
	releaseScripts map[string]bool        // scripts that release a lock
	unanswered     map[*sqlConn]time.Time // for each connection that waits for a reply, when it sent the statement
	stale          map[string]int         // for each kind of lock, number of delayed writes that became stale
	idle           map[string]int         // for each kind of lock, number of delayed writes for which no rival came
	downUntil      time.Time
}

// Record is what the application did in one run.
type Record struct {
	Fault  Fault    `json:"fault"`
	Holds  []*Hold  `json:"holds"`
	Writes []*Write `json:"writes"`
	// Unseen says why some writes are missing in Writes.
	Unseen []string `json:"unseen,omitempty"`
	// Hits is how often the fault hit each kind of lock.
	Hits map[string]int `json:"hits,omitempty"`
	// Impatient counts the clients that disconnected before a delayed reply.
	Impatient map[string]int `json:"impatient,omitempty"`
	// Destroyed counts the releases that deleted the lock of a rival.
	Destroyed map[string]int `json:"destroyed,omitempty"`
}

// lock is the state of one lock.
type lock struct {
	open         []*Hold              // holds that have the key on at least one server
	wanted       bool                 // a client sent SET NX or a similar command for the key
	held         bool                 // some client has had the lock
	shared       bool                 // several owners have the key at once, as with a semaphore
	refused      []time.Time          // times of the refused attempts to get the lock
	firstRefused map[string]time.Time // for each owner, the time of its first refused attempt
	read         int                  // how often a client read the value that another connection had set
	sameValue    bool                 // an owner tried to get the lock again with the same value
	ended        int                  // number of holds that ended with a release
	written      int                  // number of accepted writes under the lock
	wrote        time.Time            // time of the last accepted write
	delayed      *Write               // the write that is delayed now; may be nil
	former       []*Hold              // holds that lost the key on a server, the latest last
	took         []int                // servers on which a rival took the lock during the current delay
	lateWrites   int                  // number of coming writes that may be from an owner that got its reply after the lease
}

// Write is a change of data.
type Write struct {
	Text     string    `json:"text"`
	Values   []string  `json:"values"`
	Lock     string    `json:"lock,omitempty"`    // the key of the lock that protects it
	Came     time.Time `json:"came"`              // when the client sent it
	Sent     time.Time `json:"sent"`              // when the proxy sent it to the server
	Accepted time.Time `json:"accepted,omitzero"` // in a transaction, when the client sent COMMIT
	// Stale means that a rival wrote after the client sent the write, but before the server got it.
	Stale bool `json:"stale,omitempty"`
	// Ignored is a later change in the same transaction. The application committed it although this
	// write had changed nothing.
	Ignored string `json:"ignored,omitempty"`
	// Blocked means that a rival waited for the database while this write was delayed.
	Blocked bool `json:"blocked,omitempty"`
	// Unknown means that the connection ended before the reply.
	Unknown bool `json:"unknown,omitempty"`

	key string // the key that a Redis command changes
}

// maxWrites limits the memory for a long quiet run.
const maxWrites = 200_000

func newTrial(fault Fault, c commands, quorum int, known *Knowledge) *Trial {
	t := &Trial{
		Record: Record{Fault: fault, Hits: map[string]int{}, Impatient: map[string]int{}, Destroyed: map[string]int{}}, commands: c, quorum: quorum, known: known,
		changed: make(chan struct{}), locks: map[string]*lock{}, names: wordIndex{},
		acquires: map[string]int{}, changeReplies: map[string]bool{}, releaseScripts: map[string]bool{}, unanswered: map[*sqlConn]time.Time{},
		stale: map[string]int{}, idle: map[string]int{},
	}
	if known != nil {
		t.acquires, t.releaseScripts = known.acquires, known.releaseScripts
	}
	return t
}

// lock returns the state of a lock. mu is held.
func (t *Trial) lock(key string) *lock {
	l := t.locks[key]
	if l == nil {
		l = &lock{firstRefused: map[string]time.Time{}}
		t.locks[key] = l
		if t.known != nil {
			t.names.add(key)
		}
	}
	return l
}

// notify wakes the goroutines that wait on t.changed. mu is held.
func (t *Trial) notify() {
	close(t.changed)
	t.changed = make(chan struct{})
}

// isLock reports whether a key may be a lock. In a quiet run, it returns true for each key of a
// script, and for each key that a client has tried to set with SET NX or a similar command.
func (t *Trial) isLock(c *command, i int) bool {
	if t.known != nil {
		return t.known.Locks[keyPattern(c.key(i))] != nil
	}
	if c.script != "" {
		return true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if c.nx {
		t.lock(c.key(i)).wanted = true
	}
	l := t.locks[c.key(i)]
	return l != nil && (l.held || l.wanted)
}

// tries reports whether a command tries to get a lock.
func (t *Trial) tries(c *command) bool {
	_, ok := t.acquires[c.script]
	return c.nx || ok
}

// requestedOwner returns the owner that a command tries to get a lock for.
func (t *Trial) requestedOwner(c *command) string {
	at := 2 // the owner in SET key value and SETNX key value
	if !c.nx {
		at = t.acquires[c.script]
	}
	if at >= len(c.words) {
		return ""
	}
	return c.words[at]
}

// copyFor returns the key that a command uses in Redis. In the experiment without a lock, each
// owner gets its own key, so no owner excludes another.
func (t *Trial) copyFor(c *command, i int) lockKey {
	name, own := c.key(i), c.words[i] // the name of the lock, and its key in Redis
	if t.Fault != NoLock {
		return lockKey{name, own}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.lock(name)
	if t.tries(c) {
		owner := t.requestedOwner(c)
		if owner == "" {
			return lockKey{name, own}
		}
		copied := own + "~~" + owner
		// SET NX never succeeds twice on one key. So if the key exists, another owner uses the same
		// value.
		for c.nx && slices.ContainsFunc(l.open, func(h *Hold) bool { return h.copy == copied && slices.Contains(h.nodes, c.node) }) {
			copied += "~"
		}
		return lockKey{name, copied}
	}
	for _, h := range l.open {
		if slices.Contains(c.words, h.Owner) {
			return lockKey{name, h.copy}
		}
	}
	if len(l.open) > 0 {
		return lockKey{name, l.open[0].copy}
	}
	return lockKey{name, own + "~~"}
}

// mayTake reports whether a rival may take a lock from its holder. That is allowed once on each
// server while a write of the holder is delayed.
func (t *Trial) mayTake(key lockKey, node int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.lock(key.name)
	if t.Fault != Expire && l.ghost() == nil || l.delayed == nil || slices.Contains(l.took, node) {
		return false
	}
	l.took = append(l.took, node)
	return true
}

// takeAway records that a rival took the lock of a holder.
func (t *Trial) takeAway(key lockKey, node int, at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if h := t.holder(key, node); h != nil {
		t.leave(h, node, Taken, at)
	}
}

// write records a write before the server gets it, and may delay it. In an experiment, it returns
// nil if no lock protects the write.
func (t *Trial) write(ctx context.Context, key, text string, values []string) *Write {
	now := time.Now()
	w := &Write{Text: text, Values: values, Came: now, Sent: now, Unknown: true, key: key}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.known != nil {
		if w.Lock = t.protector(w); w.Lock == "" {
			// The proxy learns no new keys during an outage, so this write may have skipped its lock.
			if now.Before(t.downUntil) && len(t.known.Guards[text]) > 0 && len(t.Unseen) == 0 {
				t.Unseen = append(t.Unseen, "While Redis was down, a write could not be matched to a lock: "+shorten(text))
			}
			return nil
		}
		t.delay(ctx, w)
		w.Sent = time.Now()
	}
	if len(t.Writes) < maxWrites {
		t.Writes = append(t.Writes, w)
	}
	return w
}

// protector returns the lock that protects a write. mu is held.
func (t *Trial) protector(w *Write) (key string) {
	for _, g := range t.known.Guards[w.Text] {
		for _, name := range t.names.candidates(w, g.Value) {
			if keyPattern(name) == g.Lock && (key == "" || len(t.locks[name].open) > 0) {
				key = name
			}
		}
	}
	return key
}

const (
	longestWait = time.Second // maximum wait for a rival to get the lock; Kind.patience adds time for its write
	maxStale    = 5           // after this number of stale writes under a kind of lock, no more writes are delayed
	maxIdle     = 3           // the same for delayed writes for which no rival came
	// finish is how long a rival may take to release the lock after its first write.
	finish = 100 * time.Millisecond
)

// delay delays a write until a rival has got the lock, written, and released the lock. It gives up
// if no rival comes. mu is held.
func (t *Trial) delay(ctx context.Context, w *Write) {
	l, kind := t.lock(w.Lock), keyPattern(w.Lock)
	if l.delayed != nil || !t.mayBeStale(w.Lock) || t.stale[kind] >= maxStale || t.idle[kind] >= maxIdle {
		return
	}
	patience := t.known.Locks[kind].patience()
	longest := patience
	for _, h := range l.open {
		if h.waited { // no rival came during an earlier delay
			return
		}
		if h.Lease > 0 && t.Fault != NoLock { // the lease must not expire during the delay
			longest = min(longest, time.Until(h.Until)/2)
		}
	}
	written := l.written
	t.await(ctx, l, w, longest, patience, func(written, ended int) bool { return l.written > written && l.ended > ended })
	w.Stale = l.written > written
	w.Blocked = !w.Stale && t.blocked()
	if w.Stale {
		t.stale[kind]++
		return
	}
	t.idle[kind]++
	for _, h := range l.open {
		h.waited = true
	}
}

// await waits until done returns true, or until its time limit. The first limit is longest. When a
// rival takes the lock, the limit becomes patience, so that the rival can write. After that write,
// the limit becomes finish, so that the rival can release the lock. mu is held.
func (t *Trial) await(ctx context.Context, l *lock, w *Write, longest, patience time.Duration, done func(written, ended int) bool) {
	l.delayed, l.took = w, nil
	written, ended := l.written, l.ended
	limit := time.NewTimer(longest)
	defer limit.Stop()
	taken := false
	for waits := true; waits && !done(written, ended); {
		switch {
		case l.written > written:
			limit.Reset(time.Until(l.wrote.Add(finish)))
		case len(l.took) > 0 && !taken:
			taken = true
			limit.Reset(patience)
		}
		changed := t.changed
		t.mu.Unlock()
		select {
		case <-changed:
		case <-limit.C:
			waits = false
		case <-ctx.Done():
			waits = false
		}
		t.mu.Lock()
	}
	l.delayed = nil
}

// accept records that writes took effect. mu is held.
func (t *Trial) accept(at time.Time, writes ...*Write) {
	for _, w := range writes {
		w.Accepted = at
		if w.Lock != "" {
			l := t.lock(w.Lock)
			l.written++
			l.wrote = time.Now()
		}
	}
	t.notify()
}

// answered derives from the reply whether a write in Redis took effect, and records it. changed is
// false if the key has the same value as before.
func (t *Trial) answered(w *Write, c *command, changed bool, reply string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	w.Unknown = false
	switch {
	case strings.HasPrefix(reply, "-"):
	case c.script != "" && t.known == nil:
		if changed {
			t.changeReplies[c.script+reply] = true
			t.accept(w.Sent, w)
		}
	case c.script != "":
		// A script may write the value that the key already had. Then only the reply shows the write.
		if changed || t.known.changeReplies[c.script+reply] {
			t.accept(w.Sent, w)
		}
	case strings.HasPrefix(reply, "$-1"), strings.HasPrefix(reply, "*-1"), strings.HasPrefix(reply, "_"):
	case reply == ":0\r\n" && slices.Contains([]string{"SETNX", "DEL", "UNLINK", "HDEL", "SREM", "ZREM", "LREM", "HSETNX", "MSETNX"}, c.name):
	default:
		t.accept(w.Sent, w)
	}
}
