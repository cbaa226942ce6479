package sim

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/history"
)

// recording receives the changes of the lock.
type recording struct {
	to    *history.Recorder
	name  string                   // the name of the lock
	locks map[*server]*record.Lock // the state that was recorded last
	// others has the keys that were noted in place of the lock. It is nil if the spec names no key, and once the lock has changed.
	others map[string]bool
}

// Record writes each change of the lock at a data node into rec. It uses no random numbers and no
// virtual time, so all other events stay the same.
func (c *Cluster) Record(_ context.Context, rec *history.Recorder) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := &recording{to: rec, name: c.spec.Lock, locks: map[*server]*record.Lock{}}
	if c.spec.LockKey != "" {
		r.others = map[string]bool{}
	}
	key := strings.ReplaceAll(cmp.Or(c.spec.LockKey, "{lock}"), "{lock}", cluster.Key(c, c.spec.Lock))
	c.recording.Store(r)
	for _, n := range c.spec.Nodes {
		if slices.Contains(c.lockNodes(), n.Name) && n.Name != cluster.Tokens {
			s := c.servers[n.Name]
			r.locks[s] = &record.Lock{Key: key}
			c.recordState(s)
		}
	}
	return nil
}

// Drain does nothing, because each change is recorded when it is made.
func (c *Cluster) Drain() {}

// lastEvent returns the number of the last event, or 0 if nothing is recorded.
func (c *Cluster) lastEvent() int64 {
	if r := c.recording.Load(); r != nil {
		seq, _ := r.to.Last()
		return seq
	}
	return 0
}

// recordState records the state of the lock at a server, and not how it changed. This is needed when
// the recording begins, and after the server has started or loaded all keys. mu is held.
func (c *Cluster) recordState(s *server) {
	r := c.recording.Load()
	if r == nil || r.locks[s] == nil {
		return
	}
	l := r.locks[s]
	l.Observe(s.peek(l.Key), 0)
	r.put(s, nil, record.Step{How: history.ChangeFound, Owner: l.Owner})
}

// recordChange records how the lock has changed since the last call. m is the command that may have
// changed it, or nil if no client sent one. mu is held.
func (c *Cluster) recordChange(s *server, m *message) {
	r := c.recording.Load()
	if r == nil || r.locks[s] == nil {
		return
	}
	l := r.locks[s]
	found := s.peek(l.Key)
	if found == *l {
		r.noteOtherKeys(s)
		return
	}
	r.others = nil
	for _, step := range l.Observe(found, s.node.Now().UnixMilli()) {
		r.put(s, m, step)
	}
}

func (r *recording) noteOtherKeys(s *server) {
	if r.others == nil {
		return
	}
	for _, key := range s.node.Keys() {
		if !r.others[key] {
			r.others[key] = true
			r.to.Add(history.Event{Kind: history.Note, Code: history.CodeOtherKey, Node: s.name, Text: key})
		}
	}
}

// noteWrite notes the server of a write, if the spec asks for that. mu is held.
func (g *group) noteWrite(s *server, m *message) {
	if r := g.c.recording.Load(); r != nil && g.c.spec.NotesWrites && g.promoted != "" {
		r.to.Add(history.Event{Kind: history.Note, Code: history.CodeWrote, Host: m.link.host, Node: s.name, Text: g.promoted})
	}
}

func (s *server) peek(key string) record.Lock {
	owner, until, held := s.node.Peek(key)
	return record.Lock{Key: key, Held: held, Owner: owner, Until: until}
}

func (r *recording) put(s *server, m *message, step record.Step) {
	e := history.Event{Kind: history.Record, Node: s.name, Lock: r.name, Owner: step.Owner, Change: &history.Change{How: step.How, Start: s.crashes + 1}}
	if until := r.locks[s].Until; until != 0 && step.How != history.ChangeDelete && step.How != history.ChangeExpire {
		_, now := r.to.Last()
		left := time.UnixMilli(until + 1).Sub(s.node.Now())
		e.Change.Until = now + left
	}
	if m != nil && m.link.host != "" && step.How != history.ChangeExpire {
		e.Host, e.Change.Sent = m.link.host, m.sent
	}
	r.to.Add(e)
}
