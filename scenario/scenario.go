// Package scenario reads and validates scenario files (YAML). A scenario names the lock, the work
// under it, the faults and the expected result. The directory scenarios/ has the catalogue, which
// is embedded in the binary.
//
// Rank: the engine (see docs/architecture.md).
package scenario

import (
	"slices"
	"time"

	"github.com/goccy/go-yaml/ast"

	"lockchaos/cluster"
	"lockchaos/faults"
	"lockchaos/history"
	"lockchaos/locks"
	"lockchaos/odds/law"
	"lockchaos/workloads/workload"
)

// Scenario is one experiment. It has one run for each guard, and a control run without faults.
type Scenario struct {
	// The name: the lock system and the experiment, such as single/pause-after-acquire. Only small
	// letters, digits and - are allowed.
	Name string `yaml:"name"`
	// A description of one line, for chaos list.
	About string `yaml:"about"`

	// Where the scenario can run: local (real servers), sim (the simulation) or remote (default: all).
	// A scenario for local can also run on remote.
	Worlds []string `yaml:"worlds,omitempty"`

	// The lock system and its settings.
	Lock Lock `yaml:"lock"`
	// Settings of all lock nodes.
	Nodes Nodes `yaml:"nodes,omitempty"`
	// The number of lock clients, 1 to 50. They are called w1, w2, …
	Hosts int `yaml:"hosts"`
	// How many hosts are threads of one process and share its lock client, as in a web server. These
	// are w1, w2, … Each other host has its own process. This works only on real servers and without
	// faults.
	Threads int `yaml:"threads,omitempty"`
	// The work of each host, which it repeats.
	Workload Workload `yaml:"workload"`
	// The server of the resource: redis (the default) or postgres.
	Resource string `yaml:"resource,omitempty"`
	// The guards at the resource, see below. There is one run for each. With --lock and the command of
	// your own lock, guards that need a fencing token are left out.
	Guards []string `yaml:"guards"`
	// Steps that wait for other steps, such as "w2 acquires after w1 acquired".
	Order []faults.Order `yaml:"order,omitempty"`
	// The faults. Without faults, there is no control run.
	Faults []faults.Spec `yaml:"faults,omitempty"`

	// Random faults, chosen by the seed. Use either this or faults.
	Hammer *faults.Hammer `yaml:"hammer,omitempty"`

	// The expected result for each guard.
	Expect map[string]Expect `yaml:"expect"`
	// The expected outcome of the control, the same run without faults (safe). "none" leaves out the
	// control. Use it if the lock also fails without faults.
	Control string `yaml:"control,omitempty"`

	// How often the hosts must try to get the lock, and get it. With less, the run is inconclusive.
	// With faults, the default of after.grants is 1. If a fault lasts for a time, the default of
	// during.attempts is also 1. A 0 demands nothing.
	Needs history.Phases `yaml:"needs"`
	// The same keys as in needs. If the hosts do less, the run gets the finding "unavailable".
	Demand history.Phases `yaml:"demand,omitempty"`
	// The same keys as in needs, but counted around each fault that took effect. By default,
	// after.grants is 1. before.grants is 1, unless a fault may start before the first grant.
	// during.attempts is 1 if the fault lasts. An optional fault has no defaults.
	NeedsEach history.Phases `yaml:"needs_each"`
	// The longest duration of the run (30s). A longer run is inconclusive, unless nobody can get the
	// lock any more (wedge).
	Deadline locks.Duration `yaml:"deadline,omitempty"`

	// File is the path of the file, and Source its content.
	File   string `yaml:"-"`
	Source []byte `yaml:"-"`
	// Outdated has a hint for each name in the file that a later release has replaced.
	Outdated []string `yaml:"-"`

	// ReplacementLock is the lock that has replaced the scenario's own lock, as a text for ParseLock.
	// OriginalName is the name that the scenario had before. Both are empty without a replacement.
	ReplacementLock, OriginalName string    `yaml:"-"`
	original                      *Scenario // the scenario before the replacement

	laws map[string]law.Law // the distributions of random times, by their texts in the file
}

// Lock is the lock system and its settings.
type Lock struct {
	// One of the lock systems below, a library as NAME@VERSION, or external.
	System string `yaml:"system"`
	// The duration of a lease, in whole milliseconds.
	TTL locks.Duration `yaml:"ttl"`
	// Extends the lease after each third of the TTL while the lock is held.
	Watchdog bool `yaml:"watchdog,omitempty"`
	// The host program of the system external, with its arguments.
	Command []string `yaml:"command,omitempty"`
	// The nodes of the system external: 1, 3, 5, sentinel, cluster, postgres, kube-apiserver, or etcd or zookeeper with three members.
	// With 5, a host has the lock if it has it on 3 of them. redlock takes 3 to 7 (5). Each lock for one Redis also takes
	// managed: a primary and a replica behind one address.
	Layout Layout `yaml:"nodes,omitempty"`
	// The replicas of a master with Sentinels: 1 to 5 (2).
	Replicas int `yaml:"replicas,omitempty"`
	// The key in which an external host keeps the lock, if its library does not use the name of the
	// lock: "laravel:{lock}". {lock} stands for the name.
	Key string `yaml:"key,omitempty"`
	// The options of a library, such as kind, or settings for an external host.
	Settings map[string]any `yaml:"settings,omitempty"`
	// Allows the process of an external host to end by itself. The host then counts as killed. Without
	// this key, its end is an error.
	MayEnd bool `yaml:"may_end,omitempty"`

	locks.Options `yaml:",inline"`
}

// Nodes are settings of all lock nodes.
type Nodes struct {
	// How often servers write their data to disk: none (never, the default), everysec or always.
	// These are the settings of the append-only file.
	Persistence string `yaml:"persistence,omitempty"`
	// How many replicas must have contacted the master within max_lag. With fewer, the
	// master refuses writes. With PostgreSQL, 1 makes the standby synchronous.
	MinReplicas int `yaml:"min_replicas,omitempty"`
	// The min-replicas-max-lag of Redis, in seconds (1).
	MaxLag int `yaml:"max_lag,omitempty"`
	// The maxmemory-policy during the fault evict: allkeys-lru (the default), volatile-lru (the default behind one address)
	// or noeviction.
	Eviction string `yaml:"eviction,omitempty"`
	// Servers behind one address lack the command WAIT, as some managed services do.
	NoWait bool `yaml:"no_wait,omitempty"`
	// The replica that Sentinels prefer as the new master.
	Prefer string `yaml:"prefer,omitempty"`
	// How long the master must be silent before the Sentinels replace it: their
	// down-after-milliseconds (1s; the default of Redis is 30s). With PostgreSQL, the standby waits this long
	// (1s). With etcd, this is the election timeout (200ms; the default of etcd is 1s).
	DownAfter locks.Duration `yaml:"down_after,omitempty"`
}

// Workload is the work that each host repeats.
type Workload struct {
	// One of the workloads below. The first is the default.
	Kind string `yaml:"kind"`
	// trusting (the default) or checks-lease. With checks-lease, a host checks its lease before it
	// reads or writes.
	Discipline string `yaml:"discipline,omitempty"`
	// The minimum number of times that each host takes the lock. If there are faults, the hosts
	// continue until all faults are over, and then do one more round.
	Rounds int `yaml:"rounds"`
	// The hosts continue at least until this time since the start of the run.
	For locks.Duration `yaml:"for,omitempty"`
	// Each host gets the lock once more at the end, also without faults. Only the deadline ends a run in which it cannot.
	Patient bool `yaml:"patient,omitempty"`
	// The number of writes in one round, all after one read (1).
	Writes int `yaml:"writes,omitempty"`
	// The time before each write.
	Work Times `yaml:"work,omitempty"`
	// The time between two rounds.
	Rest Times `yaml:"rest,omitempty"`
	// The time between two tries to acquire (10ms).
	Retry Times `yaml:"retry,omitempty"`
	// A host that was refused also waits for the next multiple of this time, so some hosts try at the same instant.
	// The beat pauses while a fault is active or about to start.
	Beat locks.Duration `yaml:"beat,omitempty"`
	// The least mean time between two tries of one host. It limits the size of the history.
	Spacing locks.Duration `yaml:"spacing,omitempty"`
	// How long each acquire waits for the lock. The host must announce the ability wait.
	Wait locks.Duration `yaml:"wait,omitempty"`
	// After each grant, the holder enters the lock again and leaves it. The host must announce the
	// ability reentry.
	Reenter bool `yaml:"reenter,omitempty"`
	// The hosts that take the lock as readers, and do not write. The host must announce the ability read.
	Readers []string `yaml:"readers,omitempty"`
	// wait, reenter and readers apply only if the host announces their ability. Otherwise a missing
	// ability is an error.
	IfAnnounced bool `yaml:"if_announced,omitempty"`
}

// Times is one time or several. Each try to acquire uses the next one.
type Times []locks.Duration

// UnmarshalYAML reads a time or a list of times.
func (t *Times) UnmarshalYAML(n ast.Node) error {
	values := []ast.Node{n}
	if list, ok := n.(*ast.SequenceNode); ok {
		values = list.Values
	}
	*t = make(Times, len(values))
	for i, v := range values {
		if err := (*t)[i].UnmarshalYAML(v); err != nil {
			return err
		}
	}
	return nil
}

// MarshalYAML writes one time without a list.
func (t Times) MarshalYAML() (any, error) {
	if len(t) == 1 {
		return t[0], nil
	}
	return []locks.Duration(t), nil
}

func (t Times) list() workload.Cycle {
	all := make(workload.Cycle, len(t))
	for i := range t {
		all[i] = t[i].D()
	}
	return all
}

// Settings returns the settings of the workload.
func (w Workload) Settings() workload.Settings {
	return workload.Settings{Work: w.Work.list(), Rest: w.Rest.list(), Retry: w.Retry.list(), Writes: w.Writes}
}

// Expect is the expected result of a run.
type Expect struct {
	// safe, violated or inconclusive. "any" allows both safe and violated. If the outcome is violated, and
	// the keys "findings" and "may" are not set, every finding is allowed.
	Outcome string `yaml:"outcome" json:"outcome"`
	// The run must have all these findings. A finding that a guard made harmless counts, too. If an
	// entry has a cause, such as "double-grant/state-loss", the finding must have this cause. Any
	// other finding that violates the run is unexpected, unless it is in the list "may".
	Findings []string `yaml:"findings,omitempty" json:"findings,omitempty"`
	// These findings are allowed, but not required.
	May []string `yaml:"may,omitempty" json:"may,omitempty"`
	// The run must not have these findings, even if a guard made them harmless.
	Never []string `yaml:"never,omitempty" json:"never,omitempty"`
	// How many late operations the guard must refuse, at least.
	Refused int `yaml:"refused,omitempty" json:"refused,omitempty"`
	// chaos sets this if --lock has replaced the lock of the scenario. Less damage than expected is
	// then accepted. An inconclusive run is accepted if the lock may have prevented a step of the
	// scenario. A finding that blames the library is never accepted.
	OtherLock bool `yaml:"other_lock,omitempty" json:"other_lock,omitempty"`
	// Correct is the result of a correct lock. It is set only if this result is a known fault.
	Correct *Expect `yaml:"-" json:"correct,omitempty"`
}

const (
	DefaultDeadline = 30 * time.Second
	DefaultRetry    = 10 * time.Millisecond
)

// NoControl is the value of Control that leaves out the control.
const NoControl = "none"

const (
	Local      = "local"
	Remote     = "remote" // real servers, too: scenarios for local may also run there
	Simulation = "sim"
)

// The servers that can be the resource.
const (
	ResourceRedis    = "redis"
	ResourcePostgres = "postgres"
)

// NeedsPostgres reports whether the scenario needs a PostgreSQL server.
func (s *Scenario) NeedsPostgres() bool {
	return s.Resource == ResourcePostgres || s.system().Service == cluster.KindPostgres
}

// RunsOn reports whether the scenario can run in a world.
func (s *Scenario) RunsOn(world string) bool {
	if s.Lock.System == locks.External && world == Simulation {
		return false // a real program cannot use virtual time
	}
	if (s.Resource == ResourcePostgres || s.Threads > 0 || s.realFault() != "") && world == Simulation {
		return false // a real server cannot use virtual time either
	}
	if sys := s.system(); sys.Service != "" || sys.Sharded || sys.OneAddress {
		return world == Local
	}
	return len(s.Worlds) == 0 || slices.Contains(s.Worlds, world) ||
		world == Remote && slices.Contains(s.Worlds, Local) // remote has the same servers, on other machines
}

// Proofs returns the number of faults whose effect must be proved.
func (s *Scenario) Proofs() int {
	n := 0
	for _, f := range s.Faults {
		if !f.Optional {
			n++
		}
	}
	return n
}

// Clocks returns the nodes whose clocks its faults set.
func (s *Scenario) Clocks() []string {
	var nodes []string
	for _, f := range s.Faults {
		if k, ok := faults.Of(f); ok && k.Clock {
			nodes = append(nodes, s.possibleNodes(f)...)
		}
	}
	return nodes
}
