package scenario

import (
	"errors"
	"fmt"
	"slices"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

func (s *Scenario) validateFaults() *problem {
	for i := range s.Faults {
		if p := s.validateFault(fmt.Sprintf("faults[%d]", i), s.Faults[i]); p != nil {
			return p
		}
	}
	return nil
}

func (s *Scenario) validateFault(path string, f faults.Spec) *problem {
	kind, ok := faults.Of(f)
	if !ok {
		return oneOf(path+".fault", f.Kind, kindNames())
	}
	movesLeader := f.Kind == "failover" && s.system().Elects
	needsReplicas := kind.Failovers && !movesLeader
	return first(
		s.validateAddress(path, f),
		must(f.How != "handover" || s.system().Sentinels > 0, path+".how", "handover needs Sentinels: use how: command"),
		must(!kind.Sharded || s.system().Sharded, path+".fault", "%s needs a Redis Cluster, but the lock system %s uses none", f.Kind, s.Lock.System),
		must(!kind.UndoneBySentinels || !s.system().Sharded, path+".fault", "a Redis Cluster does not allow %s: use failover", f.Kind),
		must(!needsReplicas || s.failsOver(), path+".fault", "%s needs replicas and Sentinels, but the lock system %s has none", f.Kind, s.Lock.System),
		must(!needsReplicas || s.system().Service == "", path+".fault", "%s does not work on %s: use crash-node or partition", f.Kind, s.system().Service),
		must(!movesLeader || f.How == "command", path+".how", "etcd accepts only how: command. For an unplanned failover, use crash-node or partition"),
		validateKeys(path, f, kind),
		must(!f.Empty || s.canEmpty(f.Nodes), path+".empty", "only for the lock servers of Redis and etcd: each restart of PostgreSQL loses its advisory locks"),
		oneOf(path+".direction", f.Direction, directions),
		s.validateTimes(path, f, kind),
		s.validateRoles(path, f, kind),
		s.validateTargets(path, f, kind),
		s.validateOtherServers(path, f, kind),
		s.validateStandbyLink(path, f),
		s.validateServers(path, f, kind),
	)
}

// validateAddress checks that a failover suits servers behind one address, and that no other servers get it.
func (s *Scenario) validateAddress(path string, f faults.Spec) *problem {
	if f.Kind != "failover" {
		return nil
	}
	isBehindOne := s.system().OneAddress
	moves := slices.DeleteFunc(slices.Clone(s.Faults), func(f faults.Spec) bool { return !f.MovesAddress() })
	return first(
		must(isBehindOne || !f.MovesAddress(), path+".how", "%s needs servers behind one address: use the lock managed, or set lock.nodes to %s", f.How, LayoutManaged),
		must(!isBehindOne || f.MovesAddress(), path+".how", "%q, expected dropped, demoted, silent or two-primaries behind one address", f.How),
		must(len(moves) <= 1, path, "the address can move only once in a run, because old connections do not heal"),
	)
}

func (s *Scenario) canEmpty(nodes []string) bool {
	sys := s.system()
	return (sys.Elects || sys.Service == cluster.KindRedis) && !slices.Contains(nodes, cluster.Resource)
}

// validateServers refuses faults that do not work with the server of a node.
func (s *Scenario) validateServers(path string, f faults.Spec, kind faults.Kind) *problem {
	if p := must(!kind.UndoneBySentinels || !s.system().OneAddress, path+".fault", "%s would break the replication: use failover with how: demoted", f.Kind); p != nil {
		return p
	}
	if p := must(!kind.UndoneBySentinels || !s.failsOver(), path+".fault", "Sentinels would undo %s: use failover", f.Kind); p != nil {
		return p
	}
	for i, n := range f.Nodes {
		at := fmt.Sprintf("%s.nodes[%d]", path, i)
		sentinel := slices.Contains(names(s.system().Sentinels, SentinelName), n)
		if p := first(
			must(!kind.Failovers || s.mayReplicate(n, kind), at, "%s does not follow the master of the lock: use %s", n, RoleReplicas),
			must(!kind.Data || kind.Clock || !sentinel, at, "%s is a Sentinel and stores no keys: %s needs a lock node", n, f.Kind),
			must(!kind.Clock || n != cluster.Resource || s.resourceExpires(), at, "no lease depends on the clock of the resource: name lock nodes"),
		); p != nil {
			return p
		}
	}
	return nil
}

// resourceExpires reports whether the workload has a form whose data expires by the clock of the
// resource.
func (s *Scenario) resourceExpires() bool {
	w, _ := workloads.Find(s.Workload.Kind) // an unknown workload has no forms
	return slices.ContainsFunc(w.Forms, func(f workload.Form) bool { return f.Expires })
}

// validateKeys checks that the kind accepts the given keys.
func validateKeys(path string, f faults.Spec, kind faults.Kind) *problem {
	takes := func(yes, given bool, key string) *problem {
		return must(yes || !given, path+"."+key, "%s does not accept the key %s", f.Kind, key)
	}
	isClock := slices.Contains(kind.Effects, history.ShiftsClock) || slices.Contains(kind.Effects, history.ShiftsHostClock) && !f.Suspend
	if p := first(
		must(!isClock || len(f.Hosts) > 0 != (len(f.Nodes) > 0), path, "%s needs either nodes or hosts", f.Kind),
		takes(kind.Hosts, len(f.Hosts) > 0, "hosts"),
		takes(kind.Nodes, len(f.Nodes) > 0, "nodes"),
		must(kind.Link() || kind.NoHostsByDefault || !kind.Hosts || len(f.Hosts) > 0, path, "%s needs hosts", f.Kind),
		must(kind.Link() || !kind.Nodes || len(f.Nodes) > 0, path, "%s needs nodes", f.Kind),
	); p != nil {
		return p
	}
	err := kind.Check(f)
	if err == nil {
		return nil
	}
	var key *faults.KeyError
	if errors.As(err, &key) && key.Key != "" {
		path += "." + key.Key
	}
	return &problem{path, err.Error()}
}

func (s *Scenario) validateTimes(path string, f faults.Spec, kind faults.Kind) *problem {
	ends, step := !f.Until.IsZero() || f.For != 0, f.From.Point
	precedesHold := step.Host != RoleHolder && step.Before && (step.Do == history.Acquire || step.Do == history.Release)
	return first(
		must(!f.From.IsZero(), path, "%s needs a from: %s", f.Kind, faults.TriggerHelp),
		s.validateStart(path+".from", f.From),
		s.validateEnd(path+".until", f.Until),
		validateHolderTime(path+".after", f.After, f.From, false),
		validateHolderTime(path+".work", f.Work, f.From, precedesHold),
		must(!f.OnAll || f.From.Point.Host == RoleHolder, path+".on_all", `it needs a from such as "after holder read", not %q`, f.From),
		must(f.AwaitWrite == 0 || f.AwaitWrite > 0 && f.From.Timed, path+".await_write", `%s, expected above 0, and a from such as "at 2s"`, f.AwaitWrite),
		must(!f.Settle || s.system().Sentinels > 0, path+".settle", "it needs Sentinels, but the lock %s has none", s.Lock.Name()),
		must(!f.AwaitPromotion || f.Settle, path+".await_promotion", "it needs the key settle"),
		must(kind.Heals || !ends, path, "%s has no end: remove until and for", f.Kind),
		must(!kind.Heals || ends, path, "%s needs an end: add until or for", f.Kind),
		must(f.For >= 0, path+".for", "%s, expected above 0", f.For),
		must(f.Linger == 0 || f.Linger > 0 && f.For > 0, path+".linger", "%s, expected above 0, and the key for", f.Linger),
		must(f.Most > 0, path+".most", "%s, expected above 0", f.Most),
		must(f.For <= f.Most, path+".for", "%s, expected at most %s: set most to allow a longer fault", f.For, f.Most),
		must(!f.Until.Timed || !f.From.Timed && f.From.At == 0 || f.Until.At > f.From.At, path+".until", "the end %q is not after the start %q", f.Until, f.From),
	)
}

// validateHolderTime checks a time that counts from a step of the holder.
func validateHolderTime(path string, d locks.Duration, from faults.Trigger, takesNextHolder bool) *problem {
	isAfterHolder := from.Point.Host == RoleHolder && !from.Point.Before
	return first(
		must(d >= 0, path, "%s, expected above 0", d),
		must(d == 0 || isAfterHolder || takesNextHolder, path, `it needs a from such as "after holder read", not %q`, from),
	)
}

// validateEnd checks the end of a fault.
func (s *Scenario) validateEnd(path string, t faults.Trigger) *problem {
	if t.Point.Host != RoleHolder {
		return s.validateTrigger(path, t)
	}
	return first(
		must(t.At == 0, path, `%q: an end is a time or a step, such as "after holder read", but not both`, t),
		s.validateStart(path, t),
	)
}

// validateStart checks the start of a fault.
func (s *Scenario) validateStart(path string, t faults.Trigger) *problem {
	if t.Point.Host != RoleHolder {
		return s.validateTrigger(path, t)
	}
	return first(
		must(t.Point.Do != history.Acquire || !t.Point.Before, path, `%q never happens: a host is a holder only "after holder acquired"`, t),
		must(t.At < s.Deadline.D(), path, "%q is not before the deadline of %s", t, s.Deadline),
		s.validateReachable(path, t),
	)
}

func (s *Scenario) validateTrigger(path string, t faults.Trigger) *problem {
	switch {
	case t.IsZero():
		return nil
	case t.Timed:
		return must(t.At < s.Deadline.D(), path, "%q is not before the deadline of %s", t, s.Deadline)
	}
	return first(s.hostExists(path, t.Point.Host), s.validateReachable(path, t))
}

func (s *Scenario) validateTargets(path string, f faults.Spec, kind faults.Kind) *problem {
	for i, h := range f.Hosts {
		at := fmt.Sprintf("%s.hosts[%d]", path, i)
		if kind.Link() && s.hasPeerLinks() && slices.Contains(s.NodeNames(), h) { // a link can also begin at a node
			if p := s.validateLinkEnds(path, h, f.Nodes); p != nil {
				return p
			}
			continue
		}
		p := s.hostExists(at, h)
		if h == RoleHolder {
			p = must(f.From.Point.Host == RoleHolder, at, `the host %s needs a from such as "before holder writes"`, h)
		}
		if p != nil {
			return p
		}
	}
	for i, n := range f.Nodes {
		if p := s.nodeExists(fmt.Sprintf("%s.nodes[%d]", path, i), n); p != nil {
			return p
		}
	}
	if kind.Failovers { // the nodes must keep locks and replicate
		for i, n := range f.Nodes {
			if p := oneOf(fmt.Sprintf("%s.nodes[%d]", path, i), n, s.DataNodes()); p != nil && n != RoleReplicas && n != RoleMinority {
				return p
			}
		}
	}
	return first(
		must(!hasDuplicates(f.Hosts), path+".hosts", "a host is listed twice"),
		must(!hasDuplicates(f.Nodes), path+".nodes", "a node is listed twice"),
	)
}

// validateLinkEnds checks the nodes to which the links from a node lead.
func (s *Scenario) validateLinkEnds(path, from string, nodes []string) *problem {
	for i, n := range nodes {
		at := fmt.Sprintf("%s.nodes[%d]", path, i)
		if p := first(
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
		if p := first(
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
