package answer

import (
	"math"
	"slices"
	"strconv"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/text/numeral"
)

// This file writes the numbers of the estimate. Each table and each sentence takes a sum of a year from amount or
// minutesOf, so that one quantity has one figure.

// rough writes a number with two digits that count, but a tiny one with one.
func rough(x float64) string { return withDigits(x, usualDigits(x), math.Round) }

func usualDigits(x float64) int {
	if x < 0.1 {
		return 1
	}
	return 2
}

// mostDigits is the precision of a float64.
const mostDigits = 16

func rounded(x float64, digits int, round func(float64) float64) float64 {
	const noise = 1e9 // the error of a division must not decide which way we round
	return numeral.Round(max(0, x), digits, func(units float64) float64 { return round(math.Round(units*noise) / noise) })
}

func withDigits(x float64, digits int, round func(float64) float64) string {
	return numeral.Plain(rounded(x, digits, round))
}

// amount writes the 95 % interval of a sum, rounded outwards. It leaves out a lower end that is next to nothing.
func amount(e annual.Estimate) string { return upTo(e, upperEnd(e)) }

func upperEnd(e annual.Estimate) float64 {
	return rounded(max(annual.Negligible, e.High), usualDigits(e.High), math.Ceil)
}

func upTo(e annual.Estimate, high float64) string {
	switch low := rounded(e.Low, usualDigits(e.Low), math.Floor); {
	case e.Low < max(annual.Negligible, e.High/20):
		return "below " + numeral.Plain(high)
	case low == high:
		return numeral.Plain(high)
	default:
		return numeral.Plain(low) + " to " + numeral.Plain(high)
	}
}

// budgetOf writes the minutes of the budget.
func budgetOf(y *annual.Year) string { return numeral.Plain(shownBudget(y)) }

// shownBudget rounds the budget's minutes, as in 53 for 99.99 %. It adds digits until each lock that fits the exact budget,
// and no other, also fits the rounded one.
func shownBudget(y *annual.Year) float64 {
	minutes := y.Budget.Minutes()
	digits := max(2, len(strconv.Itoa(int(minutes))))
	if y.Budget%time.Second == 0 && minutes < 100 {
		digits += 2
	}
	misleads := func(col annual.Column) bool {
		return (col.Without.High <= rounded(minutes, digits, math.Round)) != y.Fits(col)
	}
	for digits < mostDigits && slices.ContainsFunc(y.Columns, misleads) {
		digits++
	}
	return rounded(minutes, digits, math.Round)
}

// minutesOf is the amount of the downtime. Its upper end has enough digits to stand on its true side of the budget.
func minutesOf(y *annual.Year, col annual.Column) string {
	if y.NeverRecovers(col) {
		return neverRecovers
	}
	high, budget := upperEnd(col.Without), shownBudget(y)
	for digits := 2; digits <= mostDigits && y.Fits(col) && high > budget; digits++ {
		high = rounded(col.Without.High, digits, math.Ceil)
	}
	return upTo(col.Without, high)
}
