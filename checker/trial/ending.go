package trial

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says whether the workers got the lock until the end of a run.

// givenUp returns the step at which the runner gave up the run, or nil.
func (j *Judge) givenUp() *history.Event {
	if i := slices.IndexFunc(j.r.Faults, func(f *facts.Fault) bool { return f.ID == history.Deadline }); i >= 0 {
		return j.r.Faults[i].Steps[0]
	}
	return nil
}

// shortage returns the first event by which the harness says that the run proves nothing, or nil.
func (j *Judge) shortage() *history.Event {
	if i := slices.IndexFunc(j.r.History.Events, func(e history.Event) bool { return e.Kind == history.Shortage }); i >= 0 {
		return &j.r.History.Events[i]
	}
	return nil
}

// end returns the time at which the workers had stopped.
func (j *Judge) end() time.Duration {
	if e := j.givenUp(); e != nil {
		return e.T
	}
	return j.r.End().T
}

// stuckTime is the time without work that makes a lock stuck. A slow run may reach its deadline in a shorter outage. With
// a long lease, a run waits for two of them and for the last retransmission of TCP.
func (j *Judge) stuckTime() time.Duration {
	return min(tolerance.StuckLeases*j.ttl(), 2*j.ttl()+tolerance.LongestBackoff) * 3 / 4
}

// Standstill describes workers that never got the lock again.
type Standstill struct {
	// Waiting has those workers, unless nobody could work.
	Waiting []Waiter `json:"waiting,omitempty"`
	// Since is the end of the last job, or the last grant to one of Waiting. Until is when the run was given up.
	Since time.Duration `json:"since"`
	Until time.Duration `json:"until"`
	Onset
	// LastError is set if the last answer to such a worker was an error.
	LastError *ClientError `json:"last_error,omitempty"`
	// Masters is set if the Sentinels have last announced different masters.
	Masters []string `json:"masters,omitempty"`
}

// Onset says what came before a standstill.
type Onset struct {
	// BeforeFaults is set if it began before any fault had struck. Otherwise AfterTrial is the number of the last trial,
	// or 0 if it began long before that one.
	BeforeFaults bool `json:"before_faults,omitempty"`
	AfterTrial   int  `json:"after_trial,omitempty"`
}

// Waiter is a worker that asks in vain. LastGrant is 0 if it never had the lock.
type Waiter struct {
	Worker    string        `json:"worker"`
	LastGrant time.Duration `json:"last_grant,omitempty"`
}

// ClientError is the error of an acquire. OnOldMaster is set if it came from a master that had become a replica.
type ClientError struct {
	Worker      string `json:"worker"`
	Text        string `json:"text"`
	OnOldMaster bool   `json:"on_old_master,omitempty"`
}

// KeptKey is a key that has outlived each release of a worker that still works, and has so kept the others out.
type KeptKey struct {
	Worker  string   `json:"worker"`
	Waiting []string `json:"waiting"`
	// Span reaches from the grant that set the key to a lease after the next one.
	Span
}

// ending is empty if each worker got the lock until the end.
type ending struct {
	isStuck bool
	// waiting has the workers that had been without the lock for long, and still asked for it.
	waiting []string
	// kept is the key that kept them out, if it has outlived each release of a worker that still works.
	kept *facts.Tenure
	// doubt is set if a busy machine or a lost server may be the reason. Under load, the timeouts of a library can fail each acquire.
	doubt *Gap
}

func (j *Judge) findEnding() (x ending) {
	if j.endedEarly || len(j.meter.Holds) == 0 || j.outlastsEachLease() { // a lock that never worked is not set up
		return x
	}
	if j.givenUp() == nil {
		return j.findStarvation()
	}
	if e := j.shortage(); e != nil {
		return ending{doubt: &Gap{Why: Shortage, Detail: e.Text}}
	}
	for _, f := range j.faults {
		mayHaveKilled := f.strike().Start != nil && f.strike().Does(history.EndsNode)
		if e := f.flaw(); mayHaveKilled && e != nil && e.T > j.lastWork() {
			return ending{doubt: &Gap{Why: FailedFault, Trial: f.number, Detail: e.Fault.Proof}}
		}
	}
	end := j.end()
	quiet := end - j.stuckTime()
	lastCall := map[string]*facts.Op{}
	for _, o := range j.r.Ops {
		lastCall[o.Call.Host] = o
	}
	hasFinished := false
	for _, worker := range slices.SortedFunc(maps.Keys(lastCall), facts.ByNumber) {
		o, g := lastCall[worker], j.lastGrant[worker]
		switch {
		case o.Call.Do == history.Release && o.Ret != nil && o.Ret.T < quiet:
			hasFinished = true
		case g == nil || g.Got() < quiet:
			x.waiting = append(x.waiting, worker)
		}
	}
	x.isStuck = !hasFinished && j.lastWork() < quiet
	for _, t := range j.lock.Grants[len(j.lock.Grants)-1].Tenures {
		if !j.isRandom() && !x.isStuck && x.waiting != nil && len(t.Grants) > 1 && t.Grants[0].Got() < quiet {
			x.kept = t
		}
	}
	// Load can make each call time out. Unless it took most of the time, it explains neither one endless call nor READONLY.
	mayBeSlow := func(worker string) bool {
		e := j.lastError([]string{worker})
		return !j.hangs(lastCall[worker]) && (e == nil || !e.OnOldMaster)
	}
	areStranded := x.waiting != nil && !slices.ContainsFunc(x.waiting, mayBeSlow)
	idle := period{From: quiet, To: end}
	slack := idle.Length() / tolerance.TimedOut
	if areStranded {
		slack = idle.Length() / tolerance.Starved
	}
	switch {
	case !j.r.Stalls.Disturb(idle, slack):
		return x
	case x.kept != nil && outlivedARelease(x.kept): // load cannot make a successful release leave its key
		return x
	case j.hasStuckFence(j.lastWork(), end): // the resource has proven that, however busy the machine was
		return ending{}
	default:
		return ending{waiting: x.waiting, doubt: &Gap{Why: BusyMachine, Length: j.r.Stalls.In(idle)}}
	}
}

// outlivedARelease reports whether a key was granted again after a release that its worker took for successful.
func outlivedARelease(t *facts.Tenure) bool {
	return slices.ContainsFunc(t.Grants[:len(t.Grants)-1], func(g *facts.Grant) bool {
		return len(g.Releases) > 0 && g.Releases[0].Result() == history.OK
	})
}

// findStarvation is for a run without faults, which waits for nobody at its end. An unfair lock may keep a worker waiting
// for long. So only the time counts in which the lock was free, and it must be far longer than in any wait that ended.
func (j *Judge) findStarvation() (x ending) {
	if len(j.faults) > 0 || j.isOnUsersServer() {
		return x
	}
	taken, longest := j.taken, tolerance.Prompt/2
	waits := map[string]period{}
	for _, o := range j.lock.Acquires {
		wait, isWaiting := waits[o.Call.Host]
		if !isWaiting {
			wait = period{From: o.Call.T, To: o.Call.T}
		}
		longest = max(longest, j.asked(o)-wait.To) // the pause between two tries
		wait.To = cmp.Or(o.Ret, o.Call).T
		waits[o.Call.Host] = wait
		if o.Result() == history.OK {
			longest = max(longest, taken.Outside(wait).Length())
			delete(waits, o.Call.Host)
		}
	}
	var unlucky []string
	for _, worker := range slices.SortedFunc(maps.Keys(waits), facts.ByNumber) {
		wait := waits[worker]
		free := taken.Outside(wait).Length() - j.r.Stalls.In(wait)
		if free > tolerance.SureStarved*longest {
			x.waiting = append(x.waiting, worker)
		} else if free > tolerance.MayBeStarved*longest {
			unlucky = append(unlucky, worker)
		}
	}
	if x.waiting == nil && unlucky != nil {
		x.doubt = &Gap{Why: MayBeStarved, Standstill: j.standstill(unlucky)}
	}
	return x
}

// judgeEnding finds the one problem that explains a run without a regular end.
func (j *Judge) judgeEnding(p *Progress, trials []Trial) {
	x := j.ending
	starved := slices.DeleteFunc(slices.Clone(x.waiting), func(worker string) bool { return j.lastGrant[worker] != nil || j.hangsAfterRefusal(worker) })
	endsWithStuckFence := j.isRandom() && j.stuckFences != nil
	for _, t := range trials {
		if t.Scripted != nil {
			endsWithStuckFence = t.StuckFence
		}
	}
	switch {
	case x.doubt != nil:
		p.Stranded, p.Away, p.Gap = nil, nil, x.doubt
	case x.kept != nil:
		p.KeptKey = &KeptKey{x.kept.Grants[0].Host, x.waiting, spanOf(period{From: x.kept.Set.T, To: x.kept.Grants[1].Got() + j.ttl()})}
	case p.Stranded != nil, slices.ContainsFunc(j.faults, func(f *fault) bool { return f.failedEnd() != nil }): // see gap
	case x.isStuck:
		p.Stuck = j.standstill(nil)
	case len(starved) > 0:
		p.Gap = &Gap{Why: NeverServed, Names: starved}
	case len(x.waiting) > 0:
		p.Stuck = j.standstill(x.waiting)
	case j.givenUp() != nil && len(j.lock.Resource.Accepted) > 0 && !j.endedEarly && !endsWithStuckFence:
		p.Gap = &Gap{Why: GivenUp, Detail: j.givenUp().Fault.Proof}
	}
}

// hangsAfterRefusal reports whether a worker was in touch with the servers, and its last acquire then got no answer for long.
// With long jobs, a fault can strike before each worker has had its turn.
func (j *Judge) hangsAfterRefusal(worker string) bool {
	own := slices.DeleteFunc(slices.Clone(j.lock.Acquires), func(o *facts.Op) bool { return o.Call.Host != worker })
	if !slices.ContainsFunc(own, func(o *facts.Op) bool { return o.Result() == history.Refused }) {
		return false
	}
	return j.hangs(own[len(own)-1])
}

// hangs reports whether a call got no answer for long. The runner cancels such a call just before it gives up.
func (j *Judge) hangs(o *facts.Op) bool {
	return o.Result() != history.OK && j.r.ReturnTime(o)-o.Call.T >= j.stuckTime()
}

// standstill describes some workers that wait. Without any, nobody works.
func (j *Judge) standstill(waiting []string) *Standstill {
	s := &Standstill{Until: j.end(), LastError: j.lastError(waiting), Masters: j.r.DisputedMasters()}
	if waiting == nil {
		s.Since = j.lastWork()
	}
	for _, worker := range waiting {
		w := Waiter{Worker: worker}
		if g := j.lastGrant[worker]; g != nil {
			w.LastGrant = g.Got()
		}
		s.Waiting, s.Since = append(s.Waiting, w), max(s.Since, w.LastGrant)
	}
	struck := slices.DeleteFunc(slices.Clone(j.faults), func(f *fault) bool { return f.start() == nil })
	isLater := func(f *fault) bool { return f.start().T > s.Since+j.ttl()+tolerance.Prompt }
	switch {
	case len(struck) == 0 || isLater(struck[0]):
		s.BeforeFaults = true
	case !isLater(struck[len(struck)-1]):
		s.AfterTrial = struck[len(struck)-1].number
	}
	return s
}

// lastError returns nil unless the last answer to an acquire was an error. With workers, only their acquires count.
func (j *Judge) lastError(workers []string) *ClientError {
	for _, o := range slices.Backward(j.lock.Acquires) {
		switch {
		case workers != nil && !slices.Contains(workers, o.Call.Host):
		case o.Ret == nil, o.Ret.Code == history.CodeNoAnswer: // that error is ours
		case o.Result() == history.OK || o.Result() == history.Refused || o.Ret.Text == "":
			return nil
		default:
			return &ClientError{o.Call.Host, o.Ret.Text, j.r.FailsOver() && IsReadOnly(o.Ret.Text)}
		}
	}
	return nil
}

// IsReadOnly matches the reply of a replica to a write, in the words of any client.
func IsReadOnly(text string) bool { return strings.Contains(strings.ToLower(text), "readonly") }

// outlastsEachLease reports whether holders have read, and each then found after its work that its lease had ended.
func (j *Judge) outlastsEachLease() bool {
	return j.mayOverrun && len(j.meter.Holds) > 0 && len(j.lock.Resource.Writes) == 0
}
