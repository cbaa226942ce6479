package app

import (
	"math"
	"slices"
	"strconv"
	"time"

	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// Hold is the time in which one owner had a lock.
type Hold struct {
	Key   string        `json:"key"`
	Owner string        `json:"owner"`
	From  time.Time     `json:"from"`           // when a quorum of servers had granted the lock; the owner learns it later
	To    time.Time     `json:"to"`             // zero while the owner has the lock
	Until time.Time     `json:"until,omitzero"` // end of the lease
	Lease time.Duration `json:"lease"`          // 0 if the lock never expires
	End   End           `json:"end"`
	// Wait is the time between the first refused attempt of the owner and the grant.
	Wait time.Duration `json:"wait,omitempty"`
	// Late means that the owner released or extended the lock after it had lost it.
	Late bool `json:"late,omitempty"`

	from           *sender // the connection that got the lock
	form           string  // of the command that got the lock
	db             int
	copy, field    string        // see lockKey
	servers        []*redisFront // the servers on which the owner has the key
	marks          []string      // see witness.Look
	earliest       time.Time     // the lease ends between this time and Until
	untracked      bool          // a Watcher has missed a command on the lock, so it does not know the end
	shortened      time.Time     // when the owner made its lease shorter, which may be its release
	term           time.Duration // the TTL that the owner set last
	shortenedBy    string        // the form of that command
	extended       int           // how often the lease began again
	renewals       int           // the same, whoever sent the command
	closest        float64       // the largest share of the lease that had passed at a renewal
	renewed        bool          // a command that compares the owner extended the lease
	afterMiss      bool          // a client read the key just before it was set
	ownDelete      bool          // the connection that set the key deleted it
	second         bool          // the hold began while another holder was paused
	requested      time.Time     // when the owner sent the command that got the lock; for a Redlock, the last such command
	replied        time.Time     // when the reply to that command was seen
	triedAfterLoss time.Time     // when the owner tried to release or extend a lock that it had lost
	lateForm       string        // the form of that command
	scripted       bool          // a script got the lock
	hit            chance        // whether the fault of the trial hits this hold
	waited         bool          // a write was delayed, but no rival came
	dropped        []int         // servers whose first release was lost
	ghost          bool          // the owner does not know that it has the lock
	destroyed      bool          // a release or an extend of the owner removed the lock of the next owner
}

// End says how a hold ended.
type End string

const (
	Unended  End = "never released"
	Released End = "released"
	Deleted  End = "deleted" // by a command that does not name the owner
	Expired  End = "expired"
	Taken    End = "taken away" // by the experiment
	Replaced End = "removed by somebody else"
)

// inside reports whether the owner had the lock at a time.
func (h *Hold) inside(at time.Time) bool {
	return !h.From.IsZero() && !at.Before(h.From) && (h.To.IsZero() || at.Before(h.To))
}

// lost reports whether the hold ended against the will of its owner.
func (h *Hold) lost() bool { return h.End == Expired || h.End == Replaced || h.End == Taken }

// expiryDoubt is how much earlier than Hold.Until a lease may end, because its reply took time.
const expiryDoubt = 20 * time.Millisecond

// over reports whether the lease has ended.
func (h *Hold) over(now time.Time) bool { return h.Lease > 0 && now.Add(expiryDoubt).After(h.Until) }

// expires reports whether a pause ends the hold. Some locks have their deadline as their value, in
// Unix seconds or milliseconds.
func (h *Hold) expires() bool {
	deadline, _ := strconv.ParseFloat(h.Owner, 64) // 0 for other values
	soon := func(unix float64) bool { return math.Abs(unix-float64(h.From.Unix())) < 24*60*60 }
	return h.Lease > 0 || soon(deadline) || soon(deadline/1000)
}

func (h *Hold) on(node int) bool {
	return slices.ContainsFunc(h.servers, func(f *redisFront) bool { return f.node == node })
}

// change returns what a command did to a lock, by the rules of a server's record: a Change constant
// of package history, or "".
func change(before, after witness.Look) string {
	if d := before.Left - after.Left; d >= 0 && d < expiryDoubt { // only time has passed between the looks
		after.Left = before.Left
	}
	l := record.Lock{Held: before.Held, Owner: before.Value, Until: before.Left.Milliseconds()}
	steps := l.Observe(record.Lock{Held: after.Held, Owner: after.Value, Until: after.Left.Milliseconds()}, 0)
	if len(steps) == 0 {
		return ""
	}
	return steps[len(steps)-1].How
}

// observe updates the state of a lock after a command, from the values of its key before and after
// the command. If an owner got the key, observe returns the hold.
func (o *observer) observe(c *command, key lockKey, before, after witness.Look) (got *Hold) {
	now, node := time.Now(), c.front.node
	o.mu.Lock()
	defer o.mu.Unlock()
	defer o.notify()
	l, h := o.lock(key.name), o.holder(key, node)
	if c.Action == rediscmd.Unknown || c.Unclear {
		l.unknown = c.Name
	}
	if o.outOfOrder(c, key, h, before, after) {
		return nil
	}
	if h != nil && !before.Held && !after.Held && h.replied.After(c.sent) {
		h = nil // the server ran c before it granted this hold
	}
	if h != nil && !slices.Contains(before.Marks, h.Owner) && !(before.Held && c.Takes()) {
		end := Replaced
		if h.over(now) {
			end = Expired
		}
		o.leave(h, node, end, now)
		h = nil
	}
	o.noteLate(c, key, h)
	switch how := change(before, after); {
	case how == history.ChangeSet && before.Value == "":
		return o.granted(c, key, after, now)
	case h != nil && (how == history.ChangeDelete || how == history.ChangeSet && after.Value == ""): // a set may keep a mark
		h.ownDelete, o.takers[c.from.process()] = c.from == h.from, true
		o.leave(h, node, o.released(c, before), c.sent)
	case how == history.ChangeSet && h != nil && c.If == rediscmd.IfPresent && after.Ends && keyPattern(after.Value) == keyPattern(h.Owner) && len(h.Owner) >= tokenLength:
		h.Owner = after.Value // the value has a time in it, as with ShedLock
		o.extend(c, h, before, after, now)
	case how == history.ChangeSet, h != nil && o.tries(c) && len(after.Marks) > len(before.Marks):
		l.shared = true
		if h != nil && o.names.named(key.name) {
			h.Owner, h.marks = after.Value, after.Marks
		} else if h != nil && !slices.Contains(after.Marks, h.Owner) {
			o.leave(h, node, Replaced, now)
		}
	case how == history.ChangeExtend && h != nil:
		o.extend(c, h, before, after, now)
	case before.Held && o.tries(c):
		l.refuse(c, o.requestedOwner(c))
		l.sameValue = l.sameValue || c.Takes() && h != nil && c.names(h.Owner)
	}
	return nil
}

// granted handles a command that created a key. It returns nil if the command is no acquire.
func (o *observer) granted(c *command, key lockKey, after witness.Look, now time.Time) *Hold {
	if c.onHeldLock || len(c.Keys) > 1 && o.releaseForms[c.script] && !o.tries(c) {
		return nil
	}
	if !c.Takes() && (!after.Ends || c.script == "" && !o.names.named(key.name)) || o.known != nil && !o.known.takesLock(key.name, c.form()) {
		return nil
	}
	if c.script != "" {
		o.acquires[c.script] = slices.Index(c.arguments(), after.Value)
	}
	o.takers[c.from.process()] = true
	return o.enter(c, key, after, now)
}

// released returns how a command that removed a lock ended the hold.
func (o *observer) released(c *command, before witness.Look) End {
	o.releaseForms[c.form()] = true
	if c.Compares() || c.guarded || c.Action == rediscmd.Unknown && slices.Contains(c.words, before.Value) || slices.ContainsFunc(before.Marks, c.names) {
		return Released
	}
	o.blindForms[c.form()] = true
	return Deleted
}

// extend handles a command that changed the TTL of a lock.
func (o *observer) extend(c *command, h *Hold, before, after witness.Look, now time.Time) {
	own := c.names(h.Owner) && !o.tries(c)
	switch {
	case !after.Ends: // the key has become permanent, as a mark does
		h.Lease = 0
	case !before.Ends: // SETNX, then EXPIRE
	case after.Left < before.Left && after.Left < h.Lease*9/10:
		h.shortened, h.shortenedBy = c.sent, c.form()
		if o.known != nil && o.releases(c) {
			o.close(h, Released, c.sent)
		}
	case own && (c.script != "" || c.Compares() || c.guarded):
		h.renewed = true
	case after.Left <= 2*h.Lease && (c.names(h.Owner) || o.lock(h.Key).lastRefused != c.from):
		h.extended++
	}
	if before.Ends && h.Lease > 0 && after.Left > before.Left {
		h.renewals, h.closest = h.renewals+1, max(h.closest, 1-float64(before.Left)/float64(h.Lease))
	}
	h.Until, h.Lease, h.term = now.Add(after.Left), max(h.Lease, after.Left), after.Left
	h.earliest, h.marks = c.sent.Add(after.Left), after.Marks
	h.ghost = h.ghost && !c.names(h.Owner)
}

func (l *lock) refuse(c *command, owner string) {
	l.refused, l.lastRefused = append(l.refused, c.sent), c.from
	if l.firstRefused == nil {
		l.firstRefused = map[string]time.Time{}
	}
	if l.firstRefused[owner].IsZero() {
		l.firstRefused[owner] = c.sent
	}
}

// noteLate records that a former owner uses a lock that it has lost. now is the current hold.
func (o *observer) noteLate(c *command, key lockKey, now *Hold) {
	for _, old := range o.lock(key.name).former {
		if !old.lost() || old == now || o.tries(c) || old.copy != key.copy {
			continue
		}
		compares := c.names(old.Owner) && (c.script != "" || c.Compares())
		old.Late = old.Late || compares
		releases := o.known != nil && o.releases(c) && (c.names(old.Owner) || c.deletes() && c.from == old.from)
		if retry := old.lateForm == c.form(); !retry && (releases || compares && o.known == nil) {
			old.triedAfterLoss, old.lateForm = c.sent, c.form()
		}
	}
}

// maxFormer limits how many former owners each lock remembers for outOfOrder.
const maxFormer = 32

// outOfOrder reports whether the server ran c before a command that we have already seen. This
// happens because the replies to two clients may arrive in any order. If c released a lock,
// outOfOrder corrects the end of that hold.
func (o *observer) outOfOrder(c *command, key lockKey, now *Hold, before, after witness.Look) bool {
	if o.tries(c) && change(before, after) == "" && now == nil { // a refusal counts in any order
		return false
	}
	other := now == nil || !slices.Contains(before.Marks, now.Owner)
	if !other && !now.replied.After(c.sent) { // if all owners use the same value, only the time distinguishes them
		return false
	}
	known := false
	l := o.lock(key.name)
	for _, h := range slices.Backward(l.former) {
		if h.copy != key.copy || !slices.Contains(before.Marks, h.Owner) {
			continue
		}
		if !slices.Contains(after.Marks, h.Owner) && (h.End == Replaced || h.End == Expired) {
			h.To, h.End, h.Late, h.triedAfterLoss = c.sent, o.released(c, before), false, time.Time{}
			l.shared = l.shared || after.Held && c.script == ""
			return true
		}
		known = true
	}
	return known && other
}

// holder returns the hold that has a key on a server, or nil.
func (o *observer) holder(key lockKey, node int) *Hold {
	for _, h := range o.lock(key.name).open {
		if h.copy == key.copy && h.on(node) {
			return h
		}
	}
	return nil
}

// enter records that an owner got the key on a server. The owner has the lock when it has the key
// on a quorum of servers.
func (o *observer) enter(c *command, key lockKey, look witness.Look, now time.Time) *Hold {
	l := o.lock(key.name)
	i := slices.IndexFunc(l.open, func(h *Hold) bool { return h.copy == key.copy && h.Owner == look.Value && !h.on(c.front.node) })
	var leftover []*redisFront
	if i >= 0 && !l.open[i].To.IsZero() { // the owner tries again, and some servers still have its key
		leftover, l.open[i].servers = l.open[i].servers, nil
		l.open, i = slices.Delete(l.open, i, i+1), -1
	}
	if i < 0 {
		i = len(l.open)
		l.open = append(l.open, &Hold{
			Key: key.name, Owner: look.Value, End: Unended, servers: leftover,
			from: c.from, form: c.form(), scripted: c.script != "", db: c.db, copy: key.copy, field: key.field, afterMiss: o.misses.take(key.name),
		})
	}
	h := l.open[i]
	h.servers = append(h.servers, c.front)
	h.requested, h.replied = c.sent, now
	h.Lease, h.Until, h.earliest, h.marks = look.Left, now.Add(look.Left), c.sent.Add(look.Left), look.Marks
	if len(h.servers) < o.quorum || !h.From.IsZero() {
		return h
	}
	h.From = now
	if first, ok := l.firstRefused[o.requestedOwner(c)]; ok {
		h.Wait = now.Sub(first)
		delete(l.firstRefused, o.requestedOwner(c))
	}
	o.Holds = append(o.Holds, h)
	o.user.began(h)
	return h
}

// leave records that an owner lost the key on a server.
func (o *observer) leave(h *Hold, node int, end End, at time.Time) {
	h.servers = slices.DeleteFunc(h.servers, func(f *redisFront) bool { return f.node == node })
	l := o.lock(h.Key)
	l.former = append(l.former[max(0, len(l.former)-maxFormer):], h)
	if len(h.servers) < o.quorum {
		o.close(h, end, at)
	}
	if len(h.servers) == 0 {
		l.open = slices.DeleteFunc(l.open, func(o *Hold) bool { return o == h })
	}
}

// close records the end of a hold, unless it has ended already.
func (o *observer) close(h *Hold, end End, at time.Time) {
	if h.From.IsZero() || !h.To.IsZero() {
		return
	}
	h.To, h.End = at, end
	switch {
	case end == Released || end == Deleted:
		if !h.shortened.IsZero() && h.term > 0 { // the first TTL was only a default
			h.Lease = h.term
		}
		h.shortened = time.Time{}
		o.user.ended(h)
	case !h.shortened.IsZero() && end != Taken:
		h.To, h.End, o.releaseForms[h.shortenedBy] = h.shortened, Released, true
	case end == Expired && h.Until.Before(at):
		h.To = h.Until
	}
}
