package hammer

import (
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
)

// This file divides the time of scripted faults into rounds.

// sharing returns the kinds that share their rounds.
func (m *scripted) sharing() []*catalogue.Fault {
	return m.kindsWhere(func(k *catalogue.Fault) bool { return !k.Alone })
}

func (m *scripted) moves() []*catalogue.Fault {
	return m.kindsWhere(func(k *catalogue.Fault) bool { return k.Moves })
}

func (m *scripted) hasSharedRounds() bool { return len(m.kinds) == 0 || len(m.sharing()) > 0 }

func (m *scripted) roundOf(k *catalogue.Fault, number int) round {
	f := plan.DrawAlone(k, m.settings.Seed, number, m.timesIn(k))
	switch {
	case k.Moves:
		return round{length: f.End(m.times), faults: []plan.Fault{f}}
	case k.OfDatabase:
		return round{faults: []plan.Fault{{Kind: k, At: warmUp}}}
	case k == catalogue.CrashWithSettings:
		return round{faults: []plan.Fault{f.Watched()}}
	case m.workload.Size != nil && k.Alone && !k.Leads && !k.Has(catalogue.LaggingCrash):
		return m.oneForEachFault(round{faults: []plan.Fault{f}})[0]
	}
	return round{faults: []plan.Fault{f}}
}

const (
	// usualRound is the length of a round, unless its faults need more.
	usualRound = 30 * time.Second
	// usualStart is the time in which the servers and workers of a round start and end.
	usualStart = 3 * time.Second
	// defaultTries is how often a run gets each kind of fault, if the user gives no time.
	defaultTries = 2
	// enoughRuns is the number of guards with which one try each is enough for a fault that needs its own round.
	enoughRuns = 3
)

// sharedLength returns a length that has room for each kind of fault that shares it.
func (m *scripted) sharedLength() time.Duration {
	return max(usualRound, (plan.Needs(m.sharing(), m.times) + time.Second - 1).Truncate(time.Second))
}

func (m *scripted) defaultLength() time.Duration {
	s := m.settings
	if s.Every > 0 { // the user has chosen rare faults
		return m.sharedLength()
	}
	if m.isSideBySide() {
		return plan.Draw(s.Seed, m.sharing(), m.times, 0).Length(1)
	}
	return max(usualRound, plan.Draw(s.Seed, m.sharing(), m.times, 0).Length(defaultTries))
}

// cycles returns how often the test repeats its rounds, and the length of the round that most faults share. A fault
// that needs its own servers has a further round in each cycle.
func (m *scripted) cycles() (n int, length time.Duration) {
	all := m.settings.For
	var alone time.Duration
	for _, r := range m.singleRounds(0, 0) {
		if !r.movesAddress() && !r.isWatched() {
			alone += m.lasts(r)
		}
	}
	switch {
	case m.isOneCycle:
		return 1, all.Truncate(time.Millisecond)
	case !m.hasSharedRounds() && m.world != scenario.Simulation: // isOver ends it
		return int(all / time.Second), 0
	case !m.hasSharedRounds():
		return int(max(1, all/max(alone, time.Second))), 0
	case all < m.sharedLength()+alone && m.named != nil: // each fault that the user has named gets its first trial
		return 1, max(all, m.stream().Length(1)).Truncate(time.Millisecond)
	case all < m.sharedLength()+alone:
		return 1, all.Truncate(time.Millisecond)
	}
	parts := all / (m.sharedLength() + alone)
	if m.world != scenario.Simulation { // those rounds run beside the shared one
		alone = 0
	}
	return int(parts), (all/parts - alone).Truncate(time.Millisecond)
}

// isOver reports whether the time of a call is up before a round. Rounds of single faults share the machine, and last until
// their workers are back, so only the clock can tell.
func (m *scripted) isOver(r round, worked time.Duration) bool {
	return r.cycle > 0 && m.world != scenario.Simulation && worked >= m.settings.For
}

// stream returns the faults that share their rounds. They come more often than --every if a named one would not fit.
func (m *scripted) stream() *plan.Stream {
	s := m.settings
	if shared := m.sharing(); m.named != nil && len(shared) > 0 && s.For != 0 {
		s.Every = min(s.Every, s.For/time.Duration(len(shared)))
	}
	return plan.Draw(s.Seed, m.sharing(), m.times, s.Every)
}

// rounds yields the rounds of the test.
func (m *scripted) rounds(yield func(round) bool) {
	stream, number := m.stream(), 0
	n, length := m.cycles()
	for i := range n {
		var cycle []round
		if m.hasSharedRounds() {
			cycle = m.divided(round{length: length, faults: stream.Round(length)})
		}
		cycle = append(cycle, m.onFollower(i)...)
		for _, r := range append(cycle, m.singleRounds(i, number+len(cycle))...) {
			number++
			r.number, r.cycle = number, i
			if !yield(r) {
				return
			}
		}
	}
}

// onFollower returns the rounds in which the faults of a server spare the leader. They cause no election, so they can share
// their servers with their watched trials.
func (m *scripted) onFollower(cycle int) []round {
	kinds := slices.DeleteFunc(m.sharing(), func(k *catalogue.Fault) bool { return !k.HitsServer() || k.Of != nil })
	if len(kinds) == 0 || !slices.ContainsFunc(m.locks, func(l *lock) bool { return l.target().HasLeader }) {
		return nil
	}
	times := m.times
	times.WatchesApart = false
	draw := func() *plan.Stream { return plan.Draw(m.settings.Seed+int64(cycle), kinds, times, 0) }
	faults := draw().Round(draw().Length(1))
	for i := range faults {
		faults[i].OnFollower = true
	}
	return m.divided(round{faults: faults})
}

// singleRounds returns the rounds of a cycle that have one fault each. earlier counts the rounds before them. Those that
// look for a second holder come first, because they may already show an outage.
func (m *scripted) singleRounds(cycle, earlier int) (all []round) {
	for _, k := range m.kindsWhere(plan.HasStretchedRound) {
		n := m.stretchedRounds(k)
		for i := range n {
			r := m.roundOf(k, earlier+len(all)+1)
			r.faults[0].Number = cycle*n + i
			r.faults[0].IsTight = r.faults[0].Number%2 == 1
			all = append(all, r)
		}
	}
	slices.SortStableFunc(all, func(a, b round) int { return len(m.jobsOf(b)) - len(m.jobsOf(a)) })
	for _, k := range m.kindsWhere(func(k *catalogue.Fault) bool { return plan.HasWatchedRound(k) || m.times.WatchesApart && k.Replaces }) {
		r := m.roundOf(k, 0)
		r.faults[0], r.isForFailovers = r.faults[0].Watched(), k.Replaces
		r.faults[0].Number = cycle
		all = append(all, slices.Repeat([]round{r}, m.watchedRounds(r))...)
	}
	return append(all, m.databaseRounds()...)
}

// watchedRounds gives a test enough outages of each failover to compare them with those of another. Side by side,
// triesOfANight does that.
func (m *scripted) watchedRounds(r round) (n int) {
	for _, l := range m.locks {
		if r.isForFailovers && !m.isSideBySide() && l.replacesServers() {
			n = max(n, (enoughRuns+len(l.guards)-1)/len(l.guards))
		}
	}
	return max(n, 1)
}

// stretchedRounds returns how often a cycle looks for a second holder with a fault that needs its own servers.
func (m *scripted) stretchedRounds(k *catalogue.Fault) (n int) {
	hasFewRuns := slices.ContainsFunc(m.locks, func(l *lock) bool { return len(l.guards) < enoughRuns })
	if k == catalogue.LaggingCrash && m.isOneCycle && !m.isSideBySide() && hasFewRuns { // as often as the kinds of the shared round
		return defaultTries
	}
	for _, l := range m.locks {
		n = max(n, plan.Variants(k, l.target()))
	}
	return n
}

// plannedKinds returns the kinds for which the test has time.
func (m *scripted) plannedKinds() []*catalogue.Fault {
	seen := map[*catalogue.Fault]bool{}
	for r := range m.rounds {
		for _, f := range r.faults {
			seen[f.Kind] = true
		}
		if len(seen) == len(m.kinds) {
			break
		}
	}
	return m.kindsWhere(func(k *catalogue.Fault) bool { return seen[k] })
}

// divided splits a round if its servers, its data or its history cannot take all its faults.
func (m *scripted) divided(whole round) []round {
	switch {
	case len(m.sharing()) == 0:
		return []round{whole}
	case m.isSideBySide():
		return m.ownRounds(whole)
	case m.workload.Size != nil:
		return m.oneForEachFault(whole)
	case slices.ContainsFunc(m.locks, func(l *lock) bool { return l.Lock.Standby }):
		// The old primary of PostgreSQL never takes over again, so a later fault would hit an idle server.
		return m.splitAfter(whole, func(last, _ plan.Fault) bool { return last.Kind.Replaces })
	}
	longest := m.longestRound(m.settings)
	return m.splitAfter(whole, func(_, next plan.Fault) bool { return next.End(m.times) > longest })
}

// oneForEachFault gives each fault its own round. Some workloads end after a few writes, so a second fault would find
// no holder. Each fault hits the write at which a rival can do harm.
func (m *scripted) oneForEachFault(whole round) (all []round) {
	for _, f := range whole.faults {
		f.At = 0
		f.Rounds, f.Writes = m.workload.Race.Rounds, m.workload.Race.Writes
		all = append(all, round{faults: []plan.Fault{f}})
	}
	return all
}

// splitAfter begins a new round between two faults for which ends holds. Their times count from the start of the current one.
func (m *scripted) splitAfter(whole round, ends func(last, next plan.Fault) bool) (all []round) {
	var next round
	var start time.Duration
	for i, f := range whole.faults {
		f.At -= start
		next.faults = append(next.faults, f)
		if i+1 == len(whole.faults) {
			break
		}
		following := whole.faults[i+1]
		following.At -= start
		if ends(f, following) {
			next.length = f.End(m.times)
			all, next = append(all, next), round{}
			start = whole.faults[i+1].At - whole.faults[0].At
		}
	}
	next.length = max(0, whole.length-start)
	return append(all, next)
}
