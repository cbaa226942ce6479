package search

import (
	"context"
	"fmt"
	"strings"

	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/versus/result"
)

// hasSchedules reports whether a lock is built in, on independent nodes, and without settings.
func (l *lock) hasSchedules() bool {
	return !l.External() && l.System.Service == "" && l.System.Replicas == 0 && !l.Changed
}

// fewest searches the schedules of a lock that has them. It returns nil if the search proves nothing.
func (l *lock) fewest(bubble func(func())) (*result.Fewest, error) {
	var options map[string]any
	if l.System.Redsync {
		options = map[string]any{"tries": l.Column.Lock.Tries}
	}
	way, proved, err := explore.TwoHolders(context.Background(),
		explore.Options{Lock: l.Column.Lock.System, Settings: options, Depth: result.FewestDepth, Place: explore.Place{Bubble: bubble}}, max(1, l.System.Nodes/2))
	if !proved {
		return nil, err
	}
	f := &result.Fewest{}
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
