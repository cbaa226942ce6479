package annual

import (
	"math"
	"testing"
	"time"
)

// estimated returns the sums of a column. In a year, each machine dies twice for 15 minutes and hangs 4 times for 20 s.
// Each zone fails 0.5 times for 2 hours.
func estimated(t *testing.T, col Column) Column {
	y := &Year{TTL: 30 * time.Second, Budget: time.Hour, Columns: []Column{col}, Assumed: []Assumption{
		{Fault: Death.Name, Rate: 2, Length: 15 * time.Minute},
		{Fault: Hang.Name, Rate: 4, Length: 20 * time.Second},
		{Fault: Zone.Name, Rate: 0.5, Length: 2 * time.Hour},
	}}
	if err := y.Decide(); err != nil {
		t.Fatal(err)
	}
	if y.Columns[0].TwoHolders == nil {
		t.Fatal("the estimate does not count two holders")
	}
	return y.Columns[0]
}

func expectFigure(t *testing.T, what string, got, want float64) {
	t.Helper()
	if !(math.Abs(got-want) < 1e-6) {
		t.Errorf("%s: %.7f, expected %.7f", what, got, want)
	}
}

func chance(p float64) *Estimate { return &Estimate{Mean: p, Low: p, High: p} }

// Each of three machines has a zone of its own, so the outage of a zone is a death of 2 hours.
func TestThreeMachinesByHand(t *testing.T) {
	col := estimated(t, Column{Name: "three", Machines: 3, Voters: 3, Costs: []Cost{
		{Fault: Death.Name, Times: 3, Tries: 100, Curve: []Point{{time.Minute, 6}}, Slope: 0.01, TwoHolders: chance(0.01)},
		{Fault: Hang.Name, Times: 3, Tries: 100, Curve: []Point{{10 * time.Second, 2}, {30 * time.Second, 6}}, TwoHolders: chance(0.05)},
	}})

	// fault   in a year     seconds of one              seconds in a year
	// death   2 × 3 = 6     6 + 0.01 × 840 = 14.4       86.4
	// hang    4 × 3 = 12    halfway from 2 to 6 = 4     48
	// zone    0.5 × 3 = 1.5 6 + 0.01 × 7140 = 77.4      116.1
	// The sum is 250.5 s, or 4.175 minutes.
	//
	// A machine is away for 2 × 900 + 4 × 20 + 0.5 × 7200 = 5480 of 31,536,000 s, so p = 0.00017377.
	// At least two of three are away with the chance 3p² - 2p³ = 9.0577e-8. Of 525,600 minutes, that is 0.0476073.
	expectFigure(t, "minutes without a majority", col.Overlap, 0.0476073)
	expectFigure(t, "minutes of outage", col.Without.Mean, 4.175+0.0476073)

	// 6 × 0.01 + 12 × 0.05 + 1.5 × 0.01 = 0.675
	expectFigure(t, "faults with two holders", col.TwoHolders.Mean, 0.675)
}

// Five machines share three zones, so the outage of a zone has its own measurement.
func TestFiveMachinesByHand(t *testing.T) {
	col := estimated(t, Column{Name: "five", Machines: 5, Voters: 5, Costs: []Cost{
		{Fault: Death.Name, Times: 5, Tries: 100, Curve: []Point{{time.Minute, 3}}, Slope: 0.1, IsRange: true, TwoHolders: chance(0.002)},
		{Fault: Zone.Name, Times: 3, Tries: 100, Curve: []Point{{time.Hour, 60}}, TwoHolders: chance(0.1)},
	}})

	// fault   in a year      seconds of one             seconds in a year
	// death   2 × 5 = 10     3 to 3 + 0.1 × 840 = 87    30 to 870
	// zone    0.5 × 3 = 1.5  60                         90
	// The sum is 120 to 960 s, or 2 to 16 minutes.
	//
	// A machine is away for 2 × 900 + 0.5 × 7200 = 5400 s, so p = 0.00017123.
	// At least three of five are away with a chance of about 10p³ = 5.02e-11, which is 0.0000264 minutes.
	expectFigure(t, "least minutes of outage", col.Without.Low, 2+0.0000264)
	expectFigure(t, "most minutes of outage", col.Without.Mean, 16+0.0000264)

	// 10 × 0.002 + 1.5 × 0.1 = 0.17
	expectFigure(t, "faults with two holders", col.TwoHolders.Mean, 0.17)
}
