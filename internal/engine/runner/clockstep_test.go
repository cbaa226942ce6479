package runner

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/history"
)

type steppedCluster map[string]time.Duration

func (c steppedCluster) ClockSteps() map[string]time.Duration { return c }

// A run proves nothing if NTP has stepped the clock of this machine, or of a server.
func TestClockStep(t *testing.T) {
	for _, c := range []struct {
		here, there time.Duration
		want        string
	}{
		{time.Millisecond, 0, ""},
		{-time.Second, 0, "the clock of this machine jumped by -1s"},
		{0, time.Second, "the clock of n1 jumped by 1s"},
	} {
		rec, err := history.NewRecorder(io.Discard, history.Header{})
		if err != nil {
			t.Fatal(err)
		}
		var h history.History
		rec.Keep(&h)
		w := newWatch(rec, steppedCluster{"n1": c.there}, time.Second, nil)
		w.wallAhead = func() time.Duration { return c.here }
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := w.run(ctx); err != nil || rec.Close() != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range h.Events {
			if e.Kind == history.Shortage {
				got = append(got, strings.Split(e.Text, ",")[0])
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
