package app

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/sys/concurrent"
)

const pollInterval = 20 * time.Millisecond

// round is one run of two copies from the starting state, while it is played.
type round struct {
	verdict.Round
	*contest
	*observer
	lab      *Lab
	gate     *gate // nil in a survey
	commands [2]Command
	servers  []*child

	unproxied unproxied
	began     time.Time
	skipped   bool // see state.End
	paused    time.Duration
	unjudged  string // why an interrupted round proves nothing; usually empty

	results [2]*Result
	check   *Result // the last run of Twice.Check
	trial   *Trial  // nil until the end
}

// play restores the starting state, lets schedule run the copies, and reads the outcome. With traps,
// the system calls of the first copy are steps, too.
func (c *contest) play(ctx context.Context, start *snapshot, known *Knowledge, traps bool, schedule func(*round, context.Context) error) (r *round, err error) {
	r = &round{contest: c, lab: start.lab, commands: [2]Command{c.Command, c.Command}, began: time.Now()}
	if err := start.restore(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r.observer = r.lab.newObserver(ctx, known)
	r.job = true
	if known != nil {
		r.gate = newGate(r.observer, c.Check != "")
	}
	if traps {
		r.commands[0].trap = r.trapped
	}
	r.lab.current.Store(r.observer)
	defer func() { err = errors.Join(err, r.close()) }()
	for i := range c.serverCount() {
		server, request, err := r.lab.serve(ctx, r.commands[i], c.Serve)
		if err != nil {
			return r, err
		}
		r.servers, r.commands[i] = append(r.servers, server), request
	}
	if known == nil {
		return r, schedule(r, ctx)
	}
	if r.Round.Start, err = r.lab.readState(ctx, r.isLock); err != nil {
		return r, err
	}
	if err := schedule(r, ctx); err != nil {
		return r, err
	}
	r.End, err = r.outcome(ctx, r.contest.Check)
	return r, err
}

func (r *round) close() (err error) {
	if r.gate != nil {
		r.gate.open()
		r.gate.crossing.open()
		r.mu.Lock()
		r.Steps, r.Effects, r.gate.counts = r.gate.steps, r.gate.effects, nil
		r.mu.Unlock()
	}
	for _, s := range r.servers {
		err = errors.Join(err, s.stop())
	}
	r.trial = r.end()
	if r.gate != nil {
		err = errors.Join(err, r.cleanUp(r.trial.known))
	}
	return err
}

// isLock reports whether a key is a lock, or a counter that an acquire raises.
func (r *round) isLock(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.locks[key] != nil || r.lockParts[key]
}

// outcome reads the data, and asks the user's check unless that is empty.
func (r *round) outcome(ctx context.Context, check string) (state.End, error) {
	s, err := r.lab.readState(ctx, r.isLock)
	if err != nil {
		return state.End{}, err
	}
	r.mu.Lock()
	requests := state.Requests(r.requests)
	maps.DeleteFunc(s, func(name string, t *state.Table) bool { return t.TTL > 0 && r.parts[keyPattern(name)] })
	r.mu.Unlock()
	if check != "" {
		defer r.lab.current.Store(r.observer)
		if r.check, err = r.lab.Run(ctx, r.shell(check), Quiet, nil); err != nil {
			return state.End{}, err
		}
		s[verdict.CheckTable] = state.Lines(r.check.stdout)
	}
	return state.End{State: s, Began: r.began, Ended: time.Now(), Skipped: r.skipped, Requests: requests}, nil
}

// worker returns the process that does the work of a copy.
func (r *round) worker(i int, command *child) *child {
	if len(r.servers) > 0 {
		return r.servers[i%len(r.servers)]
	}
	return command
}

// finish waits for the end of a copy.
func (r *round) finish(ctx context.Context, i int, p *child) (err error) {
	if r.results[i], err = p.wait(ctx); err == nil {
		r.awaitWork(ctx)
	}
	return err
}

// awaitWork waits for the work that a server does after its reply.
func (r *round) awaitWork(ctx context.Context) {
	const silence, longest = 100 * time.Millisecond, 5 * time.Second
	for start, seen := time.Now(), int64(-1); len(r.servers) > 0 && time.Since(start) < longest; {
		r.mu.Lock()
		works := slices.ContainsFunc(r.Trial.Holds, func(h *Hold) bool {
			if r.gate == nil {
				return h.To.IsZero() && h.Lease > 0 && !h.over(time.Now())
			}
			return h.To.IsZero() && time.Since(h.From) < r.known.kindOf(h.Key).patience
		})
		r.mu.Unlock()
		before := seen
		seen = r.seen.Load()
		if seen == before && !works || concurrent.Sleep(ctx, silence) != nil {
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
	bypasses := r.watchRequest()
	switch err := r.runCopy(ctx, 0); {
	case err != nil:
		return err
	case bypasses():
		return errQueueWorker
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
func (r *round) stopFirst(ctx context.Context, at *verdict.Step, meanwhile func() (*child, error)) error {
	g := r.gate
	g.arm(at)
	first, err := r.lab.start(r.commands[0])
	if err != nil {
		return err
	}
	defer first.stop()
	var second *child
	if at != nil && r.reaches(ctx, first) {
		if second, err = r.holdStill(ctx, at, &g.barrier, r.worker(0, first), meanwhile); err != nil {
			return err
		}
	}
	g.open()
	if r.Crossed {
		r.cross(ctx, at, first, second)
	}
	if second != nil {
		return errors.Join(r.finish(ctx, 0, first), r.finish(ctx, 1, second))
	}
	if err := r.finish(ctx, 0, first); err != nil {
		return err
	}
	if r.Between, err = r.outcome(ctx, r.contest.Check); err != nil {
		return err
	}
	r.CheckFailsOnce = r.check != nil && r.check.Failed
	g.phase.Store(int64(verdict.Second))
	r.endLeases() // of locks that are left to expire
	return r.runCopy(ctx, 1)
}

// reaches waits until the first copy comes to its stop, and reports whether it did.
func (r *round) reaches(ctx context.Context, first *child) bool {
	limit := time.NewTimer(first.limit)
	defer limit.Stop()
	for done := first.Done; ; done = nil {
		select {
		case <-r.gate.reached:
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

// holdStill also stops the other threads of a copy, such as one that renews its lock. A server
// that both copies share keeps running.
func (r *round) holdStill(ctx context.Context, at *verdict.Step, b *barrier, worker *child, meanwhile func() (*child, error)) (*child, error) {
	r.Stopped = true
	start, work := time.Now(), meanwhile
	meanwhile = func() (*child, error) {
		defer func() { r.paused = max(r.paused, time.Since(start)) }()
		return work()
	}
	if len(r.servers) == 1 || at.Kind == verdict.Grant {
		return meanwhile()
	}
	signal := func(send func(context.Context) (string, error)) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_, _ = send(ctx) // the copy may have ended; the gate holds its message in any case
	}
	signal(worker.Pause)
	defer func() {
		b.open()
		_ = concurrent.Sleep(ctx, pollInterval+r.contest.slowest) // the reply must be there before a timeout of the client fires
		signal(worker.Resume)
	}()
	return meanwhile()
}

// endLeases ends each lock that a long pause would end.
func (r *round) endLeases() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, h := range r.Trial.Holds {
		if h.expires() {
			r.takeAway(h)
		}
	}
}

// overlap stops the first copy at a step, ends its leases, and runs the second copy as far as it comes.
// In the crossed order, the second copy stops at the same step.
func (r *round) overlap(ctx context.Context, at verdict.Step) error {
	return r.stopFirst(ctx, &at, func() (*child, error) {
		r.endLeases()
		until := r.gate.opened
		if at.Crossed {
			until = r.armCrossing(at)
		}
		second, err := r.lab.start(r.commands[1])
		if err != nil {
			return nil, err
		}
		switch len(r.servers) {
		case 0:
			r.gate.second.Store(int64(second.Pid))
		case 2:
			r.gate.second.Store(int64(r.servers[1].Pid))
		}
		r.Second = r.follow(ctx, second, at, until)
		if at.Crossed {
			r.Crossed = r.disarmCrossing()
		}
		if !r.Crossed {
			r.readBetween(ctx)
		}
		return second, nil
	})
}

// readBetween reads the data while a copy is stopped. That copy may have locked a table; the judge then
// assumes the worst.
func (r *round) readBetween(ctx context.Context) {
	soon, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	r.Between, _ = r.outcome(soon, "")
}

// follow waits until a copy has ended, until it cannot go on without the stopped copy, or until a channel closes.
func (r *round) follow(ctx context.Context, running *child, at verdict.Step, until <-chan struct{}) verdict.Progress {
	seen, active := r.seen.Load(), time.Now()
	holdsBefore, refusedBefore := r.snapshot().grantsAndRefusals()
	for expected := seen + r.messages; ; {
		select {
		case <-running.Done:
			r.awaitWork(ctx)
			return verdict.Finished
		case <-until:
			return verdict.Finished
		case <-ctx.Done():
			return verdict.Stuck
		case <-time.After(pollInterval):
		}
		if r.Crossed && r.gate.retried.Load() { // the stopped copy has the lock
			return verdict.Retrying
		}
		r.mu.Lock()
		slow, silent := r.blocked(2*finish), r.blocked(2*time.Second+3*r.contest.slowest)
		r.mu.Unlock()
		if now := r.seen.Load(); now > seen && now <= expected { // on a busy machine, it only needs longer
			seen, active = now, time.Now()
		}
		if silent || slow && r.lab.database.hasWaiter(ctx) {
			return verdict.Blocked
		}
		if time.Since(active) < r.patience {
			continue
		}
		switch holds, refused := r.snapshot().grantsAndRefusals(); {
		case refused > refusedBefore || len(r.servers) == 0 && r.seen.Load() > expected:
			return verdict.Retrying
		case holds > holdsBefore && at.Is(verdict.Timed, verdict.File, verdict.FileLock): // such as for the lock on a file
			return verdict.Blocked
		}
		return verdict.Stuck
	}
}

// grantsAndRefusals counts the holds, and the refused tries and writes.
func (t *Trial) grantsAndRefusals() (holds, refused int) {
	for _, l := range t.locks {
		refused += len(l.refused)
	}
	for _, w := range t.Writes {
		if !w.Unknown && w.Accepted.IsZero() {
			refused++
		}
	}
	return len(t.Holds), refused
}
