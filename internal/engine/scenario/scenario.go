// Package scenario reads and validates scenario files (YAML). A scenario names the lock, the work
// under it, the faults and the expected result. The directory scenarios/ has the catalogue, which
// is embedded in the binary.
package scenario

import (
	"slices"
	"time"

	"github.com/goccy/go-yaml/ast"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// Scenario is one experiment. It has one run for each guard, and a control run without faults.
type Scenario struct {
	// The name of the scenario, such as single/pause-after-acquire. Write the lock system, a slash and a name of your
	// choice. Each part may have only lowercase letters, digits and hyphens.
	Name string `yaml:"name"`
	// A one-line description, which `chaos list scenarios` prints.
	About string `yaml:"about"`
	// The command that has written this file, such as hammer.
	MadeBy string `yaml:"made_by,omitempty"`
	// Set by `hammer` in a round of random faults, whose violations count by their cause.
	RandomFaults bool `yaml:"random_faults,omitempty"`

	// Where the scenario can run: local (real servers on this machine), sim (the simulation) or remote (servers on
	// other machines). A scenario that allows local also allows remote. Default: wherever its lock and faults work.
	Worlds []string `yaml:"worlds,omitempty"`

	// The version of the simulation for which the file was written. It has no effect: each run uses today's version.
	Model int `yaml:"model,omitempty"`

	// The lock system and its settings.
	Lock Lock `yaml:"lock"`
	// Settings for all servers that store the lock.
	Nodes Nodes `yaml:"nodes,omitempty"`
	// The number of workers, from 1 to 50. They are called w1, w2 and so on.
	Hosts int `yaml:"hosts"`
	// How many of the workers run as threads of one process and share one client, as in a web server. With 2, w1 and
	// w2 share a process, and the rest each have their own. This setting works only on real servers, and only without
	// faults.
	Threads int `yaml:"threads,omitempty"`
	// The processor cores that each worker of a built-in lock is assumed to have. The pool of go-redis has ten
	// connections for each, and stays with a dead server until that many dials have failed. Default: 8.
	Cores int `yaml:"cores,omitempty"`
	// The Sentinels with which the workers begin, in turn: with [s1, s2], w1 and w3 begin with s1. A built-in lock gets
	// only that address, because go-redis stays with the Sentinel that answers first. An adapter gets all, with that one first.
	FirstSentinels []string `yaml:"first_sentinels,omitempty"`
	// The work that each worker repeats under the lock.
	Workload Workload `yaml:"workload"`
	// The kind of server that has the protected data: redis or postgres. Default: redis.
	Resource string `yaml:"resource,omitempty"`
	// The [guards](#workloads-and-their-guards) to test. The scenario runs once with each guard. If you replace the
	// lock with `--lock`, fences are tested only for a built-in lock that has fencing tokens.
	Guards []string `yaml:"guards"`
	// Rules that make a step of one worker wait for a step of another, such as "w2 acquires after w1 acquired".
	Order []faults.Order `yaml:"order,omitempty"`
	// The faults to inject. A scenario without faults has no control run.
	Faults []faults.Spec `yaml:"faults,omitempty"`

	// Injects faults at random. The same seed gives the same faults. A scenario cannot have both `hammer` and
	// `faults`.
	Hammer *faults.Hammer `yaml:"hammer,omitempty"`

	// The expected result for each guard.
	Expect map[string]Expect `yaml:"expect"`
	// The expected verdict of the control run, which is the same run without faults. Default: safe. If the lock fails
	// even without faults, write "none" to skip the control run.
	Control string `yaml:"control,omitempty"`

	// How often the workers must try to get the lock, and succeed. With fewer attempts or grants, the run is
	// inconclusive. By default, a scenario with faults needs one grant after them. If a fault has a duration, as a
	// pause does, it also needs one attempt during that time. Write 0 to turn a minimum off.
	Needs history.Phases `yaml:"needs"`
	// How available the lock must be, written like `needs`. Below these numbers, the run gets the finding
	// "unavailable".
	Demand history.Phases `yaml:"demand,omitempty"`
	// Like `needs`, but counted around each fault that took effect. By default, the workers must get the lock once
	// before and once after each fault. They must also try once during a fault that has a duration. No earlier grant
	// is needed if the fault can start before anyone has the lock. A fault with `optional: true` has no defaults.
	NeedsEach history.Phases `yaml:"needs_each"`
	// The time limit of the run. A run that reaches it is inconclusive, or gets the finding "wedge" if the lock is
	// stuck. Default: 30s, and about ten minutes more with `nodes.stock_timers`.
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

	laws map[string]distribution.Law // the distributions of random times, by their texts in the file
}

// Lock is the lock system and its settings.
type Lock struct {
	// The lock to test: one of the [lock systems](#lock-systems), a library as NAME@VERSION, or external for your own
	// program.
	System string `yaml:"system"`
	// The length of a lease, in whole milliseconds.
	TTL locks.Duration `yaml:"ttl"`
	// Renews the lease in the background, each time a third of the TTL has passed.
	Watchdog bool `yaml:"watchdog,omitempty"`
	// With `system: external`: the program that runs your lock, and its arguments.
	Command []string `yaml:"command,omitempty"`
	// The servers that store the lock. With `system: external`, write 1, 3 or 5 for independent Redis nodes, or one of
	// sentinel, cluster, managed, postgres, kube-apiserver, etcd and zookeeper. etcd and ZooKeeper get three members.
	// With 5 nodes, a worker has the lock when it has it on 3 of them. `redlock` takes 3 to 7 nodes, and has 5 by
	// default. Any lock for a single Redis also accepts `managed`, which means a primary and a replica behind one
	// address.
	Layout Layout `yaml:"nodes,omitempty"`
	// The number of replicas in a Sentinel group, from 1 to 5. Default: 2.
	Replicas int `yaml:"replicas,omitempty"`
	// With `system: external`: the key under which your client stores the lock, such as "laravel:{lock}". {lock}
	// stands for the name of the lock. Set it only if your client adds a prefix or suffix.
	Key string `yaml:"key,omitempty"`
	// Allows a `key` without {lock}, for a client that ignores or hashes the name of the lock.
	FixedKey bool `yaml:"fixed_key,omitempty"`
	// The options of a library, such as `kind: fair` for Redisson. With `system: external`, your program gets them.
	Settings map[string]any `yaml:"settings,omitempty"`
	// With `system: external`: allows a worker process to exit by itself. `chaos` then treats the worker as killed. By
	// default, such an exit is an error.
	MayEnd bool `yaml:"may_end,omitempty"`

	locks.Options `yaml:",inline"`
}

// Nodes are settings of all lock nodes.
type Nodes struct {
	// How often Redis syncs its append-only file to disk: everysec or always. With snapshots, it has only the
	// snapshots of stock Redis. With none, it saves nothing. Default: none.
	Persistence string `yaml:"persistence,omitempty"`
	// The master refuses writes unless this many replicas have contacted it within `nodes.max_lag`. With PostgreSQL,
	// the value 1 makes the standby synchronous.
	MinReplicas int `yaml:"min_replicas,omitempty"`
	// The Redis setting min-replicas-max-lag, in seconds. Default: 1.
	MaxLag int `yaml:"max_lag,omitempty"`
	// The maxmemory-policy while the `evict` fault fills the memory: allkeys-lru, volatile-lru or noeviction. Default:
	// allkeys-lru, but volatile-lru for managed servers.
	Eviction string `yaml:"eviction,omitempty"`
	// For managed servers: turns off the command WAIT, which some cloud services do not offer.
	NoWait bool `yaml:"no_wait,omitempty"`
	// The replica that Sentinels prefer as the new master.
	Prefer string `yaml:"prefer,omitempty"`
	// How long the master must be unreachable before it is replaced. With Sentinel, this is down-after-milliseconds,
	// and the default is 1s (Redis itself uses 30s). With PostgreSQL, the default is also 1s. With etcd, this is the
	// election timeout, and the default is 200ms (etcd itself uses 1s).
	DownAfter locks.Duration `yaml:"down_after,omitempty"`
	// Gives a Sentinel group the [timers of Redis](limits.md#sentinels-timers), with a default `down_after` of 30s.
	// Without it, they are so short that the group recovers within seconds.
	StockTimers bool `yaml:"stock_timers,omitempty"`
	// The Sentinel setting failover-timeout. Default: 2s, or 3m with `stock_timers`.
	FailoverTimeout locks.Duration `yaml:"failover_timeout,omitempty"`
}

// Workload is the work that each host repeats.
type Workload struct {
	// One of the [workloads](#workloads-and-their-guards). Default: counter.
	Kind string `yaml:"kind"`
	// Whether a worker checks its lease before each read and write. With checks-lease it does, and with trusting it
	// does not. Default: trusting.
	Discipline string `yaml:"discipline,omitempty"`
	// The minimum number of rounds for each worker. One round is one acquire, the work and the release. If there are
	// faults, the workers continue until all faults are over, and then do one more round.
	Rounds int `yaml:"rounds"`
	// The workers keep taking the lock for at least this long, counted from the start of the run.
	For locks.Duration `yaml:"for,omitempty"`
	// Checks that the lock is not stuck: at the end, each worker must get it once more. A worker that cannot get it
	// keeps trying until the `deadline` of the scenario.
	Patient bool `yaml:"patient,omitempty"`
	// Lets the system recover between faults. Each trial, and the end of the run, waits until two workers have written
	// again. A killed worker is started again, and a [stuck fence](fencing.md#repair-a-stuck-fence) is repaired. The
	// run is given up after this time without progress.
	Recover locks.Duration `yaml:"recover,omitempty"`
	// Makes the other workers compete for the lock as soon as a fault hits its holder. With `recover`, a
	// worker that keeps the others from the lock between two faults rests for at least 500ms.
	Rivals bool `yaml:"rivals,omitempty"`
	// How often a worker writes in one round. It reads only once, before the first write. Default: 1.
	Writes int `yaml:"writes,omitempty"`
	// How long a worker works before each write.
	Work Times `yaml:"work,omitempty"`
	// How long a worker rests between two rounds.
	Rest Times `yaml:"rest,omitempty"`
	// How long a worker waits after a refused acquire before it tries again. Default: 10ms.
	Retry Times `yaml:"retry,omitempty"`
	// Makes workers collide: with 100ms, all refused workers retry together at 100ms, 200ms and so on. They do not
	// wait for each other while a fault is active or about to start.
	Beat locks.Duration `yaml:"beat,omitempty"`
	// Limits each worker to one attempt in this time, on average. Use it to keep the recording of the run small.
	Spacing locks.Duration `yaml:"spacing,omitempty"`
	// Lets a simulation [skip attempts that cannot succeed](internals/methods.md#fast-forward). It needs `recover`.
	FastForward bool `yaml:"fast_forward,omitempty"`
	// How long each acquire blocks while it waits for the lock. The lock must have the [capability](adapters.md#capabilities)
	// `wait`.
	Wait locks.Duration `yaml:"wait,omitempty"`
	// After each grant, the holder takes the same lock a second time, and releases that inner lock again. The lock
	// must have the capability `reentry`.
	Reenter bool `yaml:"reenter,omitempty"`
	// The workers that take the lock for reading, and do not write. The lock must have the capability `read`.
	Readers []string `yaml:"readers,omitempty"`
	// Skips `wait`, `reenter` and `readers` for a lock that lacks the capability. By default, that is an
	// error.
	IfAnnounced bool `yaml:"if_announced,omitempty"`
}

// Times is one time or several. Each try to acquire uses the next one.
type Times []locks.Duration

// Retries spreads some times around their mean. Equal ones would split Redlock's votes again and again.
func Retries(mean time.Duration) (all Times) {
	for _, percent := range []time.Duration{100, 71, 127, 89, 113, 79, 121} {
		all = append(all, locks.Duration(mean*percent/100))
	}
	return all
}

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
	// The expected verdict: safe, violated or inconclusive. The value "any" allows both safe and
	// violated. If you expect violated and set neither `findings` nor `may`, any violation is accepted.
	Outcome string `yaml:"outcome" json:"outcome"`
	// The [findings](findings.md) that the run must have. A finding counts even if a guard made it harmless. If you
	// add a cause, as in "double-grant/state-loss", the finding must have that cause. Any other violation
	// fails the test. To allow one, list it under `may`.
	Findings []string `yaml:"findings,omitempty" json:"findings,omitempty"`
	// These findings are allowed, but not required.
	May []string `yaml:"may,omitempty" json:"may,omitempty"`
	// The run must not have these findings, even if a guard made them harmless.
	Never []string `yaml:"never,omitempty" json:"never,omitempty"`
	// The guard must refuse at least this many reads or writes of late workers.
	Refused int `yaml:"refused,omitempty" json:"refused,omitempty"`
	// Do not set this yourself: `chaos` sets it when `--lock` replaces the scenario's lock. The run then passes even
	// if it shows less damage than expected. It also passes if the new lock prevented the steps that the scenario had
	// planned. A run with a bug of the library never passes.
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
	if sys := s.system(); sys.Service != "" || sys.Sharded || sys.OneAddress || s.Standby() != "" {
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
