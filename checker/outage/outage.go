// Package outage measures the time in which a new job would be late, as the mean of the workers. Each command takes its
// outages from here. docs/internals/methods.md has the rules.
package outage

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// Period is a time of a run.
type Period = facts.Period

// Meter measures the outages of one lock in one run.
type Meter struct {
	// Holds are those whose work was accepted, in the order of their grants.
	Holds []Hold
	// Workers includes those that never asked. MeanRest is set if they rest for exponential times. A late job then
	// stands for a whole mean rest, also for the part before the fault. That makes up for the runs in which nobody asked.
	Workers  int
	MeanRest time.Duration

	r      *facts.Run
	late   []job           // in the order in which they became late
	struck []time.Duration // the starts of the faults
	absent map[string]facts.Periods
	done   map[*facts.Grant]facts.Periods // the work of each grant that ended a job
	// working is the work of all holders. taken also has the usual handovers.
	working, taken facts.Periods
	longestRetry   time.Duration // in which a refused worker slept, and no other one tried
	refusesAtOnce  bool
}

// New finds the late jobs of a run. mayOverrun is set if the user's work can outlast the lease. A holder that then gives
// up its write has still had its turn.
func New(r *facts.Run, l *facts.Lock, mayOverrun bool) *Meter {
	m := &Meter{r: r, absent: absences(r), done: map[*facts.Grant]facts.Periods{}}
	for _, f := range r.Faults {
		if f.Start != nil && f.Name != history.Deadline {
			m.struck = append(m.struck, f.Start.T)
		}
	}
	slices.Sort(m.struck)
	tries, refusals := map[string][]*facts.Op{}, []time.Duration(nil)
	var asked time.Duration // until when any worker has asked
	for _, o := range l.Acquires {
		own := tries[o.Call.Host]
		if n := len(own); n > 0 && own[n-1].Result() == history.Refused {
			m.longestRetry = max(m.longestRetry, o.Call.T-asked)
			refusals = append(refusals, own[n-1].Took())
		}
		tries[o.Call.Host], asked = append(own, o), max(asked, r.ReturnTime(o))
	}
	m.Workers, m.refusesAtOnce = len(tries), refusals != nil && Median(refusals) <= tolerance.RoundTrip
	m.findWork(l, mayOverrun)
	for worker, own := range tries {
		for _, x := range m.jobsOf(worker, own) {
			if x.late = m.lateTimes(x); len(x.late) > 0 {
				m.late = append(m.late, x)
			}
		}
	}
	slices.SortFunc(m.late, func(a, b job) int {
		return cmp.Or(cmp.Compare(a.late[0].From, b.late[0].From), facts.ByNumber(a.worker, b.worker))
	})
	return m
}

// findWork also ends the job of a holder that became absent, or that never released.
func (m *Meter) findWork(l *facts.Lock, mayOverrun bool) {
	last := map[*facts.Grant]*facts.Entry{}
	for _, e := range m.r.Ledger {
		last[e.Grant] = e
	}
	var handovers []Period
	for i, g := range l.Grants {
		hold, isAccepted := m.acceptedHold(g, last[g], mayOverrun)
		if isAccepted {
			m.Holds = append(m.Holds, hold)
		}
		held := Period{From: g.Got(), To: m.r.End().T}
		if len(g.Releases) > 0 {
			held.To = g.Releases[0].Call.T
		} else if later := m.absent[g.Host].Since(held.From); len(later) > 0 {
			held.To = later[0].From
		}
		if !isAccepted && len(g.Releases) > 0 && !m.absent[g.Host].Meets(held.From, held.To) {
			continue
		}
		m.done[g] = facts.Periods{held}
		m.working = append(m.working, m.absent[g.Host].Outside(held)...)
		later := l.Grants[i+1:]
		next := sort.Search(len(later), func(j int) bool { return later[j].Got() >= held.To })
		if p, isUsual := m.handover(g, cmp.Or(later[next:min(next+1, len(later))]...)); isUsual && !m.absent[g.Host].Meets(p.From, p.From) {
			handovers = append(handovers, p)
		}
	}
	m.working, m.taken = facts.Merged(m.working), facts.Merged(slices.Concat(m.working, handovers))
}

// HoldsIn returns the accepted holds that began in a period.
func (m *Meter) HoldsIn(p Period) []Hold {
	after := func(t time.Duration) int {
		return sort.Search(len(m.Holds), func(i int) bool { return m.Holds[i].From > t })
	}
	return m.Holds[after(p.From):max(after(p.From), after(p.To))]
}

// Outage has the times in which jobs were late. Its Period is from the first of them to the last, and may be empty.
type Outage struct {
	Period
	// Lost is the length of the outage: the mean of the workers.
	Lost time.Duration
	jobs []Period
}

// IsDownAt reports whether a job was late both before and after a time.
func (o Outage) IsDownAt(t time.Duration) bool {
	return slices.ContainsFunc(o.jobs, func(p Period) bool { return p.From <= t && t <= p.To })
}

// Since returns the outage that begins in a window. A call that hangs counts until it returns, also after the window. Its
// worker is then absent from a later window.
func (m *Meter) Since(window Period) Outage {
	return m.measure(window.From, func(p Period) Period {
		if p.From < window.From || p.From >= window.To {
			return Period{}
		}
		return p
	})
}

// Within returns the part of all outages that lies in a window.
func (m *Meter) Within(window Period) Outage { return m.measure(0, window.Within) }

// measure adds up a part of each late time. A worker that is late since before from does not count.
func (m *Meter) measure(from time.Duration, part func(Period) Period) (o Outage) {
	var hanging []time.Duration // until when
	for _, x := range m.late {
		if later := x.late.Since(from); len(later) > 0 && later[0].From < from {
			hanging = append(hanging, later[0].To)
		}
	}
	for _, x := range m.late {
		first := len(o.jobs)
		for i, p := range x.late {
			counted := part(p)
			if counted.Length() == 0 {
				continue
			}
			if i == 0 && counted.From == p.From {
				o.Lost += m.restBefore(x) / time.Duration(m.workersAt(counted.From, hanging))
			}
			o.Lost += m.shareOf(counted, hanging)
			o.Period = Period{From: min(cmp.Or(o.From, counted.From), counted.From), To: max(o.To, counted.To)}
			if last := len(o.jobs) - 1; last >= first && len(m.HoldsIn(Period{From: o.jobs[last].To, To: counted.From})) <= tolerance.MostTurns {
				o.jobs[last].To = counted.To
			} else {
				o.jobs = append(o.jobs, counted)
			}
		}
	}
	return o
}

// shareOf divides the late time of one worker by the number of workers, which changes when one leaves or returns.
func (m *Meter) shareOf(late Period, hanging []time.Duration) (share time.Duration) {
	steps := append([]time.Duration{late.To}, hanging...)
	for _, absent := range m.absent {
		for _, p := range absent.Since(late.From) {
			if p.From >= late.To {
				break
			}
			steps = append(steps, p.From, p.To)
		}
	}
	slices.Sort(steps)
	for _, t := range steps {
		if late.From < t && t <= late.To {
			share += (t - late.From) / time.Duration(m.workersAt((late.From+t)/2, hanging))
			late.From = t
		}
	}
	return share
}

func (m *Meter) workersAt(t time.Duration, hanging []time.Duration) int {
	n := m.Workers
	for _, absent := range m.absent {
		if absent.Meets(t, t) {
			n--
		}
	}
	for _, until := range hanging {
		if t < until {
			n--
		}
	}
	return max(1, n)
}

// restBefore returns how much earlier a job would have been late, too. Without that, rare jobs would hide an outage:
// coordinated omission.
func (m *Meter) restBefore(x job) time.Duration {
	since := x.rested
	if n, _ := slices.BinarySearch(m.struck, x.late[0].From); n > 0 {
		since = max(since, m.struck[n-1])
	}
	if away := m.absent[x.worker].Since(since); len(away) > 0 && away[0].From < x.From { // it could not have asked then
		since = away[0].To
	}
	return cmp.Or(m.MeanRest, max(0, x.From-since))
}

// Longest returns the longest outage of the run. One ends when no job has been late for twice the grace.
func (m *Meter) Longest() (longest Outage) {
	var all []Period
	for _, x := range m.late {
		all = append(all, Period{From: x.late[0].From - m.restBefore(x), To: x.late[0].From})
		for _, p := range x.late {
			all = append(all, Period{From: p.From, To: p.To + 2*tolerance.Grace})
		}
	}
	for _, p := range facts.Merged(all) {
		if o := m.Within(p); o.Lost > longest.Lost {
			longest = o
		}
	}
	return longest
}

// Median sorts some times, and returns the middle one, or 0.
func Median(all []time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}
