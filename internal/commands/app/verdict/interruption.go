package verdict

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
)

// This file judges the experiments LostReply and Kill, which interrupt a single copy:
//
//	the copy                          the data must equal that of
//	ends as an undisturbed run does   one run
//	fails                             one run, or none; otherwise the job runs again
//	runs again                        one run, or two runs in sequence

// Leftover is the data that an interrupted copy has left.
type Leftover int

const (
	Untouched Leftover = iota
	OneRun
	Partial
)

// Left compares the end of a round with its start, and with one run. ignored is as for Next.
func Left(c *Case, r *Round, ignored func(name string) bool) Leftover {
	j := newJudge(c, ignored)
	r = r.prepared(Step{})
	switch {
	case j.isUntouched(r):
		return Untouched
	case len(j.one.Compare(r.End)) == 0 && !j.failsCheck(r, j.one):
		return OneRun
	}
	return Partial
}

// Succeeded reports whether a copy has told its caller that its work is done. It needs two serial rounds.
func (c *Case) Succeeded(got Copy, ignored func(name string) bool) bool {
	usual := c.Serial[0].Copies
	hasSteadyReply := c.Servers > 0 && usual[0].Report == c.Serial[1].Copies[0].Report // its status may be in any line
	isUsual := slices.ContainsFunc(usual[:], func(u Copy) bool { return got.Ending == u.Ending && (!hasSteadyReply || got.Report == u.Report) })
	return !got.Failed && (isUsual || !c.hasSteadyEnding() || ignored(answers))
}

func (c *Case) hasSteadyEnding() bool {
	return c.Serial[0].Copies[0].Ending == c.Serial[1].Copies[0].Ending
}

// isUntouched reports whether a round ends with the data of its start. Nobody knows that of the data of --check.
func (j *judge) isUntouched(r *Round) bool {
	atStart := func(r *Round) state.End { return state.End{State: r.Start, Began: r.End.Began, Ended: r.End.Ended} }
	none := state.NewBaseline(r.Start, []state.End{atStart(r), atStart(j.serial)}, j.skip)
	return r.Check == nil && len(none.Compare(r.End))+len(none.Opaque(r.Start, r.End.State)) == 0
}

// failsCheck reports whether --check fails although it passes on a right outcome. It may expect the data of two runs.
func (j *judge) failsCheck(r *Round, right *state.Baseline) bool {
	return r.Check != nil && r.Check.Failed && (right == j.two || !j.serial.CheckFailsOnce)
}

// rightRuns is an outcome that an interrupted job may have.
type rightRuns struct {
	reference
	runs int
	data state.State
}

func (j *judge) oneRun() rightRuns {
	return rightRuns{reference{Baseline: j.one, writes: writes(j.serial.Writes).in(First)}, 1, j.serial.Between.State}
}

func (j *judge) twoRuns() rightRuns {
	return rightRuns{reference{Baseline: j.two, writes: j.serial.Writes}, 2, j.serial.End.State}
}

// deviation is a difference from a right outcome.
type deviation struct {
	state.Difference
	doubt string // why it may be harmless; empty for a missing or repeated effect
	// isExcess is set if an effect happened too often.
	isExcess bool
}

func (d deviation) isDamage() bool { return d.doubt == "" }

// interruption judges one step of LostReply or Kill.
func (j *judge) interruption(a *Attempt) (Stop, Need) {
	s, r := Stop{Fault: a.Fault, At: a.Fault.Describe(a.At), Result: NoDamage}, a.Rounds[0]
	switch {
	case !r.Stopped:
		s.Result = NotReached
		j.doubt(differentRuns)
		return s, Nothing
	case r.TimedOut():
		s.Result, s.Note = Unclear, "the job did not end"
		j.doubt("The job did not end in time after the fault %s. Raise --timeout, unless the job hangs on its broken connection.", a.Fault)
		return s, Nothing
	case len(r.Gaps) > 0:
		s.Result = Unclear
		for _, gap := range r.Gaps {
			j.doubt("%s", gap)
		}
	}
	if r.Survived {
		return s, Nothing
	}
	j.weighRequests(r, addRequests(state.State{}, j.serial.Between.Requests))
	j.weighCheck()
	s.Reran, s.Note = r.Reran, j.ending(a.Fault, r)
	if !r.Reran && !j.Succeeded(r.Copies[0], j.ignored) && j.isUntouched(r) {
		if !j.admitsFailure(r.Copies[0]) {
			s.Result = Unclear
			j.doubt("After a lost reply, the job did no work, but exited with 0 and named no error. Make it exit with an error then. For curl, add --fail.")
		}
		return s, Nothing
	}
	want, found := j.closest(r)
	s.Runs = want.runs
	if len(found) == 0 {
		if want.runs == 2 {
			j.noteRedelivery(r)
			s.Note = "it took effect twice, as two runs in sequence do"
		}
		return s, Nothing
	}
	s.Result, s.Differences = Unclear, lists.Map(found, deviation.shown)
	damage := lists.Where(found, deviation.isDamage)
	if len(damage) == 0 {
		for _, d := range found {
			j.doubt("%s", d.doubt)
		}
		return s, Control
	}
	repeats := func(again *Round) bool {
		_, found := j.closest(again)
		return again.Stopped && slices.ContainsFunc(found, func(d deviation) bool {
			return d.isDamage() && slices.ContainsFunc(damage, func(first deviation) bool { return first.ColumnName() == d.ColumnName() })
		})
	}
	if !slices.ContainsFunc(a.Rounds[1:], repeats) {
		j.doubt("A difference %s did not repeat. Add %s if it is harmless.", short(s.At), flag(columns(s.Differences)...))
		return s, Repeat
	}
	s.Result, s.Outputs, s.Error = Damage, []string{r.Copies[0].Tail, r.Copies[1].Tail}, j.errorOf(r, a.Fault)
	s.Cause, s.Write = j.causeOfInterruption(r, a.At, damage)
	return s, Nothing
}

// failureWord matches the output of a job that reports a failure.
var failureWord = lazy.Compile(`(?i)err|fail|exception|unavailable|lost|closed|reset|terminat|abort|refus|\bEOF\b|try again|g[ai]ve up|roll(ed )?back|cannot|could not|unable|\b[45]\d\d\b`)

// admitsFailure reports whether a copy with an unusual ending has told its caller of a failure, and not only of a retry.
func (j *judge) admitsFailure(c Copy) bool {
	said := c.Summary
	if j.Servers > 0 { // curl prints its progress, with any number, to the standard error
		said = c.Stdout
	} else if strings.TrimSpace(c.Stdout) == "" {
		said = c.Tail
	}
	return c.Failed || failureWord.MatchString(said)
}

// TimedOut reports whether a copy was stopped at its time limit.
func (r *Round) TimedOut() bool { return r.Copies[0].TimedOut || r.Copies[1].TimedOut }

func (d deviation) shown() Difference { return Difference{d.String(), d.Want, d.Got, d.ColumnName()} }

// ending says how an interrupted job ended, unless it did so as an undisturbed run does.
func (j *judge) ending(fault Experiment, r *Round) string {
	switch first := r.Copies[0]; {
	case fault == Kill, j.Succeeded(first, j.ignored):
		return ""
	case r.Reran:
		return "the job failed, and ran again"
	case first.Failed:
		return "the job failed"
	}
	return "the job's last line differs, which counts as a failure"
}

// weighCheck handles a --check that passes only after two runs.
func (j *judge) weighCheck() {
	const fails = "The command of --check fails after a single run of the job, so lost-reply and kill compare only its output."
	switch {
	case !j.serial.CheckFailsOnce:
	case len(j.Opaque)+len(j.Files)+len(j.Addresses) > 0 && len(j.one.Changes(j.serial.Between.State, j.serial.End.State)) == 0:
		j.doubt(fails + " Let it print the data, or pass --faults overlap.")
	default:
		j.note(fails)
	}
}

// closest returns the right outcome that is nearest to a round, and the deviations from it. Damage comes first.
func (j *judge) closest(r *Round) (rightRuns, []deviation) {
	want := j.oneRun()
	found := j.deviations(r, want)
	if !r.Reran || len(found) == 0 {
		return want, found
	}
	other := j.deviations(r, j.twoRuns())
	if cmp.Or(lists.Count(other, deviation.isDamage)-lists.Count(found, deviation.isDamage), len(other)-len(found)) < 0 {
		return j.twoRuns(), other
	}
	return want, found
}

// noteRedelivery records the data that the second run of a job has changed again.
func (j *judge) noteRedelivery(r *Round) {
	for _, d := range j.deviations(r, j.oneRun()) {
		AddOnce(&j.Redelivered, short(d.ColumnName()))
	}
}

// errorOf returns the error with which the job has answered the fault, or "".
func (j *judge) errorOf(r *Round, fault Experiment) string {
	for i, c := range r.Copies {
		wasKilled, isUsual := fault == Kill && i == 0, c.Report == j.serial.Copies[0].Report || c.Report == j.serial.Copies[1].Report
		if !wasKilled && !isUsual && strings.TrimSpace(c.Error) != "" {
			return c.Error
		}
	}
	return ""
}
