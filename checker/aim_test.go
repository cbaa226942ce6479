package checker

import (
	"testing"
	"time"

	"lockchaos/internal/history"
)

func TestAimedRun(t *testing.T) {
	asks := func(host string) history.Event {
		return history.Event{Kind: history.Call, Do: history.Acquire, Host: host}
	}
	grant := history.Event{Kind: history.Return, Do: history.Acquire, Host: "w1", Result: history.OK, Validity: time.Second}
	refusal := history.Event{Kind: history.Return, Do: history.Acquire, Host: "w1", Result: history.Failed}
	onOneNode := history.Event{Kind: history.Record, Host: "w1", Node: "n1", Change: &history.Change{How: history.ChangeSet}}
	contended, refused := []history.Event{asks("w1"), onOneNode, grant, asks("w2")}, []history.Event{asks("w1"), refusal, asks("w2")}
	stale := Verdict{Incidents: []Incident{{Rivals: 1}}, Findings: []Finding{{ID: StaleHolder}, {ID: LostUpdate, Count: 2}}}
	type want struct {
		answer                             Exclusion
		isDoubted, isDisturbed, isToldLate bool
		damage                             int
	}
	for name, c := range map[string]struct {
		aim     Aim
		events  []history.Event
		verdict Verdict
		want    want
	}{
		"a rival asks":                {Aim{}, contended, Verdict{}, want{answer: OneHolder}},
		"no rival asks":               {Aim{}, contended[:3], Verdict{}, want{answer: OneHolder, isDoubted: true}},
		"w1 is refused":               {Aim{}, refused, Verdict{}, want{answer: OneHolder, isDoubted: true}},
		"a safeguard may refuse w1":   {Aim{MayRefuse: true}, refused, Verdict{}, want{answer: OneHolder}},
		"a fault had no effect":       {Aim{}, contended, Verdict{Reasons: []string{"why"}}, want{answer: Unclear, isDoubted: true}},
		"the machine stalled":         {Aim{}, contended, Verdict{Disturbed: "how"}, want{answer: OneHolder, isDoubted: true, isDisturbed: true}},
		"the machine caused it":       {Aim{}, contended, Verdict{Incidents: []Incident{{Rivals: 1, Excused: true}}}, want{answer: OneHolder}},
		"a holder is told late":       {Aim{}, contended, stale, want{answer: TwoHolders, isToldLate: true, damage: 2}},
		"a fault keeps a holder away": {Aim{KeptAway: true}, contended, stale, want{answer: TwoHolders, damage: 2}},
		"w1 has too few nodes":        {Aim{Nodes: 5}, contended, stale, want{answer: TwoHolders, isDoubted: true, isDisturbed: true, damage: 2}},
	} {
		x := c.aim.Judge(&history.History{Events: c.events}, &c.verdict, false)
		if got := (want{x.Answer, x.Doubt != "", x.IsDisturbed, x.IsToldLate, x.Damage}); got != c.want {
			t.Errorf("%s: %+v, expected %+v", name, got, c.want)
		}
	}
}
