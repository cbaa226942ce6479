package app

import (
	"context"
	"errors"
	"slices"
	"time"

	"lockchaos/app/internal/state"
	"lockchaos/internal/concurrent"
)

const pollInterval = 20 * time.Millisecond

// round is one run of two copies from the starting state.
type round struct {
	*contest
	trial    *Trial
	commands [2]Command
	servers  []*child

	unproxied unproxied

	results [2]*Result
	steps   []step // of the first copy
	// start, half and end are the data before the copies, between them, and after them.
	start, half, end state.State
	check            *Result // the last run of Twice.Check
	repeats          int     // HTTP requests that did not count, because they were idempotent
	stoppedAt        *step   // nil if the first copy was not stopped
	resumed          time.Time
	paused           time.Duration
	second           progress
}

// progress is how far the second copy came while the first was stopped.
type progress int

const (
	finished progress = iota
	blocked           // a database made it wait
	retrying          // it asked for a key or a row again and again
	stuck             // for a reason that no proxy saw
)

// play restores the starting state, lets schedule run the copies, and reads the outcome. With traps,
// the system calls of the first copy are steps, too.
func (c *contest) play(ctx context.Context, known *Knowledge, traps bool, schedule func(*round, context.Context) error) (r *round, err error) {
	if err := c.snapshot.restore(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r = &round{contest: c, trial: c.lab.newTrial(ctx, Quiet, known), commands: [2]Command{c.Command, c.Command}}
	if known != nil {
		r.trial.gate = newGate(r.trial)
	}
	if r.trial.job = true; traps {
		r.commands[0].trap = r.trapped
	}
	c.lab.trial.Store(r.trial)
	defer func() { err = errors.Join(err, r.close()) }()
	for i := range c.serverCount() {
		server, request, err := c.lab.serve(ctx, r.commands[i], c.Serve)
		if err != nil {
			return r, err
		}
		r.servers, r.commands[i] = append(r.servers, server), request
	}
	if known == nil {
		return r, schedule(r, ctx)
	}
	if r.start, err = c.lab.readState(ctx, r.isLock); err != nil {
		return r, err
	}
	if err := schedule(r, ctx); err != nil {
		return r, err
	}
	r.end, err = r.outcome(ctx)
	return r, err
}

func (r *round) close() (err error) {
	if g := r.trial.gate; g != nil {
		g.open()
	}
	for _, s := range r.servers {
		err = errors.Join(err, s.stop())
	}
	if r.trial.end(); r.trial.known != nil {
		err = errors.Join(err, r.trial.cleanUp(r.trial.known))
	}
	return err
}

// isLock reports whether a key is a lock, or a counter that an acquire raises.
func (r *round) isLock(key string) bool {
	r.trial.mu.Lock()
	defer r.trial.mu.Unlock()
	return r.trial.locks[key] != nil || r.lockParts[key]
}

// outcome reads the data, and asks the user's check.
func (r *round) outcome(ctx context.Context) (state.State, error) {
	s, err := r.lab.readState(ctx, r.isLock)
	if err != nil {
		return nil, err
	}
	s.ForgetIDs(r.start)
	r.trial.mu.Lock()
	r.repeats = s.AddRequests(r.trial.requests)
	r.trial.mu.Unlock()
	if r.Check == "" {
		return s, nil
	}
	defer r.lab.trial.Store(r.trial)
	if r.check, err = r.lab.Run(ctx, r.shell(r.Check), Quiet, nil); err != nil {
		return nil, err
	}
	s[checkTable] = state.Lines(r.check.stdout)
	return s, nil
}

// worker returns the process that does the work of the first copy.
func (r *round) worker(first *child) *child {
	if len(r.servers) > 0 {
		return r.servers[0]
	}
	return first
}

// finish waits for the end of a copy.
func (r *round) finish(ctx context.Context, i int, p *child) (err error) {
	if r.results[i], err = p.wait(ctx); err == nil {
		r.settle(ctx)
	}
	return err
}

// settle waits for the work that a server does after its reply.
func (r *round) settle(ctx context.Context) {
	const silence, longest = 100 * time.Millisecond, 5 * time.Second
	t := r.trial
	for start, seen := time.Now(), int64(-1); len(r.servers) > 0 && time.Since(start) < longest; {
		t.mu.Lock()
		works := slices.ContainsFunc(t.Holds, func(h *Hold) bool {
			if t.known == nil {
				return h.To.IsZero() && h.Lease > 0 && !h.over(time.Now())
			}
			return h.To.IsZero() && time.Since(h.From) < t.known.kindOf(h.Key).patience
		})
		t.mu.Unlock()
		before := seen
		if seen = t.seen.Load(); seen == before && !works || concurrent.Sleep(ctx, silence) != nil {
			return
		}
	}
}

func (r *round) runCopy(ctx context.Context, i int) error {
	p, err := r.lab.start(r.commands[i])
	if err != nil {
		return err
	}
	return r.finish(ctx, i, p)
}

// survey runs both copies without touching anything, to find their locks.
func (r *round) survey(ctx context.Context) error {
	switch err := r.runCopy(ctx, 0); {
	case err != nil:
		return err
	case r.results[0].Failed && len(r.servers) > 0:
		_ = r.servers[0].stop() // its output is complete only now
		r.results[0].Output = r.servers[0].output() + r.results[0].Output
		fallthrough
	case r.results[0].Failed:
		return r.results[0].failure("the command fails without any fault")
	}
	return r.runCopy(ctx, 1)
}

// serial runs one copy after the other.
func (r *round) serial(ctx context.Context) error {
	return r.stopFirst(ctx, nil, nil)
}

// stopFirst runs the first copy, and calls meanwhile if it comes to the step. Unless meanwhile starts
// the second copy, that copy runs afterwards.
func (r *round) stopFirst(ctx context.Context, at *step, meanwhile func() (*child, error)) error {
	g := r.trial.gate
	g.arm(at)
	first, err := r.lab.start(r.commands[0])
	if err != nil {
		return err
	}
	defer first.stop()
	var second *child
	if at != nil && r.reaches(ctx, first) {
		if second, err = r.holdStill(ctx, at, r.worker(first), meanwhile); err != nil {
			return err
		}
	}
	g.open()
	if second != nil {
		return errors.Join(r.finish(ctx, 0, first), r.finish(ctx, 1, second))
	}
	if err := r.finish(ctx, 0, first); err != nil {
		return err
	}
	r.trial.mu.Lock()
	r.steps = slices.Clone(g.steps)
	r.trial.mu.Unlock()
	if r.half, err = r.outcome(ctx); err != nil {
		return err
	}
	r.endLeases() // of locks that are left to expire
	return r.runCopy(ctx, 1)
}

// reaches waits until the first copy comes to its stop, and reports whether it did.
func (r *round) reaches(ctx context.Context, first *child) bool {
	limit := time.NewTimer(first.limit)
	defer limit.Stop()
	for done := first.Done; ; done = nil {
		select {
		case <-r.trial.gate.reached:
			return true
		case <-done:
			if len(r.servers) == 0 {
				return false
			}
			limit.Reset(r.patience) // the server may work after its reply
		case <-limit.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// holdStill also stops the other threads of the first copy, such as one that renews its lock. A server
// that both copies share keeps running.
func (r *round) holdStill(ctx context.Context, at *step, worker *child, meanwhile func() (*child, error)) (*child, error) {
	r.stoppedAt = at
	start, work := time.Now(), meanwhile
	meanwhile = func() (*child, error) {
		defer func() { r.resumed, r.paused = time.Now(), time.Since(start) }()
		return work()
	}
	if len(r.servers) == 1 || at.kind == grantStep {
		return meanwhile()
	}
	signal := func(send func(context.Context) (string, error)) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_, _ = send(ctx) // the copy may have ended; the gate holds its message in any case
	}
	signal(worker.Pause)
	defer func() {
		r.trial.gate.open()
		_ = concurrent.Sleep(ctx, pollInterval+r.slowest) // the reply must be there before a timeout of the client fires
		signal(worker.Resume)
	}()
	return meanwhile()
}

// endLeases ends each lock that a long pause would end.
func (r *round) endLeases() {
	t := r.trial
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, h := range t.Holds {
		if h.expires() {
			t.takeAway(h)
		}
	}
}

// overlap stops the first copy at a step, ends its leases, and runs the second copy as far as it comes.
func (r *round) overlap(ctx context.Context, at step) error {
	return r.stopFirst(ctx, &at, func() (*child, error) {
		r.endLeases()
		second, err := r.lab.start(r.commands[1])
		if err == nil {
			r.second = r.follow(ctx, second)
		}
		return second, err
	})
}

// follow waits until the second copy has ended, or cannot go on without the first.
func (r *round) follow(ctx context.Context, second *child) progress {
	t := r.trial
	seen, active, before := t.seen.Load(), time.Now(), t.effects()
	for expected := seen + r.messages; ; {
		select {
		case <-second.Done:
			r.settle(ctx)
			return finished
		case <-t.gate.opened:
			return finished
		case <-ctx.Done():
			return stuck
		case <-time.After(pollInterval):
		}
		t.mu.Lock()
		slow, silent := t.blocked(2*finish), t.blocked(2*time.Second+3*r.slowest)
		t.mu.Unlock()
		if now := t.seen.Load(); now > seen && now <= expected { // on a busy machine, it only needs longer
			seen, active = now, time.Now()
		}
		if silent || slow && r.lab.database.hasWaiter(ctx) {
			return blocked
		}
		if time.Since(active) < r.patience {
			continue
		}
		switch now := t.effects(); {
		case now.busy > before.busy || now.refused > before.refused || len(r.servers) == 0 && t.seen.Load() > expected:
			return retrying
		case now.holds > before.holds && (r.stoppedAt.kind == timedStep || r.stoppedAt.kind == fileStep): // such as for the lock on a file
			return blocked
		}
		return stuck
	}
}
