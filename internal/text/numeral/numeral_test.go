package numeral

import (
	"math"
	"testing"
)

func TestRoundGivesTheNumberThatAReaderSees(t *testing.T) {
	for want, got := range map[string]float64{
		"0": Round(0, 2, math.Ceil), "+Inf": Round(math.Inf(1), 2, math.Round), "0.3": Round(0.26, 1, math.Round), "0.0012": Round(0.00129, 2, math.Floor),
		"1300": Round(1201, 2, math.Ceil), "100": Round(99.96, 3, math.Round), "-4.6": Round(-4.56, 2, math.Round),
	} {
		if Plain(got) != want {
			t.Errorf("%s, expected %s", Plain(got), want)
		}
	}
}

func TestCommas(t *testing.T) {
	for n, want := range map[int]string{999: "999", 1000: "1,000", 12003045: "12,003,045"} {
		if got := Commas(n); got != want {
			t.Errorf("%s, expected %s", got, want)
		}
	}
}
