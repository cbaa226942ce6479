package sim

import (
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// silence cuts w1 off from n1 for a time. If dies is set, n1 is dead meanwhile.
func (w *world) silence(lasts time.Duration, dies bool) {
	l := w.Link("w1", "n1")
	w.want(l.Apply(w.ctx, "silence", cluster.Rule{Silent: true, Drop: dies, Direction: cluster.Both}), nil)
	if dies {
		_, _ = w.CrashNode(w.ctx, "n1")
	}
	time.AfterFunc(lasts, func() {
		_ = l.Lift(w.ctx, "silence")
		if dies {
			_, _ = w.StartNode(w.ctx, "n1")
		}
	})
}

func TestSilence(t *testing.T) {
	patient, oneTry := locks.Options{ReadTimeout: -1, MaxRetries: -1}, locks.Options{MaxRetries: -1}
	for _, c := range []struct {
		name         string
		options      locks.Options
		lasts, takes time.Duration
		dies         bool
		err          error
	}{
		{"after a cut, a command goes on with its next retransmission", patient, time.Minute, 102 * time.Second, false, nil},
		{"after a death, the next retransmission gets a reset", patient, 20 * time.Second, 25 * time.Second, true, errReset},
		{"TCP gives up after 15 minutes", patient, time.Hour, 924 * time.Second, true, errUnacknowledged},
		{"no close of a dead server arrives", oneTry, time.Minute, 5 * time.Second, true, errTimeout},
		{"three retries make five dials each", locks.Options{}, time.Hour, 81 * time.Second, true, errDialTimeout},
		{"a dial goes on after a cut", locks.Options{}, 7500 * time.Millisecond, 8 * time.Second, false, nil},
	} {
		connected(t, c.name, c.options, func(w *world, client *redis.Client) {
			w.silence(c.lasts, c.dies)
			began := time.Now()
			if err := client.Ping(w.ctx).Err(); !errors.Is(err, c.err) {
				w.Errorf("got %v, want %v", err, c.err)
			}
			w.want(time.Since(began).Truncate(time.Second), c.takes)
		})
	}
	for lasts, want := range map[time.Duration]any{20 * time.Second: "1", time.Minute: nil} {
		connected(t, "a closed connection delivers its command for a while", oneTry, func(w *world, client *redis.Client) {
			w.silence(lasts, false)
			w.want(errors.Is(client.Incr(w.ctx, "n").Err(), errTimeout), true)
			time.Sleep(5 * time.Minute)
			w.want(w.at("n1", "GET", "n"), want)
		})
	}
}

func TestAHungServerGetsOneRetry(t *testing.T) {
	connected(t, "go-redis gives up if a new connection gets no reply to HELLO", locks.Options{}, func(w *world, client *redis.Client) {
		_, _ = w.PauseNode(w.ctx, "n1")
		for _, takes := range []time.Duration{10 * time.Second, 5 * time.Second} {
			began := time.Now()
			w.want(errors.Is(client.Ping(w.ctx).Err(), errNoHello), true)
			w.want(time.Since(began).Truncate(time.Second), takes)
		}
	})
}
