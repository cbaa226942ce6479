package results

import (
	"time"

	"lockchaos/checker"
	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
)

// Only runs with a history of version 1 have these files.
const (
	TimelineFile = "timeline.json"
	counterPage  = "porcupine-counter.html"
)

// JudgeHistory judges a history of any version.
func JudgeHistory(h *history.History) (*checker.Verdict, error) {
	if !h.Header.Judgeable() {
		return inconclusive("a history of version 1 has no record of the servers, and no verdict was saved with it: run the scenario again"), nil
	}
	return checker.Judge(h)
}

// IsVersion1 reports whether a run has a history of version 1. Such a run cannot be judged again.
func IsVersion1(dir string) bool {
	h, err := openHeader(HistoryPath(dir))
	return err == nil && !h.Judgeable()
}

// keepVerdict returns the saved assessment of a run of version 1. It writes nothing.
func keepVerdict(dir string, m *Manifest, h *history.History) (*Assessment, error) {
	a := m.assessment()
	a.Dir, a.Kept = dir, true
	err := Load(dir, VerdictFile, a)
	if notExist(err) {
		a.Verdict, err = JudgeHistory(h)
		a.Differences = m.Expect.Compare(a.Verdict)
	}
	if err != nil {
		a.Error = err.Error()
	}
	return a, err
}

// timelineOf returns the timeline of a run. For version 1 it prefers the saved one: only that shows
// the keys at the nodes as the saved verdict saw them.
func timelineOf(dir string, h *history.History, v *checker.Verdict) (*timeline.Timeline, error) {
	var saved savedTimeline
	if h.Header.Judgeable() || Load(dir, TimelineFile, &saved) != nil || saved.TTL != h.Header.TTL {
		return timeline.FromVerdict(h, v)
	}
	for _, m := range saved.Moments {
		saved.Steps = append(saved.Steps, chain.Step{At: m.T, What: chain.Noted, Actor: m.Lane, Text: m.Words})
	}
	for i, f := range saved.Faults {
		saved.Faults[i].Hit = f.Targets
	}
	return &saved.Timeline, nil
}

// savedTimeline is the content of TimelineFile, which has its steps only in words.
type savedTimeline struct {
	timeline.Timeline
	Moments []struct {
		T           time.Duration
		Lane, Words string
	}
}
