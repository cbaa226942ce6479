package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

func (s *Scenario) validateFault(m *mistakes, path string, f faults.Spec) {
	kind, isKnown := faults.Of(f)
	hasNodes := m.Sound(topology...)
	if !isKnown {
		m.Add(oneOf(path+".fault", f.Kind, kindNames()))
	} else if hasNodes {
		s.validateKind(m, path, f, kind)
	}
	m.Add(oneOf(path+".direction", f.Direction, directions))
	s.validateTimes(m, path, f)
	isKnown = isKnown && m.Sound(path+".fault")
	if isKnown {
		validateKeys(m, path, f, kind)
		validateEnds(m, path, f, kind)
	}
	if isKnown && kind.Database {
		s.validateDatabaseFault(m, path, f, kind)
	}
	s.validateHosts(m, path, f, kind.Link() || !isKnown)
	if !hasNodes {
		return
	}
	for i, n := range f.Nodes {
		m.Add(s.nodeExists(fmt.Sprintf("%s.nodes[%d]", path, i), n))
	}
	if isKnown {
		s.validateRoles(m, path, f, kind)
		s.validateServers(m, path, f, kind)
		m.Add(
			must(!f.Empty || s.canEmpty(f.Nodes), path+".empty", "only for the lock servers of Redis and etcd: each restart of PostgreSQL loses its advisory locks"),
			s.validateOtherServers(path, f, kind),
			s.validateStandbyLink(path, f),
		)
	}
	m.Add(must(!hasDuplicates(f.Nodes), path+".nodes", "a node is listed twice"))
}

// validateKind checks that the servers of the lock can have a kind of fault.
func (s *Scenario) validateKind(m *mistakes, path string, f faults.Spec, kind faults.Kind) {
	movesLeader := f.Kind == "failover" && s.system().Elects
	needsReplicas := kind.Failovers && !movesLeader
	m.Add(cmp.Or(
		s.validateAddress(path, f),
		must(f.How != "handover" || s.system().Sentinels > 0, path+".how", "handover needs Sentinels: use how: command"),
		must(!kind.Sharded || s.system().Sharded, path+".fault", "%s needs a Redis Cluster, but the lock system %s uses none", f.Kind, s.Lock.System),
		must(!kind.UndoneBySentinels || !s.system().Sharded, path+".fault", "a Redis Cluster does not allow %s: use failover", f.Kind),
		must(!needsReplicas || s.failsOver(), path+".fault", "%s needs replicas and Sentinels, but the lock system %s has none", f.Kind, s.Lock.System),
		must(!needsReplicas || s.system().Service == "", path+".fault", "%s does not work on %s: use crash-node or partition", f.Kind, s.system().Service),
		must(!movesLeader || f.How == "command", path+".how", "etcd accepts only how: command. For an unplanned failover, use crash-node or partition"),
		must(!kind.UndoneBySentinels || !s.system().OneAddress, path+".fault", "%s would break the replication: use failover with how: demoted", f.Kind),
		must(!kind.UndoneBySentinels || !s.failsOver(), path+".fault", "Sentinels would undo %s: use failover", f.Kind),
	))
}

// validateAddress checks that a failover suits servers behind one address, and that no other servers get it.
func (s *Scenario) validateAddress(path string, f faults.Spec) *problem {
	if f.Kind != "failover" {
		return nil
	}
	isBehindOne := s.system().OneAddress
	earliest := fmt.Sprintf("faults[%d]", slices.IndexFunc(s.Faults, faults.Spec.MovesAddress))
	return cmp.Or(
		must(isBehindOne || !f.MovesAddress(), path+".how", "%s needs a managed Redis: use the lock managed, or set lock.nodes to %s", f.How, LayoutManaged),
		must(!isBehindOne || f.MovesAddress(), path+".how", "%q, expected dropped, demoted, silent or two-primaries for a managed Redis", f.How),
		must(!f.MovesAddress() || path == earliest, path, "a managed Redis can fail over only once in a run, because old connections never recover").Of("fault"),
	)
}

func (s *Scenario) canEmpty(nodes []string) bool {
	sys := s.system()
	return (sys.Elects || sys.Service == cluster.KindRedis) && !slices.Contains(nodes, cluster.Resource)
}

// validateServers refuses faults that do not work with the server of a node.
func (s *Scenario) validateServers(m *mistakes, path string, f faults.Spec, kind faults.Kind) {
	for i, n := range f.Nodes {
		at := fmt.Sprintf("%s.nodes[%d]", path, i)
		if kind.Failovers && n != RoleReplicas && n != RoleMinority { // the nodes must keep locks and replicate
			m.Add(oneOf(at, n, s.DataNodes()))
		}
		sentinel := slices.Contains(names(s.system().Sentinels, SentinelName), n)
		m.Add(
			must(!kind.Failovers || s.mayReplicate(n, kind), at, "%s does not follow the master of the lock: use %s", n, RoleReplicas),
			must(!kind.Data || kind.Clock || !sentinel, at, "%s is a Sentinel and stores no keys: %s needs a lock node", n, f.Kind),
			must(!kind.Clock || n != cluster.Resource || s.resourceExpires(), at, "no lease depends on the clock of the resource: name lock nodes").Given("workload.kind"),
		)
	}
}

// resourceExpires reports whether the workload has a form whose data expires by the clock of the
// resource.
func (s *Scenario) resourceExpires() bool {
	w, _ := workloads.Find(s.Workload.Kind) // an unknown workload has no forms
	return slices.ContainsFunc(w.Forms, func(f workload.Form) bool { return f.Expires })
}

// validateKeys checks that the kind accepts the given keys.
func validateKeys(m *mistakes, path string, f faults.Spec, kind faults.Kind) {
	takes := func(yes, given bool, key string) *problem {
		return must(yes || !given, path+"."+key, "%s does not accept the key %s", f.Kind, key)
	}
	isClock := slices.Contains(kind.Effects, history.ShiftsClock) || slices.Contains(kind.Effects, history.ShiftsHostClock) && !f.Suspend
	hosts, nodes := path+".hosts", path+".nodes"
	m.Add(
		must(!isClock || len(f.Hosts) > 0 != (len(f.Nodes) > 0), path, "%s needs either nodes or hosts", f.Kind).Of("nodes").Given(hosts, path+".suspend"),
		takes(kind.Hosts, len(f.Hosts) > 0, "hosts").Given(nodes),
		takes(kind.Nodes, len(f.Nodes) > 0, "nodes").Given(hosts),
		must(kind.Link() || kind.NoHostsByDefault || !kind.Hosts || len(f.Hosts) > 0, path, "%s needs hosts", f.Kind).Of("hosts").Given(nodes),
		must(kind.Link() || !kind.Nodes || len(f.Nodes) > 0, path, "%s needs nodes", f.Kind).Of("nodes").Given(hosts),
	)
	for _, bad := range kind.Mistakes(f) {
		p := wrong(path+"."+bad.Key, bad.Message)
		if slices.Contains(kind.Keys, bad.Key) { // the keys of a kind depend on each other
			p.Given(hosts, nodes, path+".most")
			for _, key := range kind.Keys {
				p.Given(path + "." + key)
			}
		}
		m.Add(p)
	}
}

func (s *Scenario) validateTimes(m *mistakes, path string, f faults.Spec) {
	step, from := f.From.Point, path+".from"
	precedesHold := f.From.Timed || step.Host != RoleHolder && step.Before && (step.Do == history.Acquire || step.Do == history.Release)
	m.Add(
		must(!f.From.IsZero(), path, "%s needs a from: %s", cmp.Or(f.Kind, "a fault"), faults.TriggerHelp).Of("from"),
		s.validateStart(from, f.From),
		s.validateEnd(path+".until", f.Until),
		validateHolderTime(path+".after", f.After, f.From, step.Host == RoleHolder).Given(from),
		validateHolderTime(path+".work", f.Work, f.From, precedesHold).Given(from),
		must(!f.OnAll || f.From.Point.Host == RoleHolder, path+".on_all", `it needs a from such as "after holder read", not %q`, f.From).Given(from),
		must(f.AwaitWrite == 0 || f.AwaitWrite > 0 && f.From.Timed, path+".await_write", `%s, expected above 0, and a from such as "at 2s"`, f.AwaitWrite).Given(from),
		must(!f.Settle || s.system().Sentinels > 0, path+".settle", "it needs Sentinels, but the lock %s has none", s.Lock.Name()).Given(topology...),
		must(!f.AwaitPromotion || f.Settle, path+".await_promotion", "it needs the key settle").Given(path+".settle"),
		must(f.For >= 0, path+".for", "%s, expected above 0", f.For),
		must(f.Linger == 0 || f.Linger > 0 && f.For > 0, path+".linger", "%s, expected above 0, and the key for", f.Linger).Given(path+".for"),
		must(f.Most > 0, path+".most", "%s, expected above 0", f.Most),
		must(f.For <= f.Most, path+".for", "%s, expected at most %s: set most to allow a longer fault", f.For, f.Most).Given(path+".most"),
		must(!f.Until.Timed || !f.From.Timed && f.From.At == 0 || f.Until.At > f.From.At, path+".until", "the end %q is not after the start %q", f.Until, f.From).Given(from),
	)
}

// validateEnds checks that a fault has an end if its kind lasts, and otherwise none.
func validateEnds(m *mistakes, path string, f faults.Spec, kind faults.Kind) {
	ends := !f.Until.IsZero() || f.For != 0
	m.Add(
		must(kind.Heals || !ends, path, "%s has no end: remove until and for", f.Kind).Of("for").Given(path+".until"),
		must(!kind.Heals || ends, path, "%s needs an end: add until or for", f.Kind).Of("for").Given(path+".until"),
	)
}

// validateHolderTime checks a time that counts from a step of the holder.
func validateHolderTime(path string, d locks.Duration, from faults.Trigger, alsoFits bool) *problem {
	isAfterHolder := from.Point.Host == RoleHolder && !from.Point.Before
	return cmp.Or(
		must(d >= 0, path, "%s, expected above 0", d),
		must(d == 0 || isAfterHolder || alsoFits, path, `it needs a from such as "after holder read", not %q`, from),
	)
}

// validateEnd checks the end of a fault.
func (s *Scenario) validateEnd(path string, t faults.Trigger) *problem {
	if t.Point.Host != RoleHolder {
		return s.validateTrigger(path, t)
	}
	return cmp.Or(
		must(t.At == 0, path, `%q: an end is a time or a step, such as "after holder read", but not both`, t),
		s.validateStart(path, t),
	)
}

// validateStart checks the start of a fault.
func (s *Scenario) validateStart(path string, t faults.Trigger) *problem {
	if t.Point.Host != RoleHolder {
		return s.validateTrigger(path, t)
	}
	return cmp.Or(
		must(t.Point.Do != history.Acquire || !t.Point.Before, path, `%q never happens: a worker is a holder only "after holder acquired"`, t),
		must(t.At < s.Deadline.D(), path, "%q is not before the deadline of %s", t, s.Deadline).Given("deadline"),
		s.validateReachable(path, t),
	)
}

func (s *Scenario) validateTrigger(path string, t faults.Trigger) *problem {
	switch {
	case t.IsZero():
		return nil
	case t.Timed:
		return must(t.At < s.Deadline.D(), path, "%q is not before the deadline of %s", t, s.Deadline).Given("deadline")
	}
	return cmp.Or(s.hostExists(path, t.Point.Host), s.validateReachable(path, t))
}

// validateHosts checks the hosts of a fault. A link can also begin at a node.
func (s *Scenario) validateHosts(m *mistakes, path string, f faults.Spec, mayBeLink bool) {
	for i, h := range f.Hosts {
		at := fmt.Sprintf("%s.hosts[%d]", path, i)
		switch {
		case h == RoleHolder:
			m.Add(must(f.From.Point.Host == RoleHolder, at, `the host %s needs a from such as "before holder writes"`, h).Given(path + ".from"))
		case mayBeLink && !m.Sound(topology...) && !strings.HasPrefix(h, "w"): // it may be a node
		case mayBeLink && m.Sound(topology...) && s.hasPeerLinks() && slices.Contains(s.NodeNames(), h):
			m.Add(s.validateLinkEnds(path, h, f.Nodes))
		default:
			m.Add(s.hostExists(at, h))
		}
	}
	m.Add(must(!hasDuplicates(f.Hosts), path+".hosts", "a worker is listed twice"))
}

// validateLinkEnds checks the nodes to which the links from a node lead.
func (s *Scenario) validateLinkEnds(path, from string, nodes []string) *problem {
	for i, n := range nodes {
		at := fmt.Sprintf("%s.nodes[%d]", path, i)
		if p := cmp.Or(
			must(n != cluster.Resource, at, "there is no link from %s to %s", from, n),
			must(n != from || len(nodes) > 1, at, "there is no link from %s to itself", from),
		); p != nil {
			return p
		}
	}
	return nil
}

// validateStandbyLink refuses a fault on the link from a primary to its standby alone, because nothing uses it.
func (s *Scenario) validateStandbyLink(path string, f faults.Spec) *problem {
	primary, standby := NodeName(0), NodeName(1)
	leavesStandby := func(other faults.Spec) bool { return other.Kind == f.Kind && slices.Contains(other.Hosts, standby) }
	isUnused := s.Lock.Standby && slices.Contains(f.Hosts, primary) && !slices.ContainsFunc(s.Faults, leavesStandby)
	return must(!isUnused, path+".hosts", "%s opens no connection to its standby: use hosts: [%s] and nodes: [%s]", primary, standby, primary)
}

func hasDuplicates(list []string) bool {
	sorted := slices.Sorted(slices.Values(list))
	return len(slices.Compact(sorted)) != len(list)
}

// validateOtherServers refuses faults that need Redis, but hit another server.
func (s *Scenario) validateOtherServers(path string, f faults.Spec, kind faults.Kind) *problem {
	if !kind.Nodes {
		return nil
	}
	nodes := f.Nodes
	if len(nodes) == 0 {
		nodes = s.NodeNames()
	}
	for _, n := range nodes {
		server := s.system().Service
		works := kind.AnyServer() || slices.Contains(s.system().Faults, f.Kind)
		if n == cluster.Resource {
			server, works = "", kind.AnyServer()
			if s.Resource == ResourcePostgres {
				server = "PostgreSQL"
			}
		}
		if server == "" {
			continue
		}
		if p := cmp.Or(
			must(len(f.Commands) == 0, path+".commands", "only Redis commands can be matched, but %s is %s: remove commands", n, server),
			must(works, path+".nodes", "%s works only on Redis, but %s is %s", f.Kind, n, server),
		); p != nil {
			return p
		}
	}
	return nil
}

// realFault returns the name of a fault that the simulation does not have, or "".
func (s *Scenario) realFault() string {
	for _, kind := range faults.Kinds() {
		if kind.Real && slices.ContainsFunc(s.Faults, func(f faults.Spec) bool { return f.Kind == kind.Name }) {
			return kind.Name
		}
	}
	return ""
}

// mayReplicate reports whether a node or role can be a replica of the lock's master.
func (s *Scenario) mayReplicate(node string, kind faults.Kind) bool {
	moves := slices.ContainsFunc(s.Faults, func(f faults.Spec) bool { k, _ := faults.Of(f); return k.Sharded })
	return !s.system().Sharded || moves || node == NodeName(0) || slices.Equal(s.NodesIn(node, kind), s.NodesIn(RoleReplicas, kind))
}
