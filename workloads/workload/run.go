package workload

import (
	"context"
	"errors"

	"lockchaos/internal/sys/concurrent"
)

// Run does the work of one host. Before each try to take the lock, it calls more with the number of
// finished sections, and ends if more returns false. With the lock, it runs a section.
func (w Workload) Run(ctx context.Context, s Steps, o Settings, more func(done int) bool) error {
	section := w.Host()
	for done := 0; more(done); o.Try++ {
		g, err := s.Acquire(ctx)
		if err != nil {
			return stopped(err)
		}
		pause, sleep := o.Retry.of(o), concurrent.Sleep
		if g != nil {
			section := section
			if g.Reader {
				section = view
			}
			if err := section(ctx, s, o, g); err != nil {
				return stopped(err)
			}
			done++
			pause = o.Rest.of(o)
		}
		if g != nil && o.Resting != nil {
			sleep = o.Resting
		}
		if err := sleep(ctx, pause); err != nil {
			return nil
		}
	}
	return nil
}

func stopped(err error) error {
	if errors.Is(err, ErrStopped) {
		return nil
	}
	return err
}
