package trial

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file finds the times without work on the user's own Redis, and their causes. The causes come from the answers
// that the address gave to new connections of ours.

// Cause says why nobody could work, or why a run did not end well.
type Cause string

// The causes.
const (
	Denied      Cause = "denied"       // the server refused our login or our key
	Unreachable Cause = "unreachable"  // it gave no reply to a new connection
	NoWrites    Cause = "no-writes"    // it was a replica, or refused writes for another reason
	OldPrimary  Cause = "old-primary"  // the address led to a new primary, and workers still worked on the old one
	Interfered  Cause = "interference" // a client met something that only our proxy does
	LeftoverKey Cause = "leftover-key" // the server took writes, and had the key of a lock that nobody used
	Refusals    Cause = "guard"        // workers got the lock, and the guard refused them
	OurFault    Cause = "our-fault"    // a pause or a delayed write
	Client      Cause = "client"       // the server took writes, and the lock was free
)

// Answer is what the address said from a time on, or what our proxy did then.
type Answer struct {
	Span
	Cause Cause  `json:"cause"`
	Said  string `json:"said,omitempty"`
}

// Stoppage is a time in which workers asked for the lock, and no work was accepted.
type Stoppage struct {
	Span
	// Causes has each cause once, in their order, with the sum of its times. It is empty if the time fell between two of our questions.
	Causes []Answer `json:"causes,omitempty"`
	// Lasts is set if no work followed.
	Lasts bool `json:"lasts,omitempty"`
}

var causeOfAnswer = map[string]Cause{
	history.CodeServerUp: "", history.CodeServerDown: Unreachable, history.CodeServerDenies: Denied,
	history.CodeReplica: NoWrites, history.CodeNoWrites: NoWrites, history.CodeOldPrimary: OldPrimary,
}

func (j *Judge) notes(codes ...string) (all []history.Event) {
	for _, e := range j.r.History.Events {
		if e.Kind == history.Note && slices.Contains(codes, e.Code) {
			all = append(all, e)
		}
	}
	return all
}

// answers returns each answer of the address, from its question to the next change. A healthy one has no cause.
func (j *Judge) answers() (all []Answer) {
	for _, e := range j.r.History.Events {
		cause, isAnswer := causeOfAnswer[e.Code]
		if e.Kind != history.Note || !isAnswer {
			continue
		}
		asked := e.T - time.Duration(e.Value)
		if n := len(all); n > 0 {
			all[n-1].Length = asked - all[n-1].From
			if all[n-1].Cause == cause {
				asked, all = all[n-1].From, all[:n-1]
			}
		}
		all = append(all, Answer{Span{asked, j.r.End().T - asked}, cause, e.Text})
	}
	return all
}

// keyTimes returns when a new connection could see the key of the lock.
func (j *Judge) keyTimes() (all []Answer) {
	notes := j.notes(history.CodeLockKey, history.CodeNoLockKey)
	for i, e := range notes {
		end := j.r.End().T
		if i+1 < len(notes) {
			end = notes[i+1].T
		}
		if e.Value > 0 {
			end = min(end, e.T+time.Duration(e.Value))
		}
		if e.Code == history.CodeLockKey {
			all = append(all, Answer{Span{e.T, end - e.T}, LeftoverKey, e.Text})
		}
	}
	return all
}

// stoppages leaves out the times that a stall of this machine explains.
func (j *Judge) stoppages(answers []Answer) (all []Stoppage) {
	if len(j.lock.Acquires) == 0 {
		return nil
	}
	explained := slices.DeleteFunc(slices.Clone(answers), func(a Answer) bool { return a.Cause == "" || a.Cause == OldPrimary })
	for _, p := range j.faultTimes(nil) {
		explained = append(explained, Answer{Span: Span{p.From, p.Length()}, Cause: OurFault})
	}
	explained = append(explained, j.keyTimes()...)
	began := j.lock.Acquires[0].Call.T
	wasHeldBack := j.notes(history.CodeHeldTooLong) != nil
	gaps := j.gapsInWork(period{From: began, To: j.lastReturn()})
	for i, gap := range gaps {
		least := tolerance.Prompt
		if i == 0 { // the clients connect first
			least *= 2
		}
		if gap.Length() < least || j.isOnlyStall(gap, answers) {
			continue
		}
		s := Stoppage{Span{gap.From, gap.Length()}, j.causesIn(gap, explained), i == len(gaps)-1}
		mayBePacing := wasHeldBack && !slices.ContainsFunc(s.Causes, func(a Answer) bool { return a.Cause != Client })
		if !mayBePacing {
			all = append(all, s)
		}
	}
	return all
}

// isOnlyStall reports whether this machine stalled for most of a time, and no new connection met a problem in it.
func (j *Judge) isOnlyStall(p period, answers []Answer) bool {
	showsProblem := func(a Answer) bool { return a.Cause != "" && a.From < p.To && p.From < a.From+a.Length }
	return j.r.Stalls.Disturb(p, p.Length()/tolerance.Starved) && !slices.ContainsFunc(answers, showsProblem)
}

func (j *Judge) lastReturn() (last time.Duration) {
	for _, o := range j.lock.Acquires {
		if o.Ret != nil {
			last = max(last, o.Ret.T)
		}
	}
	return last
}

func (j *Judge) took(o *facts.Op) time.Duration { return o.Took() - j.paced[o.ID] }

// asked returns when a call would have begun if chaos had not held it back.
func (j *Judge) asked(o *facts.Op) time.Duration { return o.Call.T + j.paced[o.ID] }

// gapsInWork returns the times of a period in which workers asked for the lock, and nobody worked. The last one ends
// with the period, and may be empty.
func (j *Judge) gapsInWork(in period) (all []period) {
	tries := map[string][]*facts.Op{}
	for _, o := range j.lock.Acquires {
		tries[o.Call.Host] = append(tries[o.Call.Host], o)
	}
	free := in.From
	var last *facts.Grant
	for _, h := range j.meter.HoldsIn(period{From: -1, To: in.To - 1}) {
		if h.From > free {
			all = append(all, j.sinceAsked(period{From: free, To: h.From}, last, tries))
		}
		if h.To >= free {
			free, last = h.To, h.Grant
		}
	}
	return append(all, j.sinceAsked(period{From: min(free, in.To), To: in.To}, last, tries))
}

// sinceAsked leaves out the start of a gap, in which all workers rested. A prompt refusal before the last holder has
// released the lock is no sign of an outage. last may be nil.
func (j *Judge) sinceAsked(gap period, last *facts.Grant, tries map[string][]*facts.Op) period {
	released := gap.From
	if last != nil && last.Released() && last.Releases[0].Ret != nil && last.Releases[0].Ret.T < gap.From+tolerance.Prompt {
		released = last.Releases[0].Ret.T
	}
	isUnserved := func(o *facts.Op) bool {
		return o.Result() != history.Refused || j.asked(o) >= released || j.took(o) >= tolerance.Prompt
	}
	first := gap.To
	for _, own := range tries {
		own = own[sort.Search(len(own), func(i int) bool { return own[i].Ret == nil || own[i].Ret.T > gap.From }):]
		if i := slices.IndexFunc(own, isUnserved); i >= 0 {
			first = min(first, j.asked(own[i]))
		}
	}
	return period{From: max(gap.From, first), To: gap.To}
}

// causesIn gives each moment of a gap to the first answer that covers it.
func (j *Judge) causesIn(gap period, explained []Answer) (all []Answer) {
	const step = 100 * time.Millisecond
	explained = slices.DeleteFunc(slices.Clone(explained), func(a Answer) bool { return a.From > gap.To || a.From+a.Length < gap.From })
	refusals := j.refusalTimes(gap)
	for t := gap.From; t < gap.To; t += step {
		now := Answer{Cause: Client}
		if i := slices.IndexFunc(explained, func(a Answer) bool { return a.From <= t && t < a.From+a.Length }); i >= 0 {
			now = explained[i]
		}
		if (now.Cause == Client || now.Cause == LeftoverKey) && refusals.Meets(t, t) {
			now = Answer{Cause: Refusals}
		}
		i := slices.IndexFunc(all, func(a Answer) bool { return a.Cause == now.Cause })
		if i < 0 {
			i, all = len(all), append(all, Answer{Span{From: t}, now.Cause, now.Said})
		}
		all[i].Length += min(step, gap.To-t)
	}
	isUnsure := func(a Answer) bool {
		return (a.Cause == Client || a.Cause == LeftoverKey) && a.Length < tolerance.SureAfter
	}
	slices.SortStableFunc(all, func(a, b Answer) int { return cmp.Compare(a.From+a.Length, b.From+b.Length) })
	return slices.DeleteFunc(all, isUnsure)
}

// refusalTimes reaches from the first grant of a gap whose holder the guard has refused, to the last refusal.
func (j *Judge) refusalTimes(gap period) periods {
	var all periods
	for _, e := range j.r.Ledger {
		if e.Grant == nil || e.Event.Result != history.Refused || e.Grant.Got() < gap.From || e.Grant.Got() > gap.To {
			continue
		}
		if all == nil {
			all = periods{{From: e.Grant.Got()}}
		}
		all[0].To = max(all[0].To, e.Grant.Got()+j.ttl())
	}
	return all
}

// lastCause is empty if no cause is known.
func (s Stoppage) lastCause() Answer {
	if len(s.Causes) == 0 {
		return Answer{}
	}
	return s.Causes[len(s.Causes)-1]
}
