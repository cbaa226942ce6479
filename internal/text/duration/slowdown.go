package duration

import (
	"fmt"
	"math"
)

// Slowdown words a factor with at most two digits that are not 0, as in "40× slower". Only results of earlier releases have one.
func Slowdown(factor float64) string {
	unit := math.Pow(10, max(0, math.Floor(math.Log10(factor))-1))
	return fmt.Sprintf("%.0f× slower", math.Round(factor/unit)*unit)
}
