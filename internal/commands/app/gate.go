package app

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/app/verdict"
)

// barrier holds one copy at a step.
type barrier struct {
	target  *verdict.Step // nil if nothing is to be stopped any more
	reached chan struct{}
	opened  chan struct{}
	open    func()
}

// gate is the user of an observer that records the steps of two copies, and stops the first at one of
// them. The observer's mu guards it.
type gate struct {
	*observer
	bystander
	barrier              // of the first copy
	crossing barrier     // of the second copy, in the crossed order
	retried  atomic.Bool // after the stop, a copy has asked for a lock that is taken
	steps    []verdict.Step
	counts   map[string]int // nil until the first copy starts
	meeting  bool           // the next grant opens the gate
	phase    atomic.Int64   // a verdict.Phase
	second   atomic.Int64   // the process that leads the second copy; 0 if the copies share a server

	// See breaks.go.
	effects    []verdict.Step
	executions map[string]int
	breakAt    *target // nil unless the round interrupts the first copy
	hasCheck   bool
}

// newGate makes a gate the user of an observer.
func newGate(o *observer, hasCheck bool) *gate {
	g := &gate{observer: o, executions: map[string]int{}, hasCheck: hasCheck}
	g.barrier = g.newBarrier(verdict.Second, verdict.Resumed)
	g.crossing = g.newBarrier(verdict.Resumed, verdict.Last)
	o.user = g
	o.lookups.Store(0) // see copyOf
	return g
}

// newBarrier returns a barrier that leads from one phase to the next when it opens.
func (g *gate) newBarrier(from, to verdict.Phase) barrier {
	opened := make(chan struct{})
	return barrier{reached: make(chan struct{}), opened: opened, open: sync.OnceFunc(func() {
		g.phase.CompareAndSwap(int64(from), int64(to))
		close(opened)
	})}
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

// record counts a step. If the step is the target of a barrier, record returns both.
func (g *gate) record(s verdict.Step) (*barrier, *verdict.Step) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.counts == nil || g.names.ignoreAll(s.Tables) {
		return nil, nil
	}
	if g.meeting && s.Kind == verdict.Grant {
		g.open()
	}
	g.counts[s.Class]++
	s.Number, s.Held, s.Phase = g.counts[s.Class], g.held(), verdict.Phase(g.phase.Load())
	b, next := &g.barrier, verdict.Resumed
	if g.crossing.target != nil {
		b, next = &g.crossing, verdict.Last
	}
	target := b.target
	if target != nil && target.Class == s.Class && target.Number == s.Number {
		b.target, g.meeting, s.Phase = nil, target.Kind == verdict.Grant, next
	} else {
		target = nil
	}
	g.steps = append(g.steps, s)
	return b, target
}

// reach waits at a target until its barrier opens. It reports whether it has waited.
func (g *gate) reach(ctx context.Context, s verdict.Step) bool {
	b, target := g.record(s)
	if target == nil {
		return false
	}
	time.AfterFunc(target.After, func() {
		if b == &g.barrier {
			g.phase.Store(int64(verdict.Second))
		}
		close(b.reached)
	})
	if target.Kind != verdict.Timed {
		select {
		case <-b.opened:
		case <-ctx.Done():
		}
	}
	return true
}

func (g *gate) beforeStep(ctx context.Context, s verdict.Step) { g.reach(ctx, s) }

func (g *gate) beforeWrite(ctx context.Context, w *Write) (record, delayed bool) {
	delayed = g.reach(ctx, w.step())
	w.phase = verdict.Phase(g.phase.Load())
	switch {
	case delayed && w.phase == verdict.Last:
		w.copy = verdict.SecondCopy
	case delayed:
		w.copy = verdict.FirstCopy
	case w.phase >= verdict.Resumed:
		w.copy = g.copyOf(w.from)
	}
	return !g.names.ignoreAll(w.tables), delayed
}

// copyOf looks up the copy that has a connection. After the stop, both copies may be running.
func (g *gate) copyOf(s *sender) verdict.Sender {
	owns := func(leader int64) bool {
		group, _ := process.GroupOf(int(leader)) // the copy may have ended
		return socketOwner(group, s.addr) != 0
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
	taken := len(g.lock(u.key.name).open) > 0
	if tries && taken && verdict.Phase(g.phase.Load()) == verdict.Resumed {
		g.retried.Store(true)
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
