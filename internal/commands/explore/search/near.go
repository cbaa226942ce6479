package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
)

// Near searches around a saved schedule: it tries the same calls with the same kinds of deviation, at every command.
func (plan Search) Near(ctx context.Context, saved stepping.Schedule) (*Report, error) {
	plan.root = &stepping.Schedule{Situation: saved.Situation, Calls: saved.Calls}
	plan.Depth, plan.KeepGoing = max(saved.Depth(), 1), true
	plan.Allow = func(d stepping.Deviation) bool {
		return d.Cost() == 0 || slices.ContainsFunc(saved.Deviations, func(was stepping.Deviation) bool { return was.Kind == d.Kind })
	}
	return plan.Run(ctx)
}

// Replace returns a subject with another lock on the same nodes. lock is a text for scenario.ParseLock. A host
// keeps the settings and the key of the old host, unless the text has its own.
func Replace(old stepping.Subject, lock string) (stepping.Subject, error) {
	given := stepping.Subject{Nodes: old.Nodes, Replica: old.Replica, Hosts: old.Hosts, TTL: old.TTL, Clock: old.Clock, ByGrants: old.ByGrants}
	given.SameName, given.FixedKeys = old.SameName, old.FixedKeys
	given.Waits, given.Lasts = old.Waits, old.Lasts
	given.WrongLease = old.WrongLease // the same failure must get the same name
	given.Round, given.Lease, given.OneCampaign = old.Round, old.Lease, old.OneCampaign
	if old.InRealTime() {
		given.Clock = RealClock
	}
	l, err := scenario.Choose(lock, nil, "")
	if err != nil {
		return given, err
	}
	if old.Server != "" {
		given.Nodes = 0
	}
	s, err := NewSubject(l.PreferNodes(old.Server).Spec.String(), given)
	switch wrong, isFlag := errors.AsType[*input.FlagError](err); {
	case isFlag && wrong.Name == "nodes": // the saved test case has given them, not the user
		return s, fmt.Errorf("--lock %s has other servers than the saved test case, whose faults need %s. To search this lock anew, use chaos explore --lock", lock, counted(old.Nodes, "node"))
	case err != nil || s.System != old.System:
		return s, err
	case s.System != locks.External:
		old.Command = nil // only a changed file gives a built-in lock a command
		s = old
		s.Options = optionsIn(l.Spec)
	}
	options := map[string]any{}
	maps.Copy(options, old.Options)
	maps.Copy(options, s.Options)
	s.Options, s.Key = options, cmp.Or(s.Key, old.Key)
	return s, check(s)
}
