package runner

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
	"lockchaos/workloads/resource"
	"lockchaos/workloads/workload"
)

// session drives one host. It records the call and the return of each operation, and lets the fault
// schedule act before and after it.
type session struct {
	thread   string // the name of the host if it shares its process with other hosts; otherwise ""
	name     string
	lock     string // the name of the lock in the history
	key      string // the name of the lock for the host
	host     host.Host
	can      history.Abilities
	rec      *history.Recorder
	schedule *faults.Schedule
	resource resource.Resource
	drain    func() // records all changes at the servers up to now

	ttl      time.Duration
	pace     func(grant int64) // called when several hosts may wake at the same instant; grant is the grant of a watchdog, or 0
	watchdog bool
	progress func(made bool) // called after each operation; made is false after a failed acquire

	used     func(ret history.Event) // called with each answer of the resource; may be nil
	granted  time.Time               // when the host last got the lock
	exited   chan struct{}           // closed when the end of the process is in the history
	restarts int
	jobs     *redelivery // nil unless the scenario has a fault of the database
	traffic  *sentBytes  // may be nil

	mode    string        // the mode of each acquire
	wait    time.Duration // how long each acquire waits
	reenter bool          // the host enters each grant a second time

	grant     atomic.Int64  // the last grant of the host
	keyNumber atomic.Int64  // see Next
	waited    time.Duration // see Turn

	renewals *renewals                 // nil unless the session counts the lease
	leaseEnd atomic.Pointer[time.Time] // nil if the lock tells of a loss

	mu        sync.Mutex
	watchdogs map[int64]context.CancelFunc // cancels the watchdog of each grant
	running   sync.WaitGroup               // waits for the watchdogs
	failure   error                        // the first failure of the host
}

var _ workload.Steps = (*session)(nil)

// step runs one operation of a host, and records its call and its return. act sets the result in ret,
// and may call record as soon as the answer comes.
func (s *session) step(ctx context.Context, call history.Event, act func(ret *history.Event, record func()) error) (history.Event, error) {
	if err := s.schedule.Reach(ctx, s.name, call.Do, true); err != nil {
		return history.Event{}, errors.Join(workload.ErrStopped, err)
	}
	dog := int64(0)
	if call.Do == history.Extend {
		dog = call.Grant
	}
	if call.Do == history.Acquire || call.Do == history.Check || call.Do == history.Extend {
		s.pace(dog) // other hosts may wake at the same instant
	}
	call.Kind, call.Host, call.Lock, call.Op = history.Call, s.name, s.numbered(s.lock), s.rec.NextOp()
	call.Job = s.jobs.jobOf(call)
	s.rec.Put(&call)
	ret := call
	ret.Kind, ret.Value = history.Return, 0
	recorded := false
	record := func() {
		s.rec.Put(&ret)
		recorded = true
	}
	err := act(&ret, record)
	if err != nil { // no answer came, so the result is unknown
		s.pace(dog) // at the end of a run, all hosts wake
		ret.Result, ret.Code, ret.Text = history.Unknown, history.CodeNoAnswer, err.Error()
		s.fail(err)
		err = errors.Join(workload.ErrStopped, err)
	}
	if !recorded {
		s.drain()
		record()
	}
	if call.Do == history.Acquire || call.Do == history.Release {
		s.waited += ret.T - call.T
	}
	s.progress(call.Do != history.Acquire || ret.Result == history.OK)
	if s.used != nil && (ret.Do == history.Read || ret.Do == history.Write) {
		s.used(ret)
	}
	if err == nil && reached(ret) {
		err = s.schedule.Reach(ctx, s.name, ret.Do, false)
	}
	return ret, err
}

func (s *session) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure == nil {
		s.failure = err
	}
}

func (s *session) forgetFailure() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failure = nil
}

// reached reports whether a return counts for a trigger such as "w1 acquired". An acquire or extend
// counts only if it succeeded. A read, write or check also counts if it was refused, but not if its
// result is unknown. A release always counts.
func reached(e history.Event) bool {
	switch e.Do {
	case history.Acquire, history.Extend:
		return e.Result == history.OK
	case history.Read, history.Write, history.Check:
		return e.Result == history.OK || e.Result == history.Refused || e.Result == history.Gone
	}
	return true
}

// request sends a request to the host. It records the replies in the order in which the host sent them,
// because a watchdog may get its reply at the same time.
func (s *session) request(ctx context.Context, ret *history.Event, record func()) error {
	asked := time.Now()
	heard := func(reply host.Reply) {
		came := time.Now()
		ret.Result, ret.Validity = history.OK, reply.Validity()
		if e := reply.Error; e != nil {
			ret.Result, ret.Code, ret.Text = host.ResultOf(ret.Do, e), e.Code, e.Text
		} else if ret.Do == history.Acquire {
			ret.Owner, ret.Token, ret.Grant = reply.Owner, reply.Token, ret.Op
			s.grant.Store(ret.Op)
		}
		s.drain()
		if s.renewals != nil && ret.Result == history.OK {
			s.countLease(ret, asked, reply.Exact)
		}
		ret.Validity = max(0, ret.Validity-time.Since(came)) // in the history, the validity starts at this event
		record()
	}
	r := host.RequestFor(*ret, s.numbered(s.key))
	r.Thread, r.OnReply = s.thread, heard
	_, err := s.host.Do(ctx, r)
	return err
}

// ask runs an operation of the host on a grant.
func (s *session) ask(ctx context.Context, do history.Do, g *workload.Grant) (history.Event, error) {
	return s.step(ctx, event(do, g), func(ret *history.Event, record func()) error { return s.request(ctx, ret, record) })
}

// Acquire tries once to get the lock. It returns nil if the lock was refused.
func (s *session) Acquire(ctx context.Context) (*workload.Grant, error) {
	ret, err := s.step(ctx, history.Event{Do: history.Acquire, Mode: s.mode, Wait: s.wait}, func(ret *history.Event, record func()) error {
		end := s.noteSilence(ret.Op)
		err := s.request(ctx, ret, record)
		end()
		if err == nil && ret.Result == history.OK {
			s.granted = time.Now()
			s.startWatchdog(ctx, ret.Op)
		}
		return err
	})
	if err != nil || ret.Result != history.OK {
		return nil, err
	}
	g := &workload.Grant{Op: ret.Op, Owner: ret.Owner, Token: ret.Token, Reader: s.mode == history.ModeRead}
	if s.reenter {
		if ret, err = s.ask(ctx, history.Reenter, g); err == nil && ret.Result == history.OK {
			_, err = s.ask(ctx, history.Leave, g)
		}
	}
	return g, err
}

// Check asks the host whether it believes that it still has the lock.
func (s *session) Check(ctx context.Context, g *workload.Grant) (bool, error) {
	ret, err := s.ask(ctx, history.Check, g)
	return ret.Result == history.OK, err
}

// Extend extends the lease.
func (s *session) Extend(ctx context.Context, g *workload.Grant) (history.Result, error) {
	ret, err := s.ask(ctx, history.Extend, g)
	return ret.Result, err
}

// Release releases the lock. It stops the watchdog first, but an extend that was already sent may
// still race with the release, as in a real program.
func (s *session) Release(ctx context.Context, g *workload.Grant) error {
	_, err := s.step(ctx, event(history.Release, g), func(ret *history.Event, record func()) error {
		s.stopWatchdog(g.Op)
		return s.request(ctx, ret, record)
	})
	return err
}

// Read reads the resource on behalf of the host.
func (s *session) Read(ctx context.Context, g *workload.Grant) (workload.Answer, error) {
	return s.use(ctx, event(history.Read, g), g, resource.Attempt{}, s.resource.Read)
}

// Write writes to the resource on behalf of the host.
func (s *session) Write(ctx context.Context, g *workload.Grant, asked, seen int64) (workload.Answer, error) {
	e := event(history.Write, g)
	e.Value = asked
	return s.use(ctx, e, g, resource.Attempt{Asked: asked, Seen: seen}, s.resource.Write)
}

func (s *session) use(ctx context.Context, call history.Event, g *workload.Grant, a resource.Attempt,
	do func(context.Context, resource.Attempt) workload.Answer) (workload.Answer, error) {
	var answer workload.Answer
	_, err := s.step(ctx, call, func(ret *history.Event, _ func()) error {
		a.Op, a.Host, a.Grant, a.Owner, a.Token, a.TTL = ret.Op, s.name, g.Op, g.Owner, g.Token, s.ttl
		a.Job = ret.Job
		answer = do(ctx, a)
		s.jobs.answered(call.Do, answer)
		ret.Result, ret.Value, ret.Text = answer.Result, answer.Value, answer.Text
		if answer.Duplicate {
			ret.Code = history.CodeDuplicate
		}
		if cluster.IsShortage(answer.Err) {
			s.rec.Add(history.Event{Kind: history.Shortage, Text: answer.Text})
		}
		return nil
	})
	return answer, err
}

func event(do history.Do, g *workload.Grant) history.Event {
	return history.Event{Do: do, Grant: g.Op, Token: g.Token}
}

// heard records an event that the host sent by itself.
func (s *session) heard(e host.Event) {
	if e.Event == host.EventLost {
		s.rec.Add(history.Event{Kind: history.Lost, Host: s.name, Lock: s.numbered(s.lock), Grant: e.Grant, Text: e.Text})
	}
}

// startWatchdog starts the watchdog of a grant, if the scenario has one. It extends the lease every
// third of the TTL. The host executes each extend, so the watchdog of a stopped host stops, too.
// The timer is here, not in the host, so that the history shows the time of each extend.
func (s *session) startWatchdog(ctx context.Context, grant int64) {
	if !s.watchdog {
		return
	}
	stop, cancel := context.WithCancel(ctx)
	s.mu.Lock()
	s.watchdogs[grant] = cancel
	s.mu.Unlock()
	s.running.Go(func() { s.runWatchdog(ctx, stop, &workload.Grant{Op: grant}) })
}

// runWatchdog extends the lease until the context stop ends. An extend that is already running is
// completed.
func (s *session) runWatchdog(ctx, stop context.Context, g *workload.Grant) {
	t := time.NewTicker(s.ttl / 3)
	defer t.Stop()
	for {
		select {
		case <-stop.Done():
			return
		case <-t.C:
			if stop.Err() != nil { // if both channels are ready, select may choose either
				return
			}
			if result, err := s.Extend(ctx, g); err != nil || result == history.Gone {
				return
			}
		}
	}
}

func (s *session) stopWatchdog(grant int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cancel, ok := s.watchdogs[grant]; ok {
		cancel()
		delete(s.watchdogs, grant)
	}
}

// stopWatchdogs stops all watchdogs and waits until they have ended.
func (s *session) stopWatchdogs() {
	s.mu.Lock()
	for grant, cancel := range s.watchdogs {
		cancel()
		delete(s.watchdogs, grant)
	}
	s.mu.Unlock()
	s.running.Wait()
}
