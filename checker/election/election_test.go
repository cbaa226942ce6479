package election

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/history"
)

// story reads steps such as "w1 leads, 5s, w1 cut, overdue", with a round of 10 s and so a bound of 3 m. w1 leads
// and w2 follows before.
func story(text string) *State {
	h := &history.History{Events: []history.Event{{Seq: 1, Kind: history.Note, Code: Begins, Value: int64(10 * time.Second)}}}
	var now time.Duration
	for step := range strings.SplitSeq("w1 campaigns, w1 leads, w2 campaigns, "+text, ", ") {
		if passed, err := time.ParseDuration(step); err == nil {
			now += passed
			continue
		}
		words := append(strings.Fields(step), "", "")
		e := history.Event{Seq: int64(len(h.Events) + 1), T: now, Kind: history.Note, Host: words[0], Code: words[1], Text: words[2]}
		switch e.Code {
		case "":
			e.Host, e.Code = "", step
		case "dies":
			e.Kind = history.Exit
		case "cut":
			e.Kind, e.Fault = history.Fault, &history.FaultStep{Step: history.FaultStart, Targets: []string{e.Host + ">n1"}}
		case "healed":
			e.Kind, e.Fault = history.Fault, &history.FaultStep{Step: history.FaultHealed, Targets: []string{e.Host + ">n1"}}
		}
		h.Events = append(h.Events, e)
	}
	return Read(h)
}

func TestRules(t *testing.T) {
	for text, want := range map[string][]Kind{
		"w1 disturbed, w2 leads, 179s, overdue":                                 nil,
		"w1 disturbed, w2 leads, 3m, overdue":                                   {EndlessOverlap},
		"w2 leads, 1ms, w1 follows, 1s, overdue":                                nil,
		"w2 leads, 1s, overdue":                                                 {NeedlessOverlap},
		"w1 stops, w2 leads, 1s, overdue":                                       nil,
		"w1 dies, 3m, overdue":                                                  {NoLeader},
		"w1 dies, w2 dies, 3m, overdue":                                         nil,
		"w1 cut, w1 follows, 3m, overdue, w1 healed, 2m, overdue":               nil,
		"w1 stops, w1 stopped, w2 leads, 3m, overdue":                           {StoppedLeader},
		"w2 stops, 3m, overdue":                                                 {HangingStop},
		"w2 stops, w2 intrudes delete, w3 campaigns, w3 leads, 1s, overdue":     {Trespass},
		"w2 stops, w2 intrudes, 3s, w1 follows":                                 {Trespass},
		"w2 stops, w2 intrudes, 1m, w1 follows":                                 nil,
		"w2 stops, w2 intrudes, w1 stops, w1 follows":                           nil,
		"w1 disturbed, w2 disturbed, w2 intrudes set, w2 leads, 1s, w1 follows": nil,
		"w1 follows, w1 abdicates, 1s, overdue":                                 {Abdication},
		"w1 follows, w1 abdicates, 1ms, w1 leads, 1s, overdue":                  nil,
		"w2 dies signal":                                                        {Crash},
	} {
		var got []Kind
		for _, b := range story(text).Breaches {
			got = append(got, b.Kind)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: breaches %v, want %v", text, got, want)
		}
	}
}

func TestLongestTimes(t *testing.T) {
	s := story("w1 disturbed, w2 leads, 4s, w1 follows, w2 dies, 11s, w1 leads, w1 follows, 2s, w1 leads, w1 stops, 1m, w1 stopped")
	if s.LongestOverlap.Lasted != 4*time.Second || s.LongestVacancy.Lasted != 11*time.Second {
		t.Errorf("two leaders for %s and none for %s, want 4s and 11s", s.LongestOverlap.Lasted, s.LongestVacancy.Lasted)
	}
}

func TestOverlapIsMeasuredBeyondItsBreach(t *testing.T) {
	s := story("w2 leads, 1s, overdue, 4s, w1 follows, w2 dies, 1h, overdue")
	if len(s.Breaches) != 1 || s.LongestOverlap.Lasted != 5*time.Second {
		t.Errorf("%d breaches and an overlap of %s, want one and 5s", len(s.Breaches), s.LongestOverlap.Lasted)
	}
}
