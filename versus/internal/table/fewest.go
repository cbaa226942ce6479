package table

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lockchaos/explore"
)

// fewestDepth is the most deviations that the search for two holders combines.
const fewestDepth = 2

// Fewest is the shortest way to two holders, found by trying every schedule in the simulation.
type Fewest struct {
	// Deviations is 0 if no schedule of up to fewestDepth deviations has two holders.
	Deviations int      `json:"deviations"`
	Steps      []string `json:"steps,omitempty"`
}

// hasSchedules reports whether a lock is built in, on independent nodes, and without settings.
func (l *Lock) hasSchedules() bool {
	return !l.External() && l.System.Service == "" && l.System.Replicas == 0 && !l.Changed
}

// fewest searches the schedules of a lock that has them. It returns nil if the search proves nothing.
func (l *Lock) fewest(bubble func(func())) (*Fewest, error) {
	var options map[string]any
	if l.System.Redsync {
		options = map[string]any{"tries": l.Lock.Tries}
	}
	way, proved, err := explore.TwoHolders(context.Background(),
		explore.Options{Lock: l.Lock.System, Settings: options, Depth: fewestDepth, Place: explore.Place{Bubble: bubble}}, max(1, l.System.Nodes/2))
	if !proved {
		return nil, err
	}
	f := &Fewest{}
	for _, d := range way {
		f.Deviations += d.Cost
		step := strings.ReplaceAll(d.Kind, "-", " ")
		if d.Nodes > 0 && l.Servers > 1 {
			step += fmt.Sprintf(" on %d of %d nodes", d.Nodes, l.Servers)
		}
		f.Steps = append(f.Steps, step)
	}
	return f, nil
}

func (t *Table) fewestGrid() Grid {
	g := Grid{Question: "How few faults of single commands does it take?", About: "A simulated search tries schedules of commands, with the fewest faults first, until two clients have the lock. " +
		"No holder is paused, and one fault hits at most a minority of several nodes. Clocks, failovers and safeguards are not searched."}
	if !slices.ContainsFunc(t.Locks, func(l *Lock) bool { return l.Fewest != nil }) {
		return g
	}
	g.Lines = []Line{t.line("fewest faults", "", func(l *Lock) Entry {
		switch {
		case l.Fewest == nil:
			return Entry{Text: "not searched"}
		case l.Fewest.Deviations == 0:
			return Entry{Text: fmt.Sprintf("more than %d", fewestDepth)}
		}
		return Entry{Text: fmt.Sprint(l.Fewest.Deviations), Detail: strings.Join(l.Fewest.Steps, ", then ")}
	})}
	return g
}
