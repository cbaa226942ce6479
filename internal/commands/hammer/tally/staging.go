package tally

import (
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/duration"
)

// This file lists what happened on the user's own Redis, with the times of day. We see neither its servers nor its faults.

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
var Unseen = &catalogue.Fault{
	Name: checker.UnseenFault, Title: "on your Redis", Noun: "overlap on your Redis",
	About: "Two workers were told that they had the lock. We cannot see the faults of these servers, so we do not blame the client.",
}

// Failover is the kind of the one trial of a run on the user's own Redis. It stands for all that the user did.
var Failover = &catalogue.Fault{Name: "your-failover", Title: "your failover", Noun: "failover of your Redis"}

// Journal has the events of one run on the user's own Redis.
type Journal struct {
	trial.Journal
	Run      string    `json:"run,omitempty"`
	Overlaps []Overlap `json:"overlaps,omitempty"`
}

// Overlap is a time in which workers had the lock together, again and again or once. Its span reaches from the first
// grant to a second holder to the last. Rivals and Lost are as in Incident.
type Overlap struct {
	trial.Span
	Rivals int   `json:"rivals"`
	Lost   int64 `json:"lost"`
}

// countJournal adds the overlaps, and the one trial if anything happened.
func (c *counter) countJournal() {
	if c.progress.Journal == nil {
		return
	}
	n, d := c.counts, &Journal{Journal: *c.progress.Journal, Run: c.Dir}
	n.Journal, n.Outage = d, Outage{Length: c.progress.LongestOutage}
	for _, x := range c.violations() {
		switch {
		case !x.TwoHolders():
		case len(d.Overlaps) == trial.MostEntries:
			d.Omitted++
		default:
			d.Overlaps = append(d.Overlaps, Overlap{trial.Span{From: x.Second, Length: x.Until - x.Second}, x.Rivals, x.Lost})
		}
	}
	if t := d.Trial; t != nil {
		n.addTrials(Trials{Trial: trialOf(Failover, t), N: 1, Run: c.Dir, ShutOut: t.Work == trial.Down, Longest: t.Counted, Outages: []time.Duration{t.Counted}})
		d.Trial = nil
	}
}

// SawFailover reports whether a replica of the user's own Redis has certainly taken over.
func (r *Result) SawFailover() bool {
	return slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.Journal != nil && row.Journal.SawFailover })
}

// SawRestart reports whether the user's own Redis has restarted.
func (r *Result) SawRestart() bool {
	return slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.Journal != nil && row.Journal.Restarts != nil })
}

// failure returns why a run on the user's own Redis fails, unless its client is to blame. d may be nil.
func (d *Journal) failure() (words string, code int) {
	if d == nil || d.End == nil {
		return "", results.ExitExpected
	}
	switch said := d.End.Said; d.End.Cause {
	case trial.Denied:
		return "at the end, the server refused our login or our key (" + said + ")", results.ExitUsage
	case trial.Unreachable:
		return "at the end, the server was unreachable (" + said + ")", results.ExitHarness
	case trial.NoWrites:
		return "at the end, the address led to a server that takes no writes (" + said + ")", results.ExitHarness
	case trial.Interfered:
		return "the proxy of chaos interfered (" + said + ")", results.ExitInconclusive
	case trial.LeftoverKey:
		return "the server answers, but a leftover key has blocked the lock for " + duration.Seconds(d.End.Length), results.ExitUnexpected
	}
	return "", results.ExitExpected
}

// FailoverMet returns the kind of failover that the stranded workers of a lock behave like: they hang, or get errors.
func (l *Lock) FailoverMet() *catalogue.Fault {
	for _, x := range l.Interruptions() {
		if slices.ContainsFunc(x.Hit, func(a trial.Absence) bool { return a.Never && a.ReadOnly }) {
			return catalogue.Demoted
		}
		if slices.ContainsFunc(x.Hit, func(a trial.Absence) bool { return a.Never && a.Hangs }) {
			return catalogue.Silent
		}
	}
	return catalogue.Dropped
}

// Interruption is a time in which workers of one lock had no service.
type Interruption struct {
	At     time.Time
	Length time.Duration
	// Hit has an absence for each worker, of all runs.
	Hit   []trial.Absence
	Never int
}

// Interruptions joins the absences of all runs of a lock that touch each other.
func (l *Lock) Interruptions() (all []Interruption) {
	type dated struct {
		trial.Absence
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
func (x *Interruption) isOverFor(a trial.Absence, at time.Time) bool {
	wasBack := func(old trial.Absence) bool {
		return old.Worker == a.Worker && a.From > old.From+old.Length+tolerance.Prompt
	}
	return at.After(x.At.Add(x.Length+tolerance.Prompt)) || slices.ContainsFunc(x.Hit, wasBack)
}

func (x *Interruption) add(a trial.Absence, at time.Time) {
	x.Length = max(x.Length, at.Sub(x.At)+a.Length)
	if a.Never {
		x.Never++
	}
	i := slices.IndexFunc(x.Hit, func(old trial.Absence) bool { return old.Worker == a.Worker })
	if i < 0 {
		x.Hit = append(x.Hit, a)
		return
	}
	a.From, a.Length = x.Hit[i].From, a.From+a.Length-x.Hit[i].From
	x.Hit[i] = a
}
