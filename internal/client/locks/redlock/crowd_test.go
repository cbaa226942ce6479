package redlock_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/client/locks/redlock"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// This file uses the recipe as a plain program does, on stock servers.

const ttl = 8 * time.Second

// relay passes bytes to a server, and drops them while it is cut.
type relay struct {
	net.Listener
	isCut atomic.Bool
}

func relayTo(t *testing.T, addr string) *relay {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	r := &relay{Listener: l}
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			if server, err := net.Dial("tcp", addr); err == nil {
				go r.pass(client, server)
				go r.pass(server, client)
			}
		}
	}()
	return r
}

func (r *relay) pass(to io.WriteCloser, from io.Reader) {
	defer to.Close()
	room := make([]byte, 4096)
	for n, err := from.Read(room); err == nil; n, err = from.Read(room) {
		if !r.isCut.Load() {
			_, _ = to.Write(room[:n])
		}
	}
}

type crowd struct {
	workers, locks int
	fault          string
	failing        int
	length         time.Duration

	jobs, overlaps, slowestCall atomic.Int64
}

func (c *crowd) work(ctx context.Context, locks *redlock.Locks, name string, holders *atomic.Int64) {
	timed := func(call func() error) {
		began := time.Now()
		_ = call()
		if took := int64(time.Since(began)); took > c.slowestCall.Load() {
			c.slowestCall.Store(took)
		}
	}
	for lease, err := locks.Lock(ctx, name); err == nil; lease, err = locks.Lock(ctx, name) {
		if holders.Add(1) > 1 {
			c.overlaps.Add(1)
		}
		timed(lease.Extend)
		time.Sleep(50 * time.Millisecond)
		c.jobs.Add(1)
		holders.Add(-1)
		timed(lease.Unlock)
		time.Sleep(100 * time.Millisecond)
	}
}

// measure returns the jobs of each second, and the most goroutines.
func (c *crowd) measure(length time.Duration) (rate float64, goroutines int) {
	before := c.jobs.Load()
	for end := time.Now().Add(length); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		goroutines = max(goroutines, runtime.NumGoroutine())
	}
	return float64(c.jobs.Load()-before) / length.Seconds(), goroutines
}

// connect returns the locks, and for each server a function that lets it fail during another.
func (c *crowd) connect(t *testing.T) (locks *redlock.Locks, faults []func(during func())) {
	var options []redis.Options
	for i := range 5 {
		s := redistest.StartStock(t, "")
		addr, fail := s.Addr, func(during func()) { s.Stopped(t, during) }
		switch {
		case c.fault == "dies":
			fail = func(during func()) { s.Killed(t, during) }
		case c.fault == "is cut off" && i < c.failing:
			r := relayTo(t, s.Addr)
			addr = r.Addr().String()
			fail = func(during func()) {
				r.isCut.Store(true)
				defer r.isCut.Store(false)
				during()
			}
		}
		options, faults = append(options, redis.Options{Addr: addr}), append(faults, fail)
	}
	return redlock.Connect(ttl, options...), faults[:c.failing]
}

func (c *crowd) run(t *testing.T) {
	locks, faults := c.connect(t)
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	holders := make([]atomic.Int64, c.locks)
	for w := range c.workers {
		wg.Go(func() { c.work(ctx, locks, fmt.Sprint("job", w%c.locks), &holders[w%c.locks]) })
	}
	time.Sleep(time.Second)
	healthy, _ := c.measure(3 * time.Second)
	var early, late float64
	var first, last int
	during := func() {
		early, first = c.measure(c.length / 2)
		late, last = c.measure(c.length / 2)
	}
	for _, fail := range faults {
		inner := during
		during = func() { fail(inner) }
	}
	during()
	after, _ := c.measure(3 * time.Second)
	slowest := time.Duration(c.slowestCall.Load())
	t.Logf("jobs a second: %.1f before, %.1f and %.1f during, %.1f after; goroutines: %d, then %d; slowest call: %s", healthy, early, late, after, first, last, slowest)
	levelsOff := last <= first+2*c.workers+50 // each try has a goroutine for each server
	if min(early, late, after) < healthy*2/3 || !levelsOff || slowest > ttl/4 || c.overlaps.Load() > 0 {
		t.Errorf("the recipe has failed; %d jobs overlapped", c.overlaps.Load())
	}
}

func TestCrowds(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	testtier.Needs(t, testtier.Redis)
	logging.Disable()
	for _, workers := range []int{5, 50, 200} {
		for _, locks := range []int{1, workers} {
			for _, fault := range []string{"hangs", "dies", "is cut off"} {
				for failing := 1; failing <= 2; failing++ {
					c := &crowd{workers: workers, locks: locks, fault: fault, failing: failing, length: 10 * time.Second}
					t.Run(fmt.Sprintf("%d workers, %d locks, %d %s", workers, locks, failing, fault), c.run)
				}
			}
		}
	}
	t.Run("five minutes", (&crowd{workers: 50, locks: 1, fault: "hangs", failing: 1, length: 5 * time.Minute}).run)
}
