package record

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// A lease that the stream gives as a duration counts from its request, however late the stream is read.
func TestLeaseGivenAsDuration(t *testing.T) {
	for late, conclusive := range map[time.Duration]bool{0: true, 20 * time.Millisecond: true, 500 * time.Millisecond: false} {
		for _, change := range [][]string{{"SET", "L", "a", "PX", "1000"}, {"EXPIRE", "L", "1"}} {
			synctest.Test(t, func(t *testing.T) {
				s, kept := looking(t)
				s.Feed(resp.Encode("SET", "L", "a"), 0)
				time.Sleep(time.Minute)
				s.send("w1", change...)
				time.Sleep(late)
				s.Feed(resp.Encode(change...), 0)
				last := kept.Events[len(kept.Events)-1]
				if want := time.Minute + 1001*time.Millisecond; last.Change.Until != want {
					t.Errorf("%q, read after %s: the lease ends at %s, want %s", change, late, last.Change.Until, want)
				}
				gaveUp := slices.ContainsFunc(kept.Events, func(e history.Event) bool { return e.Kind == history.Shortage })
				if gaveUp == conclusive {
					t.Errorf("%q, read after %s: the record gave up: %t", change, late, gaveUp)
				}
			})
		}
	}
}
