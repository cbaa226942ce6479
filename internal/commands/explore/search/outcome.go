package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// Runner runs schedules, several at a time. A job with a trace runs in new processes.
type Runner interface {
	Run(ctx context.Context, job Job) (*Outcome, error)
}

// Job is a schedule, and what the search wants to know about it.
type Job struct {
	stepping.Job
	// AnyBlame also counts the harm for which the checker does not blame the library.
	AnyBlame bool `json:"any_blame,omitempty"`
	// Leaf leaves out the deviations that would lead to the next level.
	Leaf bool `json:"leaf,omitempty"`
	// Warm lets new processes run the default schedule first, so that their connections are open.
	Warm bool `json:"-"`
	// Exact asks the virtual clock for exact timers, which cost more. A job with a trace always has them.
	Exact bool `json:"-"`

	// Used lets a job with a trace run in processes that earlier schedules have used.
	Used bool `json:"-"`
	// Scouted says that the job was planned with another lease, so the hosts may get the lock in another order.
	Scouted bool `json:"-"`

	inherited []cause.Cause
}

// Outcome is a judged schedule.
type Outcome struct {
	Faults     []cause.Cause        `json:"faults,omitempty"`
	Doubt      string               `json:"doubt,omitempty"`       // why the schedule proves nothing
	Busy       bool                 `json:"busy,omitempty"`        // the reason is the load of the machine
	Crashed    bool                 `json:"crashed,omitempty"`     // see stepping.Result
	Unseen     bool                 `json:"unseen,omitempty"`      // the same
	MissedMute bool                 `json:"missed_mute,omitempty"` // the hosts never sent the step that was to have no effect
	Erred      bool                 `json:"-"`                     // an acquire has ended with an error, although there was no fault
	Diverged   bool                 `json:"diverged,omitempty"`
	Reordered  []stepping.Deviation `json:"reordered,omitempty"` // see stepping.Result
	Next       []stepping.Deviation `json:"next,omitempty"`
	Deeper     int                  `json:"deeper,omitempty"`     // number of deviations that lead to the next level
	Situations []string             `json:"situations,omitempty"` // only without deviations
	Can        *history.Abilities   `json:"can,omitempty"`        // the same
	Scenes     []stepping.Scene     `json:"scenes,omitempty"`     // the same
	Hosts      int                  `json:"hosts"`
	RealTime   string               `json:"-"`                 // why the schedule did not run on the virtual clock
	Repeats    []string             `json:"-"`                 // the reason of each run that the Runner has dropped, see Repeat
	Caveats    []string             `json:"caveats,omitempty"` // see checker.Verdict
	History    []byte               `json:"history,omitempty"` // only with a trace

	Baseline stepping.Baseline `json:"-"`
	// needsNewClients asks for a repeat. An earlier schedule may have broken a client's connection or its renewal thread.
	needsNewClients bool

	isElection bool
	habits     stepping.Habits
	timings    [timedStates]timing
}

// Judge lets the checker judge a schedule.
func Judge(job Job, r *stepping.Result) (*Outcome, error) {
	v, err := checker.Judge(r.History)
	if err != nil {
		return nil, fmt.Errorf("schedule %v: %w", job.Schedule, err)
	}
	o := &Outcome{Doubt: cmp.Or(r.Doubt, v.Disturbed), Busy: r.Busy || v.Disturbed != "", Diverged: r.Diverged, Reordered: r.Reordered, Hosts: r.Hosts}
	o.Caveats, o.Crashed = v.Caveats, r.Crashed
	o.MissedMute = job.Mute != nil && !slices.ContainsFunc(r.Steps, func(s *stepping.Step) bool { return s.ID == *job.Mute })
	o.Erred = len(r.Hits) == 0 && slices.ContainsFunc(r.History.Events, isAcquireError)
	if r.SessionLost {
		o.Caveats = append(o.Caveats, "by design, this lock ends with its session: if the connection breaks, a competing worker gets the lock while the old holder still works")
	}
	if r.Unexpired.Key != "" {
		o.Caveats = append(o.Caveats, r.Unexpired.Caveat())
	}
	o.Baseline = r.Baseline
	if r.Can.Election {
		o.judgeElection(job, r, v)
	} else {
		o.judgeLock(job, r, v)
	}
	failsByItself := len(job.Deviations) == 0 && slices.ContainsFunc(v.Findings, isNeedlessError)
	followsFaults := !job.Warm && (len(job.Deviations) > 0 || job.Generated()) // the schedules without faults run first
	o.needsNewClients = r.UsedClients && (failsByItself || followsFaults && slices.ContainsFunc(o.Faults, lacksRenewals))
	for _, d := range r.Next {
		o.Deeper += d.Cost()
		if !job.Leaf || d.Cost() == 0 {
			o.Next = append(o.Next, d)
		}
	}
	if len(job.Deviations) == 0 {
		o.Situations, o.Can = r.Situations, &r.Can
		o.Scenes = r.Scenes
	}
	if job.Trace {
		o.History = r.History.Bytes()
	}
	return o, nil
}

func (o *Outcome) judgeLock(job Job, r *stepping.Result, v *checker.Verdict) {
	counts := func(f checker.Finding) bool {
		if isNeedlessError(f) && (r.UsedClients || len(job.Deviations) > 0) {
			return false
		}
		isWanted := f.LibraryFault() || job.AnyBlame && isHarm(f)
		return isWanted && (!r.Runaway || cause.IsRunaway(r.History, &f))
	}
	o.Faults = cause.Of(r.History, v, counts, r.Hit)
	if o.Faults == nil {
		o.Doubt = cmp.Or(o.Doubt, r.Untested, cmp.Or(v.Reasons...))
		o.Unseen = r.Unseen && o.Doubt != ""
	}
	cause.Explain(o.Faults, r, v)
}

func lacksRenewals(c cause.Cause) bool {
	return slices.ContainsFunc(c.Breaches, func(b bug.Breach) bool { return b.Unrenewed })
}

func isNeedlessError(f checker.Finding) bool { return f.ID == checker.NeedlessError }

func isAcquireError(e history.Event) bool {
	return e.Kind == history.Return && e.Do == history.Acquire && e.Result != history.OK && e.Result != history.Refused
}

// isHarm leaves out the lease of a dead holder, for which each lock must wait.
func isHarm(f checker.Finding) bool {
	return f.ID == checker.DoubleGrant || f.ID == checker.StaleHolder || f.ID == checker.Orphan && f.Blame != checker.BlameHolder
}

func (o *Outcome) conclusive() bool { return o.Doubt == "" && !o.Diverged }

// shows returns a cause, if the schedule has it.
func (o *Outcome) shows(p pair) (cause.Cause, bool) {
	i := slices.IndexFunc(o.Faults, func(c cause.Cause) bool { return pairOf(c) == p })
	if i < 0 {
		return cause.Cause{}, false
	}
	return o.Faults[i], true
}

// keep removes the other causes.
func (o *Outcome) keep(wanted func(cause.Cause) bool) { o.Faults = lists.Where(o.Faults, wanted) }
