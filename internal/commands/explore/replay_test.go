package explore

import (
	"strings"
	"testing"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/engine/results"
)

func TestDivergedIsGoneOnlyAfterAWholeSearch(t *testing.T) {
	saved := savedBug{finding: "orphan", cause: "orphan-in-release"}
	one, other := results.Level{Ran: 1}, []search.Case{{Finding: "orphan", Cause: "orphan-in-acquire", Bug: "acquire-runs-twice"}}
	for doubt, near := range map[string]*search.Report{
		"":                          {Levels: []results.Level{one, {Ran: 5}}},
		"is inconclusive":           {Levels: []results.Level{one, {Ran: 4, Diverged: 1}}},
		"inconclusive: too busy":    {Levels: []results.Level{one, {Ran: 4, Unclear: 1}}, Doubt: "too busy"},
		"has no command at which":   {Levels: []results.Level{one}, Exhausted: true},
		"acquire-runs-twice, which": {Levels: []results.Level{{Ran: 1, Faulty: 1}}, Exhausted: true, Cases: other},
	} {
		r := &Replayed{Diverged: true, Doubt: "diverged"}
		err := r.addNear(near, saved, 1)
		if err != nil || !strings.Contains(r.Doubt, doubt) || (r.Doubt == "") != (doubt == "") {
			t.Errorf("expected %q, got %q, %v", doubt, r.Doubt, err)
		}
	}
}

func TestASearchForAFindingMustFinish(t *testing.T) {
	one := results.Level{Ran: 1}
	for doubt, found := range map[string]*search.Report{
		"":               {Levels: []results.Level{one, {Ran: 5}}},
		"did not repeat": {Levels: []results.Level{one, {Ran: 4, Diverged: 1}}},
		"too busy":       {Levels: []results.Level{one, {Ran: 4, Unclear: 1}}, Doubt: "too busy"},
		"did not run":    {Levels: []results.Level{one, {Ran: 4, NotRun: 1}}},
	} {
		var s Sought
		err := s.add(found, savedBug{finding: "orphan"})
		if err != nil || !strings.Contains(s.Doubt, doubt) || (s.Doubt == "") != (doubt == "") {
			t.Errorf("expected %q, got %q, %v", doubt, s.Doubt, err)
		}
	}
}
