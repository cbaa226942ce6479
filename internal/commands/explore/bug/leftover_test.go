package bug

import (
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
)

// The late copy of w1 only makes the acquire of w2 fail. The finding is about the key that w2 leaves.
func TestOnlyTheKeyOfTheFindingIsSuspected(t *testing.T) {
	j := judge(t, `
10-12 w1 acquire refused
21 record n2 set w1 until=1021
30-32 w2 acquire refused
31 record n1 set w2 until=1031
40-41 w3 acquire refused
`)
	j.finding = &checker.Finding{ID: checker.Orphan, At: 32 * time.Millisecond, Events: []int64{j.seqAt(31), j.seqAt(32)}}
	j.step("w1", "take lock", 10, 11, 11).Node = "n2"
	j.step("w1", "take lock", 10, 21, -1).Node = "n2"
	j.step("w2", "take lock", 30, 31, 31).Client = 1
	j.want(t, "acquire-drops-grant")
}

func TestKeyThatHasExpiredBlocksNobody(t *testing.T) {
	for _, end := range []string{"20 exit w1", "20-21 w1 release failed"} {
		j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
1011 record n1 expire owner=w1
1200-1201 w2 acquire refused
2400-2401 w2 acquire refused
3600-3601 w2 acquire refused
`+end+"\n")
		j.finding = &checker.Finding{ID: checker.Wedge, At: 20 * time.Millisecond, Events: []int64{j.seqAt(20), j.seqAt(3601)}}
		j.Hits = []stepping.Hit{{Kind: stepping.NoScript}}
		j.want(t, "acquire-fails-while-free")
	}
}

// One copy of the clean-up runs at once, and the other during the next hold.
func TestServersAtALateRelease(t *testing.T) {
	j := judge(t, overrun+"1201 record n1 delete w1 owner=w2\n")
	j.History.Header.Quorum = 2
	j.step("w1", "DEL lock", 10, 500, 500).Node = "n2"
	j.step("w2", "SET lock w2", 1100, 1101, 1101).Client = 1
	j.step("w1", "DEL lock", 10, 1201, -1).Call = history.Release
	j.says(t, "Servers with the lock at that step: n1 for w2.")
}

func TestCleanUpInTheBackgroundCounts(t *testing.T) {
	j := judge(t, `
10-15 w1 acquire refused
11 record n2 set w1 until=1011
12 record n1 set w1 until=1012
17 record n2 delete w1 owner=w1
40-41 w2 acquire refused
`)
	j.finding = &checker.Finding{ID: checker.Orphan, At: 15 * time.Millisecond, Events: []int64{j.seqAt(15), j.seqAt(41)}}
	j.step("w1", "take lock", 10, 11, 11).Node = "n2"
	j.step("w1", "take lock", 10, 12, -1)
	j.step("w1", "drop lock", 16, 17, 17).Node = "n2"
	j.want(t, "acquire-outlives-error")
}

// A release in the background is overtaken by the next acquire. It does wrong only if that has the same owner value.
func TestLateRemovalOfItsOwnKey(t *testing.T) {
	for value, want := range map[string]whose{"second": nobodys, "first": sameOwner} {
		j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011 owner=first
20-21 w1 release ok
30-32 w1 acquire refused
600 record n1 delete w1 owner=first
`)
		j.step("w1", "take lock first", 10, 11, 11)
		j.step("w1", "drop lock first", 22, 600, 600)
		j.step("w1", "take lock "+value, 30, 31, 31)
		x := Read(&j.Result).Failure(j.finding)
		if got := x.met(x.commands[1]); got.whose != want {
			t.Errorf("with the value %s, the release has met %+v", value, got)
		}
	}
}
