package year

import (
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/mathext"
)

// This file adds up the costs.

// Year is the part of hammer.json that says what a year costs.
type Year struct {
	TTL time.Duration `json:"ttl"`
	// DownAfter is 0 if no lock has Sentinels, or if they differ.
	DownAfter time.Duration `json:"down_after,omitempty"`
	// HasOtherTimeouts is set if the cells had another lease or down-after than the year.
	HasOtherTimeouts bool `json:"other_timeouts,omitempty"`
	// Rest is the mean time from a release to the next job of that worker.
	Rest time.Duration `json:"rest"`
	// Jobs is the number of jobs in a second. Odds is the command that counts the pauses of workers.
	Jobs float64 `json:"jobs_per_second"`
	Odds string  `json:"odds"`
	// Cores are those of each worker. Releases up to 0.10.0 saved none.
	Cores int `json:"cores,omitempty"`
	// Budget is the longest outage that a year may have.
	Budget  time.Duration `json:"budget"`
	Assumed []Assumption  `json:"assumed"`
	Columns []Column      `json:"locks"`
	// Take names the lock to take, or is "". Nearest is the smallest change of one assumption that changes that.
	Take    string  `json:"take,omitempty"`
	Nearest *Change `json:"nearest,omitempty"`
	// Safest names the locks that have clearly the fewest faults with two holders.
	Safest []string `json:"safest,omitempty"`
}

// Column is the year of one lock.
type Column struct {
	Name string `json:"name"`
	// Lock is its text for --locks.
	Lock     string `json:"lock"`
	Machines int    `json:"machines"`
	// Voters is the number of machines of which a majority must be up, or 0.
	Voters int `json:"voters,omitempty"`
	// IsRecipe is set for the column that only the year has.
	IsRecipe bool `json:"recipe,omitempty"`
	// IsReal is set if the costs come from the cells on real servers.
	IsReal bool `json:"real,omitempty"`
	// IsSuspect is set if the lock cannot be the choice: the test has found a problem with it, or is inconclusive.
	IsSuspect bool `json:"suspect,omitempty"`
	// Unmeasured says why the column has no costs. Command would measure them, or is "".
	Unmeasured string `json:"unmeasured,omitempty"`
	Command    string `json:"command,omitempty"`
	// Jobs is the number of jobs in a second without faults.
	Jobs  float64 `json:"jobs_per_second,omitempty"`
	Costs []Cost  `json:"costs,omitempty"`
	// Overlap is the part of Without in which independent faults have taken that majority.
	Overlap float64 `json:"minutes_of_overlap,omitempty"`
	// These are the sums for a year. Without has the minutes of outage. TwoHolders counts faults, and is nil if it was not measured.
	Without    Estimate  `json:"minutes_without_work"`
	TwoHolders *Estimate `json:"two_holders,omitempty"`
	// Slow is only in files of earlier releases.
	Slow Estimate `json:"minutes_slow,omitzero"`
}

// Cost is the mean cost of one fault of any one machine.
type Cost struct {
	Fault string `json:"fault"`
	// Times multiplies the rate. It is the number of machines, but 1 for an upgrade, which includes them all.
	Times int `json:"times"`
	Tries int `json:"tries"`
	Loss
	// TwoHolders is the chance that the fault causes two holders, or nil.
	TwoHolders *Estimate `json:"two_holders,omitempty"`
	// From the length Horizon on, each further second of the fault adds Slope. If the assumed fault is shorter,
	// AtHorizon is the loss of one that long.
	Horizon   time.Duration `json:"horizon"`
	AtHorizon Loss          `json:"at_horizon,omitzero"`
	Slope     Loss          `json:"slope,omitzero"`
}

// Loss has the seconds of an outage. Slow is only in files of earlier releases.
type Loss struct {
	Without float64 `json:"seconds_without_work"`
	Slow    float64 `json:"seconds_slow,omitempty"`
}

// withoutAt returns the seconds of outage for a fault of another length than the assumed one. It interpolates
// between the measured lengths.
func (c Cost) withoutAt(length, assumed time.Duration) float64 {
	beyond := (length - c.Horizon).Seconds()
	atHorizon := c.AtHorizon.Without
	if assumed >= c.Horizon {
		atHorizon = c.Without - c.Slope.Without*(assumed-c.Horizon).Seconds()
	}
	switch {
	case length == assumed:
		return c.Without
	case beyond >= 0:
		return max(0, atHorizon) + c.Slope.Without*beyond
	case assumed >= c.Horizon:
		return atHorizon * length.Seconds() / c.Horizon.Seconds()
	case length < assumed:
		return c.Without * length.Seconds() / assumed.Seconds()
	}
	return atHorizon + (atHorizon-c.Without)*beyond/(c.Horizon-assumed).Seconds()
}

// Estimate is a mean with its 95 % interval. If it never happened, only High is above 0. Minutes have no other interval.
type Estimate struct {
	Mean float64 `json:"mean"`
	Low  float64 `json:"low,omitempty"`
	High float64 `json:"high,omitempty"`
}

func (e Estimate) times(n float64) Estimate { return Estimate{n * e.Mean, n * e.Low, n * e.High} }

// sum takes the errors for independent.
func sum(all []Estimate) (total Estimate) {
	var below, above float64
	for _, e := range all {
		total.Mean += e.Mean
		below = math.Hypot(below, e.Mean-e.Low)
		above = math.Hypot(above, e.High-e.Mean)
	}
	total.Low, total.High = total.Mean-below, total.Mean+above
	return total
}

// AssumptionOf returns the assumption behind a cost.
func (y *Year) AssumptionOf(c Cost) Assumption {
	if i := slices.IndexFunc(y.Assumed, func(a Assumption) bool { return a.Fault == c.Fault }); i >= 0 {
		return y.Assumed[i]
	}
	return Assumption{Fault: c.Fault}
}

// varied returns the assumption behind a cost, unless changed replaces it.
func (y *Year) varied(c Cost, changed Assumption) Assumption {
	if changed.Fault == c.Fault {
		return changed
	}
	return y.AssumptionOf(c)
}

// unseen is the bound for minutes that never happened. With 95 % confidence, fewer than 3 in all tries would have cost
// a lease.
func (y *Year) unseen(col Column, changed Assumption) (minutes float64) {
	faults, tries := 0.0, 0
	for _, c := range col.Costs {
		faults += y.varied(c, changed).Rate * float64(c.Times)
		tries += c.Tries
	}
	return faults * y.TTL.Minutes() * min(1, 3/float64(max(1, tries)))
}

// overlap returns the minutes in which chance takes a majority of the machines at once. That is too rare to simulate,
// but matters if a repair takes days. Upgrades take turns.
func (y *Year) overlap(col Column, changed Assumption) float64 {
	away := 0.0
	for _, c := range col.Costs {
		if a := y.varied(c, changed); a.Kind() != Jump && a.Kind() != Upgrade {
			away += a.Rate * a.Length.Seconds() / Length.Seconds()
		}
	}
	if col.Voters < 2 || away == 0 {
		return 0
	}
	bearable := (col.Voters - 1) / 2
	if col.Voters == 2 { // a standby takes over alone
		bearable = 1
	}
	atLeast := float64(bearable + 1) // the tail of a binomial distribution
	return mathext.RegIncBeta(atLeast, float64(col.Voters-bearable), min(1, away)) * Length.Minutes()
}

// without returns the minutes of outage. changed replaces the assumption for its fault.
func (y *Year) without(col Column, changed Assumption) Estimate {
	seconds := 0.0
	for _, c := range col.Costs {
		a := y.varied(c, changed)
		seconds += a.Rate * float64(c.Times) * c.withoutAt(a.Length, y.AssumptionOf(c).Length)
	}
	minutes := Estimate{Mean: seconds/60 + y.overlap(col, changed)}
	if seconds == 0 {
		minutes.High = minutes.Mean + y.unseen(col, changed)
	}
	return minutes
}

// addUp sets the sums of a column.
func (y *Year) addUp(col *Column) {
	var chances []Estimate
	for _, c := range col.Costs {
		n := y.AssumptionOf(c).Rate * float64(c.Times)
		if c.TwoHolders != nil {
			chances = append(chances, c.TwoHolders.times(n))
		}
	}
	col.Without, col.Overlap = y.without(*col, Assumption{}), y.overlap(*col, Assumption{})
	if !col.IsReal {
		col.TwoHolders = new(sum(chances))
	}
}
