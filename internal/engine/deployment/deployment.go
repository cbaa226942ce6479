// Package deployment gives each text of --locks its system under test: a lock, its servers and their settings.
package deployment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/scenario"
)

// Deployment is one lock with the settings of its servers and its client.
type Deployment struct {
	// Name is unique among the deployments, and a part of the names of its runs.
	Name string `json:"name"`
	// Head is the lock as the user knows it. Variant has its settings: plain, hardened, or such as wait=1.
	Head     string `json:"head,omitempty"`
	Variant  string `json:"variant,omitempty"`
	Topology string `json:"topology"`
	// Client is the library that talks to Redis. It is "" for a user's adapter, and for another service.
	Client string `json:"client,omitempty"`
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
	// Theirs is set if the servers start from the defaults of Redis, and have the settings of the user.
	Theirs *Theirs `json:"redis_settings,omitempty"`
	// Stock is set if the servers and the client start from their own defaults: a built-in Redis lock that is not hardened.
	Stock bool `json:"stock,omitempty"`
	// Times names each time of a stock deployment that is not the default, unless the deployment has Theirs.
	Times []string `json:"own_times,omitempty"`

	// A deployment that was read from JSON lacks the fields below.

	// Text is the deployment as the user wrote it, and Spec the same in its parts.
	Text string        `json:"-"`
	Spec lockspec.Spec `json:"-"`
	// Lock is the lock of its scenarios, and System has the servers of that lock.
	Lock   scenario.Lock `json:"-"`
	System locks.System  `json:"-"`
	// OwnOptions lacks the options that the deployment adds for faults and fences.
	OwnOptions locks.Options `json:"-"`
	// Hardened is set by :hardened, and Changed by any setting.
	Hardened bool `json:"-"`
	Changed  bool `json:"-"`

	settings experiment.Servers
	// validCures remembers whether the text of a cure parses, because a plan asks thousands of times. It may be nil.
	validCures *sync.Map
}

// The variants that are no list of settings.
const (
	Plain    = "plain"
	Hardened = lockspec.Hardened
)

// Parse reads the texts of --locks. Its errors are the user's. It expects settings that have passed Check.
func Parse(texts []string, s experiment.Servers) ([]*Deployment, error) {
	if len(texts) == 0 {
		return nil, errors.New("--locks: no lock given")
	}
	var parsed, all []*Deployment
	for i, text := range texts {
		if slices.Index(texts, text) != i {
			return nil, fmt.Errorf("the lock %s is listed twice", text)
		}
		c, err := parse(text, s)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, c)
	}
	nameByServers(parsed)
	for _, c := range parsed {
		c.Name = scenario.Numbered(c.Name, func(name string) bool { // such as redlock and "python3 redlock.py"
			return slices.ContainsFunc(all, func(o *Deployment) bool { return o.Name == name })
		})
		for head, n := c.Head, 2; slices.ContainsFunc(all, func(o *Deployment) bool { return o.Label() == c.Label() }); n++ {
			c.Head = fmt.Sprintf("%s-%d", head, n)
		}
		all = append(all, c)
	}
	return all, nil
}

// maxName leaves room for the longest row in the name of a scenario.
const maxName = 60

func parse(text string, s experiment.Servers) (*Deployment, error) {
	spec, err := lockspec.Parse(text)
	if err != nil {
		return nil, err
	}
	chosen := spec.OwnSettings()
	lock, err := scenario.BareLock(spec)
	if err != nil {
		return nil, err
	}
	lock.TTL = locks.Duration(s.TTL.Value)
	lock.Standby = lock.Topology().Service == cluster.KindPostgres && chosen.Value("standby") != "false"
	sys := lock.Topology()
	if sys.Service != "" && s.TTL.Value%time.Second != 0 {
		return nil, fmt.Errorf("%s needs a --ttl in whole seconds, not %s", lock.Name(), s.TTL.Value)
	}
	c := &Deployment{
		Head: lock.Name(), Command: lock.Command, Text: text, Spec: spec, Lock: lock, System: sys, settings: s, Changed: len(chosen) > 0,
		validCures: new(sync.Map),
	}
	if err := c.configure(chosen); err != nil {
		return nil, fmt.Errorf("the lock %s: %w", text, err)
	}
	redis := c.System.Nodes + c.System.Replicas
	c.Topology, c.Machines = DescribeServers(c.System), max(redis, c.System.Sentinels)
	c.Servers, c.Client = redis+c.System.Sentinels, c.client()
	c.Name = scenario.Word(strings.Join(append([]string{lock.Name()}, shown(chosen)...), "-"))
	c.Name = c.Name[:min(len(c.Name), maxName)]
	c.Variant = strings.Join(shown(chosen), ":")
	if library, _ := libraries.OfCommand(lock.Command); library != nil { // its head has the version, also if the user named none
		_, options := spec.Settings.Split()
		c.Head, c.Variant = library.Release(), cmp.Or(strings.Join(append(options.Strings(), shown(chosen)...), ":"), Plain)
	} else if c.Variant == "" && c.CanHarden() {
		c.Variant = Plain
	}
	if s.TTL.Given {
		c.KeepOwnTimeouts()
	}
	c.addOptions()
	return c, nil
}

// addOptions adds our token, unless the deployment says otherwise.
func (c *Deployment) addOptions() {
	c.OwnOptions = c.Lock.Options
	o := &c.Lock.Options
	if slices.Contains(c.System.Tokens, locks.TokenQuorum) {
		o.Token = cmp.Or(o.Token, locks.TokenQuorum)
		c.AddedToken = o.Token != locks.TokenNone
	}
	c.Options, c.Fenced = o.Map(), !c.External() && c.System.MintsWith(*o)
}

// External reports whether a command runs the lock: a library, or the host of a user.
func (c *Deployment) External() bool { return c.Lock.System == locks.External }

// Label names the deployment in a sentence.
func (c *Deployment) Label() string {
	switch head := cmp.Or(c.Head, c.Name); c.Variant {
	case "", Plain:
		return head
	case Hardened:
		return Hardened + " " + head
	default:
		return head + " (" + c.Variant + ")"
	}
}

// CannotRun returns the error for a world in which the scenarios of the deployment do not run.
func (c *Deployment) CannotRun(world string) error {
	why := ""
	switch sys := c.System; {
	case c.External() && world == scenario.Simulation:
		why = ", which cannot start its adapter"
	case sys.OneAddress:
		why = ", which lacks the servers of nodes=" + lockspec.Managed
	case sys.Service != "" || sys.Sharded:
		why = ", which lacks its servers (" + c.Topology + ")"
	}
	return fmt.Errorf("the lock %s cannot run with --on %s%s: use --on local", c.Label(), world, why)
}

// DescribeServers names the servers of a lock system for a reader.
func DescribeServers(sys locks.System) string {
	switch {
	case sys.Service != "" && sys.Replicas > 0:
		return "a primary and a standby"
	case sys.Service != "" && sys.Nodes == 1:
		return "one " + sys.Service
	case sys.Service != "":
		return fmt.Sprintf("%d %s members", sys.Nodes, sys.Service)
	case sys.Sharded:
		return fmt.Sprintf("%d masters, %d replicas", sys.Nodes, sys.Replicas)
	case sys.OneAddress:
		return "a primary and a replica behind one address"
	case sys.Sentinels > 0:
		return fmt.Sprintf("%d Redis, %d Sentinels", sys.Nodes+sys.Replicas, sys.Sentinels)
	case sys.Nodes == 1:
		return "one Redis"
	}
	return fmt.Sprintf("%d independent Redis", sys.Nodes)
}

// Scenario returns a scenario that has only the lock and the servers of the deployment.
func (c *Deployment) Scenario() scenario.Scenario {
	return scenario.Scenario{
		Lock: c.Lock, Cores: c.settings.Cores,
		Nodes: scenario.Nodes{
			Persistence: c.Setup.Persistence, Eviction: c.Setup.Eviction,
			MinReplicas: c.Setup.MinReplicas, MaxLag: c.Setup.MaxLag, DownAfter: locks.Duration(c.Setup.DownAfter),
			StockTimers: c.Setup.StockTimers, FailoverTimeout: locks.Duration(c.Setup.FailoverTimeout),
			NoWait: c.Setup.Address != nil && c.Setup.Address.NoWait,
		},
	}
}

// AsSaved writes and reads a scenario, so that a run gets exactly what its replay will get.
func AsSaved(s *scenario.Scenario) (*scenario.Scenario, error) {
	source, err := yaml.Marshal(s)
	if err != nil {
		return nil, fmt.Errorf("write the scenario %s: %w", s.Name, err)
	}
	parsed, err := scenario.Parse(source, s.Name)
	if err != nil {
		return nil, err
	}
	parsed.File = ""
	return parsed, nil
}

// LastingLabel names a deployment without the version of its library, unless only that tells it from another of all.
func (c *Deployment) LastingLabel(all []*Deployment) string {
	label := func(c *Deployment) string {
		bare := *c
		if lock := (scenario.Lock{Command: c.Command}); lock.Title() != "" {
			bare.Head = lock.Family()
		}
		return bare.Label()
	}
	if slices.ContainsFunc(all, func(other *Deployment) bool { return other != c && label(other) == label(c) }) {
		return c.Label()
	}
	return label(c)
}
