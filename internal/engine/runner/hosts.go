package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// ErrHost is wrapped by the error of a run whose host ended by itself or broke
// the protocol.
var ErrHost = errors.New("a worker failed")

// ErrCommand means that the user's host program (lock.command) did not start or broke the protocol.
// The error of the run wraps it. Other runs with this command would fail, too.
var ErrCommand = errors.New("your adapter does not work")

// formError means that a version of a library lacks the chosen form. It counts as ErrCommand, but the
// user has given no command.
type formError string

func (e formError) Error() string { return string(e) }
func (formError) Unwrap() error   { return ErrCommand }

func (l *activeRun) startHosts(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, upLimit, fmt.Errorf("the workers were not ready within %s", upLimit))
	defer cancel()
	errs := make([]error, l.Scenario.Hosts)
	var wg sync.WaitGroup
	wasSeen := new(atomic.Bool)
	threads := max(1, l.Scenario.Threads)
	inSQL := l.Scenario.Lock.Layout == cluster.KindPostgres
	for i, name := range l.Scenario.HostNames() {
		s := &session{
			name: name, lock: l.lockName(), key: cluster.Key(l.cluster, l.lockName()), rec: l.rec, schedule: l.schedule, resource: l.resource,
			drain: l.cluster.Drain, ttl: l.Scenario.Lock.TTL.D(), watchdog: l.Scenario.Lock.Watchdog, renewals: l.renewals,
			watchdogs: map[int64]context.CancelFunc{}, pace: func(int64) {}, progress: func(bool) {},
		}
		s.traffic = l.trafficOf(name, wasSeen)
		if slices.ContainsFunc(l.Scenario.Faults, faults.Spec.HitsDatabase) {
			s.jobs = new(redelivery)
		}
		if p, ok := l.cluster.(cluster.Pacer); ok {
			s.pace = func(grant int64) { p.Pace(name, grant) }
		}
		if threads > 1 && i < threads {
			s.thread = name
		}
		l.sessions = append(l.sessions, s)
		if i > 0 && i < threads {
			continue
		}
		wg.Go(func() {
			var err error
			init := l.init()
			init.OnAnnounce = func(can history.Abilities) { s.can = can }
			defer func() { s.can.SeveralKeys = s.can.SeveralKeys || inSQL }() // we know no schema
			s.host, err = l.cluster.StartHost(ctx, name, init, func(e host.Event) { l.heard(s, e) })
			if err != nil {
				errs[i] = l.hostError(err, true)
			}
		})
		if i == 0 && inSQL { // it may create a table, and two hosts at once would conflict
			wg.Wait()
		}
	}
	wg.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return errors.Is(err, ErrCommand) }); i >= 0 {
		return errs[i]
	}
	all := errors.Join(errs...)
	if all == nil {
		all = l.announce(threads)
	}
	if all == nil {
		for _, s := range l.sessions[1:threads] {
			s.host = l.sessions[0].host
		}
		for _, s := range l.sessions {
			s.useAbilities(l.Scenario.Workload, l.sessions[0].can)
			l.watch(s)
		}
	}
	return all
}

// useAbilities makes the session use the abilities that the workload asks for, and that the lock has.
func (s *session) useAbilities(w scenario.Workload, can history.Abilities) {
	if can.Wait {
		s.wait = w.Wait.D()
	}
	s.reenter = w.Reenter && can.Reentry
	if can.Read && slices.Contains(w.Readers, s.name) {
		s.mode = history.ModeRead
	}
}

// announce records the abilities of the lock, if it has any. All processes must announce the same.
func (l *activeRun) announce(threads int) error {
	first := l.sessions[0]
	if first.can.Election {
		return fmt.Errorf("%w: it runs a leader election, and this command needs a lock: test it with chaos explore", ErrCommand)
	}
	for _, s := range l.sessions[threads:] {
		if s.can != first.can {
			return fmt.Errorf("%w: %s declares the capabilities %+v, but %s declares %+v", ErrCommand, first.name, first.can, s.name, s.can)
		}
	}
	if err := l.Scenario.Workload.Fits(first.can); err != nil {
		return fmt.Errorf("%w: %w", ErrCommand, err)
	}
	if err := l.checkTold(first.can); err != nil {
		return fmt.Errorf("%w: %w", ErrCommand, err)
	}
	if first.can != (history.Abilities{}) {
		l.rec.Add(history.Event{Kind: history.Announce, Can: &first.can})
	}
	if l.draft != nil {
		return l.draft.commit()
	}
	return nil
}

// hostError wraps the error of a host: in ErrCommand if the user's command is to blame, otherwise in
// ErrHost. starting is set if the host was not ready yet.
func (l *activeRun) hostError(err error, starting bool) error {
	command := l.Scenario.Lock.Command
	own := len(command) > 0 && command[0] != cluster.Self
	refusal, refused := errors.AsType[*host.Error](err)
	lacksForm := refused && starting && refusal.Code == host.CodeUnsupported && l.Scenario.Lock.Title() != ""
	if lacksForm {
		return formError(l.Scenario.Lock.Title() + ": " + refusal.Text)
	}
	if own && (starting || errors.Is(err, host.ErrProtocol)) {
		return fmt.Errorf("%w: %w", ErrCommand, err)
	}
	return fmt.Errorf("%w: %w", ErrHost, err)
}

// heard records an event that a host process sent by itself. A process can run several hosts as
// threads: first is the session of the first thread. An event without a grant concerns all threads.
func (l *activeRun) heard(first *session, e host.Event) {
	if e.Event == host.EventRaised { // only a search asks for it
		return
	}
	list := []*session{first}
	if first == l.sessions[0] {
		list = l.sessions[:max(1, l.Scenario.Threads)]
	}
	for _, s := range list {
		if len(list) == 1 || e.Grant == 0 || s.grant.Load() == e.Grant {
			s.heard(e)
		}
	}
}

func (l *activeRun) init() host.Init {
	s := l.Scenario
	options := s.Lock.Map()
	if s.Lock.System == locks.External {
		options = s.Lock.Settings
	}
	discipline := s.Workload.Discipline
	if l.isBlock { // the session counts its lease
		discipline = history.Trusting
	}
	return host.Init{
		System: s.Lock.System, TTLMS: float64(s.Lock.TTL.D()) / float64(time.Millisecond),
		Discipline: discipline, Seed: l.Seed, Options: options, Cores: cmp.Or(s.Cores, locks.DefaultCores),
		KeyPrefix: cluster.Key(l.cluster, ""),
	}
}

// watch records the end of a host's process that ends before closeHosts.
func (l *activeRun) watch(s *session) {
	s.exited = make(chan struct{})
	l.ends.Go(func() { l.watchHost(s) })
}

func (l *activeRun) watchHost(s *session) {
	select {
	case <-s.host.Done():
		e := history.Event{Kind: history.Exit, Host: s.name, Text: s.host.Err().Error()}
		if l.Scenario.Lock.MayEnd {
			e.Result = history.OK
		}
		l.rec.Add(e)
		s.fail(s.host.Err())
		close(s.exited)
	case <-l.closing:
	}
}

// failure returns the errors of all hosts. It leaves out expected errors, for example of a host
// that a fault has killed.
func (l *activeRun) failure() error {
	var all error
	for _, s := range l.sessions {
		s.mu.Lock()
		err := s.failure
		s.mu.Unlock()
		expected := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) ||
			(l.schedule.Kills(s.name) > s.restarts || l.Scenario.Lock.MayEnd) && errors.Is(err, host.ErrEnded)
		if err != nil && !expected {
			all = errors.Join(all, l.hostError(err, false))
		}
	}
	return all
}

func (l *activeRun) closeHosts() {
	close(l.closing)
	l.ends.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	var wg sync.WaitGroup
	for _, s := range l.sessions {
		wg.Go(func() { _ = s.host.Close(ctx) }) // the cluster kills a host that does not end by itself
	}
	wg.Wait()
}
