package search

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// groups returns the faults of each bug, the worst bug first. The first case of a group tells it best. A search
// of d22906e1 has no bugs.
func (r *Report) groups() []lists.Group[string, Case] {
	named := lists.Where(r.Faults(), func(c Case) bool { return c.Bug != "" })
	return lists.GroupBy(named, func(c Case) string { return c.Bug })
}

// Bugs groups the causes by their first wrong step.
func (r *Report) Bugs() (all []results.Bug) {
	for _, group := range r.groups() {
		first := group.Items[0]
		b := results.Bug{
			Name: first.Bug, Rule: int(first.Rule), Summary: first.summary(), Harm: string(first.Harm), Takes: r.takes(first), Remedy: r.remedy(group.Items),
			Accepted: first.Accepted, Known: first.Known, Run: r.key(first).Scenario,
		}
		b.File, b.Line, b.Function = stepping.SplitSource(first.Source)
		for _, c := range group.Items {
			b.Count += c.Count
			b.Causes = append(b.Causes, c.Cause)
			b.Triggers = union(b.Triggers, c.Triggers)
			b.Harms = union(b.Harms, []string{string(c.Harm)})
		}
		if worst := slices.MinFunc(group.Items, byHarm); worst.Harm != first.Harm && !worst.Accepted {
			b.Summary += " With " + worst.Trigger.Kind + ", the harm is worse: " + string(worst.Harm) + "."
		}
		all = append(all, b)
	}
	return all
}

func byHarm(a, b Case) int { return a.Harm.Rank() - b.Harm.Rank() }

// advice returns the "To do" of each case of a bug. Cases whose step is proven overrule the others.
func advice(group []Case) (all []bug.Advice) {
	hasProof := slices.ContainsFunc(group, func(c Case) bool { return c.Test != bug.Unclear })
	for _, c := range group {
		if c.Test != bug.Unclear || !hasProof && c.Step != 0 {
			all = append(all, c.ToDo)
			all = append(all, c.MoreToDo...)
		}
	}
	return all
}

// summary has the facts of a case and its rule, and says what the search could not show.
func (c Case) summary() string {
	sentences := []string{cmp.Or(c.Facts, "It shows as "+c.Cause+"."), c.Rule.Broken()}
	note := func(when bool, words string) {
		if when {
			sentences = append(sentences, words)
		}
	}
	note(c.Test == bug.Unclear && c.Step == 0, "We could not tell which step causes the harm.")
	note(c.Test == bug.Unclear && c.Step != 0, "There may be other causes too.")
	note(c.Harm == cause.NotShown, "The only evidence is the content of the lock's key, which we may have misread.")
	note(c.Unrepeated, "This test case was not repeated in new processes.")
	return strings.Join(lists.NonZero(sentences...), " ")
}

func union[T cmp.Ordered](a, b []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// takes says what leads to a bug. A search that was cut short has not removed the needless calls and faults.
func (r *Report) takes(c Case) string {
	if r.cutShort() == "" || c.Trigger.Needs == bug.Nothing {
		return c.Trigger.Words
	}
	return c.Trigger.Words + " (a simpler trigger may exist)"
}

// remedy says what the user can do. The code of a library by name is not theirs to change.
func (r *Report) remedy(group []Case) string {
	c := group[0]
	isOwn := scenario.Lock{Command: r.Subject.Command}.Title() == ""
	switch {
	case c.Known != nil && c.Known.Remedy != "":
		return strings.TrimSpace(c.Known.Remedy + " " + c.Trial)
	case isOwn:
		return bug.Join(advice(group), r.Subject.Server)
	case c.Newer != "":
		return "Search " + c.Newer + ", which may have a fix. If the bug shows there too, report it."
	case c.Harm == cause.TwoHolders, c.Harm == cause.TwoLeaders, c.Harm == cause.LostHold:
		return "We know no fix. Protect the data with compare-and-set or a fencing token, and report the bug."
	}
	return "We know no fix. Report the bug."
}

// Title names the lock with the settings on which its bugs depend.
func (r *Report) Title() string {
	s := r.Subject
	library, _ := libraries.OfCommand(s.Command) // the search has checked it
	words := []string{cmp.Or(scenario.Lock{Command: s.Command}.Title(), s.Name), r.leaseWords()}
	words = append(words, settingWords(s, library.Spell)...)
	switch {
	case s.Options[stepping.OwnTimeouts] == nil || r.ShortLease != 0:
	case len(s.Options) == 1:
		words = append(words, "default timeouts")
	default:
		words = append(words, "otherwise defaults")
	}
	return strings.Join(words, ", ")
}

// nameTwins gives a folder of its own to each further bug with the same cause.
func (r *Report) nameTwins() {
	taken := map[string]bool{}
	for _, c := range r.Faults() {
		twin := ""
		if taken[c.Cause] && c.Bug != "" {
			twin = c.Cause + "-of-" + c.Bug
		}
		taken[c.Cause] = true
		if i := r.find(c.pair()); c.Cause != "" {
			r.Cases[i].Twin = twin
		}
	}
}
