package annual

import (
	"errors"
	"testing"
	"time"
)

func TestAVagueCostIsARangeUnlessItDecides(t *testing.T) {
	for _, x := range []struct {
		assume, budget string
		tells          bool
	}{
		{"hangs=100/year", "30m", true},
		{"hangs=100/year", "1m", true},
		{"hangs=100/year", "20m", false}, // the range is from 4 to 29 minutes
		{"hangs=100/year,21s", "40m", false},
		{"hangs=100/year,21s", "1m", true},
	} {
		at := func(seconds float64) []Point { return []Point{{20 * time.Second, seconds}} }
		cost := Cost{Fault: Hang.Name, Times: 1, Tries: 3, Curve: at(10), Least: at(2.5), Most: at(17.5)}
		y := Year{Columns: []Column{{Name: "one", Machines: 1, Costs: []Cost{cost}}}}
		for _, f := range Faults() {
			y.Assumed = append(y.Assumed, Assumption{Fault: f.Name, Length: 20 * time.Second})
		}
		if err := y.Revise([]string{x.assume}, x.budget); x.tells && err != nil || !x.tells && !errors.Is(err, ErrUnmeasured) {
			t.Errorf("%+v: %v", x, err)
		}
	}
}
