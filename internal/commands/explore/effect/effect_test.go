package effect

import (
	"testing"
	"time"

	"lockchaos/internal/history"
)

func TestOf(t *testing.T) {
	record := func(node, how string, until time.Duration) history.Event {
		return history.Event{Kind: history.Record, Node: node, Change: &history.Change{How: how, Until: until}}
	}
	for name, c := range map[string]struct {
		during          history.Event
		writes, records bool
		want            Kind
	}{
		"a new owner":           {record("n1", history.ChangeSet, 20), true, true, Took},
		"a later end":           {record("n1", history.ChangeExtend, 20), true, true, Extended},
		"an earlier end":        {record("n1", history.ChangeExtend, 7), true, true, Shortened},
		"no end any more":       {record("n1", history.ChangeExtend, 0), true, true, Extended},
		"a removal":             {record("n1", history.ChangeDelete, 0), true, true, Removed},
		"an expiry":             {record("n1", history.ChangeExpire, 0), true, true, Nothing},
		"a replica catches up":  {record("n2", history.ChangeDelete, 0), true, true, Nothing},
		"an unreadable key":     {record("n1", history.ChangeBlind, 0), true, true, Unknown},
		"a write, and no log":   {history.Event{}, true, false, Unknown},
		"no change, and no log": {history.Event{}, false, false, Nothing},
	} {
		events := []history.Event{record("n1", history.ChangeSet, 10), c.during}
		events[0].Seq, events[1].Seq = 1, 2
		got := Of(Command{Node: "n1", After: 1, UpTo: 2, RanAt: 5, MayHaveChanged: c.writes}, events, c.records)
		isKnownChange := c.want != Nothing && c.want != Unknown
		if got.Kind != c.want || (got.Change != nil) != isKnownChange || isKnownChange && got.Met != &events[0] {
			t.Errorf("%s: %+v, want the kind %d", name, got, c.want)
		}
	}
}
