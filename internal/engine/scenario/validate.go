package scenario

import (
	"cmp"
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
	"lockchaos/internal/text/plural"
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
	return wrong(path, fmt.Sprintf("%q%s", value, nearest.Instead(value, allowed)))
}

// topology has the keys that decide which nodes a scenario has.
var topology = []string{"lock.system", "lock.nodes", "lock.replicas", "lock.standby"}

// validate collects the mistakes of a scenario. A check comes after the checks of the keys on which it rests.
func (s *Scenario) validate(m *mistakes) {
	m.Add(
		must(!strings.ContainsFunc(s.About, unicode.IsControl), "about", "%q, expected one line", s.About),
		oneOf("resource", s.Resource, resources),
		must(s.Hosts >= 1 && s.Hosts <= MaxHosts, "hosts", "%d, expected 1 to %d", s.Hosts, MaxHosts),
		must(s.Threads >= 0 && s.Threads <= s.Hosts, "threads", "%d, expected 0 to %d, the number of workers", s.Threads, s.Hosts).Given("hosts"),
		must(s.Threads == 0 || len(s.Faults) == 0 && s.Hammer == nil, "threads", "a scenario with threads cannot have faults"),
		must(s.Deadline > 0, "deadline", "%s, expected above 0", s.Deadline),
		oneOf("control", s.Control, append(slices.Clone(outcomes), NoControl)),
	)
	s.validateLock(m)
	s.validateWorlds(m)
	s.validateNodes(m)
	s.validateWorkload(m)
	s.validateGuards(m)
	s.validateExpect(m)
	validatePhases(m, "needs", s.Needs)
	validatePhases(m, "needs_each", s.NeedsEach)
	validatePhases(m, "demand", s.Demand)
	s.validateOrder(m)
	for i, f := range s.Faults {
		s.validateFault(m, fmt.Sprintf("faults[%d]", i), f)
	}
	s.validateHammer(m)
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
		return wrong("name", says+`: this is the name of the file, because "name:" is missing or empty`)
	}
	return wrong("name", says)
}

func nameProblem(name string) string {
	switch {
	case len(name) > maxName:
		return fmt.Sprintf("%q has %d letters, expected at most %d", name, len(name), maxName)
	case !nameForm.MatchString(name):
		return fmt.Sprintf("%q, expected lowercase letters, digits, - and /", name)
	}
	return ""
}

func (s *Scenario) validateWorlds(m *mistakes) {
	for i, w := range s.Worlds {
		path := fmt.Sprintf("worlds[%d]", i)
		m.Add(
			oneOf(path, w, []string{Local, Simulation, Remote}),
			must(s.Lock.System != locks.External || w != Simulation, path, "an adapter is a real program and cannot run in the simulation"),
			must(s.realFault() == "" || w != Simulation, path, "the fault %s needs real servers", s.realFault()),
			must(s.Resource != ResourcePostgres || w != Simulation, path, "a PostgreSQL resource is a real server and cannot run in the simulation: use resource: redis"),
			must(!s.system().OneAddress || w == Local, path, "the imitation of a managed Redis runs only on this machine").Given(topology...),
			must(s.Standby() == "" || w != Remote, path, "a failover of the database runs only on this machine"),
			must(!s.system().Sharded || w == Local, path, "a Redis Cluster runs only on this machine").Given(topology...),
			must(s.system().Service == "" || w == Local, path, "%s runs only on this machine", s.system().Service).Given(topology...),
		)
	}
}

func (s *Scenario) validateLock(m *mistakes) {
	ms, ttl := locks.Duration(time.Millisecond), s.Lock.TTL
	m.Add(
		must(ttl >= ms && ttl%ms == 0 && ttl <= maxTTL, "lock.ttl", "%s, expected whole milliseconds from 1ms to %s", ttl, maxTTL),
		s.Lock.expandLibrary().Given("lock.settings", "lock.nodes"),
	)
	if s.Lock.System == locks.External {
		s.validateAdapter(m)
		return
	}
	l := s.Lock
	sys, err := locks.Find(l.System)
	if err != nil {
		m.Add(wrong("lock.system", err.Error()))
		return
	}
	s.validateSize(m)
	for _, bad := range l.Mistakes(s.system()) {
		p := wrong("lock", bad.Message).Of(bad.Key)
		for _, key := range bad.Given {
			p.Given("lock." + key)
		}
		m.Add(p)
	}
	m.Add(
		must(len(l.Command) == 0, "lock.command", "only for the system external"),
		must(l.Layout == "" || sys.OnThree || l.Layout == LayoutManaged && s.system().OneAddress, "lock.nodes",
			"only for the systems external and redlock, or %s for a lock on one Redis; %s has %d", LayoutManaged, sys.Name, sys.Nodes+sys.Replicas),
		must(len(l.Settings) == 0, "lock.settings", "only for the system external"),
		must(l.Key == "", "lock.key", "only for the system external"),
		must(!l.MayEnd, "lock.may_end", "only for the system external"),
	)
}

func (s *Scenario) validateAdapter(m *mistakes) {
	l := s.Lock
	_, err := json.Marshal(l.Settings) // settings are sent to the host as JSON
	m.Add(
		must(err == nil, "lock.settings", "%v", err),
		must(l.Key == "" || l.FixedKey || strings.Contains(l.Key, "{lock}"), "lock.key", "%q, expected {lock} in it, which stands for the name of the lock", l.Key).Given("lock.fixed_key"),
		must(len(l.Command) > 0, "lock.command", "none given, expected the command that starts your adapter"),
		oneOf("lock.nodes", string(l.Layout), layouts()),
	)
	s.validateSize(m)
	for _, name := range l.Set() {
		p := must(name == "standby" && l.Layout == cluster.KindPostgres, "lock", "%s is only for built-in lock systems: put the options of your adapter under settings", name).Of(name)
		if name == "standby" {
			p.Given("lock.nodes")
		}
		m.Add(p)
	}
}

func (t Times) atLeast(d locks.Duration, path, expected string) *problem {
	for _, v := range t {
		if v < d {
			return wrong(path, fmt.Sprintf("%s, expected %s", v, expected))
		}
	}
	return nil
}

func (s *Scenario) validateWorkload(m *mistakes) {
	w := s.Workload
	m.Add(
		oneOf("workload.kind", w.Kind, workloads.Names()),
		oneOf("workload.discipline", w.Discipline, disciplines),
		must(w.Rounds >= 1 && w.Rounds <= MaxRounds && (w.Rounds*s.Hosts <= MaxRounds || !m.Sound("hosts")), "workload.rounds", "%d for each of %d workers, expected 1 to %d in all", w.Rounds, s.Hosts, MaxRounds),
		must(w.For == 0 || w.For > 0 && w.For < s.Deadline, "workload.for", "%s, expected above 0 and below the deadline %s", w.For, s.Deadline).Given("deadline"),
		must(w.Writes >= 1 && w.Writes <= MaxWrites, "workload.writes", "%d, expected 1 to %d", w.Writes, MaxWrites),
		w.Work.atLeast(0, "workload.work", "0 or more"),
		w.Rest.atLeast(0, "workload.rest", "0 or more"),
		w.Retry.atLeast(1, "workload.retry", "above 0"),
		must(w.Recover >= 0, "workload.recover", "%s, expected above 0", w.Recover),
		must(w.Recover == 0 || s.Hosts > 1 && s.Threads == 0, "workload.recover", "it needs at least two workers, and no threads").Given("hosts", "threads"),
		must(!w.FastForward || w.Recover > 0, "workload.fast_forward", "it needs workload.recover").Given("workload.recover"),
		must(w.Beat >= 0, "workload.beat", "%s, expected 0 or more", w.Beat),
		must(w.Spacing >= 0, "workload.spacing", "%s, expected 0 or more", w.Spacing),
	)
	s.validateAbilities(m)
}

func (s *Scenario) validateGuards(m *mistakes) {
	guards := workloads.Forms() // of any workload, if this one is unknown
	w, err := workloads.Find(s.Workload.Kind)
	isKnown := err == nil && m.Sound("workload.kind")
	if isKnown {
		guards = nil
		for _, f := range w.Forms {
			guards = append(guards, f.Name)
		}
	}
	m.Add(must(len(s.Guards) > 0, "guards", "none given, expected some of %s", strings.Join(guards, ", ")).Near("expect"))
	for i, g := range s.Guards {
		path := fmt.Sprintf("guards[%d]", i)
		m.Add(oneOf(path, g, guards), must(slices.Index(s.Guards, g) == i, path, "%q is listed twice", g))
		if isKnown && m.Sound("lock.system", "lock.token") {
			form, _ := w.Form(g)
			m.Add(must(s.mints() || form.Relies != workload.Tokens, path, "%s needs a fencing token, but %s returns none", g, s.Lock.System))
		}
	}
}

func (s *Scenario) mints() bool {
	if s.Lock.System == locks.External {
		return true // an external host may have tokens. If a grant has none, the resource refuses it
	}
	sys, err := locks.Find(s.Lock.System)
	return err == nil && sys.MintsWith(s.Lock.Options)
}

// validatePhases refuses negative numbers.
func validatePhases(m *mistakes, path string, p history.Phases) {
	for _, phase := range []struct {
		name string
		history.Ops
	}{{"before", p.Before}, {"during", p.During}, {"after", p.After}} {
		at := path + "." + phase.name
		m.Add(
			must(phase.Attempts >= 0, at+".attempts", "%d, expected 0 or more", phase.Attempts),
			must(phase.Grants >= 0, at+".grants", "%d, expected 0 or more", phase.Grants),
		)
	}
}

func (s *Scenario) validateOrder(m *mistakes) {
	for i, o := range s.Order {
		path := fmt.Sprintf("order[%d]", i)
		m.Add(s.hostExists(path, o.Step.Host), s.validateTrigger(path, o.After), s.validateExtend(path, o.String(), o.Step))
	}
	if m.Sound("order", "workload.writes") {
		m.Add(s.validateCycles())
	}
}

func (s *Scenario) hostExists(path, host string) *problem {
	if s.Hosts < 1 || s.Hosts > MaxHosts || slices.Contains(s.HostNames(), host) { // a wrong number has its own error
		return nil
	}
	return wrong(path, fmt.Sprintf("host %q, expected %s to %s", host, HostName(0), HostName(s.Hosts-1))).Given("hosts")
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
	p := wrong(path, fmt.Sprintf("node %q, expected %s, or %s, or a role: %s", node, expected, cluster.Resource, strings.Join(roles, ", ")))
	if node == cluster.Tokens {
		p.Given("lock.token")
	}
	return p
}

func (s *Scenario) validateExpect(m *mistakes) {
	var strangers []string
	for _, g := range slices.Sorted(maps.Keys(s.Expect)) { // in a fixed order, so that the same error comes first each time
		e, path := s.Expect[g], "expect."+g
		if !slices.Contains(s.Guards, g) {
			strangers = append(strangers, g)
		}
		if !slices.Contains(s.Guards, g) && m.Sound("guards") {
			m.Add(wrong(path, fmt.Sprintf("the scenario has no such guard, only %s", strings.Join(s.Guards, ", "))))
		}
		m.Add(oneOf(path+".outcome", e.Outcome, append(slices.Clone(outcomes), AnyOutcome)), must(e.Refused >= 0, path+".refused", "%d, expected 0 or more", e.Refused))
		for i, list := range [][]string{e.Findings, e.May, e.Never} {
			for k, id := range list {
				if p := validateFinding(path, id); p != nil {
					m.Add(p.Of(fmt.Sprintf("%s[%d]", []string{"findings", "may", "never"}[i], k)))
				}
			}
		}
		for k, id := range e.Findings {
			bare, _, _ := strings.Cut(id, "/")
			both := slices.Contains(e.Never, id) || slices.Contains(e.Never, bare)
			m.Add(must(!both, path+".never", "%s is also listed under findings", id).Given(fmt.Sprintf("%s.findings[%d]", path, k)))
		}
	}
	var without []string
	for i, g := range s.Guards {
		if _, ok := s.Expect[g]; !ok && m.Sound(fmt.Sprintf("guards[%d]", i), "expect."+g) {
			without = append(without, g)
		}
	}
	if len(without) > len(strangers) { // an entry of no guard may be a misspelt one
		m.Add(wrong("expect", fmt.Sprintf("no entry for the guard %s", plural.List(without, "or"))).Of(without[0]).Near("guards"))
	}
}

// CheckFinding returns an error if there is no finding of that name. The name may have a cause:
// double-grant, double-grant/state-loss.
func CheckFinding(name string) error {
	if p := validateFinding("finding", name); p != nil {
		return errors.New(p.Message)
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
		return cmp.Or(
			oneOf(path, cause, causes),
			must(id == checker.DoubleGrant || id == checker.EarlyLoss, path, "%s has no cause, only %s and %s have one", id, checker.DoubleGrant, checker.EarlyLoss),
		)
	}
	return nil
}
