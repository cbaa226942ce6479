package search

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
)

// The scout finds two holders after each deviation. The run with the real lease decides.
func TestRealLeaseDecides(t *testing.T) {
	overlaps := func(j Job, o *Outcome) {
		if len(j.Deviations) > 0 {
			o.Faults = showing("overlap")
		}
	}
	for name, test := range map[string]struct {
		real           tree
		exit, mostRuns int
		says           string
	}{
		"never":  {func(Job, *Outcome) {}, 0, 17, "16 did not"},
		"always": {overlaps, 1, 4, "lease 10s (searched at 1s)"},
		"in one schedule": {func(j Job, o *Outcome) {
			if at(j, 7) {
				overlaps(j, o)
			}
		}, 1, 19, "showed a bug"},
		"other steps": {func(j Job, o *Outcome) { o.Diverged = len(j.Deviations) > 0 }, 2, 81, "took other steps with the real lease"},
	} {
		t.Run(name, func(t *testing.T) {
			var runs atomic.Int32
			long := tree(func(j Job, o *Outcome) {
				runs.Add(1)
				o.History = []byte("real")
				test.real(j, o)
			})
			scout := &Scout{stepping.Subject{TTL: time.Second}, tree(overlaps)}
			r, err := Search{Subject: stepping.Subject{TTL: 10 * time.Second}, Runner: long, Scout: scout, Depth: 1, Jobs: 8}.Run(t.Context())
			answer := fmt.Sprint(r.Title(), r.Answer(), r.Notes())
			if err != nil || r.ExitCode() != test.exit || !strings.Contains(answer, test.says) || int(runs.Load()) > test.mostRuns {
				t.Errorf("exit code %d after %d long runs: %s, %v", r.ExitCode(), runs.Load(), answer, err)
			}
			for _, c := range r.Cases {
				if string(c.History) != "real" {
					t.Errorf("%s is saved with the short lease", c.name())
				}
			}
		})
	}
}

func TestMissingClockFailsOnlyWhoAskedForIt(t *testing.T) {
	for _, test := range []struct {
		only     []string
		demanded bool
		exit     int
	}{{nil, false, 0}, {[]string{"switch"}, false, 0}, {nil, true, 2}, {[]string{"switch", "clock-behind"}, false, 2}} {
		r, err := Search{Runner: tree(nil), Depth: 1, Only: test.only, Shard: &results.Shard{Of: 1}}.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		r.LacksClock("no ptrace", test.demanded)
		merged, err := Merge([]*Shard{{Report: *r}}, false)
		if err != nil || r.ExitCode() != test.exit || merged.ExitCode() != test.exit || !strings.Contains(merged.Title(), "wrong clocks not tried") {
			t.Errorf("%+v: %s, merged: %+v, %v", test, r.Answer(), merged, err)
		}
	}
}

func TestFrequentReasonOfRepeatsIsShown(t *testing.T) {
	var port atomic.Int32
	var disturbed atomic.Bool
	lock := tree(func(j Job, o *Outcome) {
		if len(j.Deviations) == 1 {
			o.Repeats = []string{fmt.Sprintf("because port %d was closed", port.Add(1))}
		}
		if at(j, 1, 2) && !disturbed.Swap(true) {
			o.Doubt, o.Busy = "the machine was busy", true
		}
	})
	r, err := Search{Runner: lock, Depth: 2}.Run(t.Context())
	const want = "Repeated 16 runs because port 1 was closed. Repeated 1 run for other reasons"
	if err != nil || !strings.Contains(fmt.Sprint(r.Notes()), want) || r.Repeats[1].Reason != "because the machine was busy" {
		t.Error(r.Notes(), r.Repeats, err)
	}
}
