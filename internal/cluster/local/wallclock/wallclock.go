// Package wallclock moves the wall clock of a running server, in any language. Its monotonic clock stays, as on
// a machine whose time is set. libfaketime would not reach a program in Go.
package wallclock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

// Server is a server whose processes this program has started.
type Server interface {
	Pause(context.Context) (string, error)
	Resume(context.Context) (string, error)
	// Family returns its processes. Their later children inherit the clock.
	Family() ([]int, error)
	// Time asks the server for its time, which it rounds down to a multiple of step.
	Time(context.Context) (shown time.Time, step time.Duration, err error)
}

// Clock is the clock of one server. The zero value shows the right time.
type Clock struct{ ahead time.Duration }

// Jump adds a duration to the clock, and returns a proof.
func (c *Clock) Jump(ctx context.Context, s Server, by time.Duration) (string, error) {
	before := c.ahead
	c.ahead += by
	if err := c.set(ctx, s); err != nil {
		return "", err
	}
	for { // a coarse time may need up to one step to differ from the old one
		least, most, err := measure(ctx, s)
		switch {
		case err != nil:
			return "", err
		case c.ahead < least || c.ahead > most:
			return "", fmt.Errorf("its time is ahead by %s to %s, expected %s", least, most, c.ahead)
		case before < least || before > most:
			return fmt.Sprintf("its time was ahead by %s, and is now ahead by %s", before, c.ahead), nil
		}
	}
}

// Restore gives the clock to a server that has started again.
func (c *Clock) Restore(ctx context.Context, s Server) error {
	if c.ahead == 0 {
		return nil
	}
	return c.set(ctx, s)
}

func (c *Clock) set(ctx context.Context, s Server) error {
	if _, err := s.Pause(ctx); err != nil {
		return err
	}
	pids, err := s.Family()
	for _, pid := range pids {
		err = cmp.Or(err, shift(pid, c.ahead)) // the others would repeat the reason
	}
	_, stillStopped := s.Resume(context.WithoutCancel(ctx))
	return errors.Join(err, stillStopped)
}

// measure returns bounds of the time by which a server is ahead.
func measure(ctx context.Context, s Server) (least, most time.Duration, err error) {
	asked := time.Now()
	shown, step, err := s.Time(ctx)
	return time.Until(shown), shown.Add(step).Sub(asked), err
}
