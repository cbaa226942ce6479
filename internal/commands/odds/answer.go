package odds

import (
	"math"
	"time"

	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/text/program"
)

// Question is the input for the odds of one lock. A double run is a job during which another host
// gets the same lock.
type Question struct {
	Model
	Lock      string
	Tokens    bool          // the lock issues fencing tokens
	TTL       time.Duration // TTL of the lock today
	Target    float64       // maximum double runs per second; 0 for no target
	Price     float64       // cost of a double run; 0 if it is unknown
	Precision float64       // half the width of the 95 % interval, relative to the value
	Readings  []Reading

	bareMajority float64 // the assumed share of the holders; 0 unless the lock is Redlock
}

// Answer compares the lock of today with alternatives. It counts double runs in a million jobs and
// per day.
type Answer struct {
	// Warning is set if the user gave no pauses. There is then no row for a watchdog, because only
	// pauses make a watchdog fail.
	Warning string `json:"warning,omitempty"`

	Lock  string `json:"lock"`
	Work  string `json:"work"`
	Pause string `json:"pauses,omitempty"`
	// Jobs is the number of jobs that run in a day. Asked is the number of jobs that arrive in a day.
	// If the numbers differ, Limit says why.
	Jobs   float64 `json:"jobs_per_day"`
	Asked  float64 `json:"jobs_asked_per_day"`
	Limit  Limit   `json:"limit,omitempty"`
	Rows   []Row   `json:"rows"`             // the first row is the lock today
	Needed []Need  `json:"needed,omitempty"` // the TTLs that meet the target
	Price  float64 `json:"price_of_a_double_run,omitempty"`
	// Together reports whether all workers start each job at once.
	Together bool `json:"together,omitempty"`
	// Heavy is the distribution of the heavier tail, for which the rows have a second result. It is
	// empty if the input determines the tail, or if a heavier tail hardly changes the result.
	Heavy string `json:"heavier_tail,omitempty"`
	// Measured reports whether the input has measured times. The intervals then include their sampling
	// error.
	Measured bool `json:"measured"`
	// Readings describes the files of measured times.
	Readings []Reading `json:"readings,omitempty"`
	// Causes is absent if the input has no failures of servers.
	Causes *Causes `json:"double_runs_per_day_by_cause,omitempty"`
}

// Row is the result for one way to lock. Every double run writes stale data unless the
// resource has a fence.
type Row struct {
	TTL      string   `json:"ttl"`
	Watchdog bool     `json:"watchdog"`
	Fence    bool     `json:"fence"`
	Million  Estimate `json:"double_runs_per_million_jobs"`
	Day      Estimate `json:"double_runs_per_day"`
	Stale    Estimate `json:"stale_writes_per_day"`
	Heavy    Estimate `json:"double_runs_per_day_heavier_tail"`
}

// Need is the shortest TTL that meets the target. It is never below the TTL of today.
type Need struct {
	Watchdog bool   `json:"watchdog"`
	TTL      string `json:"ttl"`                            // "" if no TTL up to a month meets it
	Heavy    string `json:"ttl_heavier_tail,omitempty"`     // the same for a heavier tail
	Unpaused bool   `json:"if_hosts_never_pause,omitempty"` // TTL is for hosts that never pause; with pauses, it must be longer
}

// noPauses is the warning of an answer to a question without pauses.
const noPauses = "--pauses is missing, so workers are assumed never to pause. The estimate is therefore too low, and cannot show whether a watchdog that renews the lease helps. Measure the pauses with ./chaos pauses, and pass them with --pauses."

const day = 24 * 60 * 60

// Studies are the samples behind an answer. Heavy is for the heavier tails, or nil.
type Studies struct {
	Question
	main, heavy *Study
}

// Study draws the samples for a question.
func (q Question) Study(progress func(Odds)) *Studies {
	s := &Studies{Question: q, main: NewStudy(q.Model, q.TTL.Seconds(), q.Precision, progress)}
	if m, ok := q.Heavy(); ok {
		s.heavy = NewStudy(m, q.TTL.Seconds(), q.Precision, progress)
	}
	return s
}

// Answer compares the lock with longer TTLs, a watchdog and a fence.
func (s *Studies) Answer() *Answer {
	a := &Answer{Lock: s.Lock, Price: s.Price, Together: s.Together, Work: s.Work.Text, Measured: len(s.main.resampled) > 0}
	watchdogs := []bool{false, true}
	if s.PauseRate > 0 {
		a.Pause = s.Pause.Text
	} else {
		a.Warning, watchdogs = program.In(noPauses), watchdogs[:1]
	}
	now := s.main.Odds(s.TTL.Seconds(), false)
	a.Jobs, a.Asked, a.Limit = now.Throughput*day, s.Rate*day, now.Limit
	a.Readings, a.Causes = s.Readings, s.causes(now)
	for _, n := range []time.Duration{1, 2, 5, 10} {
		a.Rows = append(a.Rows, s.row(n*s.TTL, false))
	}
	if s.PauseRate > 0 {
		a.Rows = append(a.Rows, s.row(s.TTL, true))
	}
	if s.Tokens {
		fence := a.Rows[0]
		lost := (now.Restart + now.Failover) * a.Jobs // the token counter is lost with the lock
		fence.Fence, fence.Stale = true, Estimate{lost, lost, lost}
		a.Rows = append(a.Rows, fence)
	}
	if s.heavy != nil {
		for _, r := range a.Rows {
			if math.Abs(math.Log(r.Heavy.Value/r.Day.Value)) > math.Log(1.2) {
				a.Heavy = "Pareto"
			}
		}
	}
	if s.Target > 0 {
		for _, watchdog := range watchdogs {
			n := Need{Watchdog: watchdog, TTL: s.main.shortest(s.TTL, s.Target, watchdog), Unpaused: s.PauseRate == 0}
			if s.heavy != nil {
				n.Heavy = s.heavy.shortest(s.TTL, s.Target, watchdog)
			}
			a.Needed = append(a.Needed, n)
		}
	}
	return a
}

func (s *Studies) row(ttl time.Duration, watchdog bool) Row {
	o := s.main.Odds(ttl.Seconds(), watchdog)
	r := Row{TTL: distribution.Text(ttl), Watchdog: watchdog, Million: o.Double.Times(1e6), Day: o.Double.Times(o.Throughput * day)}
	r.Stale = r.Day
	if s.heavy != nil {
		h := s.heavy.Odds(ttl.Seconds(), watchdog)
		r.Heavy = h.Double.Times(h.Throughput * day)
	}
	return r
}

// maxTTL is the longest TTL that shortest tries.
const maxTTL = 30 * day

// shortest is Shortest as a text, which is "" if no TTL meets the target.
func (s *Study) shortest(from time.Duration, target float64, watchdog bool) string {
	if ttl := s.Shortest(from, target, watchdog); ttl > 0 {
		return distribution.Text(ttl)
	}
	return ""
}

// Shortest returns the shortest TTL that meets the target, to within 2 %. The parameter from is the
// minimum of the result. A TTL meets the target if the upper end of the interval of double runs per
// second is not above it. If no TTL up to maxTTL meets the target, the result is 0.
func (s *Study) Shortest(from time.Duration, target float64, watchdog bool) time.Duration {
	meets := func(ttl float64) bool {
		o := s.fitted(ttl, watchdog)
		return o.Double.High*o.Throughput <= target
	}
	low, high := from.Seconds(), float64(maxTTL)
	switch {
	case meets(low):
		return from
	case !meets(high):
		return 0
	}
	for high > 1.02*low {
		if middle := math.Sqrt(low * high); meets(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return time.Duration(high * float64(time.Second))
}
