package year

import (
	"math"
	"strings"
	"testing"
	"time"
)

func TestAssume(t *testing.T) {
	for text, want := range map[string]Assumption{
		"deaths=1/year":         {Rate: 1, Length: 15 * time.Minute},
		"deaths=1h":             {Rate: 2, Length: time.Hour},
		" deaths = 1h, 3/year":  {Rate: 3, Length: time.Hour},
		"deaths=1/day,1s":       {Rate: 365, Length: time.Second},
		"deaths=0":              {Length: 15 * time.Minute},
		"deaths=0/year,0":       {},
		"deaths=0s":             {Rate: 2},
		"deaths=1/month,20 min": {Rate: 12, Length: 20 * time.Minute},
		"deaths=0,5/Year,1,5d":  {Rate: 0.5, Length: 36 * time.Hour},
		"deaths=0, 5h":          {Length: 5 * time.Hour},
		"deaths=0,1.5h":         {Length: 90 * time.Minute},
	} {
		all, _, err := Assume([]string{text})
		if err != nil || math.Abs(all[0].Rate-want.Rate) > 1e-9 || all[0].Length != want.Length || !all[0].IsUsers || all[1].IsUsers {
			t.Errorf("%q: %+v, %v", text, all, err)
		}
	}
	for text, says := range map[string]string{
		"death=1h": "did you mean deaths", "deaths": "expected a rate, a length", "deaths=2": "expected a rate, a length",
		"deaths=2/m": "the units are", "deaths=-1/year": "expected a rate like", "deaths=-1s": "expected a rate, a length",
		"deaths=1h,2h": "expected a rate, a length", "deaths=NaN/year": "expected a rate like", "deaths=0/moon": "the units are",
		"deaths=1/h": "overlap", "hangs=1s": "hangs is given twice", "jobs=0/s": "expected a rate like",
		"deaths=0,5h": "write deaths=0.5h. For a rate and a length, write deaths=0/year,5h", "deaths=2,15m": "ambiguous", "deaths=1h,": "expected a rate, a length",
	} {
		if _, _, err := Assume([]string{"hangs=0", text}); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v, expected %q", text, err, says)
		}
	}
}

func TestCores(t *testing.T) {
	if cores, others, err := Cores([]string{"hangs=0", " cores = 16"}); cores != 16 || len(others) != 1 || err != nil {
		t.Errorf("%d cores, %q, %v", cores, others, err)
	}
	for text, says := range map[string]string{
		"cores=0": "expected 1 to 1024", "cores=1025": "expected 1 to 1024", "cores=2.5": "expected 1 to 1024", "cores": "expected 1 to 1024",
		"cores=2 cores=4": "cores is given twice",
	} {
		if _, _, err := Cores(strings.Fields(text)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func FuzzAssume(f *testing.F) {
	f.Add("deaths=2/year,15m")
	f.Add("jobs=3/min")
	f.Fuzz(func(t *testing.T, text string) {
		all, _, _ := Assume([]string{text})
		for _, a := range all {
			if !(a.Rate >= 0) || a.Length < 0 || a.isTooMuch() {
				t.Errorf("%q gives %+v", text, a)
			}
		}
	})
}

func TestReadBudget(t *testing.T) {
	const refused = -1
	for text, want := range map[string]time.Duration{
		"": 3153600 * time.Millisecond, "99.9 %": 31536 * time.Second, "100%": 0, "30m": 30 * time.Minute,
		"99,9%": 31536 * time.Second, "99,999 %": 315360 * time.Millisecond, "53 min": 53 * time.Minute, "1d": 24 * time.Hour,
		"99.99": refused, "101%": refused, "0.01%": refused, "NaN%": refused, "-1m": refused,
	} {
		if got, err := ReadBudget(text); (err != nil) != (want == refused) || err == nil && got != want {
			t.Errorf("%q: %s, %v", text, got, err)
		}
	}
}

// twoLocks has one that is down during a death, and one that is back after 30 s.
func twoLocks(budget time.Duration) *Year {
	column := func(name string, machines int, without, slope, low, high float64) Column {
		return Column{Name: name, Machines: machines, Costs: []Cost{{
			Fault: Death.Name, Times: 1, Tries: 10, Horizon: 30 * time.Second, Loss: Loss{Without: without}, Slope: Loss{Without: slope},
			TwoHolders: &Estimate{(low + high) / 2, low, high},
		}}}
	}
	return &Year{
		TTL: time.Second, Budget: budget, Assumed: []Assumption{{Fault: Death.Name, Rate: 2, Length: 10 * time.Minute}},
		Columns: []Column{column("three", 3, 30, 0, 0.1, 0.2), column("one", 1, 600, 1, 0.3, 0.4)},
	}
}

func TestDecide(t *testing.T) {
	for name, x := range map[string]struct {
		budget             time.Duration
		change             func(*Year)
		take, then, safest string
		length             time.Duration
		rate               float64
	}{
		"the fewest machines": {40 * time.Minute, func(*Year) {}, "one", "three", "three", 20 * time.Minute, 2},
		"a shorter repair":    {10 * time.Minute, func(*Year) {}, "three", "one", "three", 5 * time.Minute, 2},
		"none fits":           {30 * time.Second, func(*Year) {}, "", "three", "three", 10 * time.Minute, 1},
		"a lock with a bug":   {time.Hour, func(y *Year) { y.Columns[1].IsSuspect = true }, "three", "", "", 10 * time.Minute, 120},
		"one without a year":  {time.Hour, func(y *Year) { y.Columns[1].Unmeasured = "no" }, "three", "", "", 10 * time.Minute, 120},
		"a tie": {40 * time.Minute, func(y *Year) {
			twin := y.Columns[0]
			twin.Name = "twin"
			y.Columns = append(y.Columns, twin)
		}, "one", "three", "three twin", 20 * time.Minute, 2},
		"intervals that touch": {40 * time.Minute, func(y *Year) { y.Columns[0].Costs[0].TwoHolders.High = 0.3 }, "one", "three", "", 20 * time.Minute, 2},
	} {
		y := twoLocks(x.budget)
		x.change(y)
		y.Decide()
		isNear := func(a, b float64) bool { return math.Abs(a/b-1) < 0.02 }
		if c := y.Nearest; y.Take != x.take || strings.Join(y.Safest, " ") != x.safest || c.Take != x.then || !isNear(c.Rate, x.rate) || !isNear(c.Length.Seconds(), x.length.Seconds()) {
			t.Errorf("%s: take %q, safest %q, nearest %+v", name, y.Take, y.Safest, *c)
		}
	}
}

func TestWhatNeverHappenedIsNoZero(t *testing.T) {
	y := twoLocks(0)
	y.Columns[0].Costs[0].Without = 0
	y.Decide()
	if got := y.Columns[0].Without; got.Mean != 0 || got.High == 0 || y.Take != "" {
		t.Errorf("%+v fits a budget of 0: %q", got, y.Take)
	}
}

func TestLongRepairsOverlap(t *testing.T) {
	y := twoLocks(time.Hour)
	y.Assumed[0].Length, y.Columns[0].Voters = 168*time.Hour, 3
	y.Columns[1].IsSuspect = true
	y.Decide()
	away := 2 * 168 / Length.Hours()
	want := (3*away*away*(1-away)+away*away*away)*Length.Minutes() + 1
	if got := y.Columns[0].Without.Mean; math.Abs(got-want) > 0.01 || y.Take != "" {
		t.Errorf("%.1f minutes, expected %.1f; take %q", got, want, y.Take)
	}
}

// A bound is no fixed cost: it shrinks with the rate, as the minutes of another lock do.
func TestABoundFollowsTheRate(t *testing.T) {
	y := twoLocks(time.Hour)
	y.Columns[0].Costs[0].Without, y.Columns[1].Machines, y.Columns[1].Costs[0].Without, y.Columns[1].Costs[0].Slope = 0, 3, 1, Loss{}
	if y.Decide(); y.Take != "three" || y.Nearest != nil && !y.Nearest.IsLength {
		t.Errorf("take %q, nearest %+v", y.Take, y.Nearest)
	}
}
