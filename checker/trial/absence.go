package trial

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/duration"
)

// This file finds the times in which single workers had no service. It reads only what their clients told them.

// Absence is a time in which the client of one worker failed, hung, or refused a lock that nobody had.
type Absence struct {
	Worker string `json:"worker"`
	// From counts from the start of the run.
	From   time.Duration `json:"from"`
	Length time.Duration `json:"length"`
	// Never is set if the worker did not get the lock again. Length is then how long the run has waited.
	Never bool `json:"never,omitempty"`
	// Error says what the client did last.
	Error string `json:"error,omitempty"`
	// Hangs is set if its last call never returned, and ReadOnly if its last error came from a replica.
	Hangs    bool `json:"hangs,omitempty"`
	ReadOnly bool `json:"read_only,omitempty"`
}

// trouble is a call that got no proper answer.
type trouble struct {
	words    string
	failed   bool // the client reported an error
	answered bool // the call was only slow
}

// listener judges the calls of the workers.
type listener struct {
	*Judge
	taken periods
	slow  time.Duration
}

// absences returns the times without service, in the order of their starts.
func (j *Judge) absences() (all []Absence) {
	calls := map[string][]*facts.Op{}
	var took []time.Duration
	taken := slices.Clone(j.taken)
	for _, o := range j.r.Ops {
		if o.Ret == nil || o.Call.Do != history.Acquire && o.Call.Do != history.Release {
			continue
		}
		calls[o.Call.Host] = append(calls[o.Call.Host], o)
		if j.isUsual(o) {
			took = append(took, j.took(o))
		}
		if o.Call.Do == history.Acquire && o.Result() != history.OK && o.Result() != history.Refused { // it may have left its key
			taken = append(taken, period{From: o.Call.T, To: o.Ret.T + j.ttl()})
		}
	}
	if took == nil {
		took = []time.Duration{0}
	}
	slices.Sort(took)
	least := tolerance.LeastAbsence
	if j.isOnUsersServer() || j.move() == nil {
		least = tolerance.Prompt
	}
	l := listener{j, facts.Merged(taken), max(least, 4*took[(len(took)*4-1)/5])} // some clients wait within an acquire
	for _, worker := range slices.SortedFunc(maps.Keys(calls), facts.ByNumber) {
		all = append(all, l.absencesOf(worker, calls[worker])...)
	}
	slices.SortStableFunc(all, func(a, b Absence) int { return cmp.Compare(a.From, b.From) })
	return all
}

// isUsual reports whether a call tells how long calls take while the servers work.
func (j *Judge) isUsual(o *facts.Op) bool {
	f := j.move()
	isBeforeMove := f == nil || f.strike().Start == nil || o.Ret.Seq < f.strike().Start.Seq
	isUndisturbed := f != nil || !j.hasFault(facts.Pos(o.Call), facts.Pos(o.Ret))
	return isBeforeMove && isUndisturbed && o.Ret.Code != history.CodeNoAnswer
}

// absencesOf returns at most one absence between two grants of a worker. Only a grant proves that it is back, because
// a demoted primary can still refuse the lock.
func (l listener) absencesOf(worker string, calls []*facts.Op) (all []Absence) {
	var open *Absence
	var end time.Duration // of the open absence; 0 until a call gets an answer
	hasFailed := false
	for i, o := range calls {
		t := l.troubleOf(o)
		isFirst := i == 0 && len(calls) > 1 // it opens the connection
		if t != nil && !isFirst {
			open = cmp.Or(open, &Absence{Worker: worker, From: l.asked(o)})
			if t.failed || !hasFailed {
				open.Error, open.ReadOnly = t.words, t.failed && IsReadOnly(o.Ret.Text)
			}
			end, hasFailed = 0, hasFailed || t.failed
		}
		if open == nil {
			continue
		}
		if end == 0 && (t == nil || t.answered) && o.Ret.Code != history.CodeNoAnswer {
			end = o.Ret.T
		}
		if o.Call.Do == history.Acquire && o.Result() == history.OK {
			open.Length = end - open.From
			if hasFailed || open.Length >= l.slow {
				all = append(all, *open)
			}
			open, hasFailed = nil, false
		}
	}
	return append(all, l.lastAbsence(worker, open, end, calls[len(calls)-1])...)
}

// lastAbsence returns the absence that no grant has ended, if there is one.
func (l listener) lastAbsence(worker string, open *Absence, end time.Duration, last *facts.Op) []Absence {
	if i := slices.IndexFunc(l.r.Exits, func(e *history.Event) bool { return e.Host == worker && l.r.Killer(e) == nil }); i >= 0 {
		exit := l.r.Exits[i]
		open = cmp.Or(open, &Absence{Worker: worker, From: exit.T})
		open.Length, open.Never, open.Error = l.r.End().T-open.From, true, "The process ended: "+exit.Text
		return []Absence{*open}
	}
	if open == nil {
		return nil
	}
	wasGivenUp := l.givenUp() != nil && last.Call.Do == history.Acquire || last.Ret.Code == history.CodeNoAnswer && !l.endedEarly
	open.Never = wasGivenUp || l.endedEarly && end == 0
	open.Hangs = last.Ret.Code == history.CodeNoAnswer && l.took(last) >= l.slow
	if open.Never || end == 0 {
		end = last.Ret.T
	}
	open.Length = end - open.From
	return []Absence{*open}
}

func (l listener) troubleOf(o *facts.Op) *trouble {
	isSlow := l.took(o) >= l.slow
	switch result := o.Result(); {
	case l.isOurs(o):
		return nil
	case o.Ret.Code == history.CodeNoAnswer && !isSlow: // the run has ended
		return nil
	case o.Ret.Code == history.CodeNoAnswer:
		return &trouble{words: "A lock operation never returned"}
	case (result == history.Failed || result == history.Unknown) && o.Ret.Code != history.CodeTooLate:
		return &trouble{words: "The client said: " + o.Ret.Text, failed: true}
	case isSlow:
		return &trouble{words: "One lock operation took " + duration.Seconds(l.took(o)), answered: true}
	case result == history.Refused && !l.taken.Meets(o.Call.T, o.Ret.T): // some hosts report each error as a refusal
		return &trouble{words: "The client refused the lock, although nobody had it"}
	}
	return nil
}

// isOurs reports whether a fault of the holder has hit a call.
func (l listener) isOurs(o *facts.Op) bool {
	return slices.ContainsFunc(l.faults, func(f *fault) bool {
		hits := f.hitsHolder() && f.parts[0].Hits(func(target string) bool { return target == o.Call.Host })
		return hits && l.actedBetween(f, o.Call.T-l.ttl(), o.Ret.T)
	})
}

// since joins the absences of a worker from a time on.
func since(began time.Duration, worker string, absences []Absence) Absence {
	whole := Absence{Worker: worker, From: began}
	for _, a := range absences {
		if end := a.From + a.Length; a.Worker == worker && end > began {
			whole.Length += end - max(a.From, began)
			whole.Never, whole.Error, whole.ReadOnly = a.Never, a.Error, a.ReadOnly
		}
	}
	return whole
}

// move returns the failover behind one address, or nil.
func (j *Judge) move() *fault {
	if i := slices.IndexFunc(j.faults, (*fault).movesAddress); i >= 0 {
		return j.faults[i]
	}
	return nil
}

// Stranding describes the workers that never recovered from a failover.
type Stranding struct {
	// Workers counts them, of All. First is the absence of the first one.
	Workers int     `json:"workers"`
	All     int     `json:"of"`
	First   Absence `json:"first"`
	// OnOldPrimary is set if they still work, but on a primary to which the address no longer leads.
	OnOldPrimary bool `json:"on_old_primary,omitempty"`
}

// followFailover follows each worker through a failover behind one address.
func (j *Judge) followFailover(p *Progress) {
	if f := j.move(); f != nil && f.tookEffect() && !j.endedEarly {
		for _, worker := range slices.SortedFunc(maps.Keys(j.r.Hosts), facts.ByNumber) {
			p.Away = append(p.Away, since(f.strike().Start.T, worker, j.away))
		}
	}
	never := slices.DeleteFunc(slices.Clone(j.away), func(a Absence) bool { return !a.Never })
	if len(never) > 0 && !j.endedEarly && (p.Away != nil || j.isOnUsersServer() && len(j.lock.Grants) > 0) {
		p.Stranded = &Stranding{Workers: len(never), All: len(j.r.Hosts), First: never[0]}
	}
}
