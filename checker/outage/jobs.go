// Package outage measures what a fault does to the work of each worker. hammer and versus share this measure. It reads
// only what the workers asked, and what they were told.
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
type Period struct{ From, To time.Duration }

// Length returns the time from the start to the end.
func (p Period) Length() time.Duration { return p.To - p.From }

// Longer compares two periods by their lengths.
func Longer(a, b Period) int { return cmp.Compare(a.Length(), b.Length()) }

// Job is the work of one holder, from its grant until its last write took effect.
type Job struct {
	Period
	Grant *facts.Grant
}

// Meter measures one run. Before it measures, a caller may shorten Jobs, set Paced, and raise Least.
type Meter struct {
	// Jobs are in the order of their grants.
	Jobs []Job
	// Paced has the time for which chaos has held back an acquire, by its operation.
	Paced map[int64]time.Duration
	// Least is the shortest standstill that is an outage.
	Least time.Duration

	r        *facts.Run
	acquires map[string][]*facts.Op // by worker
	refused  []Period               // the holds whose work a guard has refused
}

// MayOverrun reports whether some work can outlast the lease. A client keeps a margin.
func MayOverrun(work, ttl time.Duration) bool { return work > ttl*9/10 }

// New finds the jobs of a run. mayOverrun is set if the user's work can outlast the lease. A holder that then gives up
// its write has still had its turn.
func New(r *facts.Run, l *facts.Lock, mayOverrun bool) *Meter {
	m := &Meter{r: r, Least: tolerance.LeastOutage(r.History.Header.TTL), Paced: map[int64]time.Duration{}, acquires: map[string][]*facts.Op{}}
	for _, o := range l.Acquires {
		m.acquires[o.Call.Host] = append(m.acquires[o.Call.Host], o)
	}
	last := map[*facts.Grant]*facts.Entry{}
	for _, e := range r.Ledger {
		last[e.Grant] = e
	}
	for _, g := range l.Grants {
		if end, isDone := m.endOfJob(g, last[g], mayOverrun); isDone {
			m.Jobs = append(m.Jobs, Job{Period{g.Got(), end}, g})
		} else if e := last[g]; e != nil && e.Event.Result == history.Refused {
			m.refused = append(m.refused, Period{g.Got(), m.TimeOfEffect(e)})
		}
	}
	return m
}

// endOfJob takes the last entry of a grant in the ledger, or nil. A holder that finds nothing to write is done, too.
func (m *Meter) endOfJob(g *facts.Grant, last *facts.Entry, mayOverrun bool) (end time.Duration, isDone bool) {
	switch {
	case last == nil || last.Event.Result != history.OK:
		return 0, false
	case last.Event.Do == history.Write:
		return m.TimeOfEffect(last), true
	case len(g.Releases) == 0:
		return 0, false
	}
	released, ttl := g.Releases[0].Call.T, m.r.History.Header.TTL
	if g.LossEvent(0) == nil || g.LossEvent(0).Seq > g.Releases[0].Call.Seq {
		return released, true
	}
	return min(released, g.Got()+ttl), mayOverrun && released-g.Got() > ttl/2
}

// TimeOfEffect returns when an operation reached the resource. A delayed write takes effect just before its reply.
func (m *Meter) TimeOfEffect(e *facts.Entry) time.Duration {
	at := m.r.TimeOf(e.After)
	if e.Op.Ret != nil {
		return max(at, min(e.Op.Ret.T, m.r.TimeOf(e.Before)))
	}
	return at
}

// Asked returns when a call would have begun if chaos had not held it back.
func (m *Meter) Asked(o *facts.Op) time.Duration { return o.Call.T + m.Paced[o.ID] }

// JobsIn returns the jobs that began in a period.
func (m *Meter) JobsIn(p Period) []Job {
	after := func(t time.Duration) int {
		return sort.Search(len(m.Jobs), func(i int) bool { return m.Jobs[i].From > t })
	}
	return m.Jobs[after(p.From):max(after(p.From), after(p.To))]
}

// acquiresSince returns the acquires of a worker that had not returned at a time.
func (m *Meter) acquiresSince(worker string, t time.Duration) []*facts.Op {
	all := m.acquires[worker]
	return all[sort.Search(len(all), func(i int) bool { return all[i].Ret == nil || all[i].Ret.T > t }):]
}

// Standstills returns the times of a period in which workers asked for the lock, and nobody worked. The last one ends
// with the period, and may be empty.
func (m *Meter) Standstills(in Period) (all []Period) {
	free := in.From
	var last *facts.Grant
	for _, job := range m.Jobs {
		if job.From >= in.To {
			break
		}
		if job.From > free {
			all = append(all, m.sinceAsked(Period{free, job.From}, last))
		}
		if job.To >= free {
			free, last = job.To, job.Grant
		}
	}
	return append(all, m.sinceAsked(Period{min(free, in.To), in.To}, last))
}

// Prompt is the longest time of a call that neither hangs nor waits for the lock.
const Prompt = 500 * time.Millisecond

// sinceAsked leaves out the start of a gap, in which all workers rested. A prompt refusal before the last holder has
// released the lock is no sign of an outage. last may be nil.
func (m *Meter) sinceAsked(gap Period, last *facts.Grant) Period {
	released := gap.From
	if last != nil && last.Released() && last.Releases[0].Ret != nil && last.Releases[0].Ret.T < gap.From+Prompt {
		released = last.Releases[0].Ret.T
	}
	isUnserved := func(o *facts.Op) bool {
		isRightlyRefused := o.Result() == history.Refused && m.Asked(o) < released && o.Ret.T-m.Asked(o) < Prompt
		return !isRightlyRefused
	}
	first := gap.To
	for worker := range m.acquires {
		tries := m.acquiresSince(worker, gap.From)
		if i := slices.IndexFunc(tries, isUnserved); i >= 0 {
			first = min(first, m.Asked(tries[i]))
		}
	}
	return Period{max(gap.From, first), gap.To}
}
