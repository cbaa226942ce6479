package runner

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// sabotage is a fault that a run asks for, but that the cluster does not cause. The run must then be
// inconclusive.
type sabotage struct {
	kind string
	keys string // the keys of the fault, without from and for
	from string // the trigger, if it is not "after w1 acquired 2"
	// claim is the false proof that the cluster returns. If it is empty, the cluster returns no proof.
	claim string
	// observed, if set, is the state that the cluster found instead of the effect. The cluster then
	// returns it as an error, and no proof.
	observed string
	// leaks means that the links answer no PING, as if they were cut, but still carry data.
	leaks bool
	// answers means that only the links are sabotaged: a node dies, but they still answer dials.
	answers bool
}

// allSabotages returns at least one sabotage for each simulated kind of fault. If a kind is not in sabotages,
// its fault acts on w1 or n1, and a hammer draws its other keys.
func allSabotages(t *testing.T) []sabotage {
	all := slices.Clone(sabotages)
	for _, k := range faults.Kinds() {
		if k.Real || slices.ContainsFunc(all, func(s sabotage) bool { return s.kind == k.Name && s.observed == "" && !s.answers }) {
			continue
		}
		h := faults.Hammer{For: locks.Duration(time.Second), Weights: map[string]int{k.Name: 1}}
		text, err := yaml.MarshalWithOptions(h.Draw(1, []string{"w1"}, []string{"w1"}, []string{"n1"})[0], yaml.Flow(true))
		if err != nil {
			t.Fatal(err)
		}
		keys := regexp.MustCompile(`\b(` + strings.Join(append([]string{"hosts", "nodes"}, k.Keys...), "|") + `): (\[.*?\]|[^,}]*)`)
		all = append(all, sabotage{kind: k.Name, keys: strings.Join(keys.FindAllString(string(text), -1), ", ")})
	}
	return all
}

// sabotages lists special cases, and the faults that a hammer cannot draw.
var sabotages = []sabotage{
	{kind: "pause-host", keys: "hosts: [w1]", observed: "process state S, expected T"},
	{kind: "kill-host", keys: "hosts: [w1]", observed: "it still runs"},
	{kind: "pause-node", keys: "nodes: [n1]", observed: "process state S, expected T"},
	{kind: "crash-node", keys: "nodes: [n1]", observed: "it still answers"},
	{kind: "restart-node", keys: "nodes: [n1]"},
	{kind: "restart-node", keys: "nodes: [n1], down: 100ms"},
	{kind: "restart-node", keys: "nodes: [n1]", claim: "signal: killed"}, // the server still runs, so it cannot be started
	{kind: "partition", keys: "hosts: [w1], nodes: [n1]"},
	{kind: "partition", keys: "hosts: [w1], nodes: [n1], direction: requests"},
	{kind: "partition", keys: "hosts: [w1], nodes: [n1], direction: replies"},
	{kind: "partition", keys: "hosts: [w1], nodes: [n1]", leaks: true},
	{kind: "partition", keys: "hosts: [w1], nodes: [n1], silent: true"},
	{kind: "partition", keys: "hosts: [w1], nodes: [n1], silent: true", leaks: true},
	{kind: "crash-node", keys: "nodes: [n1], silent: true", answers: true},
	{kind: "restart-node", keys: "nodes: [n1], down: 100ms, silent: true", answers: true},
	{kind: "power-loss", keys: "nodes: [n1], silent: true", answers: true},
	{kind: "failover", keys: "how: kill, silent: true", from: idleMoment, answers: true},
	{kind: "failover", keys: "how: isolate, silent: true", from: idleMoment},
	{kind: "hold", keys: "hosts: [w1], nodes: [n1]"},
	{kind: "delay", keys: "hosts: [w1], nodes: [n1], latency: 200ms, jitter: 5ms"}, // a busy machine can delay a PING by less
	{kind: "clock-jump", keys: "nodes: [n1], by: -2s", observed: "its clock jumped by 0s, expected -2s"},
	{kind: "clock-rate", keys: "nodes: [n1], rate: 0.9", observed: "its clock advanced by 10ms in 10ms"},
	{kind: "power-loss", keys: "nodes: [n1]", observed: "it still runs"},
	{kind: "evict", keys: "nodes: [n1]", observed: "its keys are all there"},
	{kind: "slow", keys: "nodes: [n1], latency: 20ms", observed: "PING took 1ms at the median"},
	{kind: "failover", keys: "how: kill", from: idleMoment, claim: "signal: killed"},
	{kind: "failover", keys: "how: command", from: idleMoment},
	{kind: "failover", keys: "how: drain", from: idleMoment},
	{kind: "failover", keys: "how: handover", from: idleMoment},
	{kind: "failover", keys: "how: isolate", from: idleMoment},
	{kind: "failover", keys: "how: isolate", from: idleMoment, leaks: true},
	{kind: "db-lost-reply", keys: "most: 1s"},
	{kind: "cut-replication", keys: "nodes: [n2, n3]", from: idleMoment},
}

// idleMoment is a time at which nobody holds the lock, and the replicas are in sync.
const idleMoment = "before w1 acquires 3"

func (s sabotage) String() string {
	leaks := ""
	if s.leaks {
		leaks = " leaks"
	}
	return strings.Join(strings.FieldsFunc(s.kind+" "+s.keys+" "+s.claim+" "+s.observed+leaks, func(r rune) bool {
		return strings.ContainsRune(" ,:[]", r)
	}), "-")
}

// scenario returns a scenario in which the fault does no harm. So only the proof of the fault shows
// whether it took effect.
func (s sabotage) scenario(t *testing.T) *scenario.Scenario {
	t.Helper()
	k, ok := faults.Find(s.kind)
	if !ok {
		t.Fatalf("there is no fault %s", s.kind)
	}
	lock, nodes, hosts, deadline := "{system: redlock, ttl: 1s, context_timeout: true}", "{persistence: everysec}", 2, "10s"
	if k.Failovers {
		lock, nodes, hosts, deadline = "{system: sentinel, ttl: 1s}", "{persistence: none}", 1, "60s"
	}
	if k.Failovers && s.answers { // without its proof, the fault restarts the master before any failover
		nodes = "{persistence: always}"
	}
	from, lasts := "after w1 acquired 2", ""
	if s.from != "" {
		from = s.from
	}
	if k.Heals {
		lasts = ", for: 300ms"
	}
	guard := "none"
	if k.Database {
		guard = "idempotency-key"
	}
	text := fmt.Sprintf(`
name: sabotage
lock: %s
nodes: %s
hosts: %d
workload: {kind: counter, rounds: 4, work: 5ms, rest: 50ms}
guards: [%[9]s]
control: none
deadline: %[4]s
faults: [{fault: %s, %s, from: %s%s}]
expect: {%[9]s: {outcome: safe}}
`, lock, nodes, hosts, deadline, s.kind, s.keys, from, lasts, guard)
	sc, err := scenario.Parse([]byte(text), "sabotage.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return sc
}

// sabotagedWorld is a world in which no fault has an effect.
type sabotagedWorld struct {
	World
	sabotage
}

func (w sabotagedWorld) Up(ctx context.Context, spec cluster.Spec) (Cluster, error) {
	c, err := w.World.Up(ctx, spec)
	if err != nil {
		return nil, err
	}
	s := &sabotaged{c, c.(Redis), w.sabotage}
	if p, ok := c.(cluster.Pacer); ok {
		return paced{s, p}, nil
	}
	return s, nil
}

type sabotaged struct {
	Cluster
	Redis
	sabotage
}

// paced is a sabotaged cluster that is also a Pacer.
type paced struct {
	*sabotaged
	cluster.Pacer
}

func (c *sabotaged) nothing() (string, error) {
	if c.observed != "" {
		return "", errors.New(c.observed)
	}
	return c.claim, nil
}

func (c *sabotaged) PauseHost(context.Context, string) (string, error) { return c.nothing() }
func (c *sabotaged) KillHost(context.Context, string) (string, error)  { return c.nothing() }
func (c *sabotaged) PauseNode(context.Context, string) (string, error) { return c.nothing() }
func (c *sabotaged) CrashNode(ctx context.Context, node string) (string, error) {
	if c.answers {
		return c.Cluster.CrashNode(ctx, node)
	}
	return c.nothing()
}
func (c *sabotaged) CutPower(ctx context.Context, node string) (string, error) {
	if c.answers {
		return c.Cluster.CutPower(ctx, node)
	}
	return c.nothing()
}
func (c *sabotaged) EvictKeys(context.Context, string) (string, error) { return c.nothing() }
func (c *sabotaged) SlowNode(context.Context, string, time.Duration) (string, error) {
	return c.nothing()
}
func (c *sabotaged) JumpClock(context.Context, string, time.Duration) (string, error) {
	return c.nothing()
}
func (c *sabotaged) SetClockRate(ctx context.Context, node string, rate float64) (string, error) {
	if rate == 1 { // rate 1 ends the fault
		return c.Cluster.SetClockRate(ctx, node, rate)
	}
	return c.nothing()
}

// Command accepts commands that change something, and does not run them. It answers queries.
func (c *sabotaged) Command(ctx context.Context, node string, args ...any) (any, error) {
	switch words := strings.TrimSpace(fmt.Sprintln(args...)); {
	case strings.HasPrefix(words, "REPLICAOF"), strings.HasPrefix(words, "CONFIG SET"), strings.Contains(words, "FLUSH"), strings.HasPrefix(words, "SENTINEL FAILOVER"):
		return "OK", nil
	}
	return c.Cluster.Command(ctx, node, args...)
}

func (c *sabotaged) Link(host, node string) cluster.Link {
	l := deafLink{c.Cluster.Link(host, node)}
	if c.leaks {
		return leakingLink{l}
	}
	return l
}

// deafLink accepts each call and does nothing.
type deafLink struct{ cluster.Link }

func (deafLink) Apply(context.Context, string, cluster.Rule) error                 { return nil }
func (deafLink) Delay(context.Context, string, time.Duration, time.Duration) error { return nil }
func (deafLink) Reset(context.Context) (int, error)                                { return 0, nil }

func (l deafLink) Knock(ctx context.Context) (bool, error) {
	return l.Link.(cluster.Knocker).Knock(ctx)
}

// leakingLink is a deafLink that does not answer probes, as if it were cut.
type leakingLink struct{ deafLink }

func (leakingLink) Probe(ctx context.Context) (time.Duration, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

func (leakingLink) Knock(ctx context.Context) (bool, error) {
	<-ctx.Done()
	return false, nil
}

// assess runs a scenario as chaos run does, and returns the result.
func assess(t *testing.T, w World, name string, s *scenario.Scenario) *results.Assessment {
	t.Helper()
	as, err := batch(t, w, name, s).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if as = results.NotReplaced(as); len(as) != 1 || as[0].Verdict == nil {
		t.Fatalf("%d runs, expected one with a verdict: %+v", len(as), as)
	}
	return as[0]
}

func batch(t *testing.T, w World, name string, s *scenario.Scenario) Batch {
	b := Batch{
		World: w, WorldName: name,
		Scenarios: []*scenario.Scenario{s}, Trials: 1, Jobs: 1, Seed: 1, Dir: t.TempDir(), Progress: quiet{},
	}
	if name == scenario.Simulation {
		b.Around = func(f func()) { vtime.Bubble(t, f) }
	}
	return b
}

type quiet struct{}

func (quiet) Planned(int)                                 {}
func (quiet) Started(results.Key)                         {}
func (quiet) Finished(*results.Assessment, time.Duration) {}
func (quiet) Dropped(results.Key)                         {}

// A fault without effect is detected. The run is then inconclusive, because the proof of the effect
// is missing, and the exit code is 2. If the fault has its effect, the same run is as expected.
func TestSabotagedFaults(t *testing.T) {
	for _, s := range allSabotages(t) {
		t.Run(s.String(), func(t *testing.T) {
			sc := s.scenario(t)
			if a := assess(t, Simulated, scenario.Simulation, sc); a.ExitCode() != results.ExitExpected {
				t.Fatalf("with the fault: exit code %d, %v, %q", a.ExitCode(), a.Differences, a.Verdict.Reasons)
			}
			s.found(t, assess(t, sabotagedWorld{Simulated, s}, scenario.Simulation, sc), false)
		})
	}
}

// found checks that a sabotaged run is inconclusive because of the fault.
func (s sabotage) found(t *testing.T, a *results.Assessment, onServers bool) {
	t.Helper()
	why := fmt.Sprintf("fault f1 (%s): chaos could not prove that it took effect: ", s.kind)
	const crossed = "bytes crossed the cut links"
	if s.leaks {
		why = crossed
	}
	reasons := strings.Join(a.Verdict.Reasons, "\n")
	// On a busy machine, an open link can miss the PING of the proof. The bytes that crossed it then tell.
	noticed := strings.Contains(reasons, why) || onServers && strings.Contains(reasons, crossed)
	if a.Verdict.Outcome != checker.Inconclusive || a.ExitCode() != results.ExitInconclusive || !noticed {
		t.Errorf("without the fault: %s, exit code %d, reasons:\n%s", a.Verdict.Outcome, a.ExitCode(), reasons)
	}
	t.Log(reasons)
}

// TestSabotagedFaults on real servers, for faults whose proof does not come from the cluster
// itself. The tests of cluster/local cover the other faults.
func TestSabotagedFaultsOnServers(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	own := []string{"partition", "hold", "delay", "reset", "flush", "flush-scripts", "read-only", "cut-replication"}
	t.Run("faults", func(t *testing.T) {
		for _, s := range allSabotages(t) {
			if !slices.Contains(own, s.kind) && !(s.answers && s.kind == "crash-node") {
				continue
			}
			t.Run(s.String(), func(t *testing.T) {
				patient := s.scenario(t)
				patient.Lock.ContextTimeout = false // on a busy machine, its 50 ms can fail each acquire before the fault
				patient.Deadline = locks.Duration(2 * time.Minute)
				s.found(t, assess(t, sabotagedWorld{WorldOf(m.Up), s}, scenario.Local, patient), true)
			})
		}
	})
}
