package table

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// Lock is one column of the table.
type Lock struct {
	// Name is unique in the table, and a part of the names of its runs.
	Name string `json:"name"`
	// Head is the lock as the user knows it. Variant has its settings: plain, hardened, or such as wait=1.
	Head     string `json:"head,omitempty"`
	Variant  string `json:"variant,omitempty"`
	Topology string `json:"topology"`
	// Servers counts processes. A Sentinel shares a machine with a Redis.
	Servers  int `json:"servers"`
	Machines int `json:"machines,omitempty"`
	// Setup has the settings of Redis servers.
	Setup Setup `json:"setup,omitzero"`
	// Options are the settings of the library under faults that differ from its defaults.
	Options map[string]any `json:"options,omitempty"`
	Command []string       `json:"command,omitempty"`
	// Fenced is set if the lock has fencing tokens. AddedToken means that they are ours, not the library's.
	Fenced     bool `json:"fenced"`
	AddedToken bool `json:"added_token,omitempty"`
	// Caveats has notes on the library for the reader, such as its scaled timeouts. They come from checker.Verdict.
	Caveats []string `json:"caveats,omitempty"`
	// Theirs is set if the servers start from the defaults of Redis, and have the settings of the user.
	Theirs *Theirs `json:"redis_settings,omitempty"`

	Cost   Cost    `json:"cost"`
	Fewest *Fewest `json:"fewest_deviations,omitempty"`
	// Smallest has the smallest sets of faults that break the lock.
	Smallest *Smallest `json:"smallest_sets,omitempty"`

	text     string   // as the user wrote it
	given    Settings // before the column has replaced some
	variants []*Lock  // see proportions
	lock     scenario.Lock
	own      locks.Options // the options without those that the table adds for faults and fences
	system   locks.System
	settings Settings
	hardened bool
	changed  bool // the column has settings of its own
}

const (
	plain    = "plain"
	hardened = "hardened"
)

// DefaultLocks returns the three ways to lock with Redis, each without and with its safeguards.
func DefaultLocks() []string {
	var all []string
	for _, name := range []string{"single", "sentinel", "redlock"} {
		all = append(all, name, name+":"+hardened)
	}
	return all
}

func newLocks(texts []string, s Settings) ([]*Lock, error) {
	if len(texts) == 0 {
		return nil, errors.New("--locks: no lock given")
	}
	var all []*Lock
	for i, text := range texts {
		if slices.Index(texts, text) != i {
			return nil, fmt.Errorf("the lock %s is listed twice", text)
		}
		l, err := newLock(text, s)
		if err != nil {
			return nil, err
		}
		for name, n := l.Name, 2; slices.ContainsFunc(all, func(o *Lock) bool { return o.Name == l.Name }); n++ {
			l.Name = fmt.Sprintf("%s-%d", name, n) // such as redlock and "python3 redlock.py"
		}
		for head, n := l.Head, 2; slices.ContainsFunc(all, func(o *Lock) bool { return o.Label() == l.Label() }); n++ {
			l.Head = fmt.Sprintf("%s-%d", head, n)
		}
		l.variants = l.proportions()
		all = append(all, l)
	}
	return all, nil
}

// maxName leaves room for the longest row in the name of a scenario.
const maxName = 60

// newLock reads LOCK[:hardened][:NAME=VALUE]…. See scenario.ParseLock for LOCK.
func newLock(text string, s Settings) (*Lock, error) {
	bare, chosen := splitSettings(text)
	lock, err := scenario.ParseLock(bare)
	if err != nil {
		return nil, err
	}
	lock.TTL = locks.Duration(s.TTL)
	lock.Standby = lock.Topology().Service == cluster.KindPostgres && !slices.Contains(chosen, "standby=false")
	sys := lock.Topology()
	if sys.Service != "" && s.TTL%time.Second != 0 {
		return nil, fmt.Errorf("%s needs a --ttl in whole seconds, not %s", lock.Name(), s.TTL)
	}
	l := &Lock{
		Head: lock.Name(), Command: lock.Command, text: text, given: s, lock: lock, system: sys, settings: s, changed: len(chosen) > 0,
	}
	if err := l.configure(chosen); err != nil {
		return nil, fmt.Errorf("the lock %s: %w", text, err)
	}
	redis := l.system.Nodes + l.system.Replicas
	l.Topology, l.Machines = topology(l.system), max(redis, l.system.Sentinels)
	l.Servers = redis + l.system.Sentinels
	l.Name = scenario.Word(strings.Join(append([]string{lock.Name()}, shown(chosen)...), "-"))
	l.Name = l.Name[:min(len(l.Name), maxName)]
	l.Variant = strings.Join(shown(chosen), ":")
	if lock.Title() != "" {
		l.nameLibrary(bare, shown(chosen))
	} else if l.Variant == "" && l.canHarden() {
		l.Variant = plain
	}
	l.addOptions(chosen)
	return l, nil
}

// nameLibrary heads the column with the library and its version, also if the user named none.
func (l *Lock) nameLibrary(text string, chosen []string) {
	l.Head, _, _ = strings.Cut(l.lock.Title(), ",")
	l.Variant = cmp.Or(strings.Join(append(strings.Split(text, ":")[1:], chosen...), ":"), plain)
}

// addOptions adds what a careful user of redsync sets, unless the column says otherwise.
func (l *Lock) addOptions(chosen []string) {
	l.own = l.lock.Options
	o := &l.lock.Options
	if slices.Contains(l.system.Tokens, locks.TokenQuorum) {
		o.Token = cmp.Or(o.Token, locks.TokenQuorum)
		l.AddedToken = o.Token != locks.TokenNone
	}
	if l.system.Redsync && l.system.Nodes > 1 && !names(chosen, stock) { // by default, redsync waits for its slowest node
		o.FailFast = o.FailFast || !names(chosen, "fail_fast")
		o.ContextTimeout = o.ContextTimeout || !names(chosen, "context_timeout")
	}
	l.Options, l.Fenced = o.Map(), !l.external() && l.system.MintsWith(*o)
}

func (l *Lock) external() bool { return l.lock.System == locks.External }

// Label names the column in a sentence.
func (l *Lock) Label() string {
	switch head := cmp.Or(l.Head, l.Name); l.Variant {
	case "", plain:
		return head
	case hardened:
		return hardened + " " + head
	default:
		return head + " (" + l.Variant + ")"
	}
}

func topology(sys locks.System) string {
	switch {
	case sys.Service != "" && sys.Replicas > 0:
		return "a primary and a standby"
	case sys.Service != "" && sys.Nodes == 1:
		return "one " + sys.Service
	case sys.Service != "":
		return fmt.Sprintf("%d %s members", sys.Nodes, sys.Service)
	case sys.Sharded:
		return fmt.Sprintf("%d masters, %d replicas", sys.Nodes, sys.Replicas)
	case sys.Sentinels > 0:
		return fmt.Sprintf("%d Redis, %d Sentinels", sys.Nodes+sys.Replicas, sys.Sentinels)
	case sys.Nodes == 1:
		return "one Redis"
	}
	return fmt.Sprintf("%d independent Redis", sys.Nodes)
}

// Columns reads the texts of --locks for another experiment than the table, with the default servers.
func Columns(texts []string, ttl time.Duration) ([]*Lock, error) {
	s := Defaults()
	s.TTL = ttl
	return newLocks(texts, s)
}

// Scenario returns a scenario that has only the lock and the servers of the column.
func (l *Lock) Scenario() scenario.Scenario {
	lag := l.Setup.MaxLag
	if l.Setup.MinReplicas > 0 && l.system.Sentinels > 0 { // with this key, a simulated master wakes as a real one does
		lag = max(lag, 1)
	}
	return scenario.Scenario{
		Lock: l.lock,
		Nodes: scenario.Nodes{
			Persistence: l.Setup.Persistence, Eviction: l.Setup.Eviction,
			MinReplicas: l.Setup.MinReplicas, MaxLag: lag, DownAfter: locks.Duration(l.Setup.DownAfter),
		},
	}
}
