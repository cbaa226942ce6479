package checker

import (
	"testing"
	"time"

	"lockchaos/internal/history"
)

func TestFirstHold(t *testing.T) {
	const ms = time.Millisecond
	asks := func(at time.Duration, host string) history.Event {
		return history.Event{T: at, Kind: history.Call, Do: history.Acquire, Host: host}
	}
	gets := func(host string, result history.Result, validity time.Duration) history.Event {
		return history.Event{Kind: history.Return, Do: history.Acquire, Host: host, Result: result, Validity: validity}
	}
	for name, c := range map[string]struct {
		events []history.Event
		want   firstHold
	}{
		"w2 asks too early":      {[]history.Event{asks(0, "w1"), asks(10*ms, "w2"), gets("w1", history.Failed, 0)}, firstHold{}},
		"w1 is refused":          {[]history.Event{asks(0, "w1"), gets("w1", history.Failed, 0), asks(10*ms, "w2")}, firstHold{Refused: true}},
		"its library retries":    {[]history.Event{asks(0, "w1"), asks(2000*ms, "w2")}, firstHold{Refused: true}},
		"w1 gets it at last":     {[]history.Event{asks(0, "w1"), gets("w1", history.Failed, 0), gets("w1", history.OK, ms), asks(0, "w2")}, firstHold{Contended: true}},
		"w1 has no own deadline": {[]history.Event{gets("w1", history.OK, 0), asks(0, "w2"), gets("w2", history.OK, 0)}, firstHold{Contended: true, ToldInTime: true}},
	} {
		got, _ := firstHoldIn(&history.History{Events: c.events})
		if got != c.want {
			t.Errorf("%s: %+v, expected %+v", name, got, c.want)
		}
	}
}
