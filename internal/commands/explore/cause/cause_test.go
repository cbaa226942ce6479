package cause

import (
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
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

func TestDistant(t *testing.T) {
	fault := func(step string) history.Event {
		return history.Event{Kind: history.Fault, Fault: &history.FaultStep{ID: "f1", Step: step}}
	}
	start, healed, acquire := fault(history.FaultStart), fault(history.FaultHealed), history.Event{Kind: history.Call, Op: 7}
	for name, c := range map[string]struct {
		events []history.Event
		hit    time.Duration
		want   bool
	}{
		"before the acquire":     {[]history.Event{start, healed, acquire}, 0, true},
		"still in effect":        {[]history.Event{start, acquire, healed}, 0, false},
		"in the hold":            {[]history.Event{acquire, start, healed}, 1, false},
		"just after the acquire": {[]history.Event{acquire, start, healed}, 0, false},
	} {
		for i := range c.events {
			c.events[i].Seq, c.events[i].T = int64(i+1), time.Duration(i)
		}
		f := &checker.Finding{ID: checker.SleepingWaiter, At: time.Second, Grants: []int64{7}}
		got := describe(&history.History{Events: c.events}, f, stepping.Hit{Kind: stepping.Restart, At: c.hit})
		if got.Distant != c.want || got.Name != "sleeping-waiter-after-restart" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// A release that removes the lock of another holder is one bug, whatever let it happen and whatever follows.
func TestRemovalIsOneCause(t *testing.T) {
	h := &history.History{Events: []history.Event{
		{Seq: 1, Kind: history.Call, Host: "w2", Do: history.Release},
		{Seq: 2, Kind: history.Record, Host: "w2", Change: &history.Change{How: history.ChangeDelete}},
		{Seq: 3, Kind: history.Return, Host: "w1", Do: history.Check},
	}}
	for id, want := range map[string]string{checker.FalseLease: "false-lease-in-release", checker.ForeignRelease: "foreign-release-in-release"} {
		v := &checker.Verdict{Findings: []checker.Finding{{ID: id, Events: []int64{2, 3}}, {ID: checker.RefusedHolder, Events: []int64{3}}}}
		got := Of(h, v, func(checker.Finding) bool { return true }, stepping.Hit{Kind: stepping.LostReply, During: history.Extend})
		if len(got) != 1 || got[0].Name != want {
			t.Errorf("%s: %+v", id, got)
		}
	}
}
