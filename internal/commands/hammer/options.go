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
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/nearest"
	"lockchaos/workloads"
)

// Caller says how an experiment was called. The zero value gives a test without an annual estimate.
type Caller struct {
	Repeat string // the line that repeats the call
	// Beside is the number of the first locks that only stand beside the user's own. A call with a year has none.
	Beside int
	// InSuite is set for a part of a suite.
	InSuite bool
	// Estimates is set if the test may have a year. On real servers, that needs Bubble to run a function in virtual time.
	Estimates bool
	Bubble    func(func())
	// Staging is nil unless the locks are on the user's own Redis.
	Staging *Staging
}

// request has the arguments of New.
type request struct {
	experiment.Experiment
	Caller
}

// defaultFaults returns the faults of a call that names none.
func (o request) defaultFaults() []string {
	if o.Workload.Value != workloads.Default().Name {
		return defaultsAmong(catalogue.All())
	}
	return defaultsAmong(catalogue.WithDatabase())
}

func defaultsAmong(entries []*catalogue.Fault) []string {
	return catalogue.Names(lists.Where(entries, func(k *catalogue.Fault) bool { return k.Default && k.Of == nil }))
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
func (o request) settings() (s tally.Settings, err error) {
	s = tally.Settings{Workers: o.Workers.Value, Workload: o.Workload.Value, TTL: cmp.Or(o.TTL.Value, defaultTTL), For: o.For.Value, Every: o.Every.Value, Seed: o.Seed.Value}
	s.Rest, s.Keys = o.Rest.Value, o.Keys.Value
	s.Retry = retryFor(o.Rest.Value)
	switch {
	case s.TTL < minTTL || s.TTL > maxTTL || s.TTL%time.Millisecond != 0:
		return s, input.BadValue("ttl", "%s: expected whole milliseconds from %s to %s", s.TTL, minTTL, maxTTL)
	case o.Keys.Given && o.Keys.Value == 0:
		return s, input.BadValue("keys", "0: expected 1 or more")
	case o.Keys.Value < 0 || o.Keys.Value > maxKeys:
		return s, input.BadValue("keys", "%d: expected 1 to %d", o.Keys.Value, maxKeys)
	case s.Workers < 2 || s.Workers > maxWorkers || s.Workers > scenario.MaxHosts*max(1, o.Keys.Value):
		nearest := min(max(2, s.Workers), maxWorkers, scenario.MaxHosts*max(1, o.Keys.Value))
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

// narrowsFaults reports whether the user has left out one of the default faults of the lock.
func (o request) narrowsFaults() bool {
	return slices.ContainsFunc(defaultsAmong(catalogue.All()), func(name string) bool { return !slices.Contains(o.Faults.Value, name) })
}

// kinds returns the staged faults.
func (o request) kinds() (kinds []*catalogue.Fault, err error) {
	if slices.Equal(o.Faults.Value, []string{noFaults}) || slices.Equal(o.Faults.Value, []string{plan.Random.Name}) {
		return nil, nil
	}
	for _, name := range o.Faults.Value {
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
	selected := lists.FlatMap(kinds, (*catalogue.Fault).Selects)
	for _, k := range catalogue.InOrder(catalogue.Names(selected)) {
		if !slices.ContainsFunc(kinds, k.IsLike) {
			kinds = append(kinds, k)
		}
	}
	return withDatabaseParts(kinds), nil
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

// servers returns those of the experiment, with the lease of the table.
func (o request) servers(s tally.Settings) experiment.Servers {
	o.TTL.Value, o.Cores = s.TTL, s.Cores
	return o.Servers
}

// locks reads the locks. If the user gave no lease, it takes the shortest one that each of them can give.
func (o request) locks(s *tally.Settings) ([]*lock, error) {
	servers := o.servers(*s)
	if err := deployment.Check(servers); err != nil {
		return nil, err
	}
	all, err := parseLocks(o.Locks.Value, servers)
	if err != nil {
		return nil, err
	}
	for _, l := range all {
		least := shortestLease(l)
		if least > s.TTL && o.TTL.Given {
			return nil, input.BadValue("ttl", "%s: %s gives no lease below %s", o.TTL.Value, l.Label(), least)
		}
		s.TTL = max(s.TTL, least)
	}
	servers.TTL.Value = s.TTL
	return parseLocks(o.Locks.Value, servers)
}

// accepted reads the accept file, and translates the names of explore.
func (o request) accepted() (findings []string, err error) {
	names, err := accept.Read(o.Accept.Value)
	if err != nil {
		return nil, input.BadFlag("accept", err)
	}
	return lists.FlatMap(names, accept.Findings), nil
}

// shortestLease returns the lease to which the servers raise a shorter one. For etcd, that is one and a half
// election timeouts, in whole seconds.
func shortestLease(l *lock) time.Duration {
	if !l.Scenario().Lock.Topology().Elects {
		return 0
	}
	return (l.Setup.DownAfter*3/2 + time.Second - 1).Truncate(time.Second)
}
