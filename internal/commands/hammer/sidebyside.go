package hammer

import (
	"slices"
	"time"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
)

// This file saves the hours that a long lease would take on real servers. Each try gets servers of its own, and all
// run side by side.

const (
	longLease = 5 * time.Second
	// triesOfANight let compare tell a fault that newly breaks a lock from chance.
	triesOfANight = 3
	// sideSpacing is the least mean time between two tries of a worker. Dozens of workers then leave each other time.
	sideSpacing = 300 * time.Millisecond
	// sideStart is the time in which each worker has had its first job.
	sideStart = 3 * time.Second
	// queuesOfATrial is how often each worker does a job outside the fault: once before it, and about twice after it.
	queuesOfATrial = 3
)

// triesSideBySide returns how often each fault is tried, or 0 if the faults follow each other.
func (m *scripted) triesSideBySide(o request) int {
	switch s := m.settings; {
	case o.World.Value != scenario.Local || s.TTL < longLease || s.For != 0 || s.Every != 0 || len(m.kinds) == 0:
		return 0
	case o.InSuite:
		return triesOfANight
	}
	return 1
}

// ownRounds gives each fault a round of its own.
func (m *scripted) ownRounds(whole round) []round {
	all := m.oneForEachFault(whole)
	for _, r := range all {
		f := &r.faults[0]
		f.IsTight = f.IsTight || f.Kind == catalogue.Pause // the only try of the guards must have the worst moment
		if m.workload.Size == nil {
			f.At = sideStart
		}
	}
	return all
}

func (p *Plan) isSideBySide() bool { return p.settings.SideBySide > 0 }

// firstGuard returns the guard whose runs get every fault. It protects nothing, if the lock has such a guard.
func (p *Plan) firstGuard(l *lock) string {
	return l.guards[max(0, slices.IndexFunc(l.guards, func(guard string) bool { return !p.formOf(guard).Protects() }))]
}

// skipsRound reports whether a guard is spared a round. Side by side, it meets only a pause, if another run has all faults.
func (p *Plan) skipsRound(l *lock, guard string, r round) bool {
	if k := r.alone(); k != nil && k.DatabasePart() != nil { // it tests the guards
		return false
	}
	return guard != p.firstGuard(l) && (r.isForFailovers && !l.replacesServers() || p.isSideBySide() && slices.Contains(p.kinds, catalogue.Pause) && r.faults[0].Kind != catalogue.Pause)
}
