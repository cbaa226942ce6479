package app

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/app/internal/sockets"
	"lockchaos/app/internal/verdict"
	"lockchaos/cluster/local/process"
)

// gate is the user of an observer that records the steps of two copies, and stops the first at one of
// them. The observer's mu guards it.
type gate struct {
	*observer
	bystander
	steps   []verdict.Step
	counts  map[string]int // nil until the first copy starts
	target  *verdict.Step  // nil if nothing is to be stopped any more
	meeting bool           // the next grant opens the gate
	phase   atomic.Int64   // a verdict.Phase
	second  atomic.Int64   // the process that leads the second copy; 0 if the copies share a server
	reached chan struct{}
	opened  chan struct{}
	open    func()
}

// newGate makes a gate the user of an observer.
func newGate(o *observer) *gate {
	g := &gate{observer: o, reached: make(chan struct{}), opened: make(chan struct{})}
	g.open = sync.OnceFunc(func() {
		g.phase.CompareAndSwap(int64(verdict.Second), int64(verdict.Resumed))
		close(g.opened)
	})
	o.user = g
	o.lookups.Store(0) // see copyOf
	return g
}

// arm begins to count steps. target may be nil.
func (g *gate) arm(target *verdict.Step) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.counts, g.target = map[string]int{}, target
}

// held reports whether a copy has a lock. mu is held.
func (g *gate) held() bool {
	return slices.ContainsFunc(g.Holds, func(h *Hold) bool { return h.To.IsZero() })
}

// record counts a step, and returns the target if this step is the target.
func (g *gate) record(s verdict.Step) *verdict.Step {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.counts == nil || g.names.ignoreAll(s.Tables) {
		return nil
	}
	if g.meeting && s.Kind == verdict.Grant {
		g.open()
	}
	g.counts[s.Class]++
	s.Number, s.Held, s.Phase = g.counts[s.Class], g.held(), verdict.Phase(g.phase.Load())
	target := g.target
	if target != nil && target.Class == s.Class && target.Number == s.Number {
		g.target, g.meeting, s.Phase = nil, target.Kind == verdict.Grant, verdict.Resumed
	} else {
		target = nil
	}
	g.steps = append(g.steps, s)
	return target
}

// reach waits at the target until the gate opens. It reports whether it has waited.
func (g *gate) reach(ctx context.Context, s verdict.Step) bool {
	target := g.record(s)
	if target == nil {
		return false
	}
	time.AfterFunc(target.After, func() {
		g.phase.Store(int64(verdict.Second))
		close(g.reached)
	})
	if target.Kind != verdict.Timed {
		select {
		case <-g.opened:
		case <-ctx.Done():
		}
	}
	return true
}

func (g *gate) beforeStep(ctx context.Context, s verdict.Step) { g.reach(ctx, s) }

func (g *gate) beforeWrite(ctx context.Context, w *Write) (record, delayed bool) {
	delayed = g.reach(ctx, w.step())
	w.phase = verdict.Phase(g.phase.Load())
	if delayed {
		w.copy = verdict.FirstCopy
	} else if w.phase == verdict.Resumed {
		w.copy = g.copyOf(w.from)
	}
	return !g.names.ignoreAll(w.tables), delayed
}

// copyOf looks up the copy that has a connection. After the stop, both copies may be running.
func (g *gate) copyOf(s *sender) verdict.Sender {
	owns := func(leader int64) bool {
		group, _ := process.GroupOf(int(leader)) // the copy may have ended
		return sockets.Owner(group, s.addr) != 0
	}
	switch {
	case g.second.Load() == 0, verdict.Sender(s.copy.Load()) != verdict.UnknownCopy:
	case owns(g.command.Load()):
		s.copy.Store(int64(verdict.FirstCopy))
	case owns(g.second.Load()):
		s.copy.Store(int64(verdict.SecondCopy))
	}
	return verdict.Sender(s.copy.Load())
}

func (w *Write) step() verdict.Step {
	s := verdict.Step{Text: w.Text, Class: w.Text, Tables: w.tables, Reads: true}
	switch verb, _, _ := strings.Cut(w.Text, " "); {
	case w.opaque:
		s.Class = w.service
	case w.service != "" || w.key != "":
		s.Class, s.Reads = w.service+" "+verb+w.script, w.key != ""
	case strings.EqualFold(verb, "INSERT"):
		s.Reads = strings.Contains(strings.ToUpper(w.Text), "SELECT ")
	}
	return s
}

func (g *gate) beforeLock(c *command, u *use) (send bool) {
	g.mu.Lock()
	tries, s := g.tries(c), verdict.Step{Kind: verdict.Lock, Text: "a check of "}
	if g.releases(c) {
		s = verdict.Step{Kind: verdict.Release, Text: "the release of "}
	}
	g.mu.Unlock()
	if !tries {
		s.Text += g.known.pattern(u.key.name)
		s.Class = s.Text
		g.reach(g.ctx, s)
	}
	return true
}

func (g *gate) acquired(h *Hold, _ func() bool) error {
	g.mu.Lock()
	complete := len(h.servers) == g.quorum
	g.mu.Unlock()
	if pattern := g.known.pattern(h.Key); complete {
		g.reach(g.ctx, verdict.Step{Kind: verdict.Grant, Text: pattern, Class: pattern})
	}
	return nil
}
