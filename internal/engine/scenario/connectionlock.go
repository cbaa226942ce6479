package scenario

import (
	"maps"
	"slices"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// This file adapts scenarios to a lock without a lease, which lasts exactly as long as its connection.
// Such a lock has two weaknesses of its own. The adapted scenarios show them every time, not by chance.

// adaptToConnection changes a scenario that was written for a lease. It returns the result that the
// weakness of the lock causes, or nil if the scenario meets none.
func (s *Scenario) adaptToConnection() *Expect {
	if !s.Lock.endsWithSession() || len(s.Faults) != 1 || slices.Contains(s.Faults[0].Nodes, cluster.Resource) {
		return nil
	}
	f := s.Faults[0]
	kind, _ := faults.Find(f.Kind)
	switch does := func(effect string) bool { return slices.Contains(kind.Effects, effect) }; {
	case does(history.BreaksConnections): // the lock is free at once, and its holder does not know
		w := &s.Workload // another host needs time to connect, and the rest gives each host its turn
		w.Work, w.Rest, w.Rounds = Times{s.Lock.TTL * 3 / 4}, Times{s.Lock.TTL}, min(w.Rounds, 2)
		return &Expect{Outcome: AnyOutcome, OtherLock: true}
	case (does(history.StopsHost) || does(history.CutsLinks)) && s.Needs.During.Grants > 0: // no other host gets the lock, so nothing may wait for that
		f.Until, f.For = faults.Trigger{}, min(3*s.Lock.TTL, f.Most)
		s.Faults = []faults.Spec{f}
		s.Order = slices.DeleteFunc(slices.Clone(s.Order), func(o faults.Order) bool { return o.Step.Do != history.Acquire })
		s.Demand.During.Grants, s.Needs.During.Grants = s.Needs.During.Grants, 0
		return &Expect{Outcome: string(checker.Safe), May: []string{checker.Unavailable}, OtherLock: true}
	}
	return nil
}

// expectKnown makes a weakness of the lock the expected result of each guard. known may be nil.
func (s *Scenario) expectKnown(known *Expect) {
	if known == nil {
		return
	}
	s.Expect = maps.Clone(s.Expect)
	for guard, correct := range s.Expect {
		s.Expect[guard] = known.insteadOf(correct)
	}
}

// endsWithSession reports whether a lock is known to have no lease. For a user's host, we assume one.
func (l Lock) endsWithSession() bool {
	if l.System == locks.External {
		return l.hasSessionForm()
	}
	return l.Topology().Service == cluster.KindPostgres
}
