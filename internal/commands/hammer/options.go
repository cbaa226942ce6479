package hammer

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/accept"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
	"lockchaos/workloads"
)

// Options describe a hammer. Each field stands for the flag of that name. Start from Defaults.
type Options struct {
	Locks, Guards, Faults []string // without Guards, each lock runs alone, with a fence if it has tokens, and with a guard that needs none
	World, Workload, Work string
	Workers               int
	Jobs                  int // 0 for as many runs at once as this machine can carry
	Seed                  int64
	// For, TTL and Every are 0 for a default that suits the locks and the faults.
	For, TTL, Every time.Duration
	// OurTTL replaces the default lease. Unlike TTL, it is not the choice of the user.
	OurTTL time.Duration
	// Rest is the time between a release and the next try of that worker. The times between other tries follow from it.
	Rest time.Duration
	// Persistence and DownAfter apply to each lock that does not set them. They may be zero.
	Persistence string
	DownAfter   time.Duration
	Accept      string // a file, or ""

	// Assume, Keys and Budget are for the year. If HasRest is set, Rest gives its rate of jobs, unless Assume has one.
	Assume  []string
	Keys    int // 0 for one
	Budget  string
	HasRest bool
	// Beside is the number of the first locks that only stand beside the user's own. They get no year.
	Beside int
	// InSuite is set for a part of a suite. It gets a year on real servers only with Assume or Budget.
	InSuite bool
	// Estimates is set if the test may have a year. On real servers, that needs Bubble to run a function in virtual time.
	Estimates bool
	Bubble    func(func())

	// Staging is nil unless the locks are on the user's own Redis.
	Staging *Staging

	Command string // the line that repeats the hammer
}

// Defaults returns the options of a bare call.
func Defaults() Options {
	o := Options{
		Locks: []string{"single", "sentinel", "redlock"}, World: scenario.Local, Workload: workloads.Default().Name,
		Work: "50ms", Rest: 100 * time.Millisecond, Workers: 5, Seed: runner.DefaultSeed,
	}
	for _, k := range catalogue.All() {
		if k.Default && k.Of == nil {
			o.Faults = append(o.Faults, k.Name)
		}
	}
	return o
}

const (
	defaultTTL = time.Second
	minTTL     = 500 * time.Millisecond // the proof of a fault must fit into a lease
	maxTTL     = 24 * time.Hour
	maxKeys    = 1_000_000_000
	maxWorkers = 10_000
	maxWork    = 7 * 24 * time.Hour
	maxFor     = 7 * 24 * time.Hour
	// noFaults is the value of --faults for a call without any.
	noFaults = "none"
)

// settings checks the numbers. It leaves For at 0 if the user gave none.
func (o Options) settings() (s tally.Settings, err error) {
	s = tally.Settings{Workers: o.Workers, Workload: o.Workload, TTL: cmp.Or(o.TTL, o.OurTTL, defaultTTL), For: o.For, Every: o.Every, Seed: o.Seed}
	s.Rest, s.Keys = o.Rest, o.Keys
	s.Retry = retryFor(o.Rest)
	switch {
	case s.TTL < minTTL || s.TTL > maxTTL || s.TTL%time.Millisecond != 0:
		return s, input.BadValue("ttl", "%s: expected whole milliseconds from %s to %s", s.TTL, minTTL, maxTTL)
	case o.Keys < 0 || o.Keys > maxKeys:
		return s, input.BadValue("keys", "%d: expected 1 to %d", o.Keys, maxKeys)
	case s.Workers < 2 || s.Workers > maxWorkers || s.Workers > scenario.MaxHosts*max(1, o.Keys):
		nearest := min(max(2, s.Workers), maxWorkers, scenario.MaxHosts*max(1, o.Keys))
		return s, input.BadValue("workers", "%d: expected 2 to %d for each of the --keys, and at most %d. The nearest test has --workers %d", s.Workers, scenario.MaxHosts, maxWorkers, nearest)
	case s.For != 0 && (s.For < time.Second || s.For > maxFor):
		return s, input.BadValue("for", "%s: expected 1s to %s", s.For, maxFor)
	case s.Every < 0 || s.Every > maxFor:
		return s, input.BadValue("every", "%s: expected 0s to %s", s.Every, maxFor)
	case s.Rest < 0 || s.Rest > s.TTL:
		return s, input.BadValue("rest", "%s: expected 0s to the lease of %s", s.Rest, s.TTL)
	case s.Seed > math.MaxInt64/2:
		return s, input.BadValue("seed", "%d: expected at most %d, because each round takes the next seed", s.Seed, int64(math.MaxInt64/2))
	case !slices.Contains(workloads.Names(), s.Workload):
		return s, input.BadValue("workload", "%q%s", s.Workload, nearest.Instead(s.Workload, workloads.Names()))
	}
	return s, nil
}

// narrowsFaults reports whether the user has left out one of the default faults.
func (o Options) narrowsFaults() bool {
	return slices.ContainsFunc(Defaults().Faults, func(name string) bool { return !slices.Contains(o.Faults, name) })
}

// kinds returns the staged faults.
func (o Options) kinds() (kinds []*catalogue.Fault, err error) {
	if slices.Equal(o.Faults, []string{noFaults}) || slices.Equal(o.Faults, []string{plan.Random.Name}) {
		return nil, nil
	}
	for _, name := range o.Faults {
		k, err := catalogue.Parse(name, plan.Random.Name, noFaults)
		if err != nil {
			return nil, input.BadValue("faults", "%w", err)
		}
		if slices.ContainsFunc(kinds, k.IsLike) {
			return nil, input.BadValue("faults", "%s: it is listed twice", name)
		}
		kinds = append(kinds, k)
	}
	// The trial with client settings runs under one guard only, so it needs the plain trial to test the others.
	if slices.Contains(kinds, catalogue.CrashWithSettings) && !slices.Contains(kinds, catalogue.Crash) {
		kinds = slices.Insert(kinds, 0, catalogue.Crash)
	}
	var selected []*catalogue.Fault
	for _, k := range kinds {
		selected = append(selected, k.Selects()...)
	}
	for _, k := range catalogue.InOrder(catalogue.Names(selected)) {
		if !slices.ContainsFunc(kinds, k.IsLike) {
			kinds = append(kinds, k)
		}
	}
	return kinds, nil
}

// namedIn returns the faults that some values of --faults name, without their variants.
func namedIn(values []string) (named []*catalogue.Fault) {
	for _, name := range values {
		if k, err := catalogue.Parse(name); err == nil {
			named = append(named, k)
		}
	}
	return named
}

func (o Options) servers(s tally.Settings) column.Settings {
	return column.Settings{TTL: s.TTL, IsOurTTL: o.TTL == 0, Persistence: o.Persistence, DownAfter: o.DownAfter, Cores: s.Cores}
}

// locks reads the locks. If the user gave no lease, it takes the shortest one that each of them can give.
func (o Options) locks(s *tally.Settings) ([]*lock, error) {
	servers := o.servers(*s)
	if err := servers.Check(); err != nil {
		return nil, err
	}
	all, err := parseLocks(o.Locks, servers)
	if err != nil {
		return nil, err
	}
	for _, l := range all {
		least := shortestLease(l)
		if least > s.TTL && o.TTL != 0 {
			return nil, input.BadValue("ttl", "%s: %s gives no lease below %s", o.TTL, l.Label(), least)
		}
		s.TTL = max(s.TTL, least)
	}
	servers.TTL = s.TTL
	return parseLocks(o.Locks, servers)
}

// accepted reads the accept file, and translates the names of explore.
func (o Options) accepted() (findings []string, err error) {
	names, err := accept.Read(o.Accept)
	if err != nil {
		return nil, input.BadFlag("accept", err)
	}
	for _, name := range names {
		findings = append(findings, accept.Findings(name)...)
	}
	return findings, nil
}

// shortestLease returns the lease to which the servers raise a shorter one. For etcd, that is one and a half
// election timeouts, in whole seconds.
func shortestLease(l *lock) time.Duration {
	if !l.Scenario().Lock.Topology().Elects {
		return 0
	}
	return (l.Setup.DownAfter*3/2 + time.Second - 1).Truncate(time.Second)
}
