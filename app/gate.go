package app

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/app/postgres"
)

// step is a point at which the first of two copies can be stopped.
type step struct {
	kind stepKind
	text string
	// class and number find the step in another run, in which its text may have other ids.
	class  string
	number int
	held   bool          // the copy had a lock
	after  time.Duration // for a timedStep
}

type stepKind int

const (
	effectStep stepKind = iota // before a message that may change data
	lockStep                   // before a holder checks, extends or releases its lock
	grantStep                  // after an acquire, until the second copy has the lock too
	timedStep                  // some time after an acquire
)

func (s step) String() string {
	switch s.kind {
	case grantStep:
		return "until both copies have " + s.text
	case timedStep:
		return fmt.Sprintf("%v after it got %s", s.after.Round(time.Millisecond), s.text)
	}
	return "before " + s.text
}

func (w *Write) step() step {
	s := step{text: w.Text, class: w.Text}
	switch verb, _, _ := strings.Cut(w.Text, " "); {
	case w.opaque:
		s.class = w.service
	case w.service != "" || w.key != "":
		s.class = w.service + " " + verb + w.script
	}
	return s
}

// gate records the steps of a trial, and stops at one of them. Trial.mu guards it.
type gate struct {
	trial   *Trial
	steps   []step
	counts  map[string]int // nil until the first copy starts
	target  *step          // nil if nothing is to be stopped any more
	meeting bool           // the next grant opens the gate
	reached chan struct{}
	opened  chan struct{}
	open    func()
}

func newGate(t *Trial) *gate {
	g := &gate{trial: t, reached: make(chan struct{}), opened: make(chan struct{})}
	g.open = sync.OnceFunc(func() { close(g.opened) })
	return g
}

// arm begins to count steps. target may be nil.
func (g *gate) arm(target *step) {
	g.trial.mu.Lock()
	defer g.trial.mu.Unlock()
	g.counts, g.target = map[string]int{}, target
}

// record counts a step, and returns the target if this step is the target.
func (g *gate) record(s step) *step {
	t := g.trial
	t.mu.Lock()
	defer t.mu.Unlock()
	if g.counts == nil {
		return nil
	}
	if g.meeting && s.kind == grantStep {
		g.open()
	}
	t.working = slices.DeleteFunc(t.working, func(h *Hold) bool { return !h.To.IsZero() })
	g.counts[s.class]++
	s.number, s.held = g.counts[s.class], len(t.working) > 0
	g.steps = append(g.steps, s)
	target := g.target
	if target == nil || target.class != s.class || target.number != s.number {
		return nil
	}
	g.target, g.meeting = nil, target.kind == grantStep
	return target
}

// reach waits at the target until the gate opens. It reports whether it has waited.
func (g *gate) reach(ctx context.Context, s step) bool {
	target := g.record(s)
	if target == nil {
		return false
	}
	time.AfterFunc(target.after, func() { close(g.reached) })
	if target.kind != timedStep {
		select {
		case <-g.opened:
		case <-ctx.Done():
		}
	}
	return true
}

// call matches a SELECT that only calls a function, which may write.
var call = regexp.MustCompile(`(?i)^SELECT (\* FROM )?[\w."]+ ?\([^()]*\)( AS \S+)?$`)

// builtIn matches the functions with which libraries prepare a connection.
var builtIn = regexp.MustCompile(`(?i)\b(pg_\w+|version|current_\w+|set_config|now)\b`)

// reachStatement handles a statement whose text shows no write.
func (g *gate) reachStatement(ctx context.Context, s postgres.Statement, uncommitted bool) {
	if s.Kind == postgres.Commit && uncommitted || call.MatchString(s.Text) && !builtIn.MatchString(s.Text) {
		g.reach(ctx, step{text: s.Text, class: s.Text})
	}
}

func (g *gate) reachLock(c *command, key lockKey) {
	t := g.trial
	t.mu.Lock()
	tries, text := t.tries(c), "a check of "
	if t.releases(c) {
		text = "the release of "
	}
	t.mu.Unlock()
	if text += t.known.pattern(key.name); !tries {
		g.reach(t.ctx, step{kind: lockStep, text: text, class: text})
	}
}

func (g *gate) granted(h *Hold) {
	t := g.trial
	t.mu.Lock()
	complete := len(h.servers) == t.quorum
	t.mu.Unlock()
	if pattern := t.known.pattern(h.Key); complete {
		g.reach(t.ctx, step{kind: grantStep, text: pattern, class: pattern})
	}
}

// chooseStops returns the steps of one copy at which it is stopped, the most promising ones first. Of
// the repeats of a step in a loop, it takes the first two and the last, and counts the others.
//
// The first stop comes after the last effect under a lock. It shows how the application reports a lost
// lock when all its work is done.
func chooseStops(steps []step) (stops []step, repeats int) {
	total, seen := map[string]int{}, map[string]int{}
	var closing, inside, outside []step
	for _, s := range steps {
		total[s.text]++
	}
	for i, s := range steps {
		seen[s.text]++
		switch n := seen[s.text]; {
		case s.kind == lockStep && i > 0 && steps[i-1].kind != lockStep && s.held:
			closing = []step{s}
		case s.kind != effectStep:
		case n > 2 && n < total[s.text] && !strings.HasPrefix(s.text, unreadable):
			repeats++
		default:
			if total[s.text] > 1 {
				s.text += fmt.Sprintf(" (%d of %d)", n, total[s.text])
			}
			if s.held {
				inside = append(inside, s)
			} else {
				outside = append(outside, s)
			}
		}
	}
	return slices.Concat(closing, inside, outside), repeats
}

// blindStops returns stops for effects that no proxy sees, such as writes to a file. Timed stops need
// a process that runs only the first copy.
func blindStops(steps []step, known *Knowledge, timed bool) (stops []step) {
	const parts = 4
	for _, s := range steps {
		if s.kind != grantStep || s.number > 1 {
			continue
		}
		for i := time.Duration(1); timed && i < parts; i++ {
			at := s
			at.kind, at.after = timedStep, known.Locks[s.text].Holds[0].Took()*i/parts
			stops = append(stops, at)
		}
		stops = append(stops, s)
	}
	return stops
}
