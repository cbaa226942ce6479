package bug

import (
	"testing"
	"time"

	"lockchaos/checker"
)

// The acquire of w2 is sent before the release of w1, and runs after it at the same instant.
func TestCommandsOfOneInstantKeepTheirOrder(t *testing.T) {
	j := judge(t, `
1-3 w1 acquire ok
2 record n1 set w1 until=1002
10-24 w2 acquire ok
20-23 w1 release ok
21 record n1 delete w1
22 record n1 set w2 until=1022
1022 record n1 expire owner=w2
1200-1201 w2 check ok
`)
	j.step("w1", "take lock", 1, 2, 2)
	take := j.step("w2", "take lock", 10, 22, 22)
	free := j.step("w1", "free lock", 20, 21, 21)
	take.Client = 1
	take.RanAt = free.RanAt
	free.Turn, take.Turn = 1, 2
	if release := Read(&j.Result).commands[2]; release.taker.Host != "w1" {
		t.Errorf("the release of w1 has removed the lock of %s", release.taker.Host)
	}
}

func TestLateExtendWithARefusedCopy(t *testing.T) {
	j := judge(t, `
1-3 w1 acquire ok validity=900
2 record n1 set w1 until=1002
10-1300 w1 extend ok validity=900
11 record n1 extend w1 until=1011
1011 record n1 expire owner=w1
1310-1311 w1 check ok validity=880
1400-1402 w2 acquire ok validity=900
1401 record n1 set w2 until=2401
1410-1411 w1 check ok validity=780
`)
	first := j.step("w1", "keep lock", 10, 11, -1)
	j.want(t, "success-comes-too-late")
	again := j.step("w1", "keep lock", 400, 1299, 1299)
	again.Op, again.Call = first.Op, first.Call
	j.want(t, "extend-claims-too-much")
}

func TestTriggerTellsAnEndedProgramFromADeath(t *testing.T) {
	j := judge(t, `
1-3 w1 acquire ok
2 record n1 set w1 until=9002
10 exit w1
3000-3001 w2 acquire refused
`)
	j.finding = &checker.Finding{ID: checker.Wedge, Events: []int64{j.seqAt(3001)}}
	for _, want := range []string{"a client dies", "a program ends without a release"} {
		if got := Read(&j.Result).Failure(j.finding).Trigger().Words; got != want {
			t.Errorf("it takes %q, want %q", got, want)
		}
		j.step("w1", "renew lock", 500, 501, 501)
	}
}

// The hold of w1 is older than a lease. A release can have ended it only if a renewal has kept it until then.
func TestReleaseEndsARenewedHold(t *testing.T) {
	for idle, name := range map[bool]string{false: "release-ignores-owner", true: "renewal-has-no-effect"} {
		j := judge(t, `
1-3 w2 acquire ok
5-7 w2 release unknown
1100-1102 w1 acquire ok
2500-2502 w3 acquire ok
2510-2511 w1 check ok
`)
		j.Can.SeveralKeys = true
		j.finding = &checker.Finding{ID: checker.DoubleGrant, At: 2502 * time.Millisecond, Grants: []int64{3, 4}}
		j.step("w2", "free lock", 5, 2400, -1).Client = 1
		j.step("w1", "renew lock", 2000, 2001, 2001).Idle = idle
		j.step("w3", "take lock", 2500, 2501, 2501).Client = 2
		j.want(t, name)
	}
}
