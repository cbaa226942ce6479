package tally

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// story is the checker's, with the names of the faults, which the checker does not know.
func (c *analyser) story(x *conflict) string {
	switch {
	case c.isRandom && x.Faults != nil:
		var active []*fault
		for _, id := range x.Faults {
			if f := c.tryWith(id); f != nil {
				active = append(active, f)
			}
		}
		return strings.TrimSuffix(x.Words, ".") + activeWords(active) + "."
	case x.fault != nil && !x.kind.OfHolder:
		return c.struckServer(x.fault) + ". " + x.Words
	}
	return x.Words
}

// struckServer says what a fault did to a server.
func (c *analyser) struckServer(f *fault) string {
	if f.kind.Moves {
		return "There was " + One(f.kind.Noun)
	}
	if f.kind == plan.LateCommand {
		return "The network delayed a lock command"
	}
	if f.kind == plan.Partition {
		return "The network split"
	}
	server := "A server"
	if targets := f.strike().Targets; len(targets) > 0 && f.kind != plan.Delay {
		server = "The server " + targets[0]
	}
	return server + " " + f.kind.Did
}

// faultsBetween returns the random faults that acted in a period, the latest first.
func (c *analyser) faultsBetween(from, to time.Duration) []*fault {
	all := slices.DeleteFunc(slices.Clone(c.faults), func(f *fault) bool { return !c.actedBetween(f, from, to) })
	slices.SortStableFunc(all, func(a, b *fault) int { return cmp.Compare(c.band(b).To, c.band(a).To) })
	return all
}

// activeWords returns ". Active faults: …" to append to a sentence, or "" if no fault was active.
func activeWords(active []*fault) string {
	const most = 3
	var nouns []string
	for _, f := range active {
		if noun := nounOf(f.parts[0]); !slices.Contains(nouns, noun) {
			nouns = append(nouns, noun)
		}
	}
	if len(nouns) > most {
		nouns = append(nouns[:most], fmt.Sprint(len(nouns)-most, " more"))
	}
	if nouns == nil {
		return ""
	}
	return ". Active faults: " + plural.List(nouns, "and")
}

func nounOf(f *facts.Fault) string {
	k, _ := faults.Find(f.Name)
	if f.Start == nil || f.Targets == nil {
		return k.Noun
	}
	switch by := f.Start.Fault.By; {
	case by != 0:
		there, back := "forward", "back"
		if by < 0 {
			there, back = back, there
		}
		return fmt.Sprintf("a jump of the wall clock of %s (%s %s, later %s)", f.Targets[0], duration.Seconds(by.Abs()), there, back)
	case len(f.Targets) == 1:
		return k.Noun + " (" + strings.Replace(f.Targets[0], ">", " to ", 1) + ")"
	case len(f.Targets) > 1 && !k.Link():
		return k.Noun + " (" + plural.List(f.Targets, "and") + ")"
	case len(f.Targets) > 1:
		return k.Noun + " on " + plural.Count(len(f.Targets), "link")
	}
	return k.Noun
}
