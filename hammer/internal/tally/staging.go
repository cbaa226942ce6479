package tally

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/hammer/internal/plan"
)

// This file says what happened on the user's own Redis, with the times of day. We see neither its servers nor its faults.

// Staging describes a call on the user's own Redis.
type Staging struct {
	// Address has no password.
	Address string `json:"address"`
	// Rate is the most tries a second, of all workers together.
	Rate int `json:"rate"`
	// NameMoved has the times at which the name of the server began to lead to other IP addresses.
	NameMoved []time.Time `json:"name_moved,omitempty"`
}

// Unseen is the kind of each incident on the user's own Redis that no fault of ours explains.
var Unseen = &plan.Kind{
	Name: "overlap", Row: "on your Redis", Noun: "overlap on your Redis", Nouns: "overlaps on your Redis",
	About: "Two workers were told that they had the lock. We cannot see the faults of these servers, so this accuses no client.",
}

// Journal has the events of one run on the user's own Redis.
type Journal struct {
	// Began is the time 0 of the run. The workers worked from From to To.
	Began    time.Time     `json:"began"`
	From     time.Duration `json:"from"`
	To       time.Duration `json:"to"`
	Absences []Absence     `json:"absences,omitempty"`
	Overlaps []Overlap     `json:"overlaps,omitempty"`
	// Blind has the times in which this machine stalled.
	Blind []Span `json:"blind,omitempty"`
	// Omitted counts the entries that the lists have no room for.
	Omitted int `json:"omitted,omitempty"`
}

// Span is a time of a run.
type Span struct {
	From   time.Duration `json:"from"`
	Length time.Duration `json:"length"`
}

// Overlap is a time in which workers had the lock together, again and again or once. Its span reaches from the first
// grant to a second holder to the last. Rivals and Lost are as in Incident.
type Overlap struct {
	Span
	Rivals int   `json:"rivals"`
	Lost   int64 `json:"lost"`
}

// mostEntries limits each list of a journal.
const mostEntries = 1000

func (c *counter) isStaging() bool { return c.History.Header.Unseen }

// journal leaves out the absences that a stall of this machine explains.
func (c *counter) journal(absences []Absence) *Journal {
	d := &Journal{Began: c.History.Header.Began, To: c.workEnd()}
	if len(c.r.Ops) > 0 {
		d.From = c.r.Ops[0].Call.T
	}
	var stalls []period
	for _, e := range c.r.Stalls {
		if length := time.Duration(e.Value); length >= leastAbsence {
			stalls = append(stalls, period{e.T - length, e.T})
		}
	}
	for _, p := range merged(stalls) {
		d.Blind = keep(d, d.Blind, Span{p.from, p.to - p.from})
	}
	for _, a := range absences {
		d.To = max(d.To, a.From+a.Length)
		if a.Never || c.stalled(a.From, a.From+a.Length) <= a.Length/2 || a.Length < leastAbsence {
			d.Absences = keep(d, d.Absences, a)
		}
	}
	return d
}

func keep[T any](d *Journal, list []T, entry T) []T {
	if len(list) == mostEntries {
		d.Omitted++
		return list
	}
	return append(list, entry)
}

// overlap spans the grants that went to a second holder.
func (x *conflict) overlap() Overlap {
	first, last := x.rival.Got(), x.rival.Got()
	for g := range x.rivals {
		first, last = min(first, g.Got()), max(last, g.Got())
	}
	return Overlap{Span{first, last - first}, len(x.rivals), x.lost}
}

// episodes joins overlaps that follow each other closely, as with two primaries.
func (c *counter) episodes(pairs []pair) periods {
	var all []period
	for _, p := range pairs {
		all = append(all, period{p.rival.Got(), p.rival.Got() + max(2*time.Second, c.ttl())})
	}
	return merged(all)
}

// unseenCause returns the cause of an overlap on the user's own Redis.
func (c *counter) unseenCause(p pair, hold facts.Interval, episodes periods) cause {
	if hold.EndT-hold.StartT > c.ttl() && p.rival.Got()-hold.StartT > c.ttl() {
		return c.lateByItself(p.first, hold, p.rival.Got())
	}
	return cause{kind: Unseen, episode: slices.IndexFunc(episodes, func(e period) bool { return e.to >= p.rival.Got() })}
}

// Interruption is a time in which workers of one lock had no service.
type Interruption struct {
	At     time.Time
	Length time.Duration
	// Hit has an absence for each worker, of all runs.
	Hit   []Absence
	Never int
}

// Interruptions joins the absences of all runs of a lock that touch each other.
func (l *Lock) Interruptions() (all []Interruption) {
	type dated struct {
		Absence
		at time.Time
	}
	var absences []dated
	for _, row := range l.Rows {
		for i := 0; row.Journal != nil && i < len(row.Journal.Absences); i++ {
			a := row.Journal.Absences[i]
			if len(l.Rows) > 1 {
				a.Worker += " " + row.Label
			}
			absences = append(absences, dated{a, row.Journal.Began.Add(a.From)})
		}
	}
	slices.SortStableFunc(absences, func(a, b dated) int { return a.at.Compare(b.at) })
	for _, a := range absences {
		if n := len(all); n == 0 || all[n-1].isOverFor(a.Absence, a.at) {
			all = append(all, Interruption{At: a.at})
		}
		all[len(all)-1].add(a.Absence, a.at)
	}
	return all
}

// isOverFor reports whether a later absence belongs to another interruption: all workers were back before it, or its own was.
func (x *Interruption) isOverFor(a Absence, at time.Time) bool {
	wasBack := func(old Absence) bool { return old.Worker == a.Worker && a.From > old.From+old.Length+leastAbsence }
	return at.After(x.At.Add(x.Length+leastAbsence)) || slices.ContainsFunc(x.Hit, wasBack)
}

func (x *Interruption) add(a Absence, at time.Time) {
	x.Length = max(x.Length, at.Sub(x.At)+a.Length)
	if a.Never {
		x.Never++
	}
	i := slices.IndexFunc(x.Hit, func(old Absence) bool { return old.Worker == a.Worker })
	if i < 0 {
		x.Hit = append(x.Hit, a)
		return
	}
	a.From, a.Length = x.Hit[i].From, a.From+a.Length-x.Hit[i].From
	x.Hit[i] = a
}
