package explore

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/gate"
)

// lookUp marks the bugs that the record has.
func lookUp(found *search.Report) {
	lock := lockOf(found.Subject)
	for i := range found.Cases {
		if c := &found.Cases[i]; c.Bug != "" {
			c.Known, c.Newer = knownbug.Find(knownbug.Sighting{Lock: lock, Step: c.Bug}), versionWithout(lock, c.Bug)
		}
	}
}

// KnownBugOf returns today's entry for the bug of a saved test case, or nil.
func KnownBugOf(run *results.Saved) *results.KnownBug {
	subject, _, err := search.ScheduleOf(run)
	saved := savedBugOf(run.Manifest.Search)
	if err != nil || saved.cause == "" {
		return nil
	}
	return knownbug.Find(knownbug.Sighting{Lock: lockOf(subject), Step: cmp.Or(saved.step, saved.cause)})
}

func lockOf(s stepping.Subject) scenario.Lock {
	lock := scenario.Lock{System: s.System, Command: s.Command, Layout: scenario.Layout(strconv.Itoa(s.Nodes))}
	lock.Breaker = s.Options["breaker"] == true
	return lock
}

// versionWithout returns the newest version that we ran, if it is newer and the record has no such bug for it.
func versionWithout(lock scenario.Lock, bug string) string {
	library, _ := libraries.OfCommand(lock.Command) // the search has checked it
	if library == nil || library.Newer() == "" {
		return ""
	}
	lock.Command = library.At(library.Newer()).Command()
	if knownbug.Find(knownbug.Sighting{Lock: lock, Step: bug}) != nil {
		return ""
	}
	return library.Newer()
}

// halfLease is a value in the option of a remedy.
const halfLease = "half-lease"

// tryRemedies runs the schedules of each known bug with the option that should help, and notes the result.
func (o Options) tryRemedies(ctx context.Context, site *site, found *search.Report) {
	for i := range found.Cases {
		c := &found.Cases[i]
		if !c.Shrunk || c.Accepted || c.Known == nil || c.Known.Option == "" {
			continue
		}
		option := strings.ReplaceAll(c.Known.Option, halfLease, (found.Subject.TTL / 2).String())
		if result := o.trial(ctx, site, found, c.Bug, option); result != "" {
			c.Trial = fmt.Sprintf("We repeated this bug's test cases with --option %s: %s.", option, result)
		}
	}
}

// trial returns what an option does to the harm of a bug, or "" if its schedules cannot tell.
func (o Options) trial(ctx context.Context, site *site, found *search.Report, bug, option string) string {
	lock, _ := scenario.Choose(o.Lock, o.Settings, "") // the search has checked it
	o.Lock, o.Settings = lock.Spec.With(lockspec.ParseSettings(option)...).String(), nil
	o.TTL, o.Accept = found.Subject.TTL, ""
	plan, err := o.plan()
	library, _ := libraries.OfCommand(plan.Subject.Command)
	if err != nil || library == nil || plan.Subject.Clock != found.Subject.Clock {
		return ""
	}
	gate.Admit(plan.Subject.Command) // another kind has another command, and our own hosts need no consent
	if site.equip(ctx, &plan, o.Jobs) != nil {
		return ""
	}
	result := "the harm is gone"
	for _, c := range found.Faults() {
		if c.Bug != bug {
			continue
		}
		switch left, known := plan.Remains(ctx, c); {
		case left != nil:
			return stillWords(*left)
		case !known:
			result = ""
		}
	}
	return result
}

// stillWords names the harm that a remedy has left.
func stillWords(c cause.Cause) string {
	switch {
	case c.Harm == cause.NoHolder && c.Lasted > 0:
		return fmt.Sprintf("the lock still stays blocked, for %s", c.Lasted.Round(100*time.Millisecond))
	case c.Harm == cause.NotShown:
		return "the bug remains"
	}
	return fmt.Sprintf("harm remains (%s)", c.Harm)
}
