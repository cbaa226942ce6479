package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"lockchaos/explore"
	"lockchaos/report"
	"lockchaos/results"
)

// savedSchedule returns the only run at or below dir, if it comes from a search.
func savedSchedule(dir string) *results.Saved {
	if dirs, _ := results.Runs(dir); len(dirs) == 1 { // replay reports the errors
		if run, err := results.OpenRun(dirs[0]); err == nil && run.Manifest.Search != nil {
			return run
		}
	}
	return nil
}

// schedule prints how a saved schedule runs now.
func (r *replay) schedule(ctx context.Context, run *results.Saved) error {
	r.nameLibrary(run.Manifest)
	width, live := terminal(r.out)
	progress := report.NewStatus(r.out, live, width)
	o := explore.Options{Lock: r.lock, Place: ownPlace(ctx), Progress: progress.Show}
	o.CheckHost = func(command []string) error { return r.prepare(ctx, command, run.Manifest.HostFolder(run.Dir)) }
	now, err := explore.Recheck(ctx, run, o)
	progress.Clear()
	if err != nil {
		return harness(err)
	}
	saved := run.Manifest.Search
	was, is := cmp.Or(saved.Finding, "no bug"), cmp.Or(now.Cause, "no bug")
	if saved.Cause != nil {
		was = saved.Cause.Name
	}
	if saved.Cause != nil && saved.Cause.Bug != "" && r.lock != "" { // a fix is about the wrong step
		was, is = saved.Cause.Bug, cmp.Or(now.Name, "no bug")
	}
	r.showSchedule(now)
	switch {
	case now.Doubt != "":
		return &exit{results.ExitInconclusive, errors.New("no verdict: " + now.Doubt)}
	case r.lock != "" && was == is:
		return r.stillThere(was)
	case r.lock != "" && now.Near == 0:
		return r.stillThere(was + ", now under the name " + is)
	case r.lock != "" && now.Bug != nil && isNew(now.Bug, run.Verdict):
		return r.replaced(was, is)
	case r.lock != "":
		if now.Others != nil {
			fmt.Fprintf(r.out, "Other bugs show near the saved schedule: %s.\n", strings.Join(now.Others, ", "))
		}
		return r.gone(was, fmt.Sprintf("%d schedules with the saved calls and faults, at each command", now.Near))
	case was != is:
		fmt.Fprintf(r.out, "the saved run showed %s, this one shows %s\n", was, is)
		return &exit{code: results.ExitUnexpected}
	}
	fmt.Fprintf(r.out, "the outcome is the same as in the saved run: %s\n", is)
	return nil
}

func (r *replay) showSchedule(now *explore.Replayed) {
	if now.RealTime != "" {
		fmt.Fprintf(r.out, "The schedule ran in real time: %s.\n", now.RealTime)
	}
	if now.Diverged && now.Near > 0 {
		fmt.Fprintf(r.out, "The lock no longer sends the commands of the saved schedule, so chaos searched near it: %d schedules.\n", now.Near)
	}
	if now.Bug != nil {
		fmt.Fprintf(r.out, "BROKEN (%s): %s.\ncause: %s\n", now.Bug.Kind(), now.Bug.Words, now.Cause)
		fmt.Fprintf(r.out, "bug: %s\n", now.Name)
	}
	if now.History != nil {
		fmt.Fprint(r.out, report.Sequence(now.History, now.Bug))
	}
}
