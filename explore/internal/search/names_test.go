package search

import "testing"

func TestLateReleaseIsPartOfABlindOne(t *testing.T) {
	of := func(bug, cause string) Case {
		return Case{Finding: "double-grant", Cause: cause, Bug: bug, Key: bug, Count: 1}
	}
	for _, c := range []struct {
		unseen bool
		other  string
		bugs   int
	}{
		{true, "release-ignores-owner", 1},
		{true, "release-checks-too-early", 1},
		{true, "extend-ignores-owner", 2},
		{false, "release-ignores-owner", 2},
	} {
		var r Report
		r.Cases = []Case{of("release-hits-next-hold", "a"), of("release-hits-next-hold", "b"), of(c.other, "a")}
		r.Cases[0].OwnerUnseen, r.Cases[1].OwnerUnseen = c.unseen, c.unseen
		r.foldSecondNames()
		schedules := 0
		for _, b := range r.Bugs() {
			schedules += b.Count
		}
		if len(r.Bugs()) != c.bugs || schedules != 3 {
			t.Errorf("%+v: %+v", c, r.Bugs())
		}
	}
}

func TestCommandOfAThreadIsPartOfItsLikelyCall(t *testing.T) {
	const name, inAcquire = "pexpire-ignores-owner", "acquire-ignores-owner"
	for likely, want := range map[string]int{inAcquire: 1, "": 2, "release-ignores-owner": 2} {
		r := Report{Cases: []Case{
			{Finding: "foreign-extend", Cause: "a", Bug: name, Key: "extend-ignores-owner", LikelyKey: likely},
			{Finding: "foreign-extend", Cause: "b", Bug: name, Key: inAcquire},
		}}
		r.foldSecondNames()
		r.settleNames()
		if got := r.Bugs(); len(got) != want {
			t.Errorf("likely key %q: got %+v, want %d bugs", likely, got, want)
		}
	}
}
