package tally

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/notation"
)

// One master gives the lock twice. The observer of a replica reports the first grant before that of the master does.
func TestAnEarlyRecordOfAReplicaMakesNoSecondMaster(t *testing.T) {
	h := notation.Parse(t, `== an overwrite
system=sentinel
10.4 record n2 set until=310 owner=a
10.5 record n1 set w1 until=310 owner=a by=w1
20.5 record n1 set w2 until=320 owner=b by=w2
30.5 record n1 delete owner=b by=w2
warmup
10-12 w1 acquire ok owner=a
20-21 w2 acquire ok owner=b
30-31 w2 release ok
40-41 w1 release lost`)[0].H
	v, err := checker.Judge(h)
	if err != nil {
		t.Fatal(err)
	}
	counts, err := Count(Run{History: h, Verdict: v})
	if err != nil {
		t.Fatal(err)
	}
	if len(counts.Incidents) != 1 || counts.Incidents[NoFault.Name].N != 1 {
		t.Errorf("want two valid leases without a fault, got %v", counts.Incidents)
	}
}
