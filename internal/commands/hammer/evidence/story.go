package evidence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/faults"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// story is the checker's, with the names of the faults, which the checker does not know.
func (s *Source) story(x checker.Incident) string {
	if f := s.scripted(x.Trial); f != nil && !f.kind.OfHolder {
		return s.struckServer(f) + ". " + x.Words
	}
	var active []*fault
	for _, id := range x.Faults {
		if i := slices.IndexFunc(s.faults, func(f *fault) bool { return slices.Contains(f.Faults, id) }); i >= 0 && !s.isScripted {
			active = append(active, s.faults[i])
		}
	}
	if active == nil {
		return x.Words
	}
	return x.Words + " " + activeWords(active) + "."
}

// WithFaults appends the faults that were active at the start of a bug to its words.
func (s *Source) WithFaults(b checker.Bug) string {
	switch active := s.faultsBetween(b.From, b.From); {
	case len(active) == 0:
		return b.Words
	case s.isScripted:
		return b.Words + ". The active fault: " + active[len(active)-1].kind.Noun
	default:
		return b.Words + ". " + activeWords(active)
	}
}

// struckServer says what a fault did to a server.
func (s *Source) struckServer(f *fault) string {
	if f.kind.Moves {
		return "There was " + f.kind.One()
	}
	if f.kind == catalogue.LateCommand {
		return "The network delayed a lock command"
	}
	if f.kind == catalogue.Partition {
		return "The network was partitioned"
	}
	server := "A server"
	if targets := f.strike.Targets; len(targets) > 0 && f.kind != catalogue.Delay {
		server = "The server " + targets[0]
	}
	return server + " " + f.kind.Did
}

// faultsBetween returns the faults that acted in a period, the latest first.
func (s *Source) faultsBetween(from, to time.Duration) []*fault {
	all := slices.DeleteFunc(slices.Clone(s.faults), func(f *fault) bool { return f.parts[0].Start == nil || f.From > to || f.End() < from })
	slices.SortStableFunc(all, func(a, b *fault) int { return cmp.Compare(b.End(), a.End()) })
	return all
}

// activeWords names some faults in a sentence without its full stop.
func activeWords(active []*fault) string {
	const most = 3
	nouns := lists.Distinct(lists.Map(active, func(f *fault) string { return nounOf(f.parts[0]) }))
	if len(nouns) > most {
		nouns = append(nouns[:most], fmt.Sprint(len(nouns)-most, " more"))
	}
	return "Active faults: " + plural.List(nouns, "and")
}

// labelOf names a fault in a picture, which has no room for details.
func labelOf(f *facts.Fault) string {
	k, _ := faults.Find(f.Name)
	if len(f.Targets) != 1 {
		return k.Noun
	}
	return k.Noun + " (" + strings.Replace(f.Targets[0], ">", " to ", 1) + ")"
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
		return labelOf(f)
	case len(f.Targets) > 1 && !k.Link():
		return k.Noun + " (" + plural.List(f.Targets, "and") + ")"
	case len(f.Targets) > 1:
		return k.Noun + " on " + plural.Count(len(f.Targets), "link")
	}
	return k.Noun
}
