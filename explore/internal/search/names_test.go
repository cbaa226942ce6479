package search

import (
	"testing"

	"lockchaos/explore/internal/stepping"
)

func TestLateReleaseIsPartOfABlindOne(t *testing.T) {
	of := func(bug, cause string) Case {
		return Case{Finding: "double-grant", Cause: cause, Bug: bug, Key: bug, Count: 1}
	}
	for _, c := range []struct {
		server, other string
		bugs          int
	}{
		{stepping.Postgres, "release-ignores-owner", 1},
		{stepping.Postgres, "release-checks-too-early", 1},
		{stepping.Postgres, "extend-ignores-owner", 2},
		{"", "release-ignores-owner", 2},
	} {
		r := Report{Subject: stepping.Subject{Server: c.server}}
		r.Cases = []Case{of("release-hits-next-hold", "a"), of("release-hits-next-hold", "b"), of(c.other, "a")}
		r.foldLateRelease()
		schedules := 0
		for _, b := range r.Bugs() {
			schedules += b.Count
		}
		if len(r.Bugs()) != c.bugs || schedules != 3 {
			t.Errorf("%+v: %+v", c, r.Bugs())
		}
	}
}
