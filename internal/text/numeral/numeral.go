// Package numeral rounds and writes the numbers of a report.
package numeral

import (
	"math"
	"strconv"
)

// Round keeps some significant digits. round is math.Round, math.Floor or math.Ceil. The result equals the decimal
// number that a reader sees, so 0.3 is never 0.30000000000000004.
func Round(x float64, digits int, round func(float64) float64) float64 {
	if x == 0 || math.IsInf(x, 0) {
		return x
	}
	exponent := math.Floor(math.Log10(math.Abs(x))) + 1 - float64(digits)
	units := round(x / math.Pow(10, exponent))
	if exponent < 0 {
		return units / math.Pow(10, -exponent)
	}
	return units * math.Pow(10, exponent)
}

// Plain writes all digits of a number, without an exponent.
func Plain(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }

// Commas writes a count with commas between thousands.
func Commas(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
