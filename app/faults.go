package app

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"lockchaos/cluster/local/process"
	"lockchaos/cluster/witness"
)

// Fault is the way in which an experiment disturbs the locks.
type Fault string

const (
	Quiet       Fault = ""
	NoLock      Fault = "no lock"      // all clients get the lock at once
	Expire      Fault = "expire"       // a rival gets the lock while a write of its holder is delayed
	LostAnswer  Fault = "lost answer"  // a client gets the lock, but the reply is lost
	Steal       Fault = "steal"        // a rival takes the lock just before its holder releases or extends it
	SlowAcquire Fault = "slow acquire" // the reply to an acquire arrives after the lease has ended
	LostRelease Fault = "lost release" // the release does not reach Redis
	RedisDown   Fault = "redis down"
)

// Faults lists the experiments in order.
var Faults = []Fault{NoLock, Expire, LostAnswer, Steal, SlowAcquire, LostRelease, RedisDown}

const (
	// maxHits is the maximum number of times that a fault hits each kind of lock.
	maxHits = 3
	// rival is the owner that an experiment writes into a stolen lock. The lock expires after
	// rivalLease.
	rival      = "lockchaos-rival"
	rivalLease = 300 * time.Millisecond
	// longestLease is the longest lease for which SlowAcquire delays a reply.
	longestLease = 5 * time.Second
	// outage is how long Redis is down.
	outage = time.Second
)

// errCut ends a connection.
var errCut = errors.New("the experiment cuts this connection")

// stealScript is a script that gives a lock to a rival. It keeps the type of the key.
const stealScript = `local t = redis.call('type', KEYS[1]).ok
redis.call('del', KEYS[1])
if t == 'hash' then redis.call('hset', KEYS[1], ARGV[1], 1)
elseif t == 'zset' then redis.call('zadd', KEYS[1], 1, ARGV[1])
else redis.call('set', KEYS[1], ARGV[1]) end
return redis.call('pexpire', KEYS[1], ARGV[2])`

// dropCommand replaces a command by one without effect, and ends the connection without a reply.
func dropCommand() witness.Order {
	return witness.Order{Send: []string{"PING"}, Done: func([]witness.Look, []witness.Look, []byte) ([]byte, error) { return nil, errCut }}
}

// chance says whether a fault hits a hold. This is decided once for each hold, so a Redlock is hit on
// all its servers or on none.
type chance int

const (
	undecided chance = iota
	hit
	spared
)

// hits reports whether the fault of this trial hits a hold. mu is held.
func (t *Trial) hits(h *Hold) bool {
	if kind := keyPattern(h.Key); h.hit == undecided {
		h.hit = spared
		if t.Hits[kind]+t.Impatient[kind] < maxHits {
			h.hit = hit
			t.Hits[kind]++
		}
	}
	return h.hit == hit
}

// isDown reports whether the experiment currently makes Redis look down.
func (t *Trial) isDown() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Now().Before(t.downUntil)
}

// startOutage takes Redis down, once for each kind of lock, and reports whether it did. It waits for
// a request for a free lock. No client has that lock during the outage, so each write shows that the
// application goes on without it.
func (t *Trial) startOutage(c *command, key lockKey) bool {
	if t.Fault != RedisDown {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	kind := t.known.Locks[keyPattern(key.name)]
	warmUp := min(2, len(kind.Holds)/t.known.runs-1) // holds before the outage, because a test may fail if no work succeeds
	if !t.tries(c) || t.Hits[kind.Pattern] > 0 || len(t.Holds) < warmUp || len(t.lock(key.name).open) > 0 {
		return false
	}
	t.Hits[kind.Pattern]++
	t.downUntil = time.Now().Add(outage)
	return true
}

// strike applies the fault of this trial to a command by which an owner releases or extends its
// lock. struck is false if the fault does not hit this command.
func (t *Trial) strike(c *command, key lockKey) (o witness.Order, struck bool) {
	if t.Fault != Steal && t.Fault != LostRelease || t.tries(c) {
		return o, false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	h := t.holder(key, c.node)
	if h == nil || h.ghost || h.destroyed || t.Fault == LostRelease && !t.releases(c) {
		return o, false
	}
	// Ignore the release of a client that is only waiting for the lock. It contains the name of that
	// client, not the name of the holder.
	if !slices.Contains(c.words, h.Owner) && !deletes(c) || !t.hits(h) {
		return o, false
	}
	if t.Fault == LostRelease {
		if slices.Contains(h.dropped, c.node) {
			return o, false
		}
		h.dropped = append(h.dropped, c.node)
		return dropCommand(), true
	}
	o.First = []string{"EVAL", stealScript, "1", key.copy, rival, strconv.FormatInt(rivalLease.Milliseconds(), 10)}
	return o, true
}

// releases reports whether a command releases locks.
func (t *Trial) releases(c *command) bool { return deletes(c) || t.releaseScripts[c.script] }

// deletes reports whether a command deletes its keys without a check of their owner.
func deletes(c *command) bool { return c.name == "DEL" || c.name == "UNLINK" || c.name == "GETDEL" }

// recordStolen records the effect of a command on a lock that the experiment had just given to a
// rival.
func (t *Trial) recordStolen(c *command, key lockKey, after witness.Look) {
	t.mu.Lock()
	defer t.mu.Unlock()
	defer t.notify()
	now := time.Now()
	h := t.holder(key, c.node)
	if h != nil {
		t.leave(h, c.node, Taken, now)
		if t.releases(c) {
			h.triedAfterLoss = c.sent
		}
	}
	if !slices.Contains(after.Marks, rival) {
		if h != nil && !h.destroyed {
			h.destroyed = true // count a Redlock once, not once for each server
			t.Destroyed[keyPattern(key.name)]++
		}
		return
	}
	t.enter(key, rival, c.node, after, now, now).ghost = true
}

// onAcquired is called when an owner has got a lock on a server. It may delay the reply or drop it.
func (t *Trial) onAcquired(h *Hold, pid int, gone func() bool) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.Fault == NoLock: // set a long TTL, because the key must not expire while a write is delayed
		for _, node := range h.nodes {
			go t.limitTTL(node, h)
		}
	case t.Fault == LostAnswer && t.hits(h):
		h.ghost = true
		return errCut
	case t.Fault == Expire && len(h.nodes) == t.quorum && len(t.known.Locks[keyPattern(h.Key)].Guards) == 0 && t.mayBeStale(h.Key):
		go t.pauseHolder(h, pid)
	case t.Fault == SlowAcquire && h.Lease > 0 && h.Lease <= longestLease && t.hits(h):
		const tick = 10 * time.Millisecond
		end := h.Until.Add(tick)
		t.mu.Unlock()
		for !gone() && time.Now().Before(end) {
			time.Sleep(tick)
		}
		t.mu.Lock()
		if gone() {
			h.ghost = true
			if h.hit == hit {
				h.hit = spared
				t.Hits[keyPattern(h.Key)]--
				t.Impatient[keyPattern(h.Key)]++
			}
			return errCut
		}
		t.lock(h.Key).lateWrites = 2
	}
	return nil
}

// mayBeStale reports whether a write under a lock may come from a client that has lost the lock. It
// must be called only once for each write, because it counts down lateWrites. mu is held.
func (t *Trial) mayBeStale(key string) bool {
	l := t.lock(key)
	switch t.Fault {
	case NoLock, Expire:
		kind := t.known.Locks[keyPattern(key)]
		return kind.Contended && (t.Fault == NoLock || kind.expires())
	case LostAnswer:
		return l.ghost() != nil
	case Steal: // the old owner continues until it tries to release the lock
		return l.ghost() != nil || slices.ContainsFunc(l.former, func(h *Hold) bool { return h.End == Taken && h.triedAfterLoss.IsZero() })
	case SlowAcquire:
		l.lateWrites--
		return l.lateWrites >= 0
	case RedisDown:
		return time.Now().Before(t.downUntil)
	}
	return false
}

// ghost returns a hold whose owner does not know that it has the lock. It returns nil if another
// owner has the lock.
func (l *lock) ghost() (ghost *Hold) {
	for _, h := range l.open {
		switch {
		case h.From.IsZero() || !h.To.IsZero():
		case !h.ghost:
			return nil
		case h.Lease == 0 || time.Now().Before(h.Until): // a lock without a TTL does not end by itself
			ghost = h
		}
	}
	return ghost
}

// pauseHolder pauses the process of a holder in the middle of its work until a rival has had the
// lock. It is used if the proxies see no write under the lock, because then there is no write to
// delay.
func (t *Trial) pauseHolder(h *Hold, pid int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	kind, l := t.known.Locks[keyPattern(h.Key)], t.lock(h.Key)
	if t.Hits[kind.Pattern]+t.idle[kind.Pattern] >= maxHits {
		return
	}
	middle := h.From.Add(time.Duration(kind.Use.Median * float64(kind.Use.Lease) / 2))
	t.mu.Unlock()
	time.Sleep(time.Until(middle))
	t.mu.Lock()
	if pid == 0 || !h.To.IsZero() || l.delayed != nil || syscall.Kill(pid, syscall.SIGSTOP) != nil {
		return
	}
	ended := l.ended
	t.await(t.ctx, l, &Write{}, longestWait, kind.patience(), func(_, ended int) bool { return l.ended > ended })
	if l.ended > ended && h.End != Released && h.End != Deleted { // the holder may have sent its own release before the pause
		t.Hits[kind.Pattern]++
	} else {
		t.idle[kind.Pattern]++
	}
	_ = syscall.Kill(pid, syscall.SIGCONT) // the process may have ended
}

// processOf returns the process in a process group that has the other end of a connection, or 0.
func processOf(client net.Conn, root int) int {
	addr, ok := client.RemoteAddr().(*net.TCPAddr)
	if !ok {
		return 0
	}
	socket := ""
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		b, _ := os.ReadFile(table) // missing on macOS
		for line := range strings.Lines(string(b)) {
			// f[1] is the local address as IP:PORT in hexadecimal, f[3] the state (01: connected),
			// f[9] the inode.
			f := strings.Fields(line)
			if len(f) < 10 {
				continue
			}
			_, hex, _ := strings.Cut(f[1], ":")
			if port, err := strconv.ParseInt(hex, 16, 32); err == nil && int(port) == addr.Port && f[3] == "01" {
				socket = "socket:[" + f[9] + "]"
			}
		}
	}
	group, _ := process.GroupOf(root)
	for _, pid := range group {
		dir := filepath.Join("/proc", strconv.Itoa(pid), "fd")
		files, _ := os.ReadDir(dir) // the process may have ended
		for _, f := range files {
			if to, err := os.Readlink(filepath.Join(dir, f.Name())); err == nil && to == socket {
				return pid
			}
		}
	}
	return 0
}
