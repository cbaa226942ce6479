package hammer

import (
	"context"
	"iter"
	"slices"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/vclock"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
)

// scripted is the mode in which each fault strikes a holder at the worst moment that we know, one after the other.
type scripted struct{ *Plan }

func (m *scripted) plan(o request) (err error) {
	if m.year, err = m.planYear(o); err != nil {
		return err
	}
	m.mayShortenJobs = o.Estimates && !o.InSuite && (m.year != nil || !o.narrowsFaults())
	return m.planRounds(o)
}

func (m *scripted) planRounds(o request) error {
	if err := m.dropKindsWithoutTarget(); err != nil {
		return err
	}
	m.controls = m.controlsOf(m.kinds)
	if err := m.fitWorkers(); err != nil {
		return err
	}
	s := &m.settings
	s.SideBySide = m.triesSideBySide(o)
	m.times, m.keepsTTL = timesOf(m.locks, *s), o.TTL.Given && slices.ContainsFunc(m.locks, (*lock).isUsers)
	m.times.WatchesApart = !m.isSideBySide() && m.workload.Size == nil && slices.ContainsFunc(m.locks, (*lock).replacesServers)
	if m.has(catalogue.LaggingCrash) {
		s.LaggingTTL = m.atLeast(m.times.BeyondFailover().TTL)
	}
	if m.has(catalogue.ReturningMaster) {
		s.ReturningTTL = m.atLeast(plan.BeyondDial)
	}
	s.LongerTTLs = map[string]time.Duration{}
	for _, k := range m.kinds {
		if ttl := m.timesIn(k).TTL; ttl > s.TTL {
			s.LongerTTLs[k.Name] = ttl
		}
	}
	if s.For == 0 {
		m.isOneCycle = true
		s.For, s.FastForward = m.defaultLength(), m.mayFastForward()
	}
	if shared := m.sharing(); len(shared) > 0 && !slices.Contains(m.plannedKinds(), shared[0]) {
		return input.BadValue("for", "%s: too short for %s. Expected at least %s, or %s for all faults",
			s.For, shared[0].One(), plan.Needs(shared[:1], m.times), m.neededTime())
	}
	return nil
}

// atLeast returns a lease with which a fault can break a lock, unless the lock may have only that of the user.
func (p *Plan) atLeast(ttl time.Duration) time.Duration {
	if p.keepsTTL {
		return p.times.TTL
	}
	return max(p.times.TTL, ttl)
}

// has reports whether the test has an entry of the catalogue, alone or in a combination.
func (m *scripted) has(entry *catalogue.Fault) bool {
	return slices.ContainsFunc(slices.Concat(m.kinds, m.controls), func(k *catalogue.Fault) bool { return k.Has(entry) })
}

func (l *lock) replacesServers() bool { return l.target().FailsOver || l.target().HasLeader }

func (m *scripted) hasTarget(k *catalogue.Fault) bool {
	return slices.ContainsFunc(m.locks, func(l *lock) bool { return k.AppliesTo(l.target()) })
}

// dropKindsWithoutTarget leaves out each kind that applies to none of the locks.
func (m *scripted) dropKindsWithoutTarget() error {
	asked := m.kinds
	m.kinds = m.kindsWhere(m.hasTarget)
	for i, k := range asked {
		if !m.hasTarget(k) && (k.Combines != nil && slices.Contains(m.named, k) || i == 0 && len(m.kinds) == 0) {
			return input.BadValue("faults", "%s: it needs %s", k.Name, k.Lacks(m.locks[0].target()))
		}
	}
	for _, l := range m.locks {
		hasRun := m.hasSharedRounds() || slices.ContainsFunc(m.kinds, func(k *catalogue.Fault) bool { return k.AppliesTo(l.target()) })
		if !hasRun {
			return input.BadValue("faults", "%s does not apply to the lock %s: it needs %s", m.kinds[0].Name, l.Text, m.kinds[0].Lacks(l.target()))
		}
	}
	return nil
}

func (m *scripted) samples(l *lock) (all []sample) {
	for _, k := range slices.Concat(m.kinds, m.controls) {
		r := round{faults: []plan.Fault{{Kind: k, Size: m.times.TTL}}}
		if k.Alone {
			r = m.roundOf(k, 1)
		}
		s, _ := m.experiment(l, r, scenario.Word(k.Name), l.guards[0]) // the lock is valid, so only the fault can be refused
		all = append(all, sample{lock: l, kind: k, scenario: s})
	}
	return all
}

func (m *scripted) fit(batch runner.Batch) error {
	if err := m.fitKinds(batch); err != nil {
		return err
	}
	if m.isOneCycle {
		m.settings.For = m.defaultLength()
	}
	spacing := m.spacing(mostEvents)
	if m.isSideBySide() {
		spacing = sideSpacing
	}
	m.fitRounds(spacing)
	return nil
}

func (m *scripted) fitKinds(batch runner.Batch) error {
	asked := len(m.kinds)
	if needy := m.kindsWhere(func(k *catalogue.Fault) bool { return k.SetsWorkerClock }); len(needy) > 0 && !batch.IsSimulated() {
		if err := vclock.Probe(); err != nil {
			return input.BadValue("faults", "%s: chaos cannot give a worker its own clock here: %v. Use --on sim", needy[0].Name, err)
		}
	}
	for _, x := range m.refused(batch) {
		why := "it needs agents, and " + x.lock.name + " runs on plain servers"
		switch {
		case x.scenario == nil:
			why = "chaos does not have this fault for " + x.lock.Label()
		case batch.Machine.Clock == clock.ByShift && len(x.scenario.Clocks()) > 0 && slices.Contains(m.named, x.kind):
			return input.BadValue("faults", "%s: it needs libfaketime: %s", x.kind.Name, clock.GetFaketime)
		}
		m.controls = slices.DeleteFunc(m.controls, func(k *catalogue.Fault) bool { return k == x.kind })
		if slices.Contains(m.kinds, x.kind) {
			m.skip(x.kind, why)
			m.kinds = m.kindsWhere(func(other *catalogue.Fault) bool { return other != x.kind })
		}
	}
	if asked > 0 && len(m.kinds) == 0 {
		return input.BadValue("faults", "%s: %s", m.skipped[0].Kind, m.skipped[0].Why)
	}
	for _, k := range m.kindsWhere(func(k *catalogue.Fault) bool { return k.OfDatabase && !m.hasTarget(k) }) {
		m.skip(k, "it runs only with the first lock")
	}
	m.kinds = m.kindsWhere(m.hasTarget)
	return nil
}

func (m *scripted) skip(k *catalogue.Fault, why string) {
	m.skipped = append(m.skipped, tally.Skip{Kind: k.Name, Why: why, IsNamed: slices.Contains(m.named, k)})
}

// fitRounds sets the pace of the workers, and notes the kinds for which the test has time.
func (m *scripted) fitRounds(spacing time.Duration) {
	m.settings.Spacing = spacing
	var longest time.Duration
	for r := range m.rounds {
		if r.cycle > 0 {
			break
		}
		longest = max(longest, m.lasts(r))
	}
	m.fitSpacingTo(longest)
	planned := m.plannedKinds()
	for _, k := range m.kinds {
		if slices.Contains(planned, k) {
			m.settings.Faults = append(m.settings.Faults, k.Name)
		} else {
			m.skip(k, "the test is too short. Use --for "+m.neededTime().String())
		}
	}
}

// neededTime returns a --for that has room for each kind of fault.
func (m *scripted) neededTime() time.Duration {
	const mostSteps = 100
	s := &m.settings
	defer func(given time.Duration) { s.For = given }(s.For)
	for i := 0; i < mostSteps && len(m.plannedKinds()) < len(m.kinds); i++ {
		s.For = (s.For + s.For/10 + time.Second).Truncate(time.Second)
	}
	return s.For
}

func (m *scripted) describe(l *lock, s *tally.Setup) {
	for _, k := range m.kinds {
		if !k.AppliesTo(l.target()) {
			s.NotApplicable = append(s.NotApplicable, k.Name)
		}
	}
}

func (m *scripted) roundLength() time.Duration {
	_, length := m.cycles()
	return length
}

func (m *scripted) duration(batch runner.Batch) (sum time.Duration) {
	for jobs := range m.together(batch) {
		if m.isOver(jobs[0].round, sum) {
			break
		}
		if jobs = slices.DeleteFunc(jobs, m.isOptional); len(jobs) > 0 {
			sum += m.lengthOf(batch, jobs)
		}
	}
	return sum
}

func (m *scripted) play(ctx context.Context, t *test) error {
	if err := m.playCycles(ctx, t); err != nil {
		return err
	}
	if err := m.repeatAfterBadLuck(ctx, t); err != nil {
		return err
	}
	if err := m.tryRemedies(ctx, t); err != nil {
		return err
	}
	return m.playControls(ctx, t)
}

// playCycles gives the same faults to each lock, with each guard.
func (m *scripted) playCycles(ctx context.Context, t *test) error {
	began := time.Now()
	knowsOutage := func(j *job) bool { // a stretched trial has already shown what the kind does to the work
		return len(t.counted(j.lock).Cell(j.round.alone()).Where(isStretched).Where(tally.Trial.ShowsWork)) > 0
	}
	for jobs := range m.together(t.batch) {
		if m.isOver(jobs[0].round, time.Since(began)) || ctx.Err() != nil {
			break
		}
		optional := lists.Where(jobs, m.isOptional)
		if err := t.playToTheEnd(ctx, slices.DeleteFunc(jobs, m.isOptional)); err != nil {
			return err
		}
		if err := t.playToTheEnd(ctx, slices.DeleteFunc(optional, knowsOutage)); err != nil {
			return err
		}
	}
	return nil
}

// together yields the jobs that share the machine, the longest first. A simulation has one round at a time. Real servers
// mostly wait, so they have a whole cycle, or several cycles if no round fills a part of --for.
func (m *scripted) together(batch runner.Batch) iter.Seq[[]*job] {
	joins := func(all []*job, r round) bool {
		if batch.IsSimulated() && !m.isSideBySide() {
			return false
		}
		return all[len(all)-1].round.cycle == r.cycle || !m.hasSharedRounds() && len(all) < m.machine.processors*runsOfShortCycles
	}
	longestFirst := func(all []*job) []*job {
		slices.SortStableFunc(all, func(a, b *job) int { return int((m.lasts(b.round) - m.lasts(a.round)).Seconds()) })
		return all
	}
	return func(yield func([]*job) bool) {
		var all []*job
		for r := range m.rounds {
			if len(all) > 0 && !joins(all, r) {
				if !yield(longestFirst(all)) {
					return
				}
				all = nil
			}
			for range max(1, m.settings.SideBySide) {
				all = append(all, m.jobsOf(r)...)
			}
		}
		if len(all) > 0 {
			yield(longestFirst(all))
		}
	}
}

// runsOfShortCycles is the number of runs for each processor after which a test looks at the clock.
const runsOfShortCycles = 3

func isStretched(t tally.Trial) bool { return t.Hold == trial.Stretched }
