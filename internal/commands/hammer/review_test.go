package hammer

import (
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/annual"
)

// This file checks what a reviewer reads on the first screen of the page, and in its sum.

func revised(t *testing.T, change func(*annual.Year)) *hammered {
	t.Helper()
	c := saved(t)
	change(c.result.Year)
	if err := c.result.Decide(); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestEachAdvisedSetUpHasItsZones(t *testing.T) {
	c := revised(t, func(y *annual.Year) { y.Budget = 100 * time.Minute })
	page := plainWords(t, c, "html")
	for _, words := range []string{"% uptime or more, use Sentinel across three zones.", "Sentinel across three zones and Redlock (5) with our redsync wrapper across three zones meet", "h or more, use Sentinel across three zones."} {
		if !strings.Contains(page, words) {
			t.Errorf("the page lacks %q:\n%.2500s", words, page)
		}
	}
}

func TestABudgetInMinutesIsNoLongPercentage(t *testing.T) {
	for budget, want := range map[time.Duration]string{
		120 * time.Minute:   "one Redis is the smallest set-up that meets the budget of 120 minutes.",
		time.Second * 6:     "the budget of 0.1 minutes. The set-up with the least downtime",
		annual.Length / 200: "one Redis is the smallest set-up that meets 99.5 %.",
	} {
		expectInEachFormat(t, revised(t, func(y *annual.Year) { y.Budget = budget }), want)
	}
}

func TestTheFirstScreenSaysWhatTheViolationsRestOn(t *testing.T) {
	c := revised(t, func(y *annual.Year) {
		for i := range y.Columns[:3] {
			y.Columns[i].IsReal, y.Columns[i].ViolationsFrom, y.Columns[i].Renews = true, annual.BySimulation, true
		}
	})
	opening, _, _ := strings.Cut(plainWords(t, c, "html"), "How the annual estimate adds up")
	for _, words := range []string{
		"with 1.5 violations a year, excluding pauses", "come from the simulation of a built-in lock", "With one Redis and Sentinel, a watchdog renews the lease.",
		"Sentinel with client settings 3 machines 2.9 min",
	} {
		if !strings.Contains(opening, words) {
			t.Errorf("the first screen lacks %q:\n%s", words, opening)
		}
	}
}

func TestTheSumOfARangeHasBothEndsOfEachPart(t *testing.T) {
	c := revised(t, func(y *annual.Year) {
		*y.Columns[1].Cost(annual.Death.Name) = annual.Cost{
			Fault: annual.Death.Name, Times: 3, Curve: []annual.Point{{Length: 5 * time.Minute, Seconds: 100}}, Slope: 0.5, IsRange: true, TwoHolders: &annual.Estimate{Mean: 0.0126},
		}
	})
	page := plainWords(t, c, "html")
	for _, words := range []string{"2 × 3 × 100 to 400 s = 10 to 40", "2 × 3 × 0.013 = 0.08"} {
		if !strings.Contains(page, words) {
			t.Errorf("the sum lacks %q", words)
		}
	}
	if strings.Contains(page, " 0 of 0") {
		t.Error("a fault that looks for no second holder has a count")
	}
}

func TestAdviceFromPercentilesNamesTheHeavierTail(t *testing.T) {
	with := func(work string, ttl time.Duration) *hammered {
		return revised(t, func(y *annual.Year) {
			var err error
			if y.Work, err = annual.ReadWork(work, ttl); err != nil {
				t.Fatal(err)
			}
			y.TTL, y.Workers, y.Keys, y.Jobs, y.LeastWork, y.MostWork = ttl, 12, 150, 0.5, y.Work.Mean, y.Work.Mean
		})
	}
	const unknown = "Your input does not show the longest delays."
	expectInEachFormat(t, with("p50=4s,p99=20s", 45*time.Second), "A lease of 4 min brings", unknown+" With a heavier tail, you have 1300 violations a year, and need a lease of ")
	expectInEachFormat(t, with("p50=4s,p99=20s", 4*time.Minute), unknown+" With a heavier tail, you have 7.1 violations a year") // the advised lease
	for _, c := range []*hammered{with("p50=4s,p99=20s", time.Hour), with("lognormal,p50=4s,p99=20s", 45*time.Second)} {
		if text := inTerminal(t, c); strings.Contains(text, unknown) {
			t.Errorf("expected no sentence on a heavier tail with a lease of an hour or a named distribution:\n%s", text)
		}
	}
}

func TestAResultOfRealServersSaysWhatItHasNotMeasured(t *testing.T) {
	c := revised(t, func(y *annual.Year) {
		for i := range y.Columns {
			col := &y.Columns[i]
			col.IsReal, col.ViolationsFrom, col.Cost(annual.Jump.Name).Tries = true, annual.BySimulation, 0
		}
	})
	if page := plainWords(t, c, "html"); !strings.Contains(page, "has its clock set forward (60 s) not measured") || strings.Contains(page, "soon returns n/a untested") {
		t.Errorf("expected \"not measured\" for the downtime of a clock jump, and for the outage of a returning master:\n%s", page)
	}
	if err := c.result.Year.Revise([]string{"splits=30m"}, ""); err != nil {
		t.Fatal(err)
	}
	expectInEachFormat(t, c, "The saved result cannot give the violations for a fault of another length.")
}
