package tally

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/cluster/ownredis"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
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
	Name: "overlap", Row: "on your Redis", Noun: "overlap on your Redis",
	About: "Two workers were told that they had the lock. We cannot see the faults of these servers, so this accuses no client.",
}

// Failover is the kind of the one try of a run on the user's own Redis. It stands for all that the user did.
var Failover = &plan.Kind{Name: "your-failover", Row: "your failover", Noun: "failover of your Redis"}

// Journal has the events of one run on the user's own Redis.
type Journal struct {
	// Began is the time 0 of the run. The workers worked from From to To.
	Began     time.Time     `json:"began"`
	Run       string        `json:"run,omitempty"`
	From      time.Duration `json:"from"`
	To        time.Duration `json:"to"`
	Absences  []Absence     `json:"absences,omitempty"`
	Overlaps  []Overlap     `json:"overlaps,omitempty"`
	Stoppages []Stoppage    `json:"stoppages,omitempty"`
	// NewPrimaries has the times at which the address led to another server than before.
	NewPrimaries []time.Duration `json:"new_primaries,omitempty"`
	// Answers has the times in which a new connection of ours met a problem. Interferences has what our proxy did to a client.
	Answers       []Answer `json:"answers,omitempty"`
	Interferences []Answer `json:"interferences,omitempty"`
	// End is set if the run did not end with workers that work on the server behind the address.
	End *Answer `json:"end,omitempty"`
	// Client is the name and version that the Redis client has announced.
	Client string `json:"client,omitempty"`
	// Cautions has the lines about scripts that our proxy could not check.
	Cautions []string `json:"cautions,omitempty"`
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

func (c *analyser) isOnUsersServer() bool { return c.History.Header.Unseen }

// journal leaves out the absences that a stall of this machine explains.
func (c *analyser) journal(absences []Absence) *Journal {
	d := &Journal{Began: c.History.Header.Began, Run: c.Dir, To: c.workEnd()}
	if len(c.r.Ops) > 0 {
		d.From = c.r.Ops[0].Call.T
	}
	var stalls []period
	for _, e := range c.r.Stalls {
		if length := time.Duration(e.Value); length >= leastAbsence {
			stalls = append(stalls, period{From: e.T - length, To: e.T})
		}
	}
	for _, p := range facts.Merged(stalls) {
		d.Blind = keep(d, d.Blind, Span{p.From, p.To - p.From})
	}
	answers := c.answers()
	for _, a := range absences {
		d.To = max(d.To, a.From+a.Length)
		if a.Never || a.Length < leastAbsence || !c.isOnlyStall(period{From: a.From, To: a.From + a.Length}, answers) {
			d.Absences = keep(d, d.Absences, a)
		}
	}
	for _, a := range answers {
		if a.Cause != "" {
			d.Answers = keep(d, d.Answers, a)
		}
	}
	if last := len(answers) - 1; last >= 0 && answers[last].Cause != "" {
		d.End = &answers[last]
	}
	for _, s := range c.stoppages(answers) {
		d.Stoppages = keep(d, d.Stoppages, s)
	}
	c.addNotes(d)
	return d
}

func (c *analyser) addNotes(d *Journal) {
	for _, e := range c.notes(history.CodeNewPrimary) {
		d.NewPrimaries = keep(d, d.NewPrimaries, e.T)
	}
	for _, e := range c.notes(history.CodeClient) {
		d.Client = e.Text
	}
	for _, e := range c.notes(ownredis.CodeUnchecked, ownredis.CodeUnasked) {
		d.Cautions = append(d.Cautions, strings.Split(e.Text, "\n")...)
	}
	listed := map[string]bool{}
	for _, e := range c.notes(history.CodeHeldTooLong, history.CodeSlowConnect, history.CodeLateRefusal, history.CodePortLost) {
		if !listed[e.Code] {
			d.Interferences = append(d.Interferences, Answer{Span{From: e.T}, Interfered, e.Code + ": " + e.Text})
		}
		listed[e.Code] = true
	}
}

// judgeStaging finds the longest outage, the cause of a bad end, and the outcome of the user's failover.
func (c *analyser) judgeStaging(n *Counts) {
	d := n.Journal
	n.Outage = Outage{}
	var last Stoppage
	for _, s := range d.Stoppages {
		n.Outage.Length = max(n.Outage.Length, s.Length)
		last = s
	}
	c.assignBlame(n, last)
	c.countFailover(n, last)
}

// assignBlame blames the client only if the address serves a new connection, and our proxy has not interfered.
func (c *analyser) assignBlame(n *Counts, last Stoppage) {
	d := n.Journal
	staysBehind := d.End == nil && n.Stranded != nil || d.End != nil && d.End.Cause == OldPrimary
	switch cause := last.lastCause(); {
	case staysBehind && c.NameMoved && mayPollDNS(cmp.Or(c.Client, d.Client)):
		d.End = &Answer{Span{From: d.To}, Interfered, "name-hidden: the name of the server moved, which the client may notice without the proxy"}
	case d.End != nil:
	case d.Interferences != nil:
		d.End = &d.Interferences[0]
	case last.Lasts && cause.Cause == LeftoverKey && cause.Length > 2*c.ttl():
		d.End = &cause
	case n.Stranded != nil:
		d.End = &Answer{Span: Span{n.Stranded.From, n.Stranded.To - n.Stranded.From}, Cause: Client}
	}
	switch {
	case d.End == nil, d.End.Cause == Client:
	case d.End.Cause == OldPrimary && !c.CutShort:
		words := "the workers stayed on the old primary, so a new process would be a second holder"
		n.Stranded, n.Stuck = &Stranding{Problem{words, c.Dir}, len(c.r.Hosts), d.End.From, d.End.From + d.End.Length}, nil
	default:
		n.Stranded, n.Stuck, n.Gap = nil, nil, nil
	}
}

// mayPollDNS reports whether a client may follow a name that moves. An unknown client may.
func mayPollDNS(client string) bool {
	return client == "" || strings.Contains(strings.ToLower(client), "redisson")
}

// countFailover adds the one try of a run, if anything happened. An overlap before any failover makes the run inconclusive.
func (c *analyser) countFailover(n *Counts, last Stoppage) {
	d := n.Journal
	t := d.try(last)
	signs := c.signsOfFailover(d)
	for _, x := range n.Examples {
		switch {
		case x.Kind != Unseen.Name:
		case slices.ContainsFunc(signs, func(sign time.Duration) bool { return sign < x.Until+sureAfter }):
			t.Outcome = Broke
		default:
			n.Gap = c.problem("two workers had the lock before we saw any failover. To find out whether the lock is to blame, test it without --redis, with --faults none")
		}
	}
	if hasHappened := signs != nil || d.End != nil || t.StuckFence; hasHappened && !c.CutShort {
		n.addTries(Tries{Try: t, N: 1, Run: c.Dir, Longest: n.Outage.Length, Outages: []time.Duration{n.Outage.Length}})
	}
}

// try derives the outcome of the user's failover from the journal and its last stoppage.
func (d *Journal) try(last Stoppage) Try {
	t := Try{Kind: Failover.Name, Work: Held}
	hasStopped := slices.ContainsFunc(d.Stoppages, func(s Stoppage) bool { return s.lastCause().Cause != OurFault })
	switch end := cmp.Or(d.End, &Answer{}).Cause; {
	case end == Unreachable || end == NoWrites:
		t.Work = Down
	case end == Denied || end == Interfered || end == OldPrimary:
		t.Work = Untested
	case last.Lasts && last.lastCause().Cause == Refusals:
		t.Work, t.StuckFence = Stuck, true
	case last.Lasts && end != "":
		t.Work = Stuck
	case hasStopped:
		t.Work = Back
	}
	t.Outcome = t.Work
	return t
}

// signsOfFailover returns when the workers met a new primary, or an outage that a new connection or their own calls confirm.
func (c *analyser) signsOfFailover(d *Journal) (all []time.Duration) {
	for _, at := range d.NewPrimaries {
		if len(c.meter.Holds) > 0 && at > c.meter.Holds[0].From {
			all = append(all, at)
		}
	}
	for _, a := range d.Answers {
		if a.Cause == OldPrimary || d.Stoppages != nil {
			all = append(all, a.From)
		}
	}
	for _, a := range d.Absences {
		if d.Stoppages != nil || d.Overlaps != nil {
			all = append(all, a.From)
		}
	}
	return all
}

// failure returns why a run on the user's own Redis fails, unless its client is to blame. d may be nil.
func (d *Journal) failure() (words string, code int) {
	if d == nil || d.End == nil {
		return "", results.ExitExpected
	}
	switch said := d.End.Said; d.End.Cause {
	case Denied:
		return "at the end, the server refused our login or our key (" + said + ")", results.ExitUsage
	case Unreachable:
		return "at the end, the server was unreachable (" + said + ")", results.ExitHarness
	case NoWrites:
		return "at the end, the address led to a server that takes no writes (" + said + ")", results.ExitHarness
	case Interfered:
		return "the proxy of chaos interfered (" + said + ")", results.ExitInconclusive
	case LeftoverKey:
		return "the server answers, but a leftover key has blocked the lock for " + duration.Seconds(d.End.Length), results.ExitUnexpected
	}
	return "", results.ExitExpected
}

func keep[T any](d *Journal, list []T, entry T) []T {
	if len(list) == mostEntries {
		d.Omitted++
		return list
	}
	return append(list, entry)
}

// overlap spans the grants that went to a second holder.
// FailoverMet returns the kind of failover that the stranded workers of a lock behave like: they hang, or get errors.
func (l *Lock) FailoverMet() *plan.Kind {
	for _, x := range l.Interruptions() {
		if slices.ContainsFunc(x.Hit, func(a Absence) bool { return a.Never && isReadOnly(a.Error) }) {
			return plan.Demoted
		}
		if slices.ContainsFunc(x.Hit, func(a Absence) bool { return a.Never && a.Hangs }) {
			return plan.Silent
		}
	}
	return plan.Dropped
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
