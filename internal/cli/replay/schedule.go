package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/plural"
)

// ScheduleFile reads a schedule without the rest of its run: a file with the keys options and search of
// the manifest.
func ScheduleFile(file string) (*results.Saved, error) {
	text, err := input.Source.ReadRegular(file)
	if err != nil {
		return nil, err
	}
	run := &results.Saved{Manifest: &results.Manifest{}, Assessment: &results.Assessment{}}
	run.Dir = filepath.Dir(file)
	if err := input.JSON(text, run.Manifest); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if run.Manifest.Search == nil || run.Manifest.Options == nil {
		return nil, fmt.Errorf("%s is no schedule: it needs the keys options and search from the %s of a run of explore", file, results.ManifestFile)
	}
	return run, nil
}

// SavedSchedule returns the only run at or below dir, if it comes from a search.
func SavedSchedule(dir string) *results.Saved {
	if dirs, _ := results.Runs(dir); len(dirs) == 1 { // replay reports the errors
		if run, err := results.OpenRun(dirs[0]); err == nil && run.Manifest.Search != nil {
			return run
		}
	}
	return nil
}

// Schedule prints how a saved schedule runs now.
func (r *Replay) Schedule(ctx context.Context, run *results.Saved) error {
	r.NameLibrary(run.Manifest)
	r.nameKnownBug(explore.KnownBugOf(run))
	progress := show.Progress(r.Out)
	o := explore.Options{Lock: r.Lock, Place: hostcmd.Place(ctx), Progress: progress}
	o.CheckHost = func(command []string) error { return r.Prepare(ctx, command, run.Manifest.HostFolder(run.Dir)) }
	now, err := explore.Replay(ctx, run, o)
	progress.Clear()
	if err != nil {
		return exit.Harness(err)
	}
	r.showSchedule(now)
	was, is := r.namesOf(run.Manifest.Search, now)
	switch {
	case now.Doubt != "":
		return inconclusive(errors.New(now.Doubt))
	case r.Lock != "":
		if err := r.judgeFix(was, is, now, run); err != nil {
			return err
		}
		return r.seek(ctx, run, r.known.Title(was))
	case was != is:
		fmt.Fprintf(r.Out, "the saved run showed %s, this one shows %s\n", was, is)
		return exit.Quietly(results.ExitUnexpected)
	case now.Cause == "":
		fmt.Fprintln(r.Out, "the outcome is the same as in the saved run: no bug")
		return nil
	}
	fmt.Fprintf(r.Out, "the outcome is the same as in the saved run: the bug %s\n", r.known.Title(cmp.Or(now.Name, is)))
	return nil
}

// namesOf returns the saved failure and today's in the most exact names that both have.
func (r *Replay) namesOf(saved *results.Search, now *explore.Replayed) (was, is string) {
	switch {
	case saved.Cause == nil:
		return cmp.Or(saved.Finding, "no bug"), cmp.Or(now.Cause, "no bug")
	case saved.Cause.Bug != "" && r.Lock != "": // a fix is about the wrong step
		return saved.Cause.Bug, cmp.Or(now.Name, "no bug")
	}
	return saved.Cause.Name, cmp.Or(now.Cause, "no bug")
}

// judgeFix returns an error unless the saved test case and those near it have passed on another lock.
func (r *Replay) judgeFix(was, is string, now *explore.Replayed, saved *results.Saved) error {
	switch {
	case was == is:
		return r.stillThere(r.known.Title(was))
	case now.Near == 0:
		return r.stillThere(r.known.Title(was) + ", now under the name " + is)
	case now.Bug != nil && now.Bug.ID == explore.FindingOf(saved.Manifest.Search):
		return r.sameFinding(now)
	case isNew(now.Bug, saved.Verdict):
		return r.replaced(r.known.Title(was), is)
	}
	if now.Others != nil {
		fmt.Fprintf(r.Out, "Similar test cases show other bugs: %s.\n", strings.Join(now.Others, ", "))
	}
	return nil
}

// seek searches the new lock for the saved finding, because half a fix passes the saved test case too.
func (r *Replay) seek(ctx context.Context, run *results.Saved, was string) error {
	finding := explore.FindingOf(run.Manifest.Search)
	now, err := r.searchFor(ctx, finding, func(o explore.Options) (*explore.Sought, error) { return explore.Seek(ctx, run, o) })
	switch {
	case ctx.Err() != nil:
		return exit.Harness(context.Cause(ctx))
	case err != nil:
		return inconclusive(fmt.Errorf("the search for %s did not finish: %w", finding, err))
	case now.Doubt != "":
		return inconclusive(fmt.Errorf("the search for %s did not finish: %s", finding, now.Doubt))
	case now.Cause != "":
		r.showBug(&now.Replayed)
		return r.sameFinding(&now.Replayed)
	case now.RealTime != "":
		fmt.Fprintf(r.Out, "The search ran in real time, so it injected no clock faults: %s.\n", now.RealTime)
	}
	_, err = fmt.Fprintf(r.Out, "The bug is gone on %s. The saved test case no longer shows %s, and a search of %s found no %s.\n",
		r.Lock, was, plural.Count(now.Ran, "test case"), finding)
	return err
}

func (r *Replay) searchFor(ctx context.Context, finding string, seek func(explore.Options) (*explore.Sought, error)) (*explore.Sought, error) {
	fmt.Fprintf(r.Out, "The saved test case passes. Now chaos searches the lock for the finding %s, with one fault per test case.\n", finding)
	progress := show.Progress(r.Out)
	defer progress.Clear()
	o := explore.Options{Lock: r.Lock, Place: hostcmd.Place(ctx), Progress: progress}
	o.CheckHost = nil // the saved test case has run with this host
	return seek(o)
}

// sameFinding reports that another test case or another wrong step leads to the saved finding.
func (r *Replay) sameFinding(now *explore.Replayed) error {
	return r.stillThere("the same finding comes from the bug " + cmp.Or(now.Name, now.Cause))
}

func (r *Replay) showSchedule(now *explore.Replayed) {
	if now.RealTime != "" {
		fmt.Fprintf(r.Out, "The test case ran in real time: %s.\n", now.RealTime)
	}
	if now.Runs > 1 {
		fmt.Fprintf(r.Out, "The test case ran %d times, because the timing of a client can vary, and one run can miss the bug.\n", now.Runs)
	}
	if now.Diverged && now.Near > 0 {
		fmt.Fprintf(r.Out, "The lock no longer sends the commands of the saved test case, so chaos injected the same faults at other commands: %s.\n", plural.Count(now.Near, "test case"))
	}
	r.showBug(now)
}

func (r *Replay) showBug(now *explore.Replayed) {
	if now.Bug != nil {
		fmt.Fprintf(r.Out, "VIOLATED (%s): %s.\ncause: %s\n", now.Bug.Kind(), now.Bug.Words, now.Cause)
		fmt.Fprintf(r.Out, "bug: %s\n", now.Name)
	}
	if now.History != nil {
		fmt.Fprint(r.Out, report.Sequence(now.History, now.Bug))
	}
}
