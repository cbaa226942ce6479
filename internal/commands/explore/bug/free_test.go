package bug

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/testkit/notation"
)

// A lost signal and a waiter that relies on a signal are two bugs, with two remedies.
func TestSleepingWaiterIsNamedByWhatItMissed(t *testing.T) {
	const histories = `
== wait-misses-wake-up
want safe: sleeping-waiter
0 can {"wait":true}
warmup
10-11 w1 acquire ok
12-315 w2 acquire ok wait=1200 validity=299
20-21 w1 release ok
320-321 w2 release ok

== wait-relies-on-signal
want safe: sleeping-waiter
0 can {"wait":true}
warmup
10-11 w1 acquire ok
12-1213 w2 acquire refused wait=1200
20 exit w1 ok
`
	for _, c := range notation.Parse(t, histories) {
		v, err := checker.Judge(c.H)
		if err != nil || len(v.Findings) != 1 {
			t.Fatalf("%s: %+v, %v", c.Name, v, err)
		}
		if got := Read(&stepping.Result{History: c.H}).Failure(&v.Findings[0]).Breaches(); got[0].Name != c.Name {
			t.Errorf("%s is called %s", c.Name, got[0].Name)
		}
		disturbed := &stepping.Result{History: c.H, Hits: []stepping.Hit{{Kind: stepping.LostReply}}}
		if got := Read(disturbed).Failure(&v.Findings[0]).Breaches(); got[0].Name != "wait-relies-on-signal" {
			t.Errorf("after a fault, %s is called %s", c.Name, got[0].Name)
		}
	}
}
