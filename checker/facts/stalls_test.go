package facts_test

import (
	"testing"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

func TestStallsAddUp(t *testing.T) {
	const ms = time.Millisecond
	stall := func(end, length time.Duration, worker, node string) history.Event {
		return history.Event{Kind: history.Stall, T: end * ms, Value: int64(length * ms), Host: worker, Node: node}
	}
	for name, c := range map[string]struct {
		stalls []history.Event
		want   time.Duration
	}{
		"one process, far apart":              {[]history.Event{stall(1200, 100, "w1", ""), stall(2900, 100, "w1", "")}, 200},
		"a worker, a node and chaos in a job": {[]history.Event{stall(1500, 100, "w1", ""), stall(1600, 50, "", "n1"), stall(1700, 20, "", "")}, 170},
		"a worker and a node, far apart":      {[]history.Event{stall(1200, 100, "w1", ""), stall(2900, 50, "", "n1")}, 100},
		"two workers":                         {[]history.Event{stall(1500, 100, "w1", ""), stall(1700, 120, "w2", "")}, 120},
		"three connections of one worker":     {[]history.Event{stall(1490, 10, "w1", ""), stall(1500, 100, "w1", ""), stall(1520, 110, "w1", "")}, 120},
		"before the period":                   {[]history.Event{stall(1000, 900, "", "")}, 0},
		"across its start":                    {[]history.Event{stall(1100, 900, "", "")}, 100},
		"recorded just after its end":         {[]history.Event{stall(3200, 100, "", "")}, 100},
		"after it":                            {[]history.Event{stall(3400, 100, "", "")}, 0},
		"a freeze that outlasts it":           {[]history.Event{stall(9000, 8500, "", ""), stall(9000, 8500, "w1", "")}, 2000},
	} {
		s := facts.StallsOf(&history.History{Header: history.Header{TTL: time.Second}, Events: c.stalls})
		p := facts.Period{From: 1000 * ms, To: 3000 * ms}
		if got := s.In(p); got != c.want*ms || s.Disturb(p, got) || got > 0 && !s.Disturb(p, got-1) {
			t.Errorf("%s: %s, want %d ms", name, got, c.want)
		}
	}
}
