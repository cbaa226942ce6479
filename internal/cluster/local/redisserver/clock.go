package redisserver

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/timers"
	"lockchaos/internal/sys/concurrent"
)

// JumpClock moves the clock of a node forward or back.
func (n *Node) JumpClock(ctx context.Context, by time.Duration) (string, error) {
	return n.withClock(ctx, func(t *clock.Reader) (string, error) {
		if n.Clock == nil && t.Err != nil {
			return "", t.Err
		}
		if n.Clock == nil && n.spec.Role == cluster.RoleSentinel {
			return n.tilt(ctx)
		}
		if n.Clock == nil {
			return clock.Shift(ctx, t.Conn.Client, nil, n.group.Prefix, by)
		}
		before, err := t.Best()
		if err != nil {
			return "", err
		}
		if err := n.Clock.Jump(by); err != nil {
			return "", err
		}
		after, err := t.Best()
		if err != nil {
			return "", err
		}
		return checkJump(before, after, by, n.Clock.Setting().Rate)
	})
}

// tilt imitates a jump of a Sentinel's clock by a pause, which has the first of its effects: TILT.
func (n *Node) tilt(ctx context.Context) (string, error) {
	if _, err := n.Pause(ctx); err != nil {
		return "", err
	}
	waited := concurrent.Sleep(ctx, timers.TiltPause)
	_, err := n.Resume(context.WithoutCancel(ctx))
	return fmt.Sprintf("paused for %s in place of the jump, which needs libfaketime", timers.TiltPause), errors.Join(waited, err)
}

// checkJump checks that a clock has jumped by the expected duration between two readings.
func checkJump(before, after clock.Reading, by time.Duration, rate float64) (string, error) {
	moved := after.Ahead() - before.Ahead()
	expected := by + Drift(rate, after.At.Sub(before.At))
	doubt := uncertainty(before, after, rate)
	if off := (moved - expected).Abs(); off > doubt || by.Abs() <= 2*doubt {
		return "", fmt.Errorf("TIME moved by %s, expected %s (measured to within %s)", brief(moved), brief(expected), brief(doubt))
	}
	return fmt.Sprintf("TIME ahead by %s, then by %s", brief(before.Ahead()), brief(after.Ahead())), nil
}

// slack is added to the maximum error of two readings, for all other causes of an error.
const slack = 200 * time.Microsecond

// uncertainty returns the maximum error of the difference between two readings, if the clock runs
// at this rate.
func uncertainty(before, after clock.Reading, rate float64) time.Duration {
	return time.Duration(max(rate, 1)*float64(before.Doubt+after.Doubt)) + slack
}

// Drift returns how far a clock with this rate gets ahead within a time.
func Drift(rate float64, in time.Duration) time.Duration {
	return time.Duration((rate - 1) * float64(in))
}

// SetClockRate sets the rate of a node's clock. While the server is down, SetClockRate sets the
// rate but returns an error, because nothing can prove the effect.
func (n *Node) SetClockRate(ctx context.Context, rate float64) (string, error) {
	return n.withClock(ctx, func(t *clock.Reader) (string, error) {
		if n.Clock == nil {
			return "", fmt.Errorf("only libfaketime can set the rate of a clock, but this machine sets clocks by %s: "+
				"install it (apt-get install libfaketime) and unset %s; chaos doctor shows whether the server runs with it", clock.ByShift, clock.Variable)
		}
		old := n.Clock.Setting().Rate
		before, err := t.Best()
		if err != nil {
			return "", errors.Join(err, n.Clock.Set(0, rate))
		}
		if err := n.Clock.Set(0, rate); err != nil {
			return "", err
		}
		first, err := t.Best()
		if err != nil {
			return "", err
		}
		if err := checkNoJump(before, first, old, rate); err != nil {
			return "", fmt.Errorf("%w: the change came up to %s late", err, brief(n.Clock.Setting().Late))
		}
		return checkRate(ctx, t, first, old, rate)
	})
}

// MaxLeap is the maximum jump that a change of the rate may cause.
const MaxLeap = time.Millisecond

// checkNoJump checks that a clock did not jump between two readings while its rate was changed.
func checkNoJump(before, after clock.Reading, old, rate float64) error {
	passed := after.At.Sub(before.At)
	low, high := Drift(min(old, rate), passed), Drift(max(old, rate), passed)
	doubt := uncertainty(before, after, max(old, rate)) + MaxLeap
	if moved := after.Ahead() - before.Ahead(); moved < low-doubt || moved > high+doubt {
		return fmt.Errorf("TIME jumped by %s when its rate changed", brief(moved))
	}
	return nil
}

// The times for measuring the rate of a clock. On a busy machine, replies are slow, and a small change of the
// rate needs more than the usual time.
const (
	shortestWatch = 20 * time.Millisecond
	usualWatch    = 3 * time.Second
	longestWatch  = 40 * time.Second
)

// checkRate checks that a clock has the new rate. It reads the clock until the difference from the
// old rate can be measured.
func checkRate(ctx context.Context, t *clock.Reader, first clock.Reading, old, rate float64) (proof string, err error) {
	err = process.Poll(ctx, func() (bool, error) {
		last, err := t.Best()
		if err != nil {
			return false, err
		}
		passed := last.At.Sub(first.At)
		doubt := uncertainty(first, last, max(old, rate))
		if apart := math.Abs(rate-old) * float64(passed); passed < shortestWatch || rate != old && apart < 3*float64(doubt) {
			hopeless := math.Abs(rate-old)*float64(longestWatch) < 3*float64(uncertainty(first, first, max(old, rate)))
			if passed > longestWatch || passed > usualWatch && hopeless {
				return false, fmt.Errorf("cannot measure a rate of %g instead of %g within %s: the replies to TIME take too long", rate, old, brief(passed))
			}
			return false, nil
		}
		shown := last.Shown.Sub(first.Shown)
		if off := (shown - passed - Drift(rate, passed)).Abs(); off > doubt {
			return false, fmt.Errorf("TIME advanced by %s in %s, expected a rate of %g (measured to within %s)", brief(shown), brief(passed), rate, brief(doubt))
		}
		proof = fmt.Sprintf("TIME advanced by %s in %s", brief(shown), brief(passed))
		return true, nil
	})
	return proof, err
}

func brief(d time.Duration) time.Duration { return d.Round(time.Microsecond) }

// withClock calls f with a reader of the node's clock. Only one such call runs at a time. It does
// not block Resume, because f may wait for a paused node.
func (n *Node) withClock(ctx context.Context, f func(*clock.Reader) (string, error)) (string, error) {
	addr, err := n.Addr()
	if err != nil {
		return "", err
	}
	if !n.spec.Clock {
		return "", fmt.Errorf("node %s: cannot set its clock, because the node was not started with a settable clock", n.Name)
	}
	select {
	case n.clockLock <- struct{}{}:
		defer func() { <-n.clockLock }()
	case <-ctx.Done():
		return "", fmt.Errorf("node %s: another change of its clock is still running: %w", n.Name, ctx.Err())
	}
	t := clockReaderOf(ctx, n, addr)
	defer t.Close()
	proof, err := f(t)
	if err != nil {
		return "", fmt.Errorf("node %s: clock: %w", n.Name, err)
	}
	return proof, nil
}

// clockReaderOf returns a reader of a node's clock. If the node cannot answer, each reading fails
// with the reason.
func clockReaderOf(ctx context.Context, n *Node, addr string) *clock.Reader {
	if n.halted() {
		return clock.FailingReader(ErrHalted)
	}
	t, err := clock.DialReader(ctx, n.group.Login, addr)
	if err != nil {
		return clock.FailingReader(err)
	}
	return t
}

// ErrHalted means that the clock of a paused server cannot be read.
var ErrHalted = errors.New("its process is stopped")
