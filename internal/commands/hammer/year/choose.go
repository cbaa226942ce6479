package year

import (
	"math"
	"slices"
	"time"
)

// This file has the one rule that decides, and varies its assumptions.

// Change is another value of one assumption, with the lock to take then. Take is "" if none fits.
type Change struct {
	Assumption
	IsLength bool   `json:"of_length,omitempty"`
	IsMore   bool   `json:"more,omitempty"`
	Take     string `json:"take,omitempty"`
}

// Decide adds up the costs of each column, and chooses.
func (y *Year) Decide() {
	for i := range y.Columns {
		if y.Columns[i].Unmeasured == "" {
			y.addUp(&y.Columns[i])
		}
	}
	y.Take = y.choose(Assumption{})
	y.Nearest = y.nearest()
	y.Safest = y.safest()
}

// Candidates returns the locks that were measured, and in which the test found no problem.
func (y *Year) Candidates() []Column {
	return slices.DeleteFunc(slices.Clone(y.Columns), func(c Column) bool { return c.Unmeasured != "" || c.IsSuspect })
}

// Fits reports whether the minutes of outage fit the budget.
func (y *Year) Fits(col Column) bool { return y.minutesWith(col, Assumption{}) <= y.Budget.Minutes() }

// Find returns the column of a name, or an empty one.
func (y *Year) Find(name string) Column {
	if i := slices.IndexFunc(y.Columns, func(c Column) bool { return c.Name == name }); i >= 0 {
		return y.Columns[i]
	}
	return Column{}
}

// choose returns the lock with the fewest machines that fits the budget, and among those the one with the fewest
// minutes. One assumption may be changed.
func (y *Year) choose(changed Assumption) string {
	var best Column
	fewest := 0.0
	for _, col := range y.Candidates() {
		minutes := y.minutesWith(col, changed)
		isBetter := best.Name == "" || col.Machines < best.Machines || col.Machines == best.Machines && minutes < fewest
		if minutes <= y.Budget.Minutes() && isBetter {
			best, fewest = col, minutes
		}
	}
	return best.Name
}

// minutesWith takes the bound of minutes that never happened.
func (y *Year) minutesWith(col Column, changed Assumption) float64 {
	minutes := y.without(col, changed)
	return max(minutes.Mean, minutes.High)
}

// mostFactor is the largest change of an assumption that nearest tries.
const mostFactor = 1000

// nearest multiplies and divides each rate and each length alone by a growing factor. A length comes before its rate,
// because a team can shorten a repair.
func (y *Year) nearest() *Change {
	const step = 1.01
	for factor := step; factor <= mostFactor; factor *= step {
		for _, isLength := range []bool{true, false} {
			for _, a := range y.Assumed {
				for _, by := range []float64{factor, 1 / factor} {
					c := Change{Assumption: a.scaled(by, isLength), IsLength: isLength, IsMore: by > 1}
					c.Take = y.choose(c.Assumption)
					if c.Take != y.Take && !c.isTooMuch() {
						return &c
					}
				}
			}
		}
	}
	return nil
}

// scaled leaves the size of a jump as it is. It was measured only once, and is no outage.
func (a Assumption) scaled(by float64, isLength bool) Assumption {
	switch {
	case !isLength:
		a.Rate *= by
	case a.Kind() != Jump:
		a.Length = time.Duration(math.Round(by * float64(a.Length)))
	}
	return a
}

// safest returns each lock whose interval lies below those of all locks with another number of machines, and above none.
func (y *Year) safest() (names []string) {
	all := slices.DeleteFunc(y.Candidates(), func(c Column) bool { return c.TwoHolders == nil })
	for _, col := range all {
		hasRival := slices.ContainsFunc(all, func(other Column) bool { return other.TwoHolders.Low > col.TwoHolders.High })
		isInDoubt := slices.ContainsFunc(all, func(other Column) bool {
			if other.Machines == col.Machines {
				return other.TwoHolders.High < col.TwoHolders.Low
			}
			return other.TwoHolders.Low <= col.TwoHolders.High
		})
		if hasRival && !isInDoubt {
			names = append(names, col.Name)
		}
	}
	return names
}
