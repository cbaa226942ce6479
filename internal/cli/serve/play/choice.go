package play

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Choice holds the settings of the playground. Times are in milliseconds.
type Choice struct {
	Lock, Guard, Discipline string
	TTL                     int
	Watchdog                bool
	Hosts, Rounds, Work     int
	Seed                    int
	// Pause stops w1. Cut disconnects w1 from the first FaultyNodes lock nodes. Jump moves the clocks
	// of these nodes forward by Jump.For.
	Pause, Cut, Jump Strike
	FaultyNodes      int
	// Fail starts a failover: a replica becomes the master, and the old master returns Fail.For
	// after that. How is the cause of the failover. If ReplicasCut is set, the replicas receive no
	// writes before the failover, so these writes are lost.
	Fail        Strike
	How         string
	ReplicasCut bool
}

// Strike is one fault. Its times are in milliseconds.
type Strike struct {
	On      bool
	At, For int
}

// Limit is the allowed range of a number.
type Limit struct{ Least, Most int }

// Limits has the range of each number, by its name in a query. Together with maxWork, the limits
// keep simulations short.
var Limits = map[string]Limit{
	"ttl": {20, 5000}, "hosts": {2, 4}, "rounds": {1, 5}, "work": {0, 3000}, "seed": {1, 1_000_000},
	"pause_at": {0, 1500}, "pause_for": {1, 2000}, "cut_at": {0, 1500}, "cut_for": {1, 2000},
	"jump_at": {0, 1500}, "jump_for": {5, 2000}, "struck": {1, 5}, "fail_at": {0, 1500}, "fail_for": {1, 2000},
}

// maxWork limits the total time that the hosts work under the lock, in milliseconds. During this
// time, the other hosts try to get the lock, which is the main cost of a simulation.
const maxWork = 6000

// StaleHolder is the first example. w1 reads the value and is stopped until its lease has expired.
// Then it writes, after the other hosts have written.
func StaleHolder() Choice {
	return Choice{
		Lock: "single", Guard: workload.None, Discipline: history.Trusting, TTL: 300, Hosts: 3, Rounds: 3, Work: 40, Seed: 1,
		Pause: Strike{true, 20, 500}, Cut: Strike{false, 20, 600}, Jump: Strike{false, 20, 300}, FaultyNodes: 3,
		Fail: Strike{false, 80, 300}, How: "kill",
	}
}

// numbers returns pointers to the numbers of c by name.
func (c *Choice) numbers() map[string]*int {
	return map[string]*int{
		"ttl": &c.TTL, "hosts": &c.Hosts, "rounds": &c.Rounds, "work": &c.Work, "seed": &c.Seed, "struck": &c.FaultyNodes,
		"pause_at": &c.Pause.At, "pause_for": &c.Pause.For, "cut_at": &c.Cut.At, "cut_for": &c.Cut.For,
		"jump_at": &c.Jump.At, "jump_for": &c.Jump.For, "fail_at": &c.Fail.At, "fail_for": &c.Fail.For,
	}
}

func (c *Choice) words() map[string]*string {
	return map[string]*string{"lock": &c.Lock, "guard": &c.Guard, "discipline": &c.Discipline, "how": &c.How}
}

func (c *Choice) switches() map[string]*bool {
	return map[string]*bool{
		"watchdog": &c.Watchdog, "pause": &c.Pause.On, "cut": &c.Cut.On, "jump": &c.Jump.On, "fail": &c.Fail.On, "unheard": &c.ReplicasCut,
	}
}

// FromQuery parses a choice from a query. An empty query means the first example. Otherwise a
// missing switch is off, as in a submitted form.
func FromQuery(q url.Values) (Choice, error) {
	c := StaleHolder()
	if len(q) == 0 {
		return c, nil
	}
	words, numbers, switches := c.words(), c.numbers(), c.switches()
	for _, on := range switches {
		*on = false
	}
	for name, values := range q {
		value := values[0]
		switch {
		case len(values) > 1:
			return c, fmt.Errorf("%.20q is given %d times", name, len(values))
		case words[name] != nil:
			*words[name] = value
		case switches[name] != nil:
			*switches[name] = value == "on"
		case numbers[name] != nil:
			n, err := strconv.Atoi(value)
			if l := Limits[name]; err != nil || n < l.Least || n > l.Most {
				return c, fmt.Errorf("%s is %.20q, expected a whole number from %d to %d", name, value, l.Least, l.Most)
			}
			*numbers[name] = n
		default:
			return c, fmt.Errorf("unknown setting %.20q", name)
		}
	}
	return c, c.check()
}

// Disciplines returns the disciplines that can be chosen.
func Disciplines() []string { return []string{history.Trusting, history.ChecksLease} }

// Guards returns the guards that can be chosen. Fences with wrong rules are excluded.
func Guards() []string {
	var names []string
	for _, f := range workloads.Default().Forms {
		if f.Relies != workload.Tokens || f.Fence.Equal == workload.EqualOwn {
			names = append(names, f.Name)
		}
	}
	return names
}

// Systems returns the lock systems that can be chosen.
func Systems() []string {
	var names []string
	for _, s := range locks.OnRedis() {
		names = append(names, s.Name)
	}
	return names
}

// FailoverMethods returns the methods of a failover.
func FailoverMethods() []string { return []string{"kill", "isolate", "command"} }

// check rejects texts that are not one of the allowed values, because they become part of a file.
// It also rejects settings that do not fit together.
func (c Choice) check() error {
	for _, w := range []struct {
		name, value string
		allowed     []string
	}{{"lock", c.Lock, Systems()}, {"guard", c.Guard, Guards()}, {"discipline", c.Discipline, Disciplines()}, {"how", c.How, FailoverMethods()}} {
		if !slices.Contains(w.allowed, w.value) {
			return fmt.Errorf("%s is %.20q%s", w.name, w.value, nearest.Instead(w.value, w.allowed))
		}
	}
	if all := c.Hosts * c.Rounds * c.Work; all > maxWork {
		return fmt.Errorf("%d workers with %d rounds of %d ms work for %d ms, expected at most %d ms: choose fewer workers, fewer rounds or shorter work",
			c.Hosts, c.Rounds, c.Work, all, maxWork)
	}
	if s, err := locks.Find(c.Lock); err == nil && s.Sentinels == 0 && c.Fail.On {
		return fmt.Errorf("a failover needs the lock system sentinel: %s has no replicas", c.Lock)
	}
	if c.unheard() && c.Fail.At < cutProofMillis {
		return fmt.Errorf("the failover is at %d ms, expected at least %d ms: chaos needs this time to stop the replication first", c.Fail.At, cutProofMillis)
	}
	return nil
}

// Query is the inverse of FromQuery.
func (c Choice) Query() string {
	q := url.Values{}
	for name, w := range c.words() {
		q.Set(name, *w)
	}
	for name, n := range c.numbers() {
		q.Set(name, strconv.Itoa(*n))
	}
	for name, on := range c.switches() {
		if *on {
			q.Set(name, "on")
		}
	}
	return q.Encode()
}

// File is the name of the scenario file of a choice.
const File = "playground.yaml"

// Command returns the command that runs the scenario file.
func (c Choice) Command() string {
	s := program.Name() + " run " + File + " --on sim"
	if c.Seed != 1 {
		s += fmt.Sprintf(" --seed %d", c.Seed)
	}
	return s
}

// Scenario returns the choice as a scenario with its file. The file expects the result in verdict,
// which is nil before the first run.
func (c Choice) Scenario(verdict *checker.Verdict) (*scenario.Scenario, error) {
	var b strings.Builder
	b.WriteString("# Made in the playground of chaos serve. It expects the result shown there.\n")
	fmt.Fprintf(&b, "name: playground\nabout: %s\n", c.about())
	fmt.Fprintf(&b, "lock: {system: %s, ttl: %dms", c.Lock, c.TTL)
	if c.Watchdog {
		b.WriteString(", watchdog: true")
	}
	if form, _ := workloads.Default().Form(c.Guard); c.Lock == "redlock" && form.Relies == workload.Tokens {
		fmt.Fprintf(&b, ", token: %s", locks.TokenQuorum)
	}
	fmt.Fprintf(&b, "}\nhosts: %d\n", c.Hosts)
	fmt.Fprintf(&b, "workload: {kind: %s, discipline: %s, rounds: %d, work: %dms, rest: 5ms, retry: %dms}\n", workloads.Default().Name, c.Discipline, c.Rounds, c.Work, c.retry())
	fmt.Fprintf(&b, "guards: [%s]\n", c.Guard)
	at := &instants{taken: map[time.Duration]bool{}}
	b.WriteString("order:\n  # w1 asks first, so it holds the lock when the faults begin.\n")
	var first time.Duration
	if c.unheard() {
		first = cutTakes
		fmt.Fprintf(&b, "  - w1 acquires at %s\n", at.distinct(first))
	}
	for i := 1; i < c.Hosts; i++ {
		fmt.Fprintf(&b, "  - %s acquires at %s\n", scenario.HostName(i), at.distinct(first+othersFrom+time.Duration(i)*time.Millisecond))
	}
	b.WriteString(c.faults(at))
	fmt.Fprintf(&b, "control: none\ndeadline: 30s\nexpect:\n  %s: %s\n", c.Guard, expected(verdict))
	return scenario.Parse([]byte(b.String()), File)
}

// retry returns the retry interval of a refused host, in milliseconds. It is longer if the
// lease or the work is long, to limit the number of attempts.
func (c Choice) retry() int { return 10 + min(max(max(c.TTL, c.Work)-300, 0)/20, 50) }

// othersFrom is when the other hosts start. By then w1 has the lock, because it needs only a few
// milliseconds to get it.
const othersFrom = 9 * time.Millisecond

// about describes the faults in words.
func (c Choice) about() string {
	var parts []string
	if c.Pause.On {
		parts = append(parts, fmt.Sprintf("the holder is paused for %d ms", c.Pause.For))
	}
	if c.Cut.On {
		parts = append(parts, fmt.Sprintf("the holder is partitioned from the lock servers for %d ms", c.Cut.For))
	}
	if c.Jump.On {
		parts = append(parts, fmt.Sprintf("the clock of a lock server jumps by %d ms", c.Jump.For))
	}
	if c.Fail.On {
		parts = append(parts, map[string]string{
			"kill": "the master dies", "isolate": "the master and the holder are partitioned from the rest", "command": "an operator orders a failover",
		}[c.How])
	}
	if c.unheard() {
		parts = append(parts, "the replicas were lagging")
	}
	if len(parts) == 0 {
		return "there are no faults"
	}
	return strings.Join(parts, " and ")
}

// faults returns the faults section of the file.
func (c Choice) faults(at *instants) string {
	var b strings.Builder
	nodes := strings.Join(c.struckNodes(), ", ")
	lasting := func(s Strike) string {
		from, until := at.interval(s)
		return fmt.Sprintf("from: at %s, for: %s}\n", from, until-from)
	}
	if c.Pause.On {
		b.WriteString("  - {fault: pause-host, hosts: [w1], " + lasting(c.Pause))
	}
	if c.Cut.On {
		fmt.Fprintf(&b, "  - {fault: partition, hosts: [w1], nodes: [%s], %s", nodes, lasting(c.Cut))
	}
	if c.Jump.On {
		fmt.Fprintf(&b, "  - {fault: clock-jump, nodes: [%s], by: %dms, from: at %s}\n", nodes, c.Jump.For, at.distinct(ms(c.Jump.At)))
	}
	if c.Fail.On {
		b.WriteString(c.failover(at))
	}
	if b.Len() == 0 {
		return ""
	}
	return "faults:\n" + b.String()
}

// unheard reports whether the replicas are cut off before the failover.
func (c Choice) unheard() bool { return c.Fail.On && c.ReplicasCut }

// cutProofMillis is the time that the run needs to prove that the replicas are cut off, in milliseconds.
const cutProofMillis = 80

// cutTakes is enough time to cut off real replicas. They must not hear of the first lock.
const cutTakes = 15 * time.Millisecond

// failoverTakes is enough time for Sentinels to promote another master.
const failoverTakes = 3 * time.Second

func (c Choice) failover(at *instants) string {
	s := ""
	if c.unheard() {
		from := at.distinct(0)
		s = fmt.Sprintf("  - {fault: cut-replication, nodes: [n2, n3], from: at %s, for: %s}\n", from, at.distinct(ms(c.Fail.At)+failoverTakes)-from)
	}
	with := ""
	if c.How == "isolate" {
		with = ", hosts: [w1]"
	}
	return s + fmt.Sprintf("  - {fault: failover, how: %s%s, from: at %s, for: %dms}\n", c.How, with, at.distinct(ms(c.Fail.At)), c.Fail.For)
}

// struckNodes returns the lock nodes that the faults hit. These are always the first ones.
func (c Choice) struckNodes() []string {
	n := 1
	if s, err := locks.Find(c.Lock); err == nil {
		n = s.Nodes + s.Replicas
	}
	var names []string
	for i := range min(n, c.FaultyNodes) {
		names = append(names, scenario.NodeName(i))
	}
	return names
}

// instants keeps the times of a schedule distinct, because the simulation does not order
// events at the same time.
type instants struct{ taken map[time.Duration]bool }

func (i *instants) distinct(at time.Duration) time.Duration {
	for i.taken[at] {
		at += 5 * time.Microsecond
	}
	i.taken[at] = true
	return at
}

func (i *instants) interval(s Strike) (from, until time.Duration) {
	from = i.distinct(ms(s.At))
	return from, i.distinct(from + ms(s.For))
}

func ms(n int) time.Duration { return time.Duration(n) * time.Millisecond }

// expected returns the expectation for the file: the outcome and all findings. It leaves out their causes,
// which the timing of real servers can change.
func expected(v *checker.Verdict) string {
	if v == nil {
		return "{outcome: safe}"
	}
	var found []string
	for _, f := range v.Findings {
		if f.ID != checker.NoConclusion && !slices.Contains(found, f.ID) {
			found = append(found, f.ID)
		}
	}
	slices.Sort(found)
	s := "{outcome: " + string(v.Outcome)
	if len(found) > 0 {
		s += ", findings: [" + strings.Join(found, ", ") + "]"
	}
	return s + "}"
}
