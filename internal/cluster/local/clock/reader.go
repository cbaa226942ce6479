package clock

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/wire"
)

// Reader reads the clock of a node over its own connection.
type Reader struct {
	Conn *wire.Conn
	ctx  context.Context
	Err  error // why the clock cannot be read; Conn is nil then

	isSentinel bool
}

// DialReader connects to a server. The connection ends with ctx.
func DialReader(ctx context.Context, as wire.Login, addr string) (*Reader, error) {
	c, err := wire.Connect(ctx, as, addr)
	if err != nil {
		return nil, fmt.Errorf("cannot read the clock of %s: %w", addr, err)
	}
	return &Reader{Conn: c, ctx: ctx}, nil
}

// FailingReader returns a Reader whose readings fail with an error.
func FailingReader(why error) *Reader { return &Reader{Err: why} }

// Close ends the connection.
func (t *Reader) Close() {
	if t.Err == nil {
		t.Conn.Close()
	}
}

// Reading is one reading of a clock.
type Reading struct {
	Shown time.Time
	At    time.Time     // the time of the reading, by our wall clock
	Doubt time.Duration // maximum error of At
}

// Ahead returns how far the server's clock is ahead of ours.
func (r Reading) Ahead() time.Duration { return r.Shown.Sub(r.At) }

// Read reads the clock once.
func (t *Reader) Read() (Reading, error) {
	if t.Err != nil {
		return Reading{}, t.Err
	}
	asked := time.Now()
	shown, err := t.shown()
	answered := time.Now()
	if err != nil {
		return Reading{}, fmt.Errorf("TIME: %w", err)
	}
	return newReading(shown, asked.Round(0), answered.Round(0), answered.Sub(asked)), nil
}

// shown asks for the time. A Sentinel lacks the command TIME, but has the time in its INFO.
func (t *Reader) shown() (time.Time, error) {
	if !t.isSentinel {
		shown, err := t.Conn.Client.Time(t.ctx).Result()
		if t.isSentinel = redis.HasErrorPrefix(err, "unknown command"); !t.isSentinel {
			return shown, err
		}
	}
	info := t.Conn.Client.InfoMap(t.ctx, "server")
	micros, err := strconv.ParseInt(info.Item("Server", "server_time_usec"), 10, 64)
	return time.UnixMicro(micros), cmp.Or(info.Err(), err)
}

// newReading returns the reading of a query between two times of the wall clock. took is its monotonic duration.
//
// time.Now reads the wall clock and then the monotonic clock, and a busy machine can interrupt it in between for
// milliseconds. The wall clock can also be stepped. In both cases the two durations differ, which adds to the doubt.
func newReading(shown, asked, answered time.Time, took time.Duration) Reading {
	skew := (answered.Sub(asked) - took).Abs()
	return Reading{shown, asked.Add(took / 2), took/2 + skew + time.Microsecond}
}

// Best reads the clock several times, and returns the fastest reading.
func (t *Reader) Best() (Reading, error) {
	const most, good = 20, 100 * time.Microsecond
	var best Reading
	for i := range most {
		r, err := t.Read()
		if err != nil {
			return r, err
		}
		if i == 0 || r.Doubt < best.Doubt {
			best = r
		}
		if i > 1 && best.Doubt <= good {
			break
		}
	}
	return best, nil
}
