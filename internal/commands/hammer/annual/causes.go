package annual

import (
	"math"
	"slices"
	"time"

	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/distribution"
)

// This file counts the violations of a year by their cause. The model of odds gives those that no server causes.

// Expiry has the violations of a year in which a lease ends while its holder still works.
type Expiry struct {
	Watchdog bool `json:"watchdog,omitempty"`
	// Overruns and Pauses are nil if the user gave no input for that cause.
	Overruns *Estimate `json:"job_overruns,omitempty"`
	Pauses   *Estimate `json:"worker_pauses,omitempty"`
	// BetterLease brings both together below FewExpiries. It is 0 if they are that rare already, or if no lease does.
	BetterLease time.Duration `json:"better_lease,omitempty"`
	// WithWatchdog is what a watchdog would leave of them. It is nil if the lock has one, or if no worker pauses.
	WithWatchdog *Estimate `json:"with_watchdog,omitempty"`
	// HeavierTail has the same figures if very long jobs and pauses are more frequent than we assume. It is nil if the
	// user has named the distribution, or if the advised lease would stay the same.
	HeavierTail *Expiry `json:"heavier_tail,omitempty"`
}

// FewExpiries is the number in a year that needs no advice.
const FewExpiries = 0.1

// precision is the default of odds, so that both commands give the same number.
const precision = 0.05

// Total returns nil if neither cause is counted.
func (e Expiry) Total() *Estimate {
	var total *Estimate
	for _, part := range []*Estimate{e.Overruns, e.Pauses} {
		switch {
		case part == nil:
		case total == nil:
			total = part
		default: // they are shares of one estimate, so their errors add up
			total = &Estimate{total.Mean + part.Mean, total.Low + part.Low, total.High + part.High}
		}
	}
	return total
}

// ExpiryOf returns the expired leases of a lock. A result of 0.11.0 has only the pauses, in its columns.
func (y *Year) ExpiryOf(col Column) Expiry {
	if col.Unmeasured != "" { // nobody knows whether it has a watchdog
		return Expiry{}
	}
	if col.HasNoLease {
		return Expiry{Overruns: new(Estimate), Pauses: new(Estimate)}
	}
	if i := slices.IndexFunc(y.Expiries, func(e Expiry) bool { return e.Watchdog == col.Renews }); i >= 0 {
		return y.Expiries[i]
	}
	if col.Paused > 0 {
		return Expiry{Pauses: &Estimate{col.Paused, col.Paused, col.Paused}}
	}
	return Expiry{}
}

// violations adds up all causes. It returns nil if those of the servers were not measured.
func (y *Year) violations(col Column) *Estimate {
	servers, expired := y.ByServers(col), y.ExpiryOf(col).Total()
	if servers == nil || expired == nil {
		return servers
	}
	return new(sum([]Estimate{*servers, *expired}))
}

// countsOverruns reports whether the work says anything about long jobs. A time or a range within the lease does not.
func (y *Year) countsOverruns() bool { return y.Work != nil || y.MostWork > y.TTL }

// CountsExpiries reports whether the user gave input for job overruns or worker pauses.
func (y *Year) CountsExpiries() bool {
	return y.countsOverruns() || y.AssumptionOf(Pause.Name).Rate > 0
}

// AlwaysOverruns reports whether no job can end within the lease of a lock.
func (y *Year) AlwaysOverruns(col Column) bool {
	return y.Work == nil && y.LeastWork > y.TTL && !col.Renews
}

// model describes the user's workers to odds.
func (y *Year) model() (m odds.Model, err error) {
	least, most := max(y.LeastWork, time.Microsecond).Seconds(), max(y.MostWork, time.Microsecond).Seconds()
	m = odds.Model{Work: distribution.Constant(most), Rate: y.Jobs, Keys: y.Keys, Workers: y.Workers}
	if least < most {
		m.Work = distribution.Uniform(least, most)
	}
	if y.Work != nil {
		if m.Work, err = y.Work.Law(); err != nil {
			return m, err
		}
	}
	a := y.AssumptionOf(Pause.Name)
	m.Pause, m.PauseRate = distribution.Constant(a.Length.Seconds()), a.Rate/Length.Seconds()
	if a.Lengths != nil && a.Rate > 0 {
		m.Pause, err = a.Lengths.Law()
	}
	return m, err
}

func inAYear(o odds.Odds) Estimate {
	return Estimate{o.Double.Value, o.Double.Low, o.Double.High}.times(o.Throughput * Length.Seconds())
}

// countExpiries fills Expiries, unless it has them already.
func (y *Year) countExpiries() error {
	if y.Expiries != nil || !y.CountsExpiries() || y.Workers < 2 || y.Keys < 1 { // early releases did not save the workers
		return nil
	}
	m, err := y.model()
	if err != nil {
		return err
	}
	y.Expiries = y.expiries(m)
	if heavy, isOpen := m.Heavy(); isOpen {
		for i, e := range y.expiries(heavy) {
			if e.Total().mean() > FewExpiries && e.BetterLease != y.Expiries[i].BetterLease {
				y.Expiries[i].HeavierTail = &e
			}
		}
	}
	return nil
}

func (y *Year) expiries(m odds.Model) (all []Expiry) {
	study := odds.NewStudy(m, y.TTL.Seconds(), precision, func(odds.Odds) {})
	for _, renews := range []bool{false, true} {
		if slices.ContainsFunc(y.Columns, func(col Column) bool { return col.Renews == renews }) {
			all = append(all, y.expiry(study, renews))
		}
	}
	return all
}

func (y *Year) expiry(study *odds.Study, renews bool) Expiry {
	o := study.Odds(y.TTL.Seconds(), renews)
	e, all, hasPauses := Expiry{Watchdog: renews}, inAYear(o), y.AssumptionOf(Pause.Name).Rate > 0
	paused := 0.0 // their share
	switch {
	case o.Lease > 0:
		paused = o.Paused / o.Lease
	case hasPauses:
		paused = 1
	}
	if y.countsOverruns() {
		e.Overruns = new(all.times(1 - paused))
	}
	if hasPauses {
		e.Pauses = new(all.times(paused))
	}
	if all.Mean <= FewExpiries {
		return e
	}
	e.BetterLease = roundedUp(study.Shortest(y.TTL, FewExpiries/Length.Seconds(), renews))
	if hasPauses && !renews {
		e.WithWatchdog = new(inAYear(study.Odds(y.TTL.Seconds(), true)))
	}
	return e
}

// roundedUp returns a lease that somebody would choose.
func roundedUp(lease time.Duration) time.Duration {
	unit := time.Second
	switch {
	case lease > 5*time.Hour:
		unit = time.Hour
	case lease > 2*time.Minute:
		unit = time.Minute
	case lease > 20*time.Second:
		unit = 5 * time.Second
	}
	return time.Duration(math.Ceil(float64(lease)/float64(unit))) * unit
}

// Dominant returns the expired leases of the lock that has the most, if they matter and clearly outnumber the measured
// violations by the servers of each lock. It returns nil otherwise.
func (y *Year) Dominant() *Expiry {
	const clearly = 2
	var worst Expiry
	var byServers float64
	for _, col := range y.Columns {
		if e := y.ExpiryOf(col); e.Total().mean() > worst.Total().mean() {
			worst = e
		}
		byServers = max(byServers, y.ByServers(col).mean())
	}
	if worst.Total().mean() <= max(FewExpiries, clearly*byServers) {
		return nil
	}
	return &worst
}
