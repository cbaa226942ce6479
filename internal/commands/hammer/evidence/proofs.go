package evidence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/faults"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/targets"
)

// This file tells how the faults of an exhibit were made, and what we then observed.

// proofs has a sentence for each step of some faults, in the order of time.
func (s *Source) proofs(some []*facts.Fault) (all []string) {
	said := map[*history.Event]string{}
	var steps []*history.Event
	for _, f := range some {
		for _, e := range f.Steps {
			if said[e] = s.onStep(f, e.Fault); said[e] != "" {
				steps = append(steps, e)
			}
		}
	}
	slices.SortFunc(steps, func(a, b *history.Event) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, e := range steps {
		all = append(all, fmt.Sprintf("At %s, %s.", duration.Exact(e.T.Round(time.Millisecond)), said[e]))
	}
	return all
}

// deeds says what chaos does at the start and at the end of the faults that a hammer stages.
var deeds = map[string][2]string{
	"pause-host":      {"paused %s", "let %s go on"},
	"pause-node":      {"froze the server %s", "let %s go on"},
	"kill-host":       {"killed %s", "replaced %s"},
	"crash-node":      {"killed the server %s", "started %s again"},
	"restart-node":    {"restarted the server %s", "ended the restart of %s"},
	"clock-jump":      {"moved the clock of %s", "reset the clock of %s"},
	"cut-replication": {"partitioned the replicas %s from their master", "connected %s again"},
	"partition":       {"partitioned %s", "healed %s"},
	"hold":            {"held back messages on %s", "delivered the messages on %s"},
	"reset":           {"broke the connections on %s", "left %s alone"},
}

func (s *Source) onStep(p *facts.Fault, step *history.FaultStep) string {
	deed, isKnown := deeds[p.Name]
	whom := targetsOf(p)
	if !isKnown {
		deed, whom = [2]string{"caused %s", "ended %s"}, nounOf(p)
	}
	_, _, areLinks := targets.Ends(p.Targets)
	switch {
	case step.Step == history.FaultStart && areLinks && s.r.History.Header.World != scenario.Simulation:
		return "chaos " + fmt.Sprintf(deed[0], whom) + ", through Toxiproxy"
	case step.Step == history.FaultStart:
		return "chaos " + fmt.Sprintf(deed[0], whom)
	case step.Step == history.FaultHeal:
		return "chaos " + fmt.Sprintf(deed[1], whom)
	case step.Proof == "":
		return ""
	case step.Step == history.FaultProved || step.Step == history.FaultHealed:
		return "chaos saw that " + observed(step.Proof)
	}
	return "chaos could not prove " + nounOf(p) + ": " + step.Proof
}

func nounOf(f *facts.Fault) string {
	k, _ := faults.Find(f.Name)
	if f.Targets == nil {
		return k.Noun
	}
	return k.Noun + " (" + targetsOf(f) + ")"
}

func targetsOf(f *facts.Fault) string {
	return strings.ReplaceAll(targets.Words(f.Targets), ">", "→")
}

// clauses rewords the measurements of a history. A measurement that none matches is a clause already.
var clauses = []struct {
	measurement *lazy.Regexp
	words       string
}{
	{lazy.Compile(` \(pid [^)]*\)| at offset \d+$|simulated `), ""},
	{lazy.Compile(`^(\w+): process state T.*`), "the process of $1 was stopped"},
	{lazy.Compile(`^(\w+): process state .*`), "the process of $1 ran again"},
	{lazy.Compile(`^(\w+): (signal: |process )killed.*files were removed.*`), "$1 was dead, and came back without its files"},
	{lazy.Compile(`^(\w+): (signal: |process )killed.*run id.*`), "$1 was dead, and came back"},
	{lazy.Compile(`^(\w+): (signal: |process )killed.*`), "$1 was dead"},
	{lazy.Compile(`^(\w+): run id.*`), "$1 ran as a new process"},
	{lazy.Compile(`^(\w+): replica of`), "$1 was a replica of"},
	{lazy.Compile(`^(\w+): it is`), "$1 was"},
	{lazy.Compile(`^(\w+): (TIME|wall clock) ahead by \S+, then by`), "the clock of $1 was off by"},
	{lazy.Compile(`^(\w+): still at offset.*`), "$1 missed a write of its master"},
	{lazy.Compile(`^no answer to a PING (within \S+).*`), "a PING got no answer $1"},
	{lazy.Compile(`^(\d+) bytes held back.*`), "$1 bytes were held back"},
	{lazy.Compile(`^(\d+) connection\(s\) broken`), "it had broken $1 of the connections"},
	{lazy.Compile(`^all delivered`), "all bytes had arrived"},
	{lazy.Compile(`^(\d+) bytes were lost, none crossed`), "the partition had dropped $1 bytes"},
	{lazy.Compile(`^PING answered.*`), "a PING got an answer"},
	{lazy.Compile(`^(PING took [^(]*)( on \d+ link.*| \(.*)`), "a $1"},
	{lazy.Compile(`^link (\w+)>(\w+): no answer.*`), "a PING from $1 to $2 got no answer"},
	{lazy.Compile(`^(\w+): `), "on $1, "},
}

func observed(proof string) string {
	parts := strings.Split(proof, "; ")
	for _, clause := range clauses {
		for i := range parts {
			parts[i] = clause.measurement.ReplaceAllString(parts[i], clause.words)
		}
	}
	return plural.List(parts, "and")
}
