package trial

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says what happened on the user's own Redis, with the times of day. We see neither its servers nor its faults.

// Journal has the events of one run on the user's own Redis.
type Journal struct {
	// Began is the time 0 of the run. The workers worked from From to To.
	Began     time.Time     `json:"began"`
	From      time.Duration `json:"from"`
	To        time.Duration `json:"to"`
	Absences  []Absence     `json:"absences,omitempty"`
	Stoppages []Stoppage    `json:"stoppages,omitempty"`
	// NewPrimaries has the times at which the address led to another server than before. Restarts has those of them at
	// which that server had just started. NameMoves has the times at which its name began to lead to other IP addresses.
	NewPrimaries []time.Duration `json:"new_primaries,omitempty"`
	Restarts     []time.Duration `json:"restarts,omitempty"`
	NameMoves    []time.Duration `json:"name_moves,omitempty"`
	// SawFailover is set if a replica has certainly taken over. An outage alone may be a restart.
	SawFailover bool `json:"saw_failover,omitempty"`
	// Trial stands for all that the user did to the servers. It is nil if the workers met nothing.
	Trial *Scripted `json:"trial,omitempty"`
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

// MostEntries limits each list of a journal.
const MostEntries = 1000

// journal leaves out the absences that a stall of this machine explains.
func (j *Judge) journal() *Journal {
	d := &Journal{Began: j.r.History.Header.Began, To: j.workEnd()}
	if len(j.r.Ops) > 0 {
		d.From = j.r.Ops[0].Call.T
	}
	for _, p := range j.r.Stalls.AtLeast(tolerance.Prompt) {
		d.Blind = keep(d, d.Blind, Span{p.From, p.To - p.From})
	}
	answers := j.answers()
	for _, a := range j.away {
		d.SawFailover = d.SawFailover || a.ReadOnly
		d.To = max(d.To, a.From+a.Length)
		if a.Never || a.Length < tolerance.Prompt || !j.isOnlyStall(period{From: a.From, To: a.From + a.Length}, answers) {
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
	for _, s := range j.stoppages(answers) {
		d.Stoppages = keep(d, d.Stoppages, s)
	}
	j.addNotes(d)
	return d
}

func (j *Judge) addNotes(d *Journal) {
	for _, e := range j.notes(history.CodeNewPrimary, history.CodeRestart, history.CodeOtherServer) {
		d.NewPrimaries = keep(d, d.NewPrimaries, e.T)
	}
	for _, e := range j.notes(history.CodeRestart) {
		d.Restarts = keep(d, d.Restarts, e.T)
	}
	for _, e := range j.notes(history.CodeNameMoved) {
		d.NameMoves = keep(d, d.NameMoves, e.T-time.Duration(e.Value))
	}
	d.SawFailover = d.SawFailover || j.notes(history.CodeNewPrimary, history.CodeOldPrimary, history.CodeReplica) != nil
	for _, e := range j.notes(history.CodeClient) {
		d.Client = e.Text
	}
	for _, e := range j.notes(history.CodeUnchecked, history.CodeUnasked) {
		d.Cautions = append(d.Cautions, strings.Split(e.Text, "\n")...)
	}
	listed := map[string]bool{}
	for _, e := range j.notes(history.CodeHeldTooLong, history.CodeSlowConnect, history.CodeLateRefusal, history.CodePortLost) {
		if !listed[e.Code] {
			d.Interferences = append(d.Interferences, Answer{Span{From: e.T}, Interfered, e.Code + ": " + e.Text})
		}
		listed[e.Code] = true
	}
}

// judgeJournal finds the longest outage, the cause of a bad end, and the outcome of the user's failover.
func (j *Judge) judgeJournal(p *Progress, violations []Violation) {
	d := j.journal()
	p.Journal, p.LongestOutage = d, 0
	var last Stoppage
	for _, s := range d.Stoppages {
		p.LongestOutage, last = max(p.LongestOutage, s.Length), s
	}
	j.explainEnd(p, last)
	t := d.work(last)
	t.Outcome, t.Counted = t.Work, p.LongestOutage
	signs := j.signsOfFailover(d, len(violations) > 0)
	for _, x := range violations {
		switch {
		case !x.IsUnseen:
		case slices.ContainsFunc(signs, func(sign time.Duration) bool { return sign < x.Until+tolerance.SureAfter }):
			t.Outcome = Broke
		default:
			p.Gap = &Gap{Why: EarlyOverlap}
		}
	}
	if hasHappened := signs != nil || d.End != nil || t.StuckFence; hasHappened && !j.endedEarly {
		d.Trial = &t
	}
}

// explainEnd blames the client only if the address serves a new connection, and our proxy has not interfered.
func (j *Judge) explainEnd(p *Progress, last Stoppage) {
	d := p.Journal
	staysBehind := d.End == nil && p.Stranded != nil || d.End != nil && d.End.Cause == OldPrimary
	switch cause := last.lastCause(); {
	case staysBehind && d.NameMoves != nil && mayPollDNS(d.Client):
		d.End = &Answer{Span{From: d.To}, Interfered, "name-hidden: the name of the server moved, which the client may notice without the proxy"}
	case d.End != nil:
	case d.Interferences != nil:
		d.End = &d.Interferences[0]
	case last.Lasts && cause.Cause == LeftoverKey && cause.Length > 2*j.ttl():
		d.End = &cause
	case p.Stranded != nil:
		d.End = &Answer{Span: Span{p.Stranded.First.From, p.Stranded.First.Length}, Cause: Client}
	}
	switch all := len(j.r.Hosts); {
	case d.End == nil, d.End.Cause == Client:
	case d.End.Cause == OldPrimary && !j.endedEarly:
		p.Stranded, p.Stuck = &Stranding{Workers: all, All: all, First: Absence{From: d.End.From, Length: d.End.Length}, OnOldPrimary: true}, nil
	default:
		p.Stranded, p.Stuck, p.Gap = nil, nil, nil
	}
}

// work derives the outcome for the work from the journal and its last stoppage.
func (d *Journal) work(last Stoppage) Scripted {
	hasStopped := slices.ContainsFunc(d.Stoppages, func(s Stoppage) bool { return s.lastCause().Cause != OurFault })
	switch end := cmp.Or(d.End, &Answer{}).Cause; {
	case end == Unreachable || end == NoWrites:
		return Scripted{Work: Down}
	case end == Denied || end == Interfered || end == OldPrimary:
		return Scripted{Work: Untested}
	case last.Lasts && last.lastCause().Cause == Refusals:
		return Scripted{Work: Stuck, StuckFence: true}
	case last.Lasts && end != "":
		return Scripted{Work: Stuck}
	case hasStopped:
		return Scripted{Work: Back}
	}
	return Scripted{Work: Held}
}

// mayPollDNS reports whether a client may follow a name that moves. An unknown client may.
func mayPollDNS(client string) bool {
	return client == "" || strings.Contains(strings.ToLower(client), "redisson")
}

// signsOfFailover returns when the workers met a new primary, or an outage that a new connection or their own calls confirm.
func (j *Judge) signsOfFailover(d *Journal, hasOverlap bool) (all []time.Duration) {
	for _, at := range d.NewPrimaries {
		if len(j.meter.Holds) > 0 && at > j.meter.Holds[0].From {
			all = append(all, at)
		}
	}
	for _, a := range d.Answers {
		if a.Cause == OldPrimary || d.Stoppages != nil {
			all = append(all, a.From)
		}
	}
	for _, a := range d.Absences {
		if d.Stoppages != nil || hasOverlap {
			all = append(all, a.From)
		}
	}
	return all
}

func keep[T any](d *Journal, list []T, entry T) []T {
	if len(list) == MostEntries {
		d.Omitted++
		return list
	}
	return append(list, entry)
}
