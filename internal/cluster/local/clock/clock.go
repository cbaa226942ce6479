// Package clock sets and reads the clocks of servers. It uses libfaketime, or shifts TTLs instead.
package clock

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"lockchaos/internal/cluster/local/wire"
)

// File is the name of the file in a node's directory that libfaketime reads.
const File = "clock"

// Clock is the clock of a node that runs under libfaketime. Like the clock of a machine, it
// continues when the server ends.
//
// libfaketime reads "OFFSET xRATE" from a file and shows
//
//	start + OFFSET + RATE × (now − start)
//
// where start is the time at which the process began. To change the clock without a jump, the
// offset must be calculated from start. Calibrate measures it.
type Clock struct {
	method Method
	File   string

	mu    sync.Mutex // guards the fields below; only Calibrate holds it during a query
	start time.Time  // the start of the server's process, by the real clock
	base  time.Time  // the time that the clock showed at From
	From  time.Time  // when the clock was last set, in the machine's time
	Rate  float64
	Late  time.Duration // maximum delay of the last change
	sets  int           // how often the clock was set
}

// Setting is a copy of a clock's settings, to detect later changes.
type Setting struct {
	Rate float64
	Sets int
	Late time.Duration
}

func (k *Clock) Setting() Setting {
	k.mu.Lock()
	defer k.mu.Unlock()
	return Setting{k.Rate, k.sets, k.Late}
}

// New returns a clock that shows the right time. libfaketime reads its settings from file.
func New(method Method, file string) *Clock {
	now := wall()
	return &Clock{method: method, File: file, base: now, From: now, Rate: 1}
}

// wall returns the time of the machine's own clock, as a server sees it.
func wall() time.Time { return time.Now().Round(0) }

// at returns what the clock shows at the time t.
func (k *Clock) at(t time.Time) time.Time {
	return k.base.Add(time.Duration(float64(t.Sub(k.From)) * k.Rate))
}

// Now returns what the clock shows.
func (k *Clock) Now() time.Time {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.at(wall())
}

// Jump moves the clock forward or back, and keeps its rate.
func (k *Clock) Jump(by time.Duration) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.change(by, k.Rate)
}

// Set moves the clock forward or back, and sets its rate.
func (k *Clock) Set(by time.Duration, rate float64) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.change(by, rate)
}

// change moves the clock and sets its rate. mu must be held. It calculates the new settings for a
// time half a millisecond from now, and replaces the file at that time. If it replaces the file
// late, the clock jumps by the delay times the change of the rate.
func (k *Clock) change(by time.Duration, rate float64) error {
	const ahead = 500 * time.Microsecond
	at := wall().Add(ahead)
	k.base, k.From, k.Rate = k.at(at).Add(by), at, rate
	k.sets++
	if err := k.draft(rate); err != nil {
		return err
	}
	for wall().Before(at) { // busy waiting, because a timer could wake up too late
	}
	err := k.publish()
	k.Late = wall().Sub(at)
	return err
}

// offset returns the OFFSET for libfaketime's file. The comment of Clock has the formula.
func (k *Clock) offset() time.Duration { return k.at(k.start).Sub(k.start) }

func (k *Clock) write(rate float64) error {
	if err := k.draft(rate); err != nil {
		return err
	}
	return k.publish()
}

func (k *Clock) draft(rate float64) error {
	text := fmt.Sprintf("%+.9f x%.12g\n", k.offset().Seconds(), rate)
	return os.WriteFile(k.File+".next", []byte(text), 0o600)
}

// publish replaces the file atomically, so that a server never reads half of it.
func (k *Clock) publish() error { return os.Rename(k.File+".next", k.File) }

// Prepare writes the file for a server that starts now, and returns the server's environment.
func (k *Clock) Prepare(env []string) ([]string, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.start = wall() // an approximate start is good enough until Calibrate has measured it
	return k.method.environment(env, k.File), k.write(k.Rate)
}

// ErrNotFaked means that a server was started under libfaketime, but its clock is not changed.
var ErrNotFaked = errors.New("libfaketime was loaded but does not change the clock of the server: set " +
	Variable + "=" + ByShift + " to set clocks without it")

// Calibrate measures start, the time at which the server's process began. For some tenths of a
// millisecond, it sets the rate to 0, so that the clock shows start + OFFSET. The server delays
// writes meanwhile.
func (k *Clock) Calibrate(ctx context.Context, as wire.Login, addr string) error {
	t, err := DialReader(ctx, as, addr)
	if err != nil {
		return err
	}
	defer t.Close()
	k.mu.Lock()
	defer k.mu.Unlock()
	t.Conn.Client.Do(ctx, "CLIENT", "PAUSE", "1000", "WRITE") // a server before 6.2 does not know this command
	offset := k.offset()
	err = k.write(0)
	var first, second Reading
	if err == nil {
		first, err = t.Read()
	}
	if err == nil {
		second, err = t.Read()
	}
	if err == nil && !first.Shown.Equal(second.Shown) {
		err = ErrNotFaked
	}
	if err == nil {
		k.start = first.Shown.Add(-offset)
	}
	err = errors.Join(err, k.write(k.Rate))
	t.Conn.Client.Do(ctx, "CLIENT", "UNPAUSE")
	return err
}
