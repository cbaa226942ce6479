// Package redisconf reads the settings of Redis and Sentinel that matter to a lock.
//
// A file is data. Only numbers and words from a fixed list leave this package, so no path, address or password
// can. An error quotes at most one short word, and only the value of a known setting.
package redisconf

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/nearest"
)

// The settings, by the names under which CONFIG GET and SENTINEL MASTERS report them.
const (
	AppendOnly      = "appendonly"
	AppendFsync     = "appendfsync"
	NoSyncOnRewrite = "no-appendfsync-on-rewrite"
	Save            = "save"
	StopOnError     = "stop-writes-on-bgsave-error"
	LoadTruncated   = "aof-load-truncated"
	MaxClients      = "maxclients"
	BusyThreshold   = "busy-reply-threshold"
	MaxMemory       = "maxmemory"
	Policy          = "maxmemory-policy"
	MinReplicas     = "min-replicas-to-write"
	MaxLag          = "min-replicas-max-lag"
	Priority        = ReplicaPriority
	ReadOnly        = "replica-read-only"
	ClusterEnabled  = "cluster-enabled"
	NodeTimeout     = "cluster-node-timeout"
	DownAfter       = "down-after-milliseconds"
	FailoverTimeout = "failover-timeout"
	RebootPeriod    = "master-reboot-down-after-period"
	Quorum          = "quorum"
	Replicas        = "num-slaves"
	OtherSentinels  = "num-other-sentinels"
	ReplicaPriority = "replica-priority"
	NoFailover      = "cluster-replica-no-failover"
)

type setting struct {
	name, oldName string
	usual         string // the default of Redis 7, or "" if it has none
	// parse returns a value as a server reports it. Its error follows the value in a sentence.
	parse    func(string) (string, error)
	ofMaster bool // a Sentinel has it for each of its masters
}

var yesOrNo = oneOf("yes", "no")

var settings = []setting{
	{name: AppendOnly, usual: "no", parse: yesOrNo},
	{name: AppendFsync, usual: "everysec", parse: oneOf("always", "everysec", "no")},
	{name: NoSyncOnRewrite, usual: "no", parse: yesOrNo},
	{name: Save, usual: "3600 1 300 100 60 10000", parse: savePoints},
	{name: StopOnError, usual: "yes", parse: yesOrNo},
	{name: LoadTruncated, usual: "yes", parse: yesOrNo},
	{name: MaxClients, usual: "10000", parse: atLeast(1)},
	{name: BusyThreshold, oldName: "lua-time-limit", usual: "5000", parse: atLeast(0)},
	{name: MaxMemory, usual: "0", parse: memory},
	{name: Policy, usual: "noeviction", parse: oneOf("noeviction", "allkeys-lru", "allkeys-lfu", "allkeys-lrm", "allkeys-random",
		"volatile-lru", "volatile-lfu", "volatile-lrm", "volatile-random", "volatile-ttl")},
	{name: MinReplicas, oldName: "min-slaves-to-write", usual: "0", parse: atLeast(0)},
	{name: MaxLag, oldName: "min-slaves-max-lag", usual: "10", parse: atLeast(0)},
	{name: Priority, oldName: "slave-priority", usual: "100", parse: atLeast(0)},
	{name: ReadOnly, oldName: "slave-read-only", usual: "yes", parse: yesOrNo},
	{name: "replica-serve-stale-data", oldName: "slave-serve-stale-data", usual: "yes", parse: yesOrNo},
	{name: "replica-ignore-maxmemory", oldName: "slave-ignore-maxmemory", usual: "yes", parse: yesOrNo},
	{name: "repl-disable-tcp-nodelay", usual: "no", parse: yesOrNo},
	{name: "repl-diskless-sync-delay", usual: "5", parse: atLeast(0)},
	{name: "repl-timeout", usual: "60", parse: atLeast(1)},
	{name: "shutdown-timeout", usual: "10", parse: atLeast(0)},
	{name: ClusterEnabled, usual: "no", parse: yesOrNo},
	{name: "cluster-require-full-coverage", usual: "yes", parse: yesOrNo},
	{name: NoFailover, oldName: "cluster-slave-no-failover", usual: "no", parse: yesOrNo},
	{name: "cluster-replica-validity-factor", oldName: "cluster-slave-validity-factor", usual: "10", parse: atLeast(0)},
	{name: NodeTimeout, usual: "15000", parse: atLeast(0)},
	{name: DownAfter, usual: "30000", parse: atLeast(1), ofMaster: true},
	{name: FailoverTimeout, usual: "180000", parse: atLeast(1), ofMaster: true},
	{name: RebootPeriod, oldName: "primary-reboot-down-after-period", usual: "0", parse: atLeast(0), ofMaster: true},
	{name: Quorum, parse: atLeast(1), ofMaster: true},
	{name: Replicas, oldName: "num-replicas", parse: atLeast(0), ofMaster: true},
	{name: OtherSentinels, parse: atLeast(0), ofMaster: true},
}

// find returns the zero setting for an unknown name.
func find(name string) setting {
	for _, s := range settings {
		if strings.EqualFold(name, s.name) || name != "" && strings.EqualFold(name, s.oldName) {
			return s
		}
	}
	return setting{}
}

// Name returns today's name of a setting, or "" if this package does not read it.
func Name(name string) string { return find(name).name }

// Names lists the settings.
func Names() (all []string) {
	for _, s := range settings {
		all = append(all, s.name)
	}
	return all
}

// Default returns the value of a setting that nobody has set.
func Default(name string) string { return find(name).usual }

// Config has the settings that were given, as a server would report them.
type Config map[string]string

// Get returns a value, or the default of Redis.
func (c Config) Get(name string) string {
	if value, isGiven := c[name]; isGiven {
		return value
	}
	return Default(name)
}

// Number returns the value of a setting that is a count or a time.
func (c Config) Number(name string) int {
	n, _ := strconv.Atoi(c.Get(name)) // Set has checked it
	return n
}

// Line returns a setting as a conf file would have it.
func (c Config) Line(name string) string {
	value := cmp.Or(c.Get(name), `""`)
	if name == MaxMemory {
		value = withUnit(value)
	}
	return name + " " + value
}

var harmless = lazy.Compile(`^[A-Za-z0-9_-]{0,20}(\.[0-9]+[A-Za-z]*)?$`)

// Set checks and stores the value of a setting that Name knows.
func (c Config) Set(name, text string) error {
	s := find(name)
	value, err := s.parse(strings.ToLower(text))
	switch {
	case err == nil:
		c[s.name] = value
		return nil
	case harmless.MatchString(text):
		return fmt.Errorf("%s is %q%w", s.name, text, err)
	case strings.ContainsAny(text, "$%{<@"):
		return unreadable("the value of " + s.name + " is a placeholder of a template")
	}
	return fmt.Errorf("%s has a wrong value%w", s.name, err)
}

func oneOf(words ...string) func(string) (string, error) {
	return func(text string) (string, error) {
		if !slices.Contains(words, text) {
			return "", errors.New(nearest.Instead(text, words))
		}
		return text, nil
	}
}

func atLeast(least int64) func(string) (string, error) {
	return func(text string) (string, error) {
		n, err := strconv.ParseInt(text, 10, 32)
		if err != nil || n < least {
			return "", fmt.Errorf(", expected a whole number from %d to %d", least, math.MaxInt32)
		}
		return strconv.FormatInt(n, 10), nil
	}
}

var units = map[string]uint64{"": 1, "b": 1, "k": 1e3, "m": 1e6, "g": 1e9, "kb": 1 << 10, "mb": 1 << 20, "gb": 1 << 30}

func memory(text string) (string, error) {
	digits := strings.TrimRight(text, "bkmg")
	unit := units[text[len(digits):]]
	n, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || unit == 0 || n > math.MaxUint64/unit {
		return "", errors.New(", expected a whole number of bytes, or of k, kb, m, mb, g or gb")
	}
	return strconv.FormatUint(n*unit, 10), nil
}

func withUnit(bytes string) string {
	n, _ := strconv.ParseUint(bytes, 10, 64)
	for _, unit := range []string{"gb", "g", "mb", "m"} {
		if n > 0 && n%units[unit] == 0 {
			return fmt.Sprint(n/units[unit], unit)
		}
	}
	return bytes
}

// mostSavePoints keeps the setting short enough for a sentence.
const mostSavePoints = 32

func savePoints(text string) (_ string, err error) {
	numbers := strings.Fields(text)
	for i := 0; i < len(numbers) && err == nil; i++ {
		numbers[i], err = atLeast(0)(numbers[i])
	}
	if err != nil || len(numbers)%2 != 0 || len(numbers) > 2*mostSavePoints {
		return "", fmt.Errorf(", expected up to %d pairs of seconds and changes", mostSavePoints)
	}
	return strings.Join(numbers, " "), nil
}
