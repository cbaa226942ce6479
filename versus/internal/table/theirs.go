package table

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/internal/size"
	"lockchaos/scenario"
	"lockchaos/versus/internal/redisconf"
)

// This file gives a column the Redis of the user. Each of these wins over those before it: the defaults of Redis,
// the files, hardened, and single settings.

// The settings of a column that are read before its servers are known.
const (
	stock        = "stock"
	configFile   = "config"
	masterName   = "master"
	nodeCount    = "nodes"
	replicaCount = "replicas"
)

// ownNames has the settings of a column that stand for one of Redis.
var ownNames = map[string]string{
	redisconf.AppendOnly: "persistence", redisconf.AppendFsync: "persistence", redisconf.NoSyncOnRewrite: "persistence",
	redisconf.MinReplicas: "min_replicas", redisconf.DownAfter: "down_after", redisconf.Replicas: replicaCount,
}

// Theirs says what became of the settings of a user's Redis, as lines of a conf file.
type Theirs struct {
	Taken    []string `json:"taken"`
	NotTried []string `json:"not_tried,omitempty"`

	sources []redisconf.Config // the files, and last the single settings
	wanted  redisconf.Config   // all of them together
}

// nameIn returns the name in NAME=VALUE, with today's name for an old one of Redis.
func nameIn(setting string) string {
	name, _, _ := strings.Cut(setting, "=")
	return cmp.Or(redisconf.Name(name), name)
}

// valuesOf returns each value that was given for a name.
func valuesOf(chosen []string, name string) (all []string) {
	for _, setting := range chosen {
		if _, value, _ := strings.Cut(setting, "="); nameIn(setting) == name {
			all = append(all, value)
		}
	}
	return all
}

// describesRedis reports whether a setting makes a column start from the defaults of Redis.
func describesRedis(setting string) bool {
	name := nameIn(setting)
	return name == stock || name == configFile || name == masterName || redisconf.Name(name) != ""
}

// readTheirs returns nil if no setting describes a Redis.
func readTheirs(chosen []string) (*Theirs, error) {
	if !slices.ContainsFunc(chosen, describesRedis) {
		return nil, nil
	}
	files, err := redisconf.Read(valuesOf(chosen, configFile), cmp.Or(valuesOf(chosen, masterName)...))
	if err != nil {
		return nil, err
	}
	single := redisconf.Config{}
	for _, name := range redisconf.Names() {
		for _, value := range valuesOf(chosen, name) {
			err = errors.Join(err, single.Set(name, value))
		}
	}
	t := &Theirs{sources: append(files, single), wanted: redisconf.Config{}}
	for _, source := range t.sources {
		maps.Copy(t.wanted, source)
	}
	return t, err
}

// resize gives the lock its number of nodes or replicas.
func (l *Lock) resize(chosen []string) (err error) {
	if l.Theirs != nil && l.system.Sentinels > 0 {
		l.lock.Replicas = min(l.Theirs.wanted.Number(redisconf.Replicas), size.MostReplicas)
	}
	for _, value := range valuesOf(chosen, replicaCount) {
		l.lock.Replicas, err = strconv.Atoi(value)
		if err != nil || l.lock.Replicas < 1 || l.lock.Replicas > size.MostReplicas {
			return fmt.Errorf("%s=%s: expected 1 to %d", replicaCount, value, size.MostReplicas)
		}
	}
	for _, value := range valuesOf(chosen, nodeCount) {
		n, err := strconv.Atoi(value)
		if err != nil || n < size.FewestNodes || n > size.MostNodes {
			return fmt.Errorf("%s=%s: expected %d to %d", nodeCount, value, size.FewestNodes, size.MostNodes)
		}
		l.lock.Layout = scenario.Layout(strconv.Itoa(n))
	}
	l.system = l.lock.Topology()
	return nil
}

// replicasEach returns the number of replicas of one master.
func (l *Lock) replicasEach() int { return l.system.Replicas / l.system.Nodes }

// timeoutName returns the setting that says when a silent master is replaced.
func (l *Lock) timeoutName() string {
	if l.system.Sharded {
		return redisconf.NodeTimeout
	}
	return redisconf.DownAfter
}

// longestDownAfter leaves room for a lease that outlasts the failover. Without one, the search would miss a lost lock.
const longestDownAfter = maxTime / 2

// theirSetup returns the servers that come nearest to those of the user.
func (l *Lock) theirSetup() Setup {
	c := l.Theirs.wanted
	s := Setup{Persistence: persistenceOf(c), Eviction: evictionOf(c)}
	s.NoEviction = s.Eviction == "" || s.Eviction == cluster.EvictNone
	if l.system.Replicas == 0 {
		return s
	}
	timeout := time.Duration(c.Number(l.timeoutName())) * time.Millisecond
	s.DownAfter = min(max(timeout, cluster.DefaultDownAfter), longestDownAfter)
	s.MaxLag = c.Number(redisconf.MaxLag)
	if s.MaxLag > 0 { // a lag of 0 switches the check off
		s.MinReplicas = c.Number(redisconf.MinReplicas)
	}
	return s
}

func persistenceOf(c redisconf.Config) string {
	switch {
	case c.Get(redisconf.AppendOnly) == "no": // a snapshot is almost always older than a lock
		return cluster.PersistNone
	case c.Get(redisconf.AppendFsync) == "always" && c.Get(redisconf.NoSyncOnRewrite) == "no":
		return cluster.PersistAlways
	}
	return cluster.PersistEverySec
}

// evictionOf returns "" for a memory without a limit. Policies that differ only in their order can evict the same keys.
func evictionOf(c redisconf.Config) string {
	if c.Get(redisconf.MaxMemory) == "0" {
		return ""
	}
	keys, _, _ := strings.Cut(c.Get(redisconf.Policy), "-")
	return cmp.Or(map[string]string{"allkeys": cluster.EvictAny, "volatile": cluster.EvictVolatile}[keys], cluster.EvictNone)
}

// hasNoLimit reports whether a user's Redis has maxmemory 0.
func (l *Lock) hasNoLimit() bool { return l.Theirs != nil && l.Setup.Eviction == "" }

// ofOurSentinels has the settings that no column can change.
var ofOurSentinels = redisconf.Config{redisconf.Quorum: "2", redisconf.OtherSentinels: "2", redisconf.FailoverTimeout: "2000"}

// inEffect returns the settings of the runs. It leaves out those that have no effect.
func (l *Lock) inEffect() redisconf.Config {
	s := l.Setup
	c := redisconf.Config{redisconf.AppendOnly: "no", redisconf.MaxMemory: l.Theirs.wanted.Get(redisconf.MaxMemory)}
	if s.Persistence != cluster.PersistNone {
		c[redisconf.AppendOnly], c[redisconf.AppendFsync] = "yes", s.Persistence
	}
	if s.Eviction != "" {
		c[redisconf.Policy] = s.Eviction
	}
	if l.system.Replicas > 0 {
		c[redisconf.MinReplicas] = strconv.Itoa(s.MinReplicas)
		c[l.timeoutName()] = fmt.Sprint(s.DownAfter.Milliseconds())
	}
	if s.MinReplicas > 0 {
		c[redisconf.MaxLag] = strconv.Itoa(max(1, s.MaxLag))
	}
	if l.system.Sentinels > 0 {
		c[redisconf.Replicas] = strconv.Itoa(l.system.Replicas)
		maps.Copy(c, ofOurSentinels)
	}
	if l.system.Sharded {
		c[redisconf.ClusterEnabled] = "yes"
	}
	return c
}

// account lists each setting as taken, or as not tried.
func (l *Lock) account() {
	t, ran := l.Theirs, l.inEffect()
	for _, name := range redisconf.Names() {
		if ran[name] != "" {
			t.Taken = append(t.Taken, ran.Line(name))
		}
		for _, source := range t.sources {
			line := source.Line(name) + l.whyNotTried(name, ran)
			differs := source[name] != "" && source[name] != ran.Get(name)
			if differs && !slices.Contains(t.NotTried, line) {
				t.NotTried = append(t.NotTried, line)
			}
		}
	}
}

func (l *Lock) whyNotTried(name string, ran redisconf.Config) string {
	switch {
	case ran[name] != "":
		return " (ran with " + strings.TrimPrefix(ran.Line(name), name+" ") + ")"
	case name == redisconf.Save:
		return " (snapshots count as no persistence)"
	case name == redisconf.Policy:
		return " (maxmemory 0 evicts nothing)"
	case name == redisconf.AppendFsync:
		return " (it needs appendonly yes)"
	case name == redisconf.NoSyncOnRewrite:
		return " (no write is synced during a rewrite)"
	case name == redisconf.ClusterEnabled:
		return " (see --locks cluster)"
	case l.system.Replicas == 0:
		return " (this lock has no replicas)"
	}
	return ""
}

// shown returns the settings for the head of a column, in which a file has only its name.
func shown(chosen []string) (all []string) {
	for _, setting := range chosen {
		if path, isFile := strings.CutPrefix(setting, configFile+"="); isFile && filepath.Ext(path) != "" {
			setting = filepath.Base(path)
		}
		all = append(all, setting)
	}
	return all
}

// longestRealDownAfter keeps a comparison on real servers within minutes. Most runs of a column wait for its failover.
const longestRealDownAfter = 5 * time.Second

// TooSlow says why the simulation should replace real servers. It returns "" if it need not, or lacks one of the locks.
func (t *Table) TooSlow() string {
	i := slices.IndexFunc(t.Locks, func(l *Lock) bool { return l.Theirs != nil && l.Setup.DownAfter > longestRealDownAfter })
	if i < 0 || slices.ContainsFunc(t.Locks, func(l *Lock) bool { return !t.isSimulated(l) }) {
		return ""
	}
	return fmt.Sprintf("All runs are simulated, because each real failover would wait for a down-after of %s. For real servers, add --on local.", t.Locks[i].Setup.DownAfter)
}
