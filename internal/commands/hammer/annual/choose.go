package annual

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/numeral"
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
	return lists.Where(y.Columns, func(c Column) bool { return c.Unmeasured != "" && !c.IsFixed() })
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

// Fits reports whether the downtime fits the budget. Its upper end decides, so that chance lets no lock fit.
func (y *Year) Fits(col Column) bool { return col.Without.High <= y.Budget.Minutes() }

// Saves reports whether cured, a lock with client settings, has at least a tenth less downtime than plain, the same lock
// without them. It is also true if plain has no estimate.
func (y *Year) Saves(plain, cured Column) bool {
	return plain.Unmeasured != "" || y.Downtime(cured).Mean <= 0.9*y.Downtime(plain).Mean
}

// Helps reports whether the client settings of a column are worth advising. It compares the column with its plain lock,
// which is the column before it.
func (y *Year) Helps(cured Column) bool {
	i := slices.IndexFunc(y.Columns, func(c Column) bool { return c.Name == cured.Name })
	return i > 0 && y.Saves(y.Columns[i-1], cured)
}

// Find returns the column of a name, or an empty one.
func (y *Year) Find(name string) Column {
	return lists.Find(y.Columns, func(c Column) bool { return c.Name == name })
}

// choose returns the lock with the fewest machines that fits the budget, and that no other one dominates. Among those,
// one that needs no fix wins, and then the one with the least downtime. Without a guard, the fewest violations come first.
func (y *Year) choose() string {
	if len(y.Missing()) > 0 {
		return ""
	}
	var fitting []Column
	for _, col := range y.Candidates() {
		col.Without, col.TwoHolders = y.Downtime(col), y.ByServers(col)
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
	rank := map[bool]int{true: 1}
	isDominated := func(col Column) int { return rank[slices.ContainsFunc(fitting, col.isDominatedBy)] }
	return slices.MinFunc(fitting, func(a, b Column) int {
		return cmp.Or(isDominated(a)-isDominated(b), a.Machines-b.Machines, rank[a.IsFixed()]-rank[b.IsFixed()], cmp.Compare(a.Without.Mean, b.Without.Mean))
	}).Name
}

// Negligible is the smallest sum of a year that gets a number of its own.
const Negligible = 0.01

// isDominatedBy reports whether another lock is no worse in machines, downtime and violations, and clearly better in one.
func (col Column) isDominatedBy(other Column) bool {
	if other.Machines > col.Machines || col.TwoHolders == nil || other.TwoHolders == nil {
		return false
	}
	isBetter := other.Machines < col.Machines
	for _, pair := range [][2]Estimate{{col.Without, other.Without}, {*col.TwoHolders, *other.TwoHolders}} {
		own, its := pair[0], pair[1]
		if its.Mean > own.Mean && its.High > max(own.High, Negligible) {
			return false
		}
		isBetter = isBetter || max(its.High, Negligible) < own.Low
	}
	return isBetter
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

// smallestChange returns the first result of try for ever larger factors, up and down in turn, or nil. It takes long
// strides until one has a result, and then repeats that stride in small steps.
func smallestChange[T any](try func(by float64) *T) *T {
	const step, stride, most = 1.02, 12, 1000
	after := func(steps int) *T {
		by := math.Pow(step, float64(steps))
		if found := try(by); found != nil {
			return found
		}
		return try(1 / by)
	}
	for end := stride; math.Pow(step, float64(end)) <= most; end += stride {
		if found := after(end); found != nil {
			for steps := end - stride + 1; steps < end; steps++ {
				if nearer := after(steps); nearer != nil {
					return nearer
				}
			}
			return found
		}
	}
	return nil
}

// rounded keeps some digits that count. The choice is tried at the value that the answer prints.
func rounded(x float64, digits int) float64 { return numeral.Round(x, digits, math.Round) }

// nearest multiplies and divides each rate and each length alone by a growing factor. A length comes before its rate,
// because a team can shorten a repair.
func (y *Year) nearest() *Change {
	return smallestChange(func(by float64) *Change {
		for _, isLength := range []bool{true, false} {
			for i, a := range y.Assumed {
				if a.Rate == 0 {
					continue
				}
				other := *y
				other.Assumed, other.tested = slices.Clone(y.Assumed), y
				other.Assumed[i] = a.scaled(by, isLength)
				if take := other.choose(); take != y.Take && !other.Assumed[i].isTooMuch() {
					return &Change{Assumption: other.Assumed[i], IsLength: isLength, IsMore: by > 1, Take: take}
				}
			}
		}
		return nil
	})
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
	return smallestChange(func(by float64) *OtherBudget {
		other, share := *y, rounded(by*float64(y.Budget)/float64(Length), 1)
		other.Budget = time.Duration(min(share, 0.5) * float64(Length)).Round(time.Microsecond)
		if take := other.choose(); take != y.Take {
			return &OtherBudget{other.Budget, take}
		}
		return nil
	})
}
