package explore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// Replayed is a saved schedule that has run again.
type Replayed struct {
	History *history.History
	// Bug is the bug that it shows now, the saved one if possible. It is nil if there is none.
	Bug *checker.Finding
	// Cause is the name of that bug. For a run that was saved without a cause, it is the kind of the finding.
	Cause string
	// Name is that of its first wrong step.
	Name string
	// Doubt says why this run cannot be compared with the saved one.
	Doubt string
	// Diverged is set if the lock no longer sends the commands of the saved schedule.
	Diverged bool
	// RealTime says why a schedule that was saved on the virtual clock ran in real time.
	RealTime string
	// Runs counts the runs of the saved schedule. A client with random pauses shows its bug only in some.
	Runs int
	// Near counts the schedules that Replay has tried around the saved one. If one of them shows the saved
	// bug, or its finding on another lock, the fields above describe it.
	Near int
	// Others names the other causes that these schedules show.
	Others []string
}

// Replay runs the schedule of a run that Result.Save has written. Its errors are like those of Search.
// The lock may have changed. It uses Lock, Progress and Place of the options. If the
// saved bug does not show on o.Lock, or if the commands have changed, it searches near the schedule.
func Replay(ctx context.Context, run *results.Saved, o Options) (*Replayed, error) {
	saved := savedBugOf(run.Manifest.Search)
	subject, job, err := scheduleOn(run, o.Lock)
	if err != nil {
		return nil, &process.SettingError{Err: err}
	}
	plan := search.Search{Subject: subject, Jobs: o.jobs(subject)}
	site, err := o.open(ctx, subject)
	if err != nil {
		return nil, err
	}
	defer site.close()
	runs, mayHide := 1, saved.finding != "" && isUsersHost(subject)
	outcome, err := site.repeat(ctx, &plan, job)
	for ; err == nil && mayHide && runs < search.Chances && showsNothing(outcome); runs++ {
		outcome, err = site.repeat(ctx, &plan, job)
	}
	if err != nil {
		return nil, blameHost(err)
	}
	r := &Replayed{Doubt: outcome.Doubt, Diverged: outcome.Diverged, RealTime: outcome.RealTime, Runs: runs}
	if r.Diverged {
		r.Doubt = cmp.Or(r.Doubt, "the lock no longer sends the commands of this test case: run chaos explore again")
	}
	if err := r.show(outcome.History, saved, outcome.Faults); err != nil {
		return nil, err
	}
	stillFails := r.Doubt == "" && r.Bug != nil && saved.isShownBy(r)
	if saved.finding == "" || stillFails || o.Lock == "" && !r.Diverged {
		return r, nil
	}
	plan.Progress = o.follow(true)
	near, err := plan.Near(ctx, job.Schedule)
	if err != nil {
		return nil, blameHost(err)
	}
	if err := r.addNear(near, saved, job.Depth()); err != nil || o.Lock == "" {
		return r, err
	}
	return r, r.addSameFinding(near, saved)
}

func showsNothing(o *search.Outcome) bool { return o.Faults == nil && o.Doubt == "" && !o.Diverged }

// scheduleOn returns a saved schedule on another lock, or on its own for "".
func scheduleOn(run *results.Saved, lock string) (stepping.Subject, search.Job, error) {
	subject, job, err := search.ScheduleOf(run)
	switch {
	case err != nil || lock == "":
	case run.Manifest.Search.Finding == "":
		err = errors.New("the saved test case shows no bug, so it cannot check another lock: run chaos explore")
	default:
		subject, err = search.Replace(subject, lock)
	}
	return subject, job, err
}

// repeat runs a saved job on its own clock. If the machine is too busy for real time, it takes the virtual clock.
func (s *site) repeat(ctx context.Context, plan *search.Search, job search.Job) (*search.Outcome, error) {
	if err := s.equip(ctx, plan, 0); err != nil {
		return nil, err
	}
	outcome, err := plan.Conclude(ctx, job)
	if err != nil || !outcome.Busy || !plan.Subject.InRealTime() {
		return outcome, err
	}
	plan.Subject.Clock = stepping.VirtualClock
	return s.repeat(ctx, plan, job)
}

// savedBug has the names of a bug, from the most general to the most exact. A comparison takes the most exact one that
// is set. A bug that no search has found has only its finding.
type savedBug struct{ finding, cause, step string }

func savedBugOf(s *results.Search) savedBug {
	c := cmp.Or(s.Cause, new(results.Cause))
	return savedBug{s.Finding, c.Name, c.Bug}
}

func (b savedBug) is(c cause.Cause) bool {
	switch {
	case b.step != "":
		return c.Bug.AnswersTo(b.step)
	case b.cause != "":
		return c.Name == b.cause
	}
	return c.Finding == b.finding
}

// isShownBy reports whether a replay shows the bug.
func (b savedBug) isShownBy(r *Replayed) bool {
	if b.step != "" {
		return r.Name == b.step
	}
	return r.Bug.Kind() == b.finding
}

// show sets the history, and the cause that is most like the saved one.
func (r *Replayed) show(text []byte, saved savedBug, causes []cause.Cause) (err error) {
	r.History, err = history.ReadAll(bytes.NewReader(text), "the new history")
	if err != nil {
		return err
	}
	v, err := checker.Judge(r.History)
	if err != nil || causes == nil {
		return err
	}
	i := slices.IndexFunc(causes, func(c cause.Cause) bool { return saved.is(c) && c.Name == saved.cause })
	if i < 0 {
		i = slices.IndexFunc(causes, saved.is)
	}
	if i < 0 {
		i = slices.IndexFunc(causes, func(c cause.Cause) bool { return c.Finding == saved.finding })
	}
	found := causes[max(0, i)]
	r.Bug, r.Cause, r.Name = nil, found.Name, found.Bug.Name
	if saved.cause == "" {
		r.Cause = found.Finding
	} else if found.Bug.AnswersTo(saved.step) {
		r.Name = saved.step
	}
	for _, f := range v.LibraryFaults() {
		if r.Bug == nil && f.Kind() == found.Finding && f.At == found.At {
			r.Bug = &f
		}
	}
	return nil
}

// showCase is like show for a case of a search.
func (r *Replayed) showCase(c search.Case, saved savedBug) error {
	return r.show(c.History, saved, []cause.Cause{causeOf(c)})
}

func causeOf(c search.Case) cause.Cause {
	return cause.Cause{Name: c.Cause, Finding: c.Finding, At: c.At, Bug: bug.Breach{Identity: c.Identity()}}
}

// addSameFinding shows the saved finding, if only another bug leads to it near the saved schedule.
func (r *Replayed) addSameFinding(near *search.Report, saved savedBug) error {
	faults := near.Faults()
	i := slices.IndexFunc(faults, func(c search.Case) bool { return search.FindingID(c.Finding) == search.FindingID(saved.finding) })
	if i < 0 || slices.ContainsFunc(faults, func(c search.Case) bool { return saved.is(causeOf(c)) }) {
		return nil
	}
	r.Doubt = ""
	return r.showCase(faults[i], saved)
}

// FindingOf returns the ID of the checker's finding for which a run was saved.
func FindingOf(saved *results.Search) string { return search.FindingID(saved.Finding) }

// addNear adds the result of the search near the saved schedule, which has this number of deviations. Only
// a complete search that has reached them can show that the bug is gone.
func (r *Replayed) addNear(near *search.Report, saved savedBug, depth int) error {
	r.Near = near.Sum().Ran
	r.Doubt = ""
	for _, c := range near.Faults() {
		if saved.is(causeOf(c)) {
			return r.showCase(c, saved)
		}
		r.Others = lists.AppendNew(r.Others, c.Bug)
	}
	switch {
	case near.Complete(depth) && depth < len(near.Levels) && near.Levels[depth].Ran > 0:
		if r.Diverged { // this run is no evidence
			r.History, r.Bug = nil, nil
			r.Cause, r.Name = "", ""
		}
	case r.Others != nil:
		r.Doubt = "the search near the saved test case met " + r.Others[0] + ", which may hide the saved bug: run chaos explore"
	case near.Complete(depth):
		r.Doubt = "the lock has no command at which the saved faults can happen: run chaos explore"
	default:
		r.Doubt = "the search near the saved test case is inconclusive: " + cmp.Or(near.Doubt, "the lock did not repeat its steps")
	}
	return nil
}
