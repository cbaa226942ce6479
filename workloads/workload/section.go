package workload

import (
	"context"
	"errors"

	"lockchaos/internal/history"
	"lockchaos/internal/sys/concurrent"
)

// Update is the usual critical section: read, decide, work, write, release. decide gets the answer
// to the read or to the previous write. It returns the argument of the next write, or false to end
// the section.
//
// The harness reads and writes for the host, so it could go on while a fault stops the host.
// Therefore Update asks the host before each read and write whether it still has the lock. A
// stopped host does not answer, so Update waits. If the lock is lost, the host ends the round but
// still releases, as a deferred release does. Update returns the answer to the last write.
func Update(ctx context.Context, s Steps, o Settings, g *Grant, decide func(Answer) (asked int64, write bool)) (Answer, error) {
	held, err := s.Check(ctx, g)
	if err != nil {
		return Answer{}, err
	}
	var last Answer
	if held {
		if last, err = update(ctx, s, o, g, decide); err != nil {
			return last, err
		}
	}
	return last, s.Release(ctx, g)
}

func update(ctx context.Context, s Steps, o Settings, g *Grant, decide func(Answer) (int64, bool)) (Answer, error) {
	var written Answer
	seen, err := s.Read(ctx, g)
	for n := 0; n < max(o.Writes, 1) && err == nil && seen.Result == history.OK; n++ {
		asked, write := decide(seen)
		if !write {
			break
		}
		if err := concurrent.Sleep(ctx, o.Work.of(o)); err != nil {
			return written, errors.Join(ErrStopped, err)
		}
		var held bool
		if held, err = s.Check(ctx, g); err != nil || !held {
			return written, err
		}
		seen, err = s.Write(ctx, g, asked, seen.Version)
		written = seen
	}
	return written, err
}

// view is the section of a reader: read, work, release.
func view(ctx context.Context, s Steps, o Settings, g *Grant) error {
	_, err := Update(ctx, s, o, g, func(Answer) (int64, bool) {
		_ = concurrent.Sleep(ctx, o.Work.of(o)) // if the run has ended, the release says so
		return 0, false
	})
	return err
}
