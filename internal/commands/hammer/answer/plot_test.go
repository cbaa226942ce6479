package answer

import (
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/annual"
)

func TestMinutesStandOnTheirSideOfTheBudget(t *testing.T) {
	const usual = 3153600 * time.Millisecond // 52.56 minutes
	for _, x := range []struct {
		minutes annual.Estimate
		budget  time.Duration
		want    string
	}{
		{annual.Estimate{Mean: 33.3}, usual, "33 of 53"},
		{annual.Estimate{Mean: 52.7}, usual, "53 of 52.6"},
		{annual.Estimate{Mean: 107}, 2 * usual, "110 of 105"},
		{annual.Estimate{Mean: 105.05}, 2 * usual, "105 of 105.1"},
		{annual.Estimate{Mean: 104.4}, 104 * time.Minute, "104.4 of 104"},
		{annual.Estimate{Low: 20, Mean: 106}, 107 * time.Minute, "20 to 106 of 107"},
		{annual.Estimate{High: 1.1}, 75 * time.Second, "below 1.1 of 1.25"},
	} {
		y := &annual.Year{Budget: x.budget, Columns: []annual.Column{{Without: x.minutes}}}
		if got := minutesOf(y, y.Columns[0]) + " of " + budgetOf(y); got != x.want {
			t.Errorf("%+v within %s reads %q, expected %q", x.minutes, x.budget, got, x.want)
		}
	}
}
