package explore

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

func searchRace(t *testing.T, o Options, only ...string) *Result {
	t.Helper()
	testtier.Needs(t, testtier.Redis, testtier.Python, testtier.VirtualClock)
	o.Lock, o.Depth, o.Only = "python3 -S testdata/generated/"+o.Lock, 1, append(only, "contention")
	r, err := Search(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestTwoSingleStatementsOverlap(t *testing.T) {
	testtier.In(t, testtier.CI, testtier.Long)
	for design, isBroken := range map[string]bool{
		"simple": true, "extended": true, "transaction": true,
		"simple UNIQUE": false, "extended UNIQUE": false, "simple UNIQUE INITIALLY DEFERRED": false,
	} {
		t.Run(design, func(t *testing.T) {
			if design != "extended" && design != "simple UNIQUE" {
				testtier.In(t, testtier.Long)
			}
			testtier.Needs(t, testtier.Postgres)
			r := searchRace(t, Options{Lock: "insert_lock.py " + design, Server: "postgres"}, "switch")
			bugs := r.Bugs()
			switch {
			case !isBroken && r.ExitCode() != results.ExitExpected:
				t.Errorf("%s %s %+v", r.Answer(), r.Notes(), bugs)
			case isBroken && (bugNames(r) != "acquire-ignores-holder" || !strings.Contains(bugs[0].Remedy, "unique key")):
				t.Errorf("want one bug whose advice names a unique key, got %+v: %s", bugs, r.Answer())
			}
		})
	}
}

func TestRaceOfTwoSwitchesIsFoundAtTheFirstLevel(t *testing.T) {
	testtier.In(t, testtier.CI)
	r := searchRace(t, Options{Lock: "getset_lock.py TwoSwitches"}, "switch")
	needsTwo := func(c search.Case) bool { return c.Key == "acquire-checks-too-early" && len(c.Deviations) == 2 }
	if !slices.ContainsFunc(r.Faults(), needsTwo) {
		t.Errorf("got %+v: %s", r.Bugs(), r.Answer())
	}
}

func TestLateSuccessIsNotBlamedOnATakeover(t *testing.T) {
	testtier.In(t, testtier.CI)
	r := searchRace(t, Options{Lock: "getset_lock.py LateTakeover"}, "expire-before-reply")
	if bugNames(r) != "success-comes-too-late" {
		t.Errorf("got %+v: %s", r.Bugs(), r.Answer())
	}
}
