package clock

import (
	"context"
	"sync"
	"time"

	goredislib "github.com/redis/go-redis/v9"

	"lockchaos/internal/history/tolerance"
)

const (
	// readLimit is the time limit for reading the clock of a server.
	readLimit = 500 * time.Millisecond
	// readings is the maximum number of readings in a row. A reading that takes less than
	// fastReading ends the row.
	readings    = 10
	fastReading = time.Millisecond
	// On a busy machine, all readings may be slow. If the best one took longer than slowReading,
	// the clock is read again when it is needed, at most maxRepeats times.
	slowReading = 10 * time.Millisecond
	maxRepeats  = 10
	// checkPeriod is how long the clock counts as unchanged after a reading.
	checkPeriod = 100 * time.Millisecond
	// Without a step, two clocks drift apart by less than the time divided by drift.
	drift = 1000
)

// Distant is the clock of a server on another machine. Now calculates the time from the best reading.
// It checks that reading after checkPeriod, because NTP may step the clock: see Step. While the clock is being set, each
// call of Now reads it. The result may be ahead of the clock by the duration of the query, but never
// behind it. So a lease may be recorded as shorter than it is, but never as longer.
type Distant struct {
	client *goredislib.Client

	mu      sync.Mutex
	shown   time.Time     // the result of the best reading
	asked   time.Time     // when the best reading began
	took    time.Duration // how long the best reading took
	checked time.Time     // when the last attempt to read ended
	repeats int           // how often the clock was read again
	rate    float64
	setting bool
	isKnown bool          // no fault has changed the clock since the last reading
	step    time.Duration // the first step that no fault has caused
}

// NewDistant returns the clock of the server that client connects to.
func NewDistant(client *goredislib.Client) *Distant {
	return &Distant{client: client, rate: 1}
}

func (d *Distant) Now() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.setting || d.asked.IsZero():
		d.took, d.repeats = readLimit, 0
		d.read(readings)
	case d.took > slowReading && d.repeats < maxRepeats:
		d.repeats++
		d.read(readings)
	case time.Since(d.checked) >= checkPeriod:
		d.read(1)
	}
	return d.at(time.Now())
}

func (d *Distant) at(t time.Time) time.Time {
	return d.shown.Add(time.Duration(float64(t.Sub(d.asked)) * d.rate))
}

// read reads the server's clock up to most times. mu must be held. A reading is ahead by up to its duration, so
// the fastest one counts, unless a later one contradicts it. If the server does not answer, the clock
// stays as it was.
func (d *Distant) read(most int) {
	defer func() { d.checked = time.Now() }()
	ctx, cancel := context.WithTimeout(context.Background(), readLimit)
	defer cancel()
	for i := 0; i < most; i++ {
		asked := time.Now()
		shown, err := d.client.Time(ctx).Result()
		if err != nil {
			return
		}
		took := time.Since(asked)
		step := max(0, shown.Sub(d.at(asked.Add(took)))) + min(0, shown.Sub(d.at(asked.Add(-d.took))))
		if d.isKnown && d.step == 0 && step.Abs() > tolerance.ClockStep+asked.Sub(d.asked)/drift {
			d.step = step
		}
		d.isKnown = !d.setting
		if step != 0 || took < d.took {
			d.took, d.shown, d.asked = took, shown, asked
		}
		if step != 0 {
			most = readings
		}
		if d.took < fastReading {
			return
		}
	}
}

// Set is called before the clock is set, with setting true, and after that, with setting false and
// the new rate. A rate of 0 means no change.
func (d *Distant) Set(setting bool, rate float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.setting, d.isKnown = setting, false
	if rate != 0 {
		d.rate = rate
	}
	d.took, d.repeats = readLimit, 0
	d.read(readings)
}

// Forget is called before the server starts again, which may change its clock.
func (d *Distant) Forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isKnown = false
}

// Step reads the clock once more. It returns the first step that no fault has caused, or 0.
func (d *Distant) Step() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.read(1)
	return d.step
}
