package search

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
)

// suspecting returns a cause with one suspect, which is the nth command of its kind.
func suspecting(nth int) []cause.Cause {
	all := showing("orphan")
	all[0].Breaches = []bug.Breach{
		{Identity: bug.Identity{Name: "acquire-runs-twice"}, Mute: &stepping.StepID{Nth: nth}},
		{Identity: bug.Identity{Name: "release-leaves-lock"}},
	}
	return all
}

func TestThreeResultsOfATest(t *testing.T) {
	const confirmed, refuted, unclear = "acquire-runs-twice confirmed", "release-leaves-lock ", "acquire-runs-twice unclear"
	for name, c := range map[string]struct {
		muted Outcome
		want  string
	}{
		"the failure goes":        {Outcome{}, confirmed},
		"it stays":                {Outcome{Faults: suspecting(0)}, refuted},
		"the run diverges":        {Outcome{Diverged: true}, unclear},
		"it has no verdict":       {Outcome{Doubt: "too busy"}, unclear},
		"the step is never sent":  {Outcome{MissedMute: true}, unclear},
		"another poll does alike": {Outcome{Faults: suspecting(1)}, unclear},
	} {
		muted := c.muted
		s := Search{held: new(sync.Map), Runner: tree(func(j Job, o *Outcome) {
			o.Faults = suspecting(0)
			if j.Mute != nil {
				*o = muted
			}
		})}
		result := func() string {
			o, err := s.run(t.Context(), Job{})
			if err != nil {
				t.Fatal(err)
			}
			return o.Faults[0].Bug.Name + " " + string(o.Faults[0].Bug.Test)
		}
		if got := result(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		muted = Outcome{}
		if got := result(); c.want != confirmed && got != confirmed {
			t.Errorf("%s: the next schedule got no test of its own: %q", name, got)
		}
	}
}

var (
	delInRelease    = bug.Identity{Name: "del-ignores-owner", Key: "release-ignores-owner"}
	delInAcquire    = bug.Identity{Name: "del-ignores-owner", Key: "acquire-ignores-owner"}
	unlinkInRelease = bug.Identity{Name: "unlink-ignores-owner", Key: "release-ignores-owner"}
	scriptInRelease = bug.Identity{Name: "release-ignores-owner", Key: "release-ignores-owner"}
	blindExtend     = bug.Identity{Name: "extend-ignores-owner", Key: "extend-ignores-owner", Was: "acquire-ignores-holder"}
	racyAcquire     = bug.Identity{Name: "acquire-ignores-holder", Key: "acquire-ignores-holder"}
	lateGrant       = bug.Identity{Name: "success-comes-too-late", Key: "success-comes-too-late"}
)

// searchWith searches a lock whose bugs all have the same cause.
func searchWith(t *testing.T, accept string, all ...bug.Identity) *Report {
	lock := tree(func(j Job, o *Outcome) {
		for point, id := range all {
			if at(j, point) {
				o.Faults = showing("double-grant")
				o.Faults[0].Bug.Identity = id
			}
		}
	})
	r, err := Search{Runner: lock, Depth: 1, Accept: strings.Fields(accept)}.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAcceptedNameStandsForOneBug(t *testing.T) {
	for _, c := range []struct {
		accept string
		bugs   []bug.Identity
		want   string
	}{
		{"del-ignores-owner", []bug.Identity{delInAcquire}, "del-ignores-owner:true"},
		{"del-ignores-owner", []bug.Identity{unlinkInRelease}, "unlink-ignores-owner:true"},
		{"del-ignores-owner", []bug.Identity{delInAcquire, delInRelease}, "acquire-ignores-owner:false del-ignores-owner:true"},
		{"acquire-ignores-owner", []bug.Identity{delInAcquire, delInRelease}, "del-ignores-owner:false acquire-ignores-owner:true"},
		{"acquire-ignores-holder", []bug.Identity{blindExtend}, "extend-ignores-owner:true"},
		{"acquire-ignores-holder", []bug.Identity{blindExtend, racyAcquire}, "extend-ignores-owner:false acquire-ignores-holder:true"},
		{"", []bug.Identity{lateGrant, unlinkInRelease}, "unlink-ignores-owner:false success-comes-too-late:false"},
	} {
		var got []string
		for _, b := range searchWith(t, c.accept, c.bugs...).Bugs() {
			got = append(got, fmt.Sprint(b.Name, ":", b.Accepted))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("accept %q of %v: got %s, want %s", c.accept, c.bugs, got, c.want)
		}
	}
}

func TestCompareKnowsOneBugInEachCommand(t *testing.T) {
	released := bug.Identity{Name: "del-ignores-owner"}
	for _, c := range []struct {
		a, b bug.Identity
		code int
	}{
		{delInRelease, unlinkInRelease, 0}, {delInRelease, scriptInRelease, 0}, {released, scriptInRelease, 0},
		{released, delInAcquire, 0}, {delInRelease, delInAcquire, 1}, {released, blindExtend, 1},
	} {
		if x := Compare(searchWith(t, "", c.a), searchWith(t, "", c.b)); x.ExitCode() != c.code {
			t.Errorf("%v, then %v: %+v", c.a, c.b, x)
		}
	}
}

// The accepted bug shows in each schedule, and a pooler gives its own name to each failure.
func TestAcceptedBugHidesNoBugOfTheDesign(t *testing.T) {
	for risk, code := range map[cause.Harm]int{cause.TwoHolders: 1, cause.NoHolder: 0} {
		lock := tree(func(j Job, o *Outcome) {
			o.Faults = []cause.Cause{{Name: "orphan", Finding: "orphan", Risk: cause.NoHolder}}
			o.Next, o.Deeper = []stepping.Deviation{{Kind: stepping.Pooler}}, 1
			if j.Deviations != nil {
				o.Faults = []cause.Cause{{Name: "wedge-after-pooler", Finding: "wedge", Harm: risk, Risk: risk}}
			}
		})
		r, _ := Search{Runner: lock, Depth: 1, Accept: []string{"orphan"}}.Run(t.Context())
		if r.ExitCode() != code {
			t.Errorf("%s: %s", risk, r.Answer())
		}
	}
}

func TestSummaryNamesItsGaps(t *testing.T) {
	for says, c := range map[string]Case{
		"could not tell which step": {Test: bug.Unclear}, "not repeated": {Unrepeated: true}, "may have misread": {Harm: cause.NotShown},
	} {
		if !strings.Contains(c.summary(), says) || strings.Contains(Case{}.summary(), says) {
			t.Errorf("want %q only in %q", says, c.summary())
		}
	}
}

func TestRemedyIsJudgedByTheHarm(t *testing.T) {
	gone := stepping.Deviation{Kind: stepping.Switch, Point: stepping.Point{At: "a command of the old lock"}}
	for _, d := range []stepping.Deviation{{Kind: stepping.Switch}, gone} {
		for shows, remains := range map[string]bool{"orphan": true, "": false} {
			changed := tree(func(j Job, o *Outcome) {
				o.Diverged = slices.Contains(j.Deviations, gone)
				if j.AnyBlame && at(j, 0) && !o.Diverged {
					o.Faults = showing(strings.Fields(shows)...)
				}
			})
			saved := Case{Schedule: stepping.Schedule{Situation: "other"}.With(d), Bug: "acquire-runs-twice", Harm: cause.NoHolder}
			if left, known := (Search{Runner: changed}).Remains(t.Context(), saved); !known || (left != nil) != remains {
				t.Errorf("%q at %q: %v, known %t", shows, d.At, left, known)
			}
		}
	}
}

func TestMissingRenewalsExplainTheirFaults(t *testing.T) {
	job := Job{inherited: []cause.Cause{{Name: "false-lease-in-hold", Bug: bug.Breach{Identity: bug.Identity{Key: "renewal-never-starts"}}}}}
	for key, want := range map[string]bool{"renewal-stops-after-error": true, "loss-goes-unnoticed": true, "release-ignores-owner": false} {
		c := cause.Cause{Name: "double-grant", Bug: bug.Breach{Identity: bug.Identity{Key: key}}}
		if job.inherits(c) != want {
			t.Errorf("%s: inherited is not %v", key, want)
		}
	}
}
