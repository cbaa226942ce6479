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
	data   []string      // the tables or keys that it reads or changes; see dataName
}

type stepKind int

const (
	effectStep stepKind = iota // before a message that may change data
	lockStep                   // before a holder checks, extends or releases its lock
	grantStep                  // after an acquire, until the second copy has the lock too
	timedStep                  // some time after an acquire
	readStep                   // before a read from Redis or PostgreSQL
	fileStep                   // before a system call that changes or locks a file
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
		s.class, s.data = w.service+" "+verb+w.script, []string{redisData + w.key}
	default:
		s.data = append(tablesOf(w.Text), w.indirect...)
	}
	return s
}

const redisData = "Redis "

var tableName = regexp.MustCompile(`(?i)\b(?:FROM|JOIN|INTO|UPDATE)(?: ONLY)? ([\w."]+)`)

func tablesOf(statement string) (names []string) {
	for _, m := range tableName.FindAllStringSubmatch(statement, -1) {
		names = append(names, dataName(m[1]))
	}
	return names
}

// dataName returns the name of a table without its schema and quotes, or the name of a Redis key as it
// is in a state.
func dataName(table string) string {
	if strings.HasPrefix(table, redisData) {
		return table
	}
	return strings.ToLower(strings.Trim(table[strings.LastIndexByte(table, '.')+1:], `"`))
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

// held reports whether a copy has a lock.
func (g *gate) held() bool {
	g.trial.mu.Lock()
	defer g.trial.mu.Unlock()
	return slices.ContainsFunc(g.trial.working, func(h *Hold) bool { return h.To.IsZero() })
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
	} else if tables := tablesOf(s.Text); len(tables) > 0 && (s.Kind == postgres.Read || s.Kind == postgres.Lock) {
		g.reach(ctx, step{kind: readStep, text: s.Text, class: s.Text, data: tables})
	}
}

// reachRead handles a command that reads keys other than locks.
func (g *gate) reachRead(c *command) {
	s := step{kind: readStep, text: c.Name + " " + keyPattern(c.words[c.Keys[0]]), class: "read " + c.Name}
	for _, i := range c.Keys {
		s.data = append(s.data, redisData+keyName(c.db, c.words[i], ""))
	}
	g.reach(g.trial.ctx, s)
}

const releaseOf = "the release of "

func (g *gate) reachLock(c *command, key lockKey) {
	t := g.trial
	t.mu.Lock()
	tries, text := t.tries(c), "a check of "
	if t.releases(c) {
		text = releaseOf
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
