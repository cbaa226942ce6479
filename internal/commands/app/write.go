package app

import (
	"bytes"
	"cmp"
	"context"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/app/verdict"
)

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
	// Unknown means that the effect was not seen, for example because the connection ended before the reply.
	Unknown bool `json:"unknown,omitempty"`

	key     string   // the key that a Redis command changes
	script  string   // the script that changes it
	locks   []string // Lock, and other locks that the sender may hold
	from    *sender
	service string   // the name of the relay that the write went through
	opaque  bool     // the relay does not understand the message
	words   []string // all that it carries, if Values does not have that
	phase   verdict.Phase
	copy    verdict.Sender
	notRun  bool     // the server did not run it, as after NOSCRIPT
	tables  []string // see verdict.Step
}

// sender is one connection of the application.
type sender struct {
	addr net.Addr
	pid  atomic.Int64 // its process; 0 while that is unknown
	copy atomic.Int64 // a verdict.Sender
}

func (o *observer) newSender(client net.Addr) *sender {
	s := &sender{addr: client}
	if root := int(o.command.Load()); root != 0 && o.lookups.Add(-1) >= 0 {
		go func() {
			if group, _ := process.GroupOf(root); len(group) > 1 { // the command may have ended
				s.pid.Store(int64(socketOwner(group, client)))
			}
		}()
	}
	return s
}

func (s *sender) process() int64 {
	if s == nil {
		return 0
	}
	return s.pid.Load()
}

// maxCandidates limits the work for one write while very many locks are held.
const maxCandidates = 256

// holders returns the holds whose owner may have sent a write. open has the holds of that moment.
//
// A process that takes locks writes only under its own. Other processes may be children of a holder.
// Threads cannot be told apart, so a value that is both in the write and in a key chooses among them.
// Without such a hint, all holds remain.
func (t *Trial) holders(w *Write, open []*Hold) []*Hold {
	open = slices.Clone(open[max(0, len(open)-maxCandidates):])
	if pid := w.from.process(); pid != 0 && t.takers[pid] {
		open = slices.DeleteFunc(open, func(h *Hold) bool { return h.from.process() != pid && h.from.process() != 0 })
	}
	if len(open) < 2 {
		return open
	}
	best := slices.MaxFunc(open, func(a, b *Hold) int { return cmp.Compare(len(w.hints(a.Key)), len(w.hints(b.Key))) })
	most := len(w.hints(best.Key))
	if most == 0 && t.endless {
		return slices.DeleteFunc(open, func(h *Hold) bool { return h.from != w.from })
	}
	return slices.DeleteFunc(open, func(h *Hold) bool {
		nested := h.from != nil && h.from == best.from && keyPattern(h.Key) != keyPattern(best.Key)
		return !nested && len(w.hints(h.Key)) < most
	})
}

// hints returns the indexes of the values of a write that are also in a key.
func (w *Write) hints(key string) (list []int) {
	for i, v := range w.Values {
		if contains(key, v) {
			list = append(list, i)
		}
	}
	return list
}

// Limits of the memory for a long quiet run.
const (
	maxWrites        = 200_000
	maxWatchedWrites = 50_000
	maxReplies       = 10_000
)

// write records a write before the server gets it. It reports whether it delayed the write.
func (o *observer) write(ctx context.Context, w *Write) (delayed bool) {
	w.Came, w.Unknown = time.Now(), true
	record, delayed := o.user.beforeWrite(ctx, w)
	o.mu.Lock()
	defer o.mu.Unlock()
	w.Sent = time.Now()
	if record && len(o.Writes) < maxWrites && (!o.endless || len(o.Writes) < maxWatchedWrites) {
		o.Writes = append(o.Writes, w)
	} else if record && o.known != nil {
		o.miss("The command sent too many writes")
	}
	return delayed
}

// accept records that writes took effect. mu is held.
func (o *observer) accept(at time.Time, writes ...*Write) {
	for _, w := range writes {
		w.Accepted = at
		o.user.accepted(w)
	}
	o.notify()
}

// answered records the fate of a write in Redis. fate is that of a script; a plain command shows its own
// in the reply.
func (o *observer) answered(w *Write, c *command, fate verdict.Fate, reply []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case isRefusal(reply) && !bytes.HasPrefix(reply, []byte("-EXECABORT")):
		w.notRun = true
	case c.script == "" && c.hadEffect(reply), c.script != "" && fate == verdict.Accepted:
		w.Unknown = false
		o.accept(w.Sent, w)
	default:
		w.Unknown = c.script != "" && fate == verdict.Unknown
	}
}

// missed records why some writes are not in the record.
func (o *observer) missed(reason string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.miss(reason)
}

// miss is missed while mu is held.
func (o *observer) miss(reason string) {
	if !slices.Contains(o.Unseen, reason) && len(o.Unseen) < maxListed {
		o.Unseen = append(o.Unseen, reason)
	}
}
