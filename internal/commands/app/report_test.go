package app

import (
	"strings"
	"testing"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/report/document"
)

// A good answer must not hide an experiment that leaves the safety of the data open.
func TestHeadline(t *testing.T) {
	for _, c := range []struct {
		open Answer
		want string
	}{
		{Answer{Fault: Expire}, "No answer"},
		{Answer{Fault: RedisDown, Alone: 1}, "No answer"},
		{Answer{Fault: SlowAcquire, Accepted: 1}, "No answer"},
		{Answer{Fault: SlowAcquire}, "No write without the lock was seen"},
	} {
		c.open.Verdict = NoAnswer
		r := Report{Trials: []Outcome{{Answers: []Answer{{Fault: Steal, Verdict: Harmless}}}, {Answers: []Answer{c.open}}}}
		if got := r.Headline(); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %q, want %q", c.open.Fault, got, c.want)
		}
	}
}

func TestPagesShowTextsOfUsersAsText(t *testing.T) {
	const markup = "<i>x</i>"
	texts := []string{markup}
	locks := []Lock{{Pattern: markup, Guards: []Guard{{Text: markup}}, Use: Use{Lease: 1, Same: markup, Closest: []*Hold{{Key: markup}}}}}
	trials := []Outcome{{Fault: Expire, Failed: true, Failure: markup, Answers: []Answer{{Lock: markup, Verdict: NotFenced, Evidence: texts}}}}
	stops := []Stop{{At: markup, Note: markup, Outputs: texts, Differences: []verdict.Difference{{What: markup, Serial: markup, Overlapped: markup}}}}
	for want, d := range map[int]document.Document{
		10: (&Report{Command: texts, Locks: locks, Trials: trials}).document(),
		15: (&Comparison{Command: texts, Verdict: Damage, Locks: locks, Stops: stops, Varying: texts, Notes: texts, Reads: texts, Observed: texts}).document(),
	} {
		var page strings.Builder
		if err := d.HTML(&page); err != nil || strings.Contains(page.String(), "<i>") || strings.Count(page.String(), "&lt;i&gt;x") < want {
			t.Errorf("expected %d escaped texts, %v:\n%s", want, err, &page)
		}
	}
}
