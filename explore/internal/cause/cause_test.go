package cause

import (
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// A bug that needs only a race can show before the deviation of its schedule.
func TestLaterDeviationIsNoPartOfTheName(t *testing.T) {
	h := &history.History{Events: []history.Event{{Seq: 1, Kind: history.Call}, {Seq: 2, Kind: history.Return, T: 4 * time.Second}}}
	f := &checker.Finding{ID: checker.SleepingWaiter, At: time.Second, Events: []int64{1, 2}}
	for at, want := range map[time.Duration]string{
		0: "sleeping-waiter-after-restart", 3 * time.Second: "sleeping-waiter-after-restart", 5 * time.Second: "sleeping-waiter",
	} {
		if got := describe(h, f, stepping.Hit{Kind: stepping.Restart, At: at}).Name; got != want {
			t.Errorf("a restart at %s: %s", at, got)
		}
	}
}
