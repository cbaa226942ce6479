package checker

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func verdictOf(t *testing.T, lines string) *Verdict {
	t.Helper()
	v, err := Judge(historyOf(t, lines))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// provedBugs returns the names of the bugs that fail a hammer.
func provedBugs(v *Verdict) (names []string) {
	for _, b := range v.Bugs {
		if b.Certainty == Proved {
			names = append(names, b.Name)
		}
	}
	return names
}

func TestASessionThatAFaultEndsIsNoBug(t *testing.T) {
	const fault = "11 fault f1 pause-node start n1 try=1\n12 fault f1 pause-node proved n1\n200 fault f1 pause-node heal n1\n201 fault f1 pause-node healed n1\n"
	for _, c := range []struct {
		lease, fault string
		want         []string
	}{{"session=1", fault, nil}, {"session=1", "", []string{FalseLease}}, {"until=50", fault, []string{FalseLease}}} {
		v := verdictOf(t, "discipline=checks-lease\n10.5 record n1 set w1 owner=a "+c.lease+"\n50 record n1 expire owner=a\nwarmup\n"+
			c.fault+"10-11 w1 acquire ok owner=a\n250-251 w1 check ok\n252-253 w1 release lost")
		if !slices.Equal(provedBugs(v), c.want) {
			t.Errorf("%s, with a fault %t: %+v", c.lease, c.fault != "", v.Bugs)
		}
	}
}

// keepsTheKey returns a history in which each release of w1 leaves its key. So w2 is refused until the deadline.
func keepsTheKey(earlierAcquire string) string {
	lines := []string{"ttl=1000", "10.5 record n1 set w2 until=1010 owner=b by=w2", "10-11 w2 acquire ok owner=b",
		"12-13 w2 release ok", "12.5 record n1 delete owner=b by=w2", "20-90 w1 acquire " + earlierAcquire,
		"200.5 record n1 set w1 until=1200 owner=a by=w1", "13000 fault deadline deadline error"}
	for i := 1; i < 65; i++ {
		at := 200 * i
		lines = append(lines, fmt.Sprintf("%d-%d w1 acquire ok owner=a\n%d.6 record n1 extend w1 until=%d owner=a by=w1", at, at+1, at, at+1000),
			fmt.Sprintf("%d-%d w1 read ok v=%d\n%d-%d w1 write ok v=%d", at+2, at+3, i-1, at+4, at+5, i),
			fmt.Sprintf("%d-%d w1 release ok\n%d-%d w2 acquire refused", at+10, at+11, at+50, at+51))
	}
	return strings.Join(lines, "\n")
}

func TestAKeptKeyIsOneBug(t *testing.T) {
	for earlierAcquire, followsTimeout := range map[string]bool{"unknown": true, "refused": false} {
		v := verdictOf(t, keepsTheKey(earlierAcquire))
		if p := v.Progress; p.KeptKey == nil || p.KeptKey.Worker != "w1" || p.Stuck != nil || p.Gap != nil || !slices.Equal(provedBugs(v), []string{Orphan}) {
			t.Fatalf("%s: %+v, %+v", earlierAcquire, p, v.Bugs)
		}
		if len(v.Progress.Causes) > 0 {
			t.Errorf("%s: the key is the cause, but the verdict has %+v", earlierAcquire, v.Progress.Causes)
		}
		b := v.Bugs[slices.IndexFunc(v.Bugs, func(b Bug) bool { return b.Certainty == Proved })]
		if b.FollowsTimeout != followsTimeout || !strings.Contains(b.Words, "w2 never got the lock again") {
			t.Errorf("%s: %+v", earlierAcquire, b)
		}
	}
}

func TestLoadDoesNotExcuseAKeyThatOutlivesItsReleases(t *testing.T) {
	busy := keepsTheKey("unknown") + "\n12000 stall 4000"
	if p := verdictOf(t, busy).Progress; p.KeptKey == nil || p.Gap != nil {
		t.Errorf("after releases that succeeded, expected a kept key and no gap, got %+v and %+v", p.KeptKey, p.Gap)
	}
	if p := verdictOf(t, strings.ReplaceAll(busy, "w1 release ok", "w1 release unknown")).Progress; p.KeptKey != nil || p.Gap == nil {
		t.Errorf("after releases that timed out, expected a gap and no kept key, got %+v and %+v", p.KeptKey, p.Gap)
	}
}
