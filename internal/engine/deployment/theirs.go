package deployment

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

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/protocol/redisconf"
)

// This file gives a deployment the Redis of the user. Each of these wins over those before it: the defaults of Redis,
// the flags, the files, hardened, and single settings.

// Theirs says what became of the settings of a user's Redis, as lines of a conf file.
type Theirs struct {
	Taken    []string `json:"taken"`
	NotTried []string `json:"not_tried,omitempty"`
	// Assumed has the settings of the runs that the user has not given.
	Assumed []string `json:"assumed,omitempty"`
	// Group is set if the user's servers may not fail over as ours do.
	Group *Group `json:"group,omitempty"`

	isStock bool
	// isManaged is set behind one address, where the memory has a limit by default.
	isManaged bool
	sources   []redisconf.Config // the files, and last the single settings
	wanted    redisconf.Config   // all of them together
}

// readTheirs returns nil if no setting describes a Redis.
func readTheirs(chosen lockspec.Settings) (*Theirs, error) {
	if !slices.ContainsFunc(chosen, lockspec.Setting.DescribesRedis) {
		return nil, nil
	}
	files, err := redisconf.Read(chosen.Values(lockspec.Config), chosen.Value(lockspec.Master))
	if err != nil {
		return nil, err
	}
	single := redisconf.Config{}
	for _, name := range redisconf.Names() {
		for _, value := range chosen.Values(name) {
			err = errors.Join(err, single.Set(name, value))
		}
	}
	t := &Theirs{isStock: chosen.Has(lockspec.Stock), sources: append(files, single), wanted: redisconf.Config{}}
	for _, source := range t.sources {
		maps.Copy(t.wanted, source)
	}
	return t, err
}

// ReplicasEach returns the number of replicas of one master.
func (c *Deployment) ReplicasEach() int { return c.System.Replicas / c.System.Nodes }

// timeoutName returns the setting that says when a silent master is replaced.
func (c *Deployment) timeoutName() string {
	if c.System.Sharded {
		return redisconf.NodeTimeout
	}
	return redisconf.DownAfter
}

// longestDownAfter leaves room for a lease that outlasts the failover. Without one, the search would miss a lost lock.
const longestDownAfter = MaxTime / 2

// theirSetup returns the servers that come nearest to those of the user.
func (c *Deployment) theirSetup() Setup {
	conf := c.Theirs.wanted
	s := Setup{Persistence: persistenceOf(conf), Eviction: evictionOf(c.Theirs.memory())}
	s.NoEviction = s.Eviction == "" || s.Eviction == cluster.EvictNone
	if c.isFromFlag(redisconf.AppendOnly) {
		s.Persistence = c.settings.Persistence.Value
	}
	if c.System.Replicas == 0 {
		return s
	}
	timeout := time.Duration(conf.Number(c.timeoutName())) * time.Millisecond
	s.DownAfter = min(max(timeout, cluster.DefaultDownAfter), longestDownAfter)
	if c.isFromFlag(c.timeoutName()) {
		s.DownAfter = c.settings.DownAfter.Value
	}
	if c.System.Sentinels > 0 {
		s.StockTimers = true
		s.FailoverTimeout = time.Duration(conf.Number(redisconf.FailoverTimeout)) * time.Millisecond
	}
	s.MaxLag = conf.Number(redisconf.MaxLag)
	if s.MaxLag > 0 { // a lag of 0 switches the check off
		s.MinReplicas = conf.Number(redisconf.MinReplicas)
	}
	return s
}

// isFromFlag reports whether --persistence or --down-after decides a setting: the user gave the flag, and the
// deployment's settings of Redis are silent on it.
func (c *Deployment) isFromFlag(name string) bool {
	has := func(name string) bool { return c.Theirs.wanted[name] != "" }
	if lockspec.OwnName(name) == lockspec.Persistence {
		return c.settings.Persistence.Value != "" && !has(redisconf.AppendOnly) && !has(redisconf.AppendFsync)
	}
	return name == c.timeoutName() && c.settings.DownAfter.Given && !has(name)
}

func persistenceOf(conf redisconf.Config) string {
	switch {
	case conf.Get(redisconf.AppendOnly) == "no": // a snapshot is almost always older than a lock
		return cluster.PersistNone
	case conf.Get(redisconf.AppendFsync) == "always" && conf.Get(redisconf.NoSyncOnRewrite) == "no":
		return cluster.PersistAlways
	}
	return cluster.PersistEverySec
}

// evictionOf returns "" for a memory without a limit. Policies that differ only in their order can evict the same keys.
func evictionOf(limit, policy string) string {
	if limit == "0" {
		return ""
	}
	keys, _, _ := strings.Cut(policy, "-")
	return cmp.Or(map[string]string{"allkeys": cluster.EvictAny, "volatile": cluster.EvictVolatile}[keys], cluster.EvictNone)
}

// HasNoLimit reports whether the servers have maxmemory 0.
func (c *Deployment) HasNoLimit() bool { return (c.Stock || c.Theirs != nil) && c.Setup.Eviction == "" }

// ofOurSentinels has the settings that no deployment can change.
var ofOurSentinels = redisconf.Config{redisconf.Quorum: strconv.Itoa(ourQuorum), redisconf.OtherSentinels: strconv.Itoa(ourSentinels - 1)}

// inEffect returns the settings of the runs. It leaves out those that have no effect.
func (c *Deployment) inEffect() redisconf.Config {
	s := c.Setup
	limit, _ := c.Theirs.memory()
	conf := redisconf.Config{redisconf.AppendOnly: "no", redisconf.MaxMemory: limit}
	if s.Persistence == cluster.PersistSnapshots {
		conf[redisconf.Save] = redisconf.Default(redisconf.Save)
	}
	if s.appends() {
		conf[redisconf.AppendOnly], conf[redisconf.AppendFsync] = "yes", s.Persistence
	}
	if s.Persistence == cluster.PersistAlways {
		conf[redisconf.NoSyncOnRewrite] = "no"
	}
	if s.Eviction != "" {
		conf[redisconf.Policy] = s.Eviction
	}
	if c.System.Replicas > 0 {
		conf[redisconf.MinReplicas] = strconv.Itoa(s.MinReplicas)
	}
	if c.failsOverByItself() {
		conf[c.timeoutName()] = fmt.Sprint(s.DownAfter.Milliseconds())
	}
	if s.MinReplicas > 0 {
		conf[redisconf.MaxLag] = strconv.Itoa(max(1, s.MaxLag))
	}
	if c.System.Sentinels > 0 {
		conf[redisconf.Replicas] = strconv.Itoa(c.System.Replicas)
		conf[redisconf.FailoverTimeout] = fmt.Sprint(s.FailoverTimeout.Milliseconds())
		maps.Copy(conf, ofOurSentinels)
	}
	if c.System.Sharded {
		conf[redisconf.ClusterEnabled] = "yes"
	}
	return conf
}

// account lists each setting as taken, as assumed, or as not tried.
func (c *Deployment) account(chosen lockspec.Settings) {
	t, ran := c.Theirs, c.inEffect()
	t.Group = c.theirGroup(chosen)
	for _, name := range redisconf.Names() {
		switch {
		case ran[name] == "":
		case c.isAssumed(name, chosen):
			t.Assumed = append(t.Assumed, ran.Line(name))
		default:
			t.Taken = append(t.Taken, ran.Line(name))
		}
		for _, source := range t.sources {
			line := source.Line(name) + c.whyNotTried(name, ran)
			differs := source[name] != "" && source[name] != valueInRuns(name, ran)
			if differs && !slices.Contains(t.NotTried, line) {
				t.NotTried = append(t.NotTried, line)
			}
		}
	}
}

// valueInRuns returns "" for a setting whose default does something that the runs lack.
func valueInRuns(name string, ran redisconf.Config) string {
	if name == redisconf.Save || name == redisconf.StopOnError {
		return ran[name]
	}
	return ran.Get(name)
}

// neverMet has the settings that act only on an event that no run has.
var neverMet = map[string]string{
	redisconf.StopOnError:   "no snapshot fails",
	redisconf.LoadTruncated: "no file ends within a command",
	redisconf.MaxClients:    "the runs have few clients",
	redisconf.BusyThreshold: "no script is slow",
}

func (c *Deployment) whyNotTried(name string, ran redisconf.Config) string {
	switch {
	case ran[name] != "":
		return " (ran with " + strings.TrimPrefix(ran.Line(name), name+" ") + ")"
	case neverMet[name] != "":
		return " (" + neverMet[name] + ")"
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
	case c.System.Replicas == 0:
		return " (this lock has no replicas)"
	}
	return ""
}

// shown returns the settings for the head of a deployment, in which a file has only its name.
func shown(chosen lockspec.Settings) (all []string) {
	for _, s := range chosen {
		if s.Name == lockspec.Config && filepath.Ext(s.Value) != "" {
			all = append(all, filepath.Base(s.Value))
		} else {
			all = append(all, s.String())
		}
	}
	return all
}
