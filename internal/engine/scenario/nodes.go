package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/client/locks/size"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/timers"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/history"
	"lockchaos/internal/text/yamlfile"
)

// Layout says which nodes an external host uses: "1", "3", "5", "sentinel", or the name of another
// service.
type Layout string

// LayoutSentinel is one master, two replicas and three Sentinels.
const LayoutSentinel Layout = "sentinel"

// LayoutCluster is a Redis Cluster: three masters with one replica each.
const LayoutCluster Layout = "cluster"

// LayoutManaged is a primary with a replica behind one address. Each lock for one Redis runs on it.
const LayoutManaged Layout = lockspec.Managed

// layouts returns the valid values of Layout.
func layouts() []string {
	all := []string{"1", "3", "5", string(LayoutSentinel), string(LayoutCluster), string(LayoutManaged)}
	for _, s := range locks.ExternalServices() {
		all = append(all, s.Service)
	}
	return all
}

// UnmarshalText reads the number or the word.
func (l *Layout) UnmarshalText(b []byte) error {
	*l = Layout(b)
	return nil
}

// UnmarshalYAML accepts a number or a word.
func (l *Layout) UnmarshalYAML(n ast.Node) error { return yamlfile.Text(n, l) }

// MarshalYAML writes a number without quotes.
func (l Layout) MarshalYAML() (any, error) {
	if n, err := strconv.Atoi(string(l)); err == nil {
		return n, nil
	}
	return string(l), nil
}

// system returns the lock system. For an external host, it is a system with the same nodes.
func (s *Scenario) system() locks.System {
	name := s.Lock.System
	if name == locks.External {
		for _, sys := range locks.ExternalServices() {
			if sys.Service == string(s.Lock.Layout) {
				return sys.With(s.Lock.Options)
			}
		}
		if !slices.Contains([]Layout{LayoutSentinel, LayoutCluster, LayoutManaged}, s.Lock.Layout) {
			n, _ := strconv.Atoi(string(s.Lock.Layout)) // the validation has refused other values
			return locks.System{Nodes: n}
		}
		name = string(s.Lock.Layout)
	}
	sys, _ := locks.Find(name) // the system exists, because the scenario was validated
	if sys.OnThree && s.Lock.Layout != "" {
		sys.Nodes, _ = strconv.Atoi(string(s.Lock.Layout))
	}
	if s.Lock.Layout == LayoutManaged && isOneRedis(sys) {
		sys.Replicas, sys.OneAddress = 1, true
	}
	if sys.Sentinels > 0 {
		sys.Replicas = cmp.Or(s.Lock.Replicas, sys.Replicas)
	}
	return sys.With(s.Lock.Options)
}

func isOneRedis(sys locks.System) bool {
	return sys.Service == cluster.KindRedis && sys.Nodes == 1 && sys.Replicas == 0
}

// OnOneRedis reports whether the lock uses a single Redis server, so that it can also run on LayoutManaged.
func (l Lock) OnOneRedis() bool { return isOneRedis(l.Topology()) }

// validateSize checks the numbers of nodes and replicas that replace those of a lock system.
func (s *Scenario) validateSize(m *mistakes) {
	l, sys := s.Lock, s.system()
	m.Add(
		must(!sys.OnThree || sys.Nodes >= size.FewestNodes && sys.Nodes <= size.MostNodes, "lock.nodes", "%s, expected %d to %d", l.Layout, size.FewestNodes, size.MostNodes),
		must(l.Replicas == 0 || sys.Sentinels > 0, "lock.replicas", "only for a lock with Sentinels").Given("lock.nodes"),
		must(l.Replicas >= 0 && l.Replicas <= size.MostReplicas, "lock.replicas", "%d, expected 1 to %d", l.Replicas, size.MostReplicas),
	)
}

// failsOver reports whether the lock has replicas that can become the master.
func (s *Scenario) failsOver() bool { return s.system().Replicas > 0 }

// hasPeerLinks reports whether faults can act on the links between the lock nodes.
func (s *Scenario) hasPeerLinks() bool { return s.failsOver() || s.system().Elects }

// usesPeerLinks reports whether a fault acts on a link that begins at a node.
func (s *Scenario) usesPeerLinks() bool {
	isNode := func(name string) bool { return slices.Contains(s.NodeNames(), name) }
	return slices.ContainsFunc(s.Faults, func(f faults.Spec) bool {
		kind, _ := faults.Of(f)
		isSplit := kind.Link() && f.How != ""
		return isSplit || f.Silent && !kind.Link() || slices.ContainsFunc(f.Hosts, isNode)
	})
}

// DataNodes are the lock nodes that keep locks: n1, n2, …, the replicas last.
func (s *Scenario) DataNodes() []string {
	sys := s.system()
	return names(sys.Nodes+sys.Replicas, NodeName)
}

// NodeNames returns all lock nodes: those that keep locks, then the Sentinels or the token service.
func (s *Scenario) NodeNames() []string {
	all := append(s.DataNodes(), names(s.system().Sentinels, SentinelName)...)
	if s.hasTokenService() {
		all = append(all, cluster.Tokens)
	}
	return all
}

// hasTokenService reports whether the tokens come from a separate service.
func (s *Scenario) hasTokenService() bool { return s.Lock.Token == locks.TokenExternal }

// HostNames are all hosts.
func (s *Scenario) HostNames() []string { return names(s.Hosts, HostName) }

// Quorum returns how many lock nodes must agree to a grant.
func (s *Scenario) Quorum() int { return s.system().Quorum() }

// NodeSpecs returns the lock nodes in the form that a cluster needs.
func (s *Scenario) NodeSpecs() []cluster.NodeSpec {
	sys := s.system()
	var specs []cluster.NodeSpec
	for i, name := range s.NodeNames() {
		spec := cluster.NodeSpec{Name: name, Kind: sys.Service, Persistence: s.Nodes.Persistence, MinReplicas: s.Nodes.MinReplicas}
		spec.MaxLag, spec.Eviction = s.Nodes.MaxLag, s.Nodes.Eviction
		if sys.OneAddress && name != cluster.Tokens {
			spec.OneAddress, spec.NoWait = true, s.Nodes.NoWait
			spec.Eviction = cmp.Or(spec.Eviction, cluster.EvictVolatile)
		}
		switch {
		case name == cluster.Tokens: // the token service must not lose its counter
			spec.Persistence = cluster.PersistAlways
		case i >= sys.Nodes+sys.Replicas:
			spec = cluster.NodeSpec{Name: name, Role: cluster.RoleSentinel, DownAfter: s.Nodes.DownAfter.D(), FailoverTimeout: s.Nodes.FailoverTimeout.D()}
		case i >= sys.Nodes:
			spec.Role, spec.Prefer = cluster.RoleReplica, name == s.Nodes.Prefer
		}
		spec.StockTimers = s.Nodes.StockTimers
		if sys.Sharded {
			spec.Role, spec.DownAfter = cmp.Or(spec.Role, cluster.RoleShard), s.Nodes.DownAfter.D()
		}
		if sys.Service != "" {
			spec.DownAfter = s.Nodes.DownAfter.D()
			spec.Linked = sys.Elects && s.usesPeerLinks()
			spec.KeepAlive = sys.Service == cluster.KindPostgres && s.Lock.KeepAlive > 0
		}
		specs = append(specs, spec)
	}
	return specs
}

// Recovery returns how long a Sentinel group can need after its last fault. It is 0 if the group has our short timers.
func (n Nodes) Recovery() time.Duration {
	if !n.StockTimers && n.FailoverTimeout == 0 {
		return 0
	}
	return timers.Of(cluster.NodeSpec{DownAfter: n.DownAfter.D(), StockTimers: n.StockTimers, FailoverTimeout: n.FailoverTimeout.D()}, 0).Recovery()
}

// HostName is the name of the i-th host, from 0: w1, w2, …
func HostName(i int) string { return fmt.Sprintf("w%d", i+1) }

// NodeName is the name of the i-th lock node, from 0: n1, n2, …
func NodeName(i int) string { return fmt.Sprintf("n%d", i+1) }

// SentinelName is the name of the i-th Sentinel, from 0: s1, s2, …
func SentinelName(i int) string { return fmt.Sprintf("s%d", i+1) }

func names(n int, name func(int) string) []string {
	list := make([]string, n)
	for i := range list {
		list[i] = name(i)
	}
	return list
}

// nameRange shortens a list of numbered names: "n1 to n3", "n1".
func nameRange(list []string) string {
	if len(list) < 2 {
		return strings.Join(list, "")
	}
	return list[0] + " to " + list[len(list)-1]
}

// validateNodes checks the settings of the nodes.
func (s *Scenario) validateNodes(m *mistakes) {
	m.Add(
		oneOf("nodes.persistence", s.Nodes.Persistence, persistence),
		oneOf("nodes.eviction", cmp.Or(s.Nodes.Eviction, cluster.EvictAny), []string{cluster.EvictAny, cluster.EvictVolatile, cluster.EvictNone}),
		must(s.Nodes.MaxLag >= 0 && s.Nodes.MaxLag <= math.MaxInt32, "nodes.max_lag", "%d, expected 1 to %d", s.Nodes.MaxLag, math.MaxInt32),
		must(s.Cores >= 0 && s.Cores <= locks.MostCores, "cores", "%d, expected 1 to %d", s.Cores, locks.MostCores),
		must(s.Model >= 0 && s.Model <= history.NewestModel, "model", "%d, expected 1 to %d", s.Model, history.NewestModel),
	)
	if m.Sound(topology...) {
		s.validateNodesOfLock(m)
	}
	m.Add(
		must(s.Nodes.FailoverTimeout == 0 || s.Nodes.FailoverTimeout.D() >= time.Millisecond, "nodes.failover_timeout", "%s, expected at least 1ms", s.Nodes.FailoverTimeout),
		must(s.Nodes.DownAfter == 0 || s.Nodes.DownAfter.D() >= cluster.DefaultDownAfter, "nodes.down_after",
			"%s, expected at least %s", s.Nodes.DownAfter, cluster.DefaultDownAfter),
	)
}

// validateNodesOfLock checks that the settings suit the servers of the lock.
func (s *Scenario) validateNodesOfLock(m *mistakes) {
	sys := s.system()
	replicas := names(sys.Replicas, func(i int) string { return NodeName(sys.Nodes + i) })
	s.validateFirstSentinels(m, sys.Sentinels)
	m.Add(
		must(sys.Service == "" || s.Nodes.Eviction == "", "nodes.eviction", "only for Redis"),
		must(s.Nodes.MaxLag == 0 || sys.Service == "" && s.Nodes.MinReplicas > 0, "nodes.max_lag", "only for Redis with min_replicas").Given("nodes.min_replicas"),
		must(s.failsOver() || s.Nodes.MinReplicas == 0, "nodes.min_replicas", "only for a lock with replicas"),
		must(s.Nodes.MinReplicas >= 0 && s.Nodes.MinReplicas <= sys.Replicas, "nodes.min_replicas",
			"%d, expected 0 to %d", s.Nodes.MinReplicas, sys.Replicas),
		must(s.failsOver() || s.Nodes.Prefer == "", "nodes.prefer", "only for a lock with replicas"),
		must(!sys.Sharded || s.Nodes.MinReplicas <= 1, "nodes.min_replicas", "%d, but each master has only one replica", s.Nodes.MinReplicas),
		must(!sys.Sharded || s.Nodes.Prefer == "", "nodes.prefer", "only for Sentinels: each master has only one replica"),
		must(sys.Service == "" || s.Nodes.Prefer == "", "nodes.prefer", "only for Sentinels"),
		s.validatePrefer(replicas),
		must(sys.Sentinels > 0 || !s.Nodes.StockTimers, "nodes.stock_timers", "only for Sentinels"),
		must(sys.Sentinels > 0 || s.Nodes.FailoverTimeout == 0, "nodes.failover_timeout", "only for Sentinels"),
		must(sys.OneAddress || !s.Nodes.NoWait, "nodes.no_wait", "only for a managed Redis: set lock.nodes to %s", LayoutManaged),
		must(!sys.OneAddress || s.Nodes.DownAfter == 0, "nodes.down_after", "a managed Redis fails over only through the fault failover"),
		must(s.hasPeerLinks() || s.Nodes.DownAfter == 0, "nodes.down_after", "only for a lock with replicas"),
		must(!sys.Elects || s.Nodes.DownAfter.D() <= cluster.LongestElection, "nodes.down_after", "%s, but etcd accepts at most %s", s.Nodes.DownAfter, cluster.LongestElection),
	)
}

func (s *Scenario) validatePrefer(replicas []string) *problem {
	if s.Nodes.Prefer == "" {
		return nil
	}
	return oneOf("nodes.prefer", s.Nodes.Prefer, replicas)
}

// FirstSentinel returns the Sentinel to which a worker is pinned, or "". Workers count from 0.
func (s *Scenario) FirstSentinel(worker int) string {
	if len(s.FirstSentinels) == 0 {
		return ""
	}
	return s.FirstSentinels[worker%len(s.FirstSentinels)]
}

func (s *Scenario) validateFirstSentinels(m *mistakes, count int) {
	if count == 0 {
		m.Add(must(len(s.FirstSentinels) == 0, "first_sentinels", "only for Sentinels"))
	}
	for i, name := range s.FirstSentinels {
		m.Add(oneOf(fmt.Sprintf("first_sentinels[%d]", i), name, names(count, SentinelName)))
	}
}
