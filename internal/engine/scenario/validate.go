package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
	"lockchaos/internal/text/nearest"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

var (
	disciplines = []string{history.Trusting, history.ChecksLease}
	outcomes    = []string{string(checker.Safe), string(checker.Violated), string(checker.Inconclusive)}
	persistence = []string{cluster.PersistNone, cluster.PersistSnapshots, cluster.PersistEverySec, cluster.PersistAlways}
	resources   = []string{ResourceRedis, ResourcePostgres}
	directions  = []string{string(cluster.Requests), string(cluster.Replies), string(cluster.Both)}
	// These findings can be expected. "inconclusive" is left out, because it is an outcome.
	findings = slices.DeleteFunc(checker.IDs(), func(id string) bool { return id == checker.NoConclusion })
	causes   = checker.Causes()
)

// Limits of one scenario: the number of hosts, of writes in a round, and of all rounds of all
// hosts.
const (
	MaxHosts  = 50
	MaxWrites = 100
	MaxRounds = 1_000_000
)

// maxTTL is the longest valid TTL. It is far above any lease, and far below the overflow in Redis.
const maxTTL = locks.Duration(24 * time.Hour)

var nameForm = regexp.MustCompile(`^[a-z0-9][a-z0-9-]*(/[a-z0-9][a-z0-9-]*)*$`)

func oneOf(path, value string, allowed []string) *problem {
	if slices.Contains(allowed, value) {
		return nil
	}
	return &problem{path, fmt.Sprintf("%q%s", value, nearest.Instead(value, allowed))}
}

// first returns the first problem that is not nil, or nil.
func first(ps ...*problem) *problem {
	for _, p := range ps {
		if p != nil {
			return p
		}
	}
	return nil
}

func must(ok bool, path, format string, args ...any) *problem {
	if ok {
		return nil
	}
	return &problem{path, fmt.Sprintf(format, args...)}
}

// validate returns the first problem of each part of a scenario, and nil for a good part.
func (s *Scenario) validate() []*problem {
	ps := []*problem{
		must(!strings.ContainsFunc(s.About, unicode.IsControl), "about", "%q, expected one line", s.About),
		oneOf("resource", s.Resource, resources),
		first(s.validateWorlds(), s.validateLock(), s.validateNodes()), // each check assumes that the previous check has passed
		first(
			must(s.Hosts >= 1 && s.Hosts <= MaxHosts, "hosts", "%d, expected 1 to %d", s.Hosts, MaxHosts),
			must(s.Threads >= 0 && s.Threads <= s.Hosts, "threads", "%d, expected 0 to %d, the number of hosts", s.Threads, s.Hosts),
			must(s.Threads == 0 || len(s.Faults) == 0 && s.Hammer == nil, "threads", "a scenario with threads cannot have faults"),
			s.validateWorkload(),
		),
	}
	if first(ps...) != nil { // the other checks need valid hosts and nodes
		return ps
	}
	deadline := must(s.Deadline > 0, "deadline", "%s, expected above 0", s.Deadline)
	return []*problem{
		first(s.validateGuards(), s.validateExpect()), // validateExpect needs valid guards
		validatePhases("needs", s.Needs),
		validatePhases("needs_each", s.NeedsEach),
		validatePhases("demand", s.Demand),
		first(deadline, s.validateOrder()),
		first(deadline, s.validateFaults()),
		s.validateHammer(),
	}
}

// maxName is the maximum length of a name, which is also the name of a directory.
const maxName = 100

// validateName checks the name. If the file has no key name, this is the name of the file.
func (s *Scenario) validateName(w presentKeys) *problem {
	says := nameProblem(s.Name)
	if says == "" {
		return nil
	}
	if given := w.value("name"); given == nil || given == "" {
		return &problem{path: "name", message: says + `: this is the name of the file, because "name:" is missing or empty`}
	}
	return &problem{path: "name", message: says}
}

func nameProblem(name string) string {
	switch {
	case len(name) > maxName:
		return fmt.Sprintf("%q has %d letters, expected at most %d", name, len(name), maxName)
	case !nameForm.MatchString(name):
		return fmt.Sprintf("%q, expected small letters, digits, - and /", name)
	}
	return ""
}

func (s *Scenario) validateWorlds() *problem {
	for i, w := range s.Worlds {
		path := fmt.Sprintf("worlds[%d]", i)
		if p := first(
			oneOf(path, w, []string{Local, Simulation, Remote}),
			must(!s.system().OneAddress || w == Local, path, "servers behind one address run only on this machine"),
			must(s.Lock.System != locks.External || w != Simulation, path, "an adapter is a real program and cannot run in the simulation"),
			must(!s.system().Sharded || w == Local, path, "a Redis Cluster runs only on this machine"),
			must(s.realFault() == "" || w != Simulation, path, "the fault %s needs real servers", s.realFault()),
			must(s.system().Service == "" || w == Local, path, "%s runs only on this machine", s.system().Service),
			must(s.Resource != ResourcePostgres || w != Simulation, path, "a PostgreSQL resource is a real server and cannot run in the simulation: use resource: redis"),
		); p != nil {
			return p
		}
	}
	return nil
}

func (s *Scenario) validateLock() *problem {
	l := s.Lock
	ms := locks.Duration(time.Millisecond)
	if p := must(l.TTL >= ms && l.TTL%ms == 0 && l.TTL <= maxTTL, "lock.ttl",
		"%s, expected whole milliseconds from 1ms to %s", l.TTL, maxTTL); p != nil {
		return p
	}
	if l.System == locks.External {
		_, err := json.Marshal(l.Settings) // settings are sent to the host as JSON
		return first(
			must(err == nil, "lock.settings", "%v", err),
			must(l.Key == "" || l.FixedKey || strings.Contains(l.Key, "{lock}"), "lock.key", "%q, expected {lock} in it, which stands for the name of the lock", l.Key),
			must(len(l.Command) > 0, "lock.command", "none given, expected the command that starts your adapter"),
			oneOf("lock.nodes", string(l.Layout), layouts()),
			s.validateSize(),
			must(len(l.Set()) == 0 || l.Layout == cluster.KindPostgres && slices.Equal(l.Set(), []string{"standby"}), "lock", "%s is only for built-in lock systems: put the options of your adapter under settings", strings.Join(l.Set(), ", ")),
		)
	}
	sys, err := locks.Find(l.System)
	if err != nil {
		return &problem{"lock.system", err.Error()}
	}
	if p := s.validateSize(); p != nil {
		return p
	}
	if err := l.Check(s.system()); err != nil {
		return &problem{"lock", err.Error()}
	}
	return first(
		must(len(l.Command) == 0, "lock.command", "only for the system external"),
		must(l.Layout == "" || sys.OnThree || l.Layout == LayoutManaged && s.system().OneAddress, "lock.nodes",
			"only for the systems external and redlock, or %s for a lock on one Redis; %s has %d", LayoutManaged, sys.Name, sys.Nodes+sys.Replicas),
		must(len(l.Settings) == 0, "lock.settings", "only for the system external"),
		must(l.Key == "", "lock.key", "only for the system external"),
		must(!l.MayEnd, "lock.may_end", "only for the system external"),
	)
}

func (t Times) atLeast(d locks.Duration, path, expected string) *problem {
	for _, v := range t {
		if v < d {
			return &problem{path, fmt.Sprintf("%s, expected %s", v, expected)}
		}
	}
	return nil
}

func (s *Scenario) validateWorkload() *problem {
	w := s.Workload
	return first(
		oneOf("workload.kind", w.Kind, workloads.Names()),
		oneOf("workload.discipline", w.Discipline, disciplines),
		must(w.Rounds >= 1 && w.Rounds <= MaxRounds && w.Rounds*s.Hosts <= MaxRounds, "workload.rounds", "%d for each of %d hosts, expected 1 to %d in all", w.Rounds, s.Hosts, MaxRounds),
		must(w.For == 0 || w.For > 0 && w.For < s.Deadline, "workload.for", "%s, expected above 0 and below the deadline %s", w.For, s.Deadline),
		must(w.Writes >= 1 && w.Writes <= MaxWrites, "workload.writes", "%d, expected 1 to %d", w.Writes, MaxWrites),
		w.Work.atLeast(0, "workload.work", "0 or more"),
		w.Rest.atLeast(0, "workload.rest", "0 or more"),
		w.Retry.atLeast(1, "workload.retry", "above 0"),
		must(w.Recover >= 0, "workload.recover", "%s, expected above 0", w.Recover),
		must(w.Recover == 0 || s.Hosts > 1 && s.Threads == 0, "workload.recover", "it needs at least two hosts, and no threads"),
		must(!w.FastForward || w.Recover > 0, "workload.fast_forward", "it needs workload.recover"),
		must(w.Beat >= 0, "workload.beat", "%s, expected 0 or more", w.Beat),
		must(w.Spacing >= 0, "workload.spacing", "%s, expected 0 or more", w.Spacing),
		s.validateAbilities(),
	)
}

func (s *Scenario) validateGuards() *problem {
	w, err := workloads.Find(s.Workload.Kind)
	if err != nil {
		return &problem{"workload.kind", err.Error()}
	}
	var guards []string
	for _, f := range w.Forms {
		guards = append(guards, f.Name)
	}
	if len(s.Guards) == 0 {
		return &problem{"guards", "none given, expected some of " + strings.Join(guards, ", ")}
	}
	for i, g := range s.Guards {
		path := fmt.Sprintf("guards[%d]", i)
		if p := oneOf(path, g, guards); p != nil {
			return p
		}
		if slices.Index(s.Guards, g) != i {
			return &problem{path, fmt.Sprintf("%q is listed twice", g)}
		}
		form, _ := w.Form(g)
		if p := must(s.mints() || form.Relies != workload.Tokens, path,
			"%s needs a fencing token, but %s mints none", g, s.Lock.System); p != nil {
			return p
		}
	}
	return nil
}

func (s *Scenario) mints() bool {
	if s.Lock.System == locks.External {
		return true // an external host may have tokens. If a grant has none, the resource refuses it
	}
	sys, err := locks.Find(s.Lock.System)
	return err == nil && sys.MintsWith(s.Lock.Options)
}

// validatePhases refuses negative numbers.
func validatePhases(path string, p history.Phases) *problem {
	for _, phase := range []struct {
		name string
		history.Ops
	}{{"before", p.Before}, {"during", p.During}, {"after", p.After}} {
		at := path + "." + phase.name
		if p := first(
			must(phase.Attempts >= 0, at+".attempts", "%d, expected 0 or more", phase.Attempts),
			must(phase.Grants >= 0, at+".grants", "%d, expected 0 or more", phase.Grants),
		); p != nil {
			return p
		}
	}
	return nil
}

func (s *Scenario) validateOrder() *problem {
	for i, o := range s.Order {
		path := fmt.Sprintf("order[%d]", i)
		if p := first(s.hostExists(path, o.Step.Host), s.validateTrigger(path, o.After)); p != nil {
			return p
		}
	}
	return s.validateOrders()
}

func (s *Scenario) hostExists(path, host string) *problem {
	if slices.Contains(s.HostNames(), host) {
		return nil
	}
	return &problem{path, fmt.Sprintf("host %q, expected %s to %s", host, HostName(0), HostName(s.Hosts-1))}
}

func (s *Scenario) nodeExists(path, node string) *problem {
	if node == cluster.Resource || isRole(node) || slices.Contains(s.NodeNames(), node) {
		return nil
	}
	all := s.DataNodes()
	expected := fmt.Sprintf("%s to %s", all[0], all[len(all)-1])
	if others := s.NodeNames()[len(all):]; len(others) > 0 {
		expected += ", " + nameRange(others)
	}
	return &problem{path, fmt.Sprintf("node %q, expected %s, or %s, or a role: %s", node, expected, cluster.Resource, strings.Join(roles, ", "))}
}

func (s *Scenario) validateExpect() *problem {
	for _, g := range slices.Sorted(maps.Keys(s.Expect)) { // in a fixed order, so that the same error comes first each time
		e, path := s.Expect[g], "expect."+g
		if !slices.Contains(s.Guards, g) {
			return &problem{path, fmt.Sprintf("the scenario has no such guard, only %s", strings.Join(s.Guards, ", "))}
		}
		if p := first(oneOf(path+".outcome", e.Outcome, append(slices.Clone(outcomes), AnyOutcome)), must(e.Refused >= 0, path+".refused", "%d, expected 0 or more", e.Refused)); p != nil {
			return p
		}
		for _, list := range [][]string{e.Findings, e.May, e.Never} {
			for _, id := range list {
				if p := validateFinding(path, id); p != nil {
					return p
				}
			}
		}
		for _, id := range e.Findings {
			bare, _, _ := strings.Cut(id, "/")
			both := slices.Contains(e.Never, id) || slices.Contains(e.Never, bare)
			if p := must(!both, path+".never", "%s is also listed under findings", id); p != nil {
				return p
			}
		}
	}
	for _, g := range s.Guards {
		if _, ok := s.Expect[g]; !ok {
			return &problem{"expect", fmt.Sprintf("the guard %s has no entry", g)}
		}
	}
	return oneOf("control", s.Control, append(slices.Clone(outcomes), NoControl))
}

// CheckFinding returns an error if there is no finding of that name. The name may have a cause:
// double-grant, double-grant/state-loss.
func CheckFinding(name string) error {
	if p := validateFinding("finding", name); p != nil {
		return errors.New(p.message)
	}
	return nil
}

func validateFinding(path, id string) *problem {
	if isAlias(id) {
		return nil
	}
	id, cause, has := strings.Cut(id, "/")
	if p := oneOf(path, id, findings); p != nil {
		return p
	}
	if has {
		return first(
			oneOf(path, cause, causes),
			must(id == checker.DoubleGrant || id == checker.EarlyLoss, path, "%s has no cause, only %s and %s have one", id, checker.DoubleGrant, checker.EarlyLoss),
		)
	}
	return nil
}
