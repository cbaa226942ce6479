package process

import (
	"context"
	"fmt"
	"syscall"
	"time"
)

// Tick is the interval at which states are polled.
const Tick = 2 * time.Millisecond

// Poll calls done until it returns true or an error, or until ctx ends.
func Poll(ctx context.Context, done func() (bool, error)) error { return PollEvery(ctx, Tick, done) }

// PollEvery is Poll with another interval.
func PollEvery(ctx context.Context, period time.Duration, done func() (bool, error)) error {
	t := time.NewTicker(period)
	defer t.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-t.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Pause stops all processes of the group.
func (p *Process) Pause(ctx context.Context) (proof string, err error) {
	if err := p.signal(syscall.SIGSTOP); err != nil {
		return "", err
	}
	return p.AwaitStopped(ctx)
}

// AwaitStopped waits until each thread of the group is in state T.
func (p *Process) AwaitStopped(ctx context.Context) (proof string, err error) {
	var states []string
	err = p.awaitStates(ctx, &states, func(stopped, all int) bool { return stopped == all })
	if err != nil {
		return "", fmt.Errorf("%s: not all threads have stopped after SIGSTOP, their states are %v: %w", p.What, states, err)
	}
	return fmt.Sprintf("process state T (pid %d, %d threads)", p.Pid, len(states)), nil
}

// Resume resumes all processes of the group.
func (p *Process) Resume(ctx context.Context) (proof string, err error) {
	if err := p.signal(syscall.SIGCONT); err != nil {
		return "", err
	}
	return p.AwaitResumed(ctx)
}

// AwaitResumed waits until no thread of the group is in state T.
func (p *Process) AwaitResumed(ctx context.Context) (proof string, err error) {
	var states []string
	err = p.awaitStates(ctx, &states, func(stopped, _ int) bool { return stopped == 0 })
	if err != nil {
		return "", fmt.Errorf("%s: threads are still stopped after SIGCONT, their states are %v: %w", p.What, states, err)
	}
	return fmt.Sprintf("process state %s (pid %d)", states[0], p.Pid), nil
}

func (p *Process) awaitStates(ctx context.Context, states *[]string, ok func(stopped, all int) bool) error {
	return Poll(ctx, func() (bool, error) {
		if end := p.Exit(); end != "" {
			return false, fmt.Errorf("%w (%s)", ErrEnded, end)
		}
		pids, err := GroupOf(p.Pid)
		if err == nil {
			*states, err = ThreadStates(pids)
		}
		if err != nil || len(*states) == 0 {
			return false, err
		}
		stopped := 0
		for _, s := range *states {
			if s == "T" || s == "t" {
				stopped++
			}
		}
		return ok(stopped, len(*states)), nil
	})
}

// Crash kills the group and waits until the process is reaped.
func (p *Process) Crash(ctx context.Context) (proof string, err error) {
	if err := p.signal(syscall.SIGKILL); err != nil {
		return "", err
	}
	select {
	case <-p.Done:
	case <-ctx.Done():
		return "", fmt.Errorf("%s: pid %d has not ended after SIGKILL: %w", p.What, p.Pid, ctx.Err())
	}
	st, ok := p.Cmd.ProcessState.Sys().(syscall.WaitStatus)
	if !ok || !st.Signaled() || st.Signal() != syscall.SIGKILL {
		return "", fmt.Errorf("%s: pid %d had already ended before SIGKILL: %s", p.What, p.Pid, p.Exit())
	}
	return fmt.Sprintf("%s (pid %d)", p.Exit(), p.Pid), nil
}

// End kills the group and waits for a limited time.
func (p *Process) End() error {
	const longest = 5 * time.Second // only a very busy machine takes longer than a second
	p.Kill()
	select {
	case <-p.Done:
		return nil
	case <-time.After(longest):
		return fmt.Errorf("%s: pid %d has not ended %v after SIGKILL", p.What, p.Pid, longest)
	}
}

// Stop asks the group to end, and kills the group only if it does not end in time. For example, a
// Docker client that is killed leaves its container running.
func (p *Process) Stop(longest time.Duration) error {
	_ = p.signal(syscall.SIGTERM) // an error means that the process has ended
	select {
	case <-p.Done:
		return nil
	case <-time.After(longest):
		return p.End()
	}
}
