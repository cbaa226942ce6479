package annual

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lockchaos/internal/text/lists"
)

// This file has the one rule that decides, and varies its assumptions and its budget.

// Change is another value of one assumption, with the lock to take then. Take is "" if none fits.
type Change struct {
	Assumption
	IsLength bool   `json:"of_length,omitempty"`
	IsMore   bool   `json:"more,omitempty"`
	Take     string `json:"take,omitempty"`
}

// OtherBudget is the same for the budget.
type OtherBudget struct {
	Budget time.Duration `json:"budget"`
	Take   string        `json:"take,omitempty"`
}

// Decide adds up the costs of each column, and chooses. It simulates nothing.
func (y *Year) Decide() error {
	if err := y.countExpiries(); err != nil {
		return err
	}
	for i, col := range y.Columns {
		if col.Unmeasured == "" {
			y.addUp(&y.Columns[i])
		}
	}
	y.Take = y.choose()
	y.Nearest, y.NearestBudget = y.nearest(), y.nearestBudget()
	return nil
}

// Missing returns the locks that have no estimate. Each of them might be the best, so no other one is chosen.
func (y *Year) Missing() []Column {
	return lists.Where(y.Columns, func(c Column) bool { return c.Unmeasured != "" && c.Cure == nil })
}

// WithoutAGuard returns the lock to take if nothing can guard the data, or "".
func (y *Year) WithoutAGuard() string {
	other := *y
	other.IsUnguarded = true
	return other.choose()
}

// Candidates returns the locks that were measured, and in which the test found no problem. Client settings must help.
func (y *Year) Candidates() []Column {
	return slices.DeleteFunc(slices.Clone(y.Columns), func(c Column) bool { return c.Unmeasured != "" || c.IsSuspect || c.Cure != nil && !y.Helps(c) })
}

// MostMinutes returns the upper end of the minutes of outage. It decides, so that chance lets no lock fit.
func (col Column) MostMinutes() float64 { return max(col.Without.Mean, col.Without.High) }

// Fits reports whether the minutes of outage fit the budget.
func (y *Year) Fits(col Column) bool { return col.MostMinutes() <= y.Budget.Minutes() }

// Helps reports whether the settings of a cured column save at least a tenth of the downtime of its lock.
func (y *Year) Helps(cured Column) bool {
	i := slices.IndexFunc(y.Columns, func(c Column) bool { return c.Name == cured.Name })
	return i > 0 && (y.Columns[i-1].Unmeasured != "" || y.Minutes(cured) <= 0.9*y.Minutes(y.Columns[i-1]))
}

// Find returns the column of a name, or an empty one.
func (y *Year) Find(name string) Column {
	return lists.Find(y.Columns, func(c Column) bool { return c.Name == name })
}

// choose returns the lock with the fewest machines that fits the budget. Among those, one that needs no cure wins,
// and then the one with the fewest minutes. Without a guard, the fewest two holders come first.
func (y *Year) choose() string {
	if len(y.Missing()) > 0 {
		return ""
	}
	var fitting []Column
	for _, col := range y.Candidates() {
		col.Without, col.TwoHolders = y.without(col), y.ByServers(col)
		if y.Fits(col) {
			fitting = append(fitting, col)
		}
	}
	if fitting == nil {
		return ""
	}
	if y.IsUnguarded {
		fitting = safest(fitting)
	}
	cures := map[bool]int{true: 1}
	return slices.MinFunc(fitting, func(a, b Column) int {
		return cmp.Or(a.Machines-b.Machines, cures[a.Cure != nil]-cures[b.Cure != nil], cmp.Compare(a.Without.Mean, b.Without.Mean))
	}).Name
}

// safest leaves out each lock that has clearly more two holders than another. If one was not measured, the table decides.
func safest(all []Column) []Column {
	byTable := slices.ContainsFunc(all, func(c Column) bool { return c.TwoHolders == nil })
	return slices.DeleteFunc(slices.Clone(all), func(col Column) bool {
		return slices.ContainsFunc(all, func(other Column) bool {
			if byTable {
				return other.Broken < col.Broken
			}
			return other.TwoHolders.High+other.Overrun+other.Paused < col.TwoHolders.Low+col.Overrun+col.Paused
		})
	})
}

// factors yields ever larger changes, up and down in turn.
func factors(yield func(float64) bool) {
	const step, most = 1.02, 1000
	for by := step; by <= most && yield(by) && yield(1/by); by *= step {
	}
}

// rounded keeps some digits that count. The choice is tried at the value that the answer prints.
func rounded(x float64, digits int) float64 {
	if x <= 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))+1-float64(digits))
	return math.Round(x/unit) * unit
}

// nearest multiplies and divides each rate and each length alone by a growing factor. A length comes before its rate,
// because a team can shorten a repair.
func (y *Year) nearest() *Change {
	for by := range factors {
		for _, isLength := range []bool{true, false} {
			for i, a := range y.Assumed {
				other := *y
				other.Assumed, other.tested = slices.Clone(y.Assumed), y
				other.Assumed[i] = a.scaled(by, isLength)
				if take := other.choose(); take != y.Take && !other.Assumed[i].isTooMuch() {
					return &Change{Assumption: other.Assumed[i], IsLength: isLength, IsMore: by > 1, Take: take}
				}
			}
		}
	}
	return nil
}

// scaled leaves the size of a jump as it is. It was measured only once, and is no outage.
func (a Assumption) scaled(by float64, isLength bool) Assumption {
	length, unit := by*float64(a.Length), time.Second
	switch {
	case !isLength:
		a.Rate = rounded(math.Pow(by, 0.9)*a.Rate, 2) // it lags, or rounding would let it win a tie
		return a
	case a.Kind() == Jump:
		return a
	case length > float64(2*time.Hour):
		unit = time.Hour
	case length > float64(2*time.Minute):
		unit = time.Minute
	}
	a.Length = time.Duration(rounded(length/float64(unit), 2) * float64(unit)).Round(time.Microsecond)
	return a
}

// nearestBudget tries round budgets, such as 99.98 % or 99.9 %.
func (y *Year) nearestBudget() *OtherBudget {
	for by := range factors {
		other, share := *y, rounded(by*float64(y.Budget)/float64(Length), 1)
		other.Budget = time.Duration(min(share, 0.5) * float64(Length)).Round(time.Microsecond)
		if take := other.choose(); take != y.Take {
			return &OtherBudget{other.Budget, take}
		}
	}
	return nil
}
