package tally

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/notation"
)

// The name of each case begins with the kind of its only incident.
const overlaps = `== false-claim no server gave the second lease
10.5 record n1 set w1 until=310 owner=a by=w1
40.5 record n1 delete owner=a by=w1
warmup
10-12 w1 acquire ok owner=a
20-21 w2 acquire ok owner=b
22-23 w2 read ok v=0
24-25 w1 read ok v=0
26-27 w2 write ok v=1
30-31 w2 release ok
40-41 w1 release ok

== none one master gives the lock twice, and a replica reports the first grant before it does
system=sentinel
10.4 record n2 set until=310 owner=a
10.5 record n1 set w1 until=310 owner=a by=w1
20.5 record n1 set w2 until=320 owner=b by=w2
30.5 record n1 delete owner=b by=w2
warmup
10-12 w1 acquire ok owner=a
20-21 w2 acquire ok owner=b
30-31 w2 release ok
40-41 w1 release lost`

func TestTheKindOfAnOverlapWithoutAFault(t *testing.T) {
	for _, c := range notation.Parse(t, overlaps) {
		v, err := checker.Judge(c.H)
		if err != nil {
			t.Fatal(err)
		}
		counts, err := Count(Run{History: c.H, Verdict: v})
		if err != nil {
			t.Fatal(err)
		}
		if kind, _, _ := strings.Cut(c.Name, " "); len(counts.Incidents) != 1 || counts.Incidents[kind].N != 1 {
			t.Errorf("%s: %v", c.Name, counts.Incidents)
		}
	}
}
