package trial

import (
	"slices"
	"time"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
)

// Progress says how the work of a whole run went.
type Progress struct {
	// Until is the time of the last call of a worker. Worked is the time from the first grant until then.
	Until  time.Duration `json:"until"`
	Worked time.Duration `json:"worked"`
	// Lost is what the final value of the resource lacks. WrongWrites counts the writes that undid others, or broke a
	// rule of the workload.
	Lost        int64 `json:"lost,omitempty"`
	WrongWrites int   `json:"wrong_writes,omitempty"`
	Contention
	// LongestOutage is the longest of the outages, and Downtime their sum.
	LongestOutage time.Duration `json:"longest_outage,omitempty"`
	Downtime      time.Duration `json:"downtime,omitempty"`
	// Stalled adds up the stalls of the run. Disturbed is set if those of one lease exceed its slack.
	Stalled   time.Duration `json:"stalled,omitempty"`
	Disturbed bool          `json:"disturbed,omitempty"`
	// StuckFences has the times at which a fence had refused each holder for a lease.
	StuckFences []time.Duration `json:"stuck_fences,omitempty"`
	// EndedEarly is set if the user has ended the run. It then promises no faults, and its lock is not stuck.
	EndedEarly bool `json:"ended_early,omitempty"`
	// DeadServer names a server that went away without a fault.
	DeadServer string `json:"dead_server,omitempty"`

	// Stuck is set if workers never got the lock again. KeptKey replaces it if one worker's key is the reason.
	Stuck   *Standstill `json:"stuck,omitempty"`
	KeptKey *KeptKey    `json:"kept_key,omitempty"`
	// Away has for each worker its time without service after a failover behind one address.
	Away []Absence `json:"away,omitempty"`
	// Stranded is set if workers never recovered from such a failover.
	Stranded *Stranding `json:"stranded,omitempty"`
	// Causes says why the workers of Stuck, KeptKey or Stranded did not get the lock again. After a Gap because of a
	// busy machine, it has only the causes that no load explains.
	Causes []diagnosis.Diagnosis `json:"causes,omitempty"`
	// Errors is set with Stuck or Gap.
	Errors []CommonError `json:"errors,omitempty"`
	// Client is the name that the Redis client of an adapter has announced.
	Client string `json:"client,omitempty"`
	// Journal is nil unless the run was on the user's own Redis.
	Journal *Journal `json:"journal,omitempty"`
	// Gap is set if the run proves too little for its trials to count as evidence.
	Gap *Gap `json:"gap,omitempty"`
}

// Violation is what a judge must know of an incident of the checker.
type Violation struct {
	// Trial is the number of the trial that explains it, or 0.
	Trial int
	// Holder is the first of its grants, Second the time of the second, and Until the end of the last hold.
	Holder        int64
	Second, Until time.Duration
	// IsUnseen is set if only a fault of the user's own servers can explain it.
	IsUnseen bool
}

// Judge judges the trials of a run with one lock.
type Judge struct {
	r      *facts.Run
	lock   *facts.Lock
	faults []*fault

	holds       []facts.Interval
	meter       *outage.Meter
	mayOverrun  bool
	taken       periods
	away        []Absence
	lastGrant   map[string]*facts.Grant // by worker
	stuckFences []time.Duration
	silent      map[int64]bool          // the acquires that asked no server
	paced       map[int64]time.Duration // for how long chaos has held back an acquire
	endedEarly  bool
	ending      ending
	// handover is the usual time for which the free lock waited for another worker.
	handover time.Duration
}

// New prepares the first lock of a run.
func New(r *facts.Run) *Judge {
	j := &Judge{
		r: r, lock: r.FirstLock(), faults: faultsOf(r),
		lastGrant: map[string]*facts.Grant{}, silent: map[int64]bool{}, paced: map[int64]time.Duration{},
	}
	for _, g := range j.lock.Grants {
		j.lastGrant[g.Host] = g
	}
	for i := range r.History.Events {
		switch e := &r.History.Events[i]; e.Code {
		case history.CodeStuckFence:
			j.stuckFences = append(j.stuckFences, e.T)
		case history.CodeAskedNoServer:
			j.silent[e.Op] = true
		case history.CodePaced:
			j.paced[e.Op] += time.Duration(e.Value)
		case history.CodeEndedEarly:
			j.endedEarly = true
		}
	}
	j.mayOverrun = slices.ContainsFunc(j.lock.Grants, j.overruns)
	j.meter, j.holds, j.taken = outage.New(r, j.lock, j.mayOverrun), r.Holds(j.lock), j.takenTimes()
	j.ending = j.findEnding()
	if j.isScripted() || j.isOnUsersServer() || j.move() != nil {
		j.away = j.absences()
	}
	j.handover = j.usualHandover()
	return j
}

// Meter returns the outages of the lock.
func (j *Judge) Meter() *outage.Meter { return j.meter }

// Judge returns each trial of the run, and the course of its work.
func (j *Judge) Judge(violations []Violation) ([]Trial, *Progress) {
	for _, x := range violations {
		if f := j.numbered(x.Trial); f != nil {
			f.violations = append(f.violations, x)
		}
	}
	p := &Progress{
		Until: j.workEnd(), Lost: int64(j.lock.Resource.Missing()), Contention: j.contention(),
		LongestOutage: j.meter.Longest().Lost, Downtime: j.meter.Within(period{To: j.workEnd()}).Lost, Stalled: j.r.Stalls.In(period{To: j.workEnd()}),
		StuckFences: j.stuckFences, EndedEarly: j.endedEarly, DeadServer: j.deadServer(), Worked: j.worked(),
	}
	_, p.Disturbed = j.r.Disturbance()
	for _, e := range j.lock.Resource.Accepted {
		if j.lock.Resource.Harm(e) > 0 {
			p.WrongWrites++
		}
	}
	trials := j.trials()
	j.followFailover(p)
	j.judgeEnding(p, trials)
	if j.isOnUsersServer() {
		j.judgeJournal(p, violations)
	}
	if p.Gap == nil {
		p.Gap = j.gap()
	}
	j.diagnose(p, trials)
	j.excuseGap(p, trials)
	j.addErrors(p, trials)
	for i, f := range j.faults {
		trials[i].Steps, trials[i].JobSteps = j.stepsOf(f, &trials[i]), j.jobSteps(f)
	}
	return trials, p
}

func (j *Judge) ttl() time.Duration { return j.r.History.Header.TTL }

// isRandom reports whether the faults overlap, and aim at nobody.
func (j *Judge) isRandom() bool { return j.r.History.Header.RandomFaults }

// isScripted reports whether each fault was aimed at a holder, and waited until the work had recovered from the last.
func (j *Judge) isScripted() bool {
	return len(j.faults) > 0 && j.faults[0].step().Try > 0 && !j.isRandom()
}

func (j *Judge) isOnUsersServer() bool { return j.r.History.Header.Unseen }

// workEnd returns the time of the last call of a worker.
func (j *Judge) workEnd() time.Duration {
	if len(j.r.Ops) == 0 {
		return 0
	}
	return j.r.Ops[len(j.r.Ops)-1].Call.T
}

func (j *Judge) worked() time.Duration {
	grants := j.lock.Grants
	switch {
	case len(grants) == 0:
		return 0
	case j.move() != nil: // the wait for the last worker is no work
		return grants[len(grants)-1].Got() - grants[0].Got()
	}
	return j.workEnd() - grants[0].Got()
}

// overruns reports whether the worker's own work came close to the end of its lease, and no pause or stretch made it so.
func (j *Judge) overruns(g *facts.Grant) bool {
	if len(g.Reads) == 0 || g.Reads[0].Ret == nil || len(g.Releases) == 0 {
		return false
	}
	began, ended := g.Reads[0].Ret, g.Releases[0].Call
	if len(g.Writes) > 0 {
		ended = g.Writes[0].Call
	}
	work := ended.T - began.T
	for _, o := range g.Checks {
		if o.Ret != nil && o.Call.Seq > began.Seq && o.Ret.Seq < ended.Seq {
			work -= o.Took()
		}
	}
	return outage.MayOverrun(work, j.ttl()) && !slices.ContainsFunc(j.r.Faults, func(f *facts.Fault) bool {
		mayStretch := j.isScripted() && (work <= j.ttl() || f.Does(history.CutsLinks) && hitsHolder(f))
		return (mayStretch || f.Stops(g.Host)) && f.Acted(j.r, g.Called(), facts.Pos(ended))
	})
}
