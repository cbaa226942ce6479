package annual

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/mathext"

	"lockchaos/internal/engine/deployment"
)

// This file adds up the costs.

// Year is the part of hammer.json that says what a year costs.
type Year struct {
	TTL time.Duration `json:"ttl"`
	// DownAfter is 0 if no lock has Sentinels, or if they differ.
	DownAfter time.Duration `json:"down_after,omitempty"`
	// HasOtherTimeouts is set if the cells had another lease or down-after than the year.
	HasOtherTimeouts bool `json:"other_timeouts,omitempty"`
	// Jobs is the number of jobs in a second, of all Workers and on all Keys. A worker has Cores.
	Jobs    float64 `json:"jobs_per_second"`
	Workers int     `json:"workers,omitempty"`
	Keys    int     `json:"keys,omitempty"`
	Cores   int     `json:"cores,omitempty"`
	// Rest is the mean time from a release to the next job of that worker.
	Rest      time.Duration `json:"rest"`
	LeastWork time.Duration `json:"least_work,omitempty"`
	MostWork  time.Duration `json:"most_work,omitempty"`
	// Work is set if the jobs have a distribution. LeastWork and MostWork are then its mean.
	Work *Distribution `json:"work,omitempty"`
	// IsUnguarded is set if nothing guards the data, so that two holders decide.
	IsUnguarded bool `json:"unguarded,omitempty"`
	// Managed is set if a lock is on a managed Redis.
	Managed Managed `json:"managed,omitzero"`
	// Budget is the longest outage that a year may have.
	Budget  time.Duration `json:"budget"`
	Assumed []Assumption  `json:"assumed"`
	Columns []Column      `json:"locks"`
	// Expiries has the violations that no server causes, for the locks with a watchdog and for those without.
	Expiries []Expiry `json:"expired_leases,omitempty"`
	// Take names the lock to take. It is "" if none fits, or if one has no estimate. Nearest is the smallest change of one assumption that changes that, and
	// NearestBudget that of the budget.
	Take          string       `json:"take,omitempty"`
	Nearest       *Change      `json:"nearest,omitempty"`
	NearestBudget *OtherBudget `json:"nearest_budget,omitempty"`

	// tested is set while nearest varies a length. The errors are then those of the lengths that it has, as in a new test.
	tested *Year
}

// Column is the year of one lock.
type Column struct {
	Name string `json:"name"`
	// Lock is its text for --locks.
	Lock     string `json:"lock"`
	Machines int    `json:"machines"`
	// Voters is the number of machines of which a majority must be up, or 0.
	Voters int `json:"voters,omitempty"`
	// Client is the library that talks to the servers, if we know it. Renews is set if it has a watchdog.
	Client string `json:"client,omitempty"`
	Renews bool   `json:"watchdog,omitempty"`
	// HasNoLease is set if the lock lasts as long as its connection.
	HasNoLease bool `json:"no_lease,omitempty"`
	IsManaged  bool `json:"managed,omitempty"`
	// Cure is set if this is the lock of the previous column, with other settings of its client. A managed Redis may need
	// a SecondCure, for another kind of failover.
	Cure       *deployment.Advice `json:"cure,omitempty"`
	SecondCure *deployment.Advice `json:"second_cure,omitempty"`
	// Untried is a cure for this lock that we cannot run.
	Untried *deployment.Advice `json:"untried_cure,omitempty"`
	// IsReal is set if the costs come from real servers. Saw then says what a worker got from its client if it stayed
	// away until the repair. Promotion is the assumed time after which a standby takes over.
	IsReal    bool          `json:"real,omitempty"`
	Saw       string        `json:"workers_saw,omitempty"`
	Promotion time.Duration `json:"promotion,omitempty"`
	// Shortened is set if the real servers had a shorter lease or shorter jobs. ViolationsFrom says where the violations
	// by their faults come from, and is "" if nothing tells them.
	Shortened      *Shortened `json:"shortened,omitempty"`
	ViolationsFrom Source     `json:"violations_from,omitempty"`
	// Repeated counts the runs on real servers whose first try measured nothing.
	Repeated int `json:"repeated_runs,omitempty"`
	// IsSuspect is set if the lock cannot be the choice: the test has found a problem with it, or is inconclusive.
	IsSuspect bool `json:"suspect,omitempty"`
	// Broken counts the rows of the table in which the lock had two holders.
	Broken int `json:"broken_rows,omitempty"`
	// Unmeasured says why the column has no costs.
	Unmeasured string `json:"unmeasured,omitempty"`
	Costs      []Cost `json:"costs,omitempty"`
	// These are the sums for a year. Without has the minutes of outage. Its High is the upper end of their
	// 95 % interval, which reaches Below under the mean. If they are a range, its Mean is the upper end of that.
	// Overlap is the part of them in which independent faults have taken the majority.
	Without Estimate `json:"minutes_without_work"`
	Below   float64  `json:"minutes_error_below,omitempty"`
	Overlap float64  `json:"minutes_of_overlap,omitempty"`
	// FitsBudget says whether they fit. InOneZone has the minutes if all of several machines share a zone.
	FitsBudget bool    `json:"fits_budget,omitempty"`
	InOneZone  float64 `json:"minutes_in_one_zone,omitempty"`
	// TwoHolders counts the violations, and is nil if those of the servers were not measured. Overrun and Paused are the
	// parts that job overruns and worker pauses cause.
	TwoHolders *Estimate `json:"two_holders,omitempty"`
	Overrun    float64   `json:"two_holders_by_overruns,omitempty"`
	Paused     float64   `json:"two_holders_by_pauses,omitempty"`
}

// Shortened has the lease and the work of the runs on real servers.
type Shortened struct {
	TTL  time.Duration `json:"ttl"`
	Work time.Duration `json:"work"`
}

// Source stands in for a count of violations on real servers.
type Source string

// The simulation has a built-in lock, and the model is that of odds.
const (
	BySimulation Source = "simulation"
	ByModel      Source = "model"
)

// NeverRecovers reports whether an assumed fault keeps a worker away until somebody restarts it.
func (y *Year) NeverRecovers(col Column) bool {
	return slices.ContainsFunc(col.Costs, func(c Cost) bool { return c.IsEndless && y.AssumptionOf(c.Fault).Rate > 0 })
}

// Cost is the mean cost of one fault of any one machine or zone.
type Cost struct {
	Fault string `json:"fault"`
	// Times multiplies the rate. It is the number of machines or zones.
	Times int `json:"times"`
	Tries int `json:"tries"`
	// Curve has the outage for each of some lengths of the fault, in ascending order. Beyond the last one, each second
	// adds Slope. IsRange is set if that is only an upper end.
	Curve   []Point `json:"curve,omitempty"`
	Slope   float64 `json:"each_further_second,omitempty"`
	IsRange bool    `json:"range,omitempty"`
	// IsEndless is set if a worker never came back. The curve then has only the time that we waited.
	IsEndless bool `json:"never_recovers,omitempty"`
	// Least, Most and SlopeError give the 95 % interval of the curve. Results up to 0.11.0 lack them.
	Least      []Point `json:"least,omitempty"`
	Most       []Point `json:"most,omitempty"`
	SlopeError float64 `json:"each_further_second_error,omitempty"`
	// Without has the seconds of outage at the assumed length. Decide sets it.
	Without float64 `json:"seconds_without_work"`
	// TwoHolders is the chance that the fault causes two holders, or nil.
	TwoHolders *Estimate `json:"two_holders,omitempty"`
	// SteadyFrom is set for the deaths and zones of Sentinels. From that length on, no worker still waits for the old master.
	SteadyFrom time.Duration `json:"steady_from,omitempty"`
}

// Cost returns the cost of a fault, or nil.
func (col Column) Cost(fault string) *Cost {
	if i := slices.IndexFunc(col.Costs, func(c Cost) bool { return c.Fault == fault }); i >= 0 {
		return &col.Costs[i]
	}
	return nil
}

// Estimate is a mean with its 95 % interval. If it never happened, only High is above 0.
type Estimate struct {
	Mean float64 `json:"mean"`
	Low  float64 `json:"low,omitempty"`
	High float64 `json:"high,omitempty"`
}

func (e Estimate) times(n float64) Estimate { return Estimate{n * e.Mean, n * e.Low, n * e.High} }

func (e *Estimate) mean() float64 {
	if e == nil {
		return 0
	}
	return e.Mean
}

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

// atLeastOnce returns the chance that something happens in any of n independent tries.
func atLeastOnce(chance, n float64) float64 { return 1 - math.Pow(1-chance, n) }

// either returns the chance that any of some independent things happens.
func either(chances []Estimate) Estimate {
	total, none := sum(chances), 1.0
	for _, e := range chances {
		none *= 1 - e.Mean
	}
	twice := total.Mean - (1 - none)
	return Estimate{1 - none, max(0, total.Low-twice), min(1, total.High-twice)}
}

// AssumptionOf returns the assumption for a fault.
func (y *Year) AssumptionOf(fault string) Assumption {
	if i := slices.IndexFunc(y.Assumed, func(a Assumption) bool { return a.Fault == fault }); i >= 0 {
		return y.Assumed[i]
	}
	return Assumption{Fault: fault}
}

// unseen is the bound for minutes that never happened, if the costs have no interval. With 95 % confidence, fewer than 3
// in all tries would have cost a lease.
func (y *Year) unseen(col Column) (minutes float64) {
	faults, tries := 0.0, 0
	for _, c := range col.Costs {
		faults += y.AssumptionOf(c.Fault).Rate * float64(c.Times)
		tries += c.Tries
	}
	return faults * y.TTL.Minutes() * min(1, 3/float64(max(1, tries)))
}

// overlap returns the minutes in which chance takes a majority of the machines at once. That is too rare to simulate,
// but matters if a repair takes days. Upgrades take turns, and the machines of a zone count as independent.
func (y *Year) overlap(col Column) float64 {
	away := 0.0
	for _, c := range col.Costs {
		if a := y.AssumptionOf(c.Fault); a.Kind() != Jump && a.Kind() != Upgrade {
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

// without returns the minutes of outage.
func (y *Year) without(col Column) Estimate {
	var most, least float64
	for _, c := range col.Costs {
		a := y.AssumptionOf(c.Fault)
		most += a.Rate * float64(c.Times) * c.at(a.Length) / 60
		least += a.Rate * float64(c.Times) * c.LeastAt(a.Length) / 60
	}
	overlap := y.overlap(col)
	if y.NeverRecovers(col) {
		return Estimate{Mean: Length.Minutes(), Low: least + overlap}
	}
	minutes := Estimate{Mean: most + overlap}
	if least < most {
		minutes.Low = least + overlap
	}
	if _, above := y.errors(col); above > 0 {
		minutes.High = minutes.Mean + above
	} else if most == 0 {
		minutes.High = overlap + y.unseen(col)
	}
	return minutes
}

// errors returns how many minutes the outage of a year may lie below and above its mean. Each fault has its own trials,
// unless the outage of a zone is a long death.
func (y *Year) errors(col Column) (below, above float64) {
	var ofDeaths [2]float64
	for _, c := range col.Costs {
		a := y.AssumptionOf(c.Fault)
		down, up := c.errorAt(cmp.Or(y.tested, y).AssumptionOf(c.Fault).Length)
		down, up = down*a.Rate*float64(c.Times)/60, up*a.Rate*float64(c.Times)/60
		if a.Kind() == Death || a.Kind() == Zone && col.Machines <= Zones {
			ofDeaths[0], ofDeaths[1] = ofDeaths[0]+down, ofDeaths[1]+up
		} else {
			below, above = math.Hypot(below, down), math.Hypot(above, up)
		}
	}
	return math.Hypot(below, ofDeaths[0]), math.Hypot(above, ofDeaths[1])
}

// ByServers counts the faults of servers that cause two holders. It returns nil if one of them was not measured.
func (y *Year) ByServers(col Column) *Estimate {
	if col.Unmeasured != "" {
		return nil
	}
	var all []Estimate
	for _, c := range col.Costs {
		switch rate := y.AssumptionOf(c.Fault).Rate; {
		case col.IsReal && col.ViolationsFrom == "", rate > 0 && c.TwoHolders == nil:
			return nil
		case rate > 0:
			all = append(all, c.TwoHolders.times(rate*float64(c.Times)))
		}
	}
	return new(sum(all))
}

// withZones returns all costs of a column. If each machine has a zone of its own, the outage of a zone is a long death.
func (col Column) withZones() []Cost {
	dead := col.Cost(Death.Name)
	if dead == nil || col.Machines > Zones || col.Cost(Zone.Name) != nil {
		return col.Costs
	}
	zone := *dead
	zone.Fault, zone.Tries = Zone.Name, 0
	return append(slices.Clip(col.Costs), zone)
}

// Minutes returns the minutes of outage of a column that has only its costs.
func (y *Year) Minutes(col Column) float64 {
	col.Costs = col.withZones()
	return y.without(col).Mean
}

// addUp sets the sums of a column.
func (y *Year) addUp(col *Column) {
	col.Costs = col.withZones()
	for i, c := range col.Costs {
		col.Costs[i].Without = c.at(y.AssumptionOf(c.Fault).Length)
	}
	col.Without, col.Overlap, col.TwoHolders = y.without(*col), y.overlap(*col), y.violations(*col)
	col.Below, _ = y.errors(*col)
	col.FitsBudget, col.InOneZone = y.Fits(*col), y.InOneZone(*col)
	expired := y.ExpiryOf(*col)
	col.Overrun, col.Paused = expired.Overruns.mean(), expired.Pauses.mean()
}

// InOneZone returns the minutes of outage if each outage of one zone takes all machines. It is 0 if zones do not matter.
func (y *Year) InOneZone(col Column) float64 {
	a, spread := y.AssumptionOf(Zone.Name), col.Cost(Zone.Name)
	if col.Machines < 2 || a.Rate == 0 || spread == nil || y.NeverRecovers(col) {
		return 0
	}
	return col.Without.Mean + a.Rate*(a.Length.Seconds()-float64(spread.Times)*spread.Without)/60
}
