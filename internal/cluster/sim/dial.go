package sim

import (
	"context"
	"time"
)

// The defaults of go-redis's pool. Its size is that for two processors.
const (
	dialAttempts  = 5
	dialBackoff   = 100 * time.Millisecond
	stockPoolSize = 20
	redialPeriod  = time.Second
)

// dialer lets the new connections of one client fail as in the pool of go-redis, whose own size is too large here. A
// dial makes several attempts, and goes on when its caller has left. After as many failed dials as the pool has
// connections, each dial fails at once, until a probe in the background reaches the server.
//
// go-redis and the thin client both use it, so their histories are the same.
type dialer struct {
	link     *link
	process  *process
	failures int // guarded by the cluster's mutex
}

// connect takes no time if the server is up. The cluster's mutex is held.
func (d *dialer) connect(ctx context.Context) (err error) {
	c, hasGivenUp := d.link.c, d.failures >= stockPoolSize
	if !hasGivenUp && !d.link.server.down || d.process == c.harness { // the harness wants to know at once
		return nil
	}
	result := make(chan error, 1)
	if hasGivenUp {
		c.after(d.link.timers.Align(1), func() { result <- errRefused })
	} else {
		d.retry(dialAttempts-1, result)
	}
	c.unlocked(func() {
		select {
		case err = <-result:
		case <-ctx.Done():
			err = ctx.Err()
		case <-d.process.Done():
		}
	})
	if d.process.ended {
		return errKilled
	}
	return err
}

func (d *dialer) retry(left int, result chan<- error) {
	d.link.c.after(d.link.timers.Align(dialBackoff), func() {
		switch {
		case !d.link.server.down:
			result <- nil
		case left > 1:
			d.retry(left-1, result)
		default:
			result <- errRefused
			d.failures++
			if d.failures == stockPoolSize {
				d.probe()
			}
		}
	})
}

func (d *dialer) probe() {
	if !d.link.server.down || d.process.ended {
		d.failures = 0
		return
	}
	d.link.c.after(d.link.timers.Align(redialPeriod), d.probe)
}
