package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
)

// This file decides whether the failure of a saved scenario is gone on another lock.

// fix is one such check.
type fix struct {
	*Replay
	saved *Saved
	do    func(runner.Run, io.Writer) error

	name string
	// look reads the last run.
	look func(*checker.Verdict) (sighting, error)
	// byChance is set if no fault is aimed at the failure. A run without it then proves nothing, unless the saved lock
	// fails in such runs.
	byChance bool
	aimed    []*scenario.Scenario // raise that chance, and take turns with the saved one
	isBug    bool
	finding  string // the ID behind a bug, or ""
}

// sighting is what one run says.
type sighting struct {
	isBack bool
	story  string
	// newBug is one that the saved run lacks. doubt says why the run could not have shown the failure.
	newBug, doubt string
}

// recheck runs the saved scenario with another lock.
func (r *Replay) recheck(ctx context.Context, s *Saved, do func(runner.Run, io.Writer) error) error {
	x := &fix{Replay: r, saved: s, do: do}
	prepare := x.ofFinding
	if s.Manifest.Incident != nil {
		prepare = x.ofIncident
	}
	if err := prepare(); err != nil {
		return err
	}
	needed, most, risk := 3, 6, 0.0
	switch {
	case x.byChance && s.Manifest.World == scenario.Simulation:
		needed, most, risk = 200, 200, 1e-6
	case x.byChance:
		needed, most, risk = 16, 16, 1e-3
	}
	var last sighting
	passed := 0
	for i := 0; i < most && passed < needed; i++ {
		seen, err := x.try(i, r.Lock)
		switch {
		case err != nil:
			return err
		case seen.isBack:
			fmt.Fprint(r.Out, seen.story)
			return r.stillThere(x.name)
		case seen.doubt == "":
			passed++
		}
		last = sighting{newBug: cmp.Or(last.newBug, seen.newBug), doubt: cmp.Or(seen.doubt, last.doubt)}
	}
	switch {
	case last.newBug != "":
		return r.replaced(x.name, last.newBug)
	case passed < needed && (!x.byChance || 2*passed < needed):
		return inconclusive(errors.New(last.doubt))
	}
	isSearched, err := x.search(ctx)
	switch {
	case err != nil:
		return err
	case x.byChance:
		if err := x.control(passed, most, risk); err != nil {
			return err
		}
	case s.Manifest.World == scenario.Simulation && s.olderModel > 0: // the saved lock must still fail on today's model
		seen, err := x.try(0, "")
		if err != nil {
			return err
		}
		if !seen.isBack {
			return s.modelChanged()
		}
	}
	if x.isBug && !isSearched {
		fmt.Fprintf(r.Out, "A scenario tests only some timings. To inject faults at each lock command, run %s explore --lock %s\n", program.OutsideContainers(), program.Quote(r.Lock))
	}
	return r.gone(x.name, fmt.Sprintf("the saved faults %d times", passed))
}

// search looks for a bug of the user's own lock at each command, because half a fix passes the saved faults too. It
// reports whether it has finished. explore cannot test every lock that a scenario can, so only a find decides.
func (x *fix) search(ctx context.Context) (isDone bool, err error) {
	l := x.saved.Scenario.Lock
	library, _ := libraries.OfCommand(l.Command) // the lock has run
	nodes, _ := strconv.Atoi(string(cmp.Or(l.Layout, "1")))
	isOwn := l.System == locks.External && library == nil
	if x.finding == "" || !isOwn || nodes == 0 && l.Layout != cluster.KindPostgres {
		return false, nil
	}
	now, err := x.searchFor(ctx, x.finding, func(o explore.Options) (*explore.Sought, error) {
		o.Settings, o.Nodes = l.Settings, nodes
		if nodes == 0 {
			o.Server = cluster.KindPostgres
		}
		return explore.SeekFinding(ctx, x.finding, o)
	})
	switch {
	case ctx.Err() != nil:
		return false, exit.Harness(context.Cause(ctx))
	case err != nil || now.Doubt != "":
		fmt.Fprintln(x.Out, "The search did not finish.")
		return false, nil
	case now.Cause != "":
		x.showBug(&now.Replayed)
		return true, x.sameFinding(&now.Replayed)
	}
	return true, nil
}

func inconclusive(why error) error {
	return exit.With(results.ExitInconclusive, fmt.Errorf("inconclusive: %w", why))
}

// control gives the same runs to the saved lock, until it has failed so often that luck cannot explain the new one's passes.
// It comes last, because the code and the variables of a sender must not reach the new lock.
func (x *fix) control(passed, most int, risk float64) error {
	fmt.Fprintf(x.Out, "%s did not fail in %d runs. The saved lock now gets the same faults, as a control.\n", x.Lock, passed)
	if x.PrepareControl != nil {
		if err := x.PrepareControl(); err != nil {
			return inconclusive(fmt.Errorf("the new lock may have been lucky, and the saved lock did not run as a control: %w", err))
		}
	}
	failed := 0
	for i := range most {
		seen, err := x.try(i, "")
		if err != nil {
			return err
		}
		if seen.isBack {
			failed++
		}
		if stats.Fisher(stats.NewRate(0, passed), stats.NewRate(failed, i+1)) < risk {
			fmt.Fprintf(x.Out, "The saved lock failed in %d of %d runs.\n", failed, i+1)
			return nil
		}
	}
	return inconclusive(fmt.Errorf("the saved lock failed in only %d of %d runs, so %s may have been lucky. Test it with chaos explore, or a longer chaos hammer", failed, most, x.Lock))
}

// try does run number i with a lock, or with the saved one if that is "". Run 0 has the saved faults and seed.
func (x *fix) try(i int, lock string) (sighting, error) {
	s, out := x.saved.original, x.Out
	if turn := i % (len(x.aimed) + 1); turn > 0 {
		s = x.aimed[turn-1]
	}
	if lock != "" {
		var err error
		if s, err = withLock(s, lock); err != nil {
			return sighting{}, exit.Usage(err)
		}
	}
	if x.saved.Manifest.World == scenario.Simulation && (i > 0 || lock == "") {
		out = io.Discard
	}
	x.saved.Scenario = s
	v, err := x.saved.run(out, io.Discard, int64(i), x.do)
	if err != nil {
		return sighting{}, err
	}
	return x.look(v)
}

func (x *fix) ofFinding() error {
	was, err := x.saved.verdict()
	if err != nil {
		return err
	}
	bug := was.Failure()
	if bug == nil {
		return exit.Usage(errors.New("the saved run has no finding, so it cannot check another lock: use chaos run --lock"))
	}
	s := x.saved.original
	x.name, x.isBug = x.known.Title(bug.Kind()), bug.LibraryFault()
	if x.isBug {
		x.finding = bug.ID
	}
	x.byChance = len(s.Faults) > 0 && len(s.Order) == 0 && !slices.ContainsFunc(s.Faults, func(f faults.Spec) bool { return !f.From.Timed })
	x.look = func(v *checker.Verdict) (sighting, error) {
		seen := sighting{isBack: repeats(v, bug), doubt: cmp.Or(append([]string{v.Disturbed}, v.Reasons...)...)}
		if isNew(v.Failure(), was) {
			seen.newBug = v.Failure().Kind()
		}
		return seen, nil
	}
	return nil
}

func (x *fix) ofIncident() error {
	about := *x.saved.Manifest.Incident
	was, err := x.saved.judge()
	if err != nil {
		return exit.Usage(err)
	}
	staged, aimed, err := was.Aim(about)
	if err != nil {
		return exit.Harness(err)
	}
	x.name, x.isBug = x.known.Title(clean.Text(about.Kind)), slices.Contains(was.Bugs, about.Kind)
	if x.isBug {
		x.finding = was.FindingOf(about.Kind)
	}
	x.byChance, x.aimed = staged == "", aimed
	x.look = func(*checker.Verdict) (sighting, error) {
		now, err := hammer.CountRound(x.saved.repeated, x.saved.Scenario)
		if err != nil {
			return sighting{}, exit.Harness(err)
		}
		seen := sighting{doubt: now.Lacks(staged)}
		if again := now.Find(about.Kind); again != nil {
			seen.isBack, seen.story = true, happenedAgain(again)
		}
		if i := slices.IndexFunc(now.Bugs, func(bug string) bool { return !slices.Contains(was.Bugs, bug) }); i >= 0 {
			seen.newBug = now.Bugs[i] + ": " + clean.Text(now.Find(now.Bugs[i]).Story)
		}
		return seen, nil
	}
	return nil
}

// repeats reports whether a verdict has a finding again. A bug of a library must be one again.
func repeats(v *checker.Verdict, bug *checker.Finding) bool {
	return slices.ContainsFunc(v.Findings, func(f checker.Finding) bool {
		return f.ID == bug.ID && !f.Excused && (f.LibraryFault() || !bug.LibraryFault())
	})
}
