package hammer

import (
	"regexp"
	"strings"
	"testing"

	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/notation"
	"lockchaos/internal/testkit/testtier"
)

func TestADownCellSaysWhatTheWorkersSaw(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c, _ := simulated(t, unguarded("crash", "redlock"), nil)
	for i, x := range c.result.Rows[0].Trials {
		if x.Work == trial.Down {
			c.result.Rows[0].Trials[i].Errors = []trial.CommonError{{Call: "release", Text: "TypeError", N: 21, Of: 21}}
		}
	}
	want := regexp.MustCompile(`21 of 21 releases failed with .{1,6}TypeError.* it still gave \d+ grants in \d+ s`)
	for _, format := range []string{"terminal", "markdown", "html"} {
		if text := strings.Join(strings.Fields(plainWords(t, c, format)), " "); !want.MatchString(text) {
			t.Errorf("the %s lacks the error or the grants:\n%s", format, text)
		}
	}
}

// At the end of these pauses, a rival has the lock, and another worker has waited for its turn since the pause began.
func TestAQueueBehindAPausedHolderIsNotDown(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "early-pause", "redsync-single")
	o.Guards.Value, o.Work.Value, o.Seed.Value = []string{"version"}, "200ms", 105
	c, _ := simulated(t, o, nil)
	if worst := c.result.Locks()[0].Trials().Worst(); worst != trial.Held {
		t.Errorf("the cell is %s:\n%s", worst, said(t, c))
	}
}

// node-redlock turns each error into a refusal, so only the traffic has the redirections.
func TestARedlockOnTheNodesOfAClusterIsExplained(t *testing.T) {
	h := notation.Parse(t, "== x\nttl=1000\n10-11 w1 acquire refused\n5000 fault deadline deadline error\n")[0].H
	for i, e := range h.Events {
		if e.Fault != nil {
			h.Events[i].Fault.Traffic = &history.Traffic{Links: []history.LinkTraffic{{Errors: map[string]history.Count{"MOVED": {N: 8}}}}}
		}
	}
	r, err := facts.New(h)
	if err != nil {
		t.Fatal(err)
	}
	if why := whyNoGrant(r); !strings.Contains(why, "MOVED 8 times") || !strings.Contains(why, "cannot form a Redlock") {
		t.Error(why)
	}
}

func TestAdaptersOfOneNameAreToldApart(t *testing.T) {
	o := defaults()
	o.Locks.Value = []string{"sh lock.sh old", "single", "sh lock.sh new"}
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	if text := strings.Join(strings.Fields(said(t, c)), " "); !regexp.MustCompile(`your command, \S+ is lock 1 and \S+-2 is lock 3\.`).MatchString(text) {
		t.Error(text)
	}
}
