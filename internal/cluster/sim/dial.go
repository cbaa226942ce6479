package sim

import (
	"context"
	"time"
)

// The defaults of go-redis's pool.
const (
	dialAttempts = 5
	dialTimeout  = 5 * time.Second
	dialBackoff  = 100 * time.Millisecond
	redialPeriod = time.Second
)

// synPeriod is the time between the first retransmissions of a dial, as of Linux 6.5.
const synPeriod = time.Second

// answersDial returns the result of a dial's first packet. The cluster's mutex is held.
func (l *link) answersDial() error {
	switch {
	case l.isSilent():
		return errDialTimeout
	case l.server.down:
		return errRefused
	}
	return nil
}

// attempt calls done with the result of one dial, at once unless the link is silent. The cluster's mutex is held.
func (l *link) attempt(timeout time.Duration, done func(error)) {
	switch {
	case timeout <= 0:
		done(errDialTimeout)
	case l.isSilent():
		l.c.after(l.timers.Align(synPeriod), func() { l.attempt(timeout-synPeriod, done) })
	default:
		done(l.answersDial())
	}
}

// awaitDial waits for the result of a dial, which goes on if its caller leaves. The cluster's mutex is held.
func (p *process) awaitDial(ctx context.Context, begin func(done func(error))) (err error) {
	result := make(chan error, 1)
	begin(func(err error) { result <- err })
	p.c.unlocked(func() {
		select {
		case err = <-result:
		case <-ctx.Done():
			err = ctx.Err()
		case <-p.Done():
		}
	})
	if p.ended {
		return errKilled
	}
	return err
}

// dialer lets the new connections to one node fail as in the pool of go-redis. A dial makes several attempts. After
// as many failed dials as the pool has connections, each dial fails at once, until a probe in the background reaches
// the server.
//
// go-redis and the thin client both use it, so their histories are the same.
type dialer struct {
	link     *link
	process  *process
	poolSize int

	// These fields are guarded by the cluster's mutex.
	failures int
	last     error
}

// connect takes no time if the server answers. The cluster's mutex is held.
func (d *dialer) connect(ctx context.Context) error {
	l, hasGivenUp := d.link, d.failures >= d.poolSize
	if !hasGivenUp && l.answersDial() == nil || d.process == l.c.harness { // the harness wants to know at once
		return nil
	}
	return d.process.awaitDial(ctx, func(done func(error)) {
		if hasGivenUp {
			l.c.after(l.timers.Align(1), func() { done(d.last) })
		} else {
			d.dial(dialAttempts, done)
		}
	})
}

func (d *dialer) dial(attempts int, done func(error)) {
	l := d.link
	l.attempt(dialTimeout, func(err error) {
		if err != nil && attempts > 1 {
			l.c.after(l.timers.Align(dialBackoff), func() { d.dial(attempts-1, done) })
			return
		}
		done(err)
		if err == nil {
			return
		}
		d.failures, d.last = d.failures+1, err
		if d.failures == d.poolSize {
			d.probe()
		}
	})
}

func (d *dialer) probe() {
	l := d.link
	l.attempt(dialTimeout, func(err error) {
		if err == nil || d.process.ended {
			d.failures = 0
			return
		}
		d.last = err
		if l.isInVain() {
			l.afterRepair(d.probe)
			return
		}
		l.c.after(l.timers.Align(redialPeriod), d.probe)
	})
}
