package checker_test

import (
	"cmp"
	"context"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"math/big"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
)

// example is a simulated run that has a finding.
type example struct{ scenario, guard string }

// examples lacks the findings of workloads. They take the first scenario that expects them.
var examples = map[string]example{
	"foreign-release":              {"single-bare-del/overrun", "none"},
	"foreign-extend":               {"single-bare-expire/late-extend", "none"},
	"double-grant/state-loss":      {"single/crash-no-persistence", "none"},
	"double-grant/early-expiry":    {"single/clock-jump", "none"},
	"double-grant/foreign-release": {"single-bare-del/overrun", "none"},
	"double-grant/split":           {"sentinel/split", "none"},
	"double-grant/stale-message":   {"redlock/stale-message", "none"},
	"token-regression":             {"redlock/token-naive", "none"},
	"silent-reacquire":             {"redlock/setnx-on-extend", "none"},
	"stale-holder":                 {"single/pause-after-acquire", "none"},
	"stale-write":                  {"single/delayed-write", "none"},
	"lost-update":                  {"single/pause-after-acquire", "none"},
	"repeated-job":                 {"single/db-lost-reply", "version"},
	"long-lease":                   {"single-set-then-expire/crash-between", "none"},
	"refused-holder":               {"single-mint-before/pause-between", "fence"},
	"orphan":                       {"single/kill-holder", "none"},
	"wedge":                        {"single-set-then-expire/crash-between", "none"},
	"unavailable":                  {"single/read-only", "none"},
}

// docs/findings.md comes from the rules and the tables of the checker. Each example on it must show its finding.
func TestFindingsPage(t *testing.T) {
	testtier.In(t, testtier.Main)
	all, err := scenario.NewCatalogue(scenarios.Files).Find("*/*")
	if err != nil {
		t.Fatal(err)
	}
	all = slices.DeleteFunc(all, func(s *scenario.Scenario) bool { return !s.RunsOn(scenario.Simulation) })
	page, means := findingsHead, descriptions(t)
	for _, id := range checker.IDs() {
		ofWorkload := id != checker.LostUpdate && !checker.OfJob(id) && (checker.Damage(id) || checker.Cost(id))
		if ofWorkload {
			continue
		}
		if means[id] == "" {
			t.Fatalf("%s needs a description in the comment of its rule", id)
		}
		page += "\n## " + id + "\n\n" + strings.TrimSpace(means[id])
		if examples[id] != (example{}) {
			page += "\n\nExample: " + examples[id].checked(t, all, id) + "."
		}
		page += "\n\n" + checker.BlameOf(id) + "\n"
		if id == checker.DoubleGrant {
			page += causesTable(t, all, means)
		}
	}
	page += workloadsTable(t, all) + tolerancesTable(t) + electionLimit
	golden.Check(t, "../docs/findings.md", strings.ReplaceAll(page, "~", "`"))
}

func causesTable(t *testing.T, all []*scenario.Scenario, means map[string]string) string {
	table := "\n| cause | meaning | blame | example |\n| --- | --- | --- | --- |\n"
	for _, cause := range checker.Causes() {
		kind := checker.DoubleGrant + "/" + cause
		if means[kind] == "" {
			t.Fatalf("%s needs a description in cause.go", kind)
		}
		table += fmt.Sprintf("| %s | %s | %s | %s |\n", cause, strings.TrimSpace(means[kind]), checker.BlameOf(kind), examples[kind].checked(t, all, kind))
	}
	return table
}

func workloadsTable(t *testing.T, all []*scenario.Scenario) string {
	table := workloadsHead
	for _, w := range workloads.All() {
		for _, rule := range w.Invariants {
			e, name := expecting(all, rule.ID), rule.ID
			if e == (example{}) {
				t.Fatalf("%s needs a scenario that expects it", rule.ID)
			}
			if rule.Cost {
				name += " (cost)"
			}
			table += fmt.Sprintf("| %s | %s | %s. | %s |\n", name, w.Name, rule.Means, e.checked(t, all, rule.ID))
		}
	}
	return table
}

// tolerancesTable has a row for each field of tolerance.Limits.
func tolerancesTable(t *testing.T) string {
	source, err := os.ReadFile(repo.Path("internal/history/tolerance/tolerance.go"))
	if err != nil {
		t.Fatal(err)
	}
	table := tolerancesHead
	for field := range reflect.TypeFor[tolerance.Limits]().Fields() {
		comment := regexp.MustCompile(`\t` + field.Name + ` +time.Duration // ([^:\n]+)`).FindSubmatch(source)
		if comment == nil {
			t.Fatalf("tolerance.Limits.%s needs a comment", field.Name)
		}
		usual, stepped := formula(field.Name, tolerance.Run{}), formula(field.Name, tolerance.Run{Stepped: true})
		var others []string
		note := func(limit, unless, where string) {
			if limit != unless {
				others = append(others, limit+where)
			}
		}
		note(stepped, usual, "")
		note(formula(field.Name, tolerance.Run{Stepped: true, Simulated: true}), stepped, " in the simulation")
		note(formula(field.Name, tolerance.Run{Stepped: true, ByClaims: true}), stepped, " if judged from claims")
		table += fmt.Sprintf("| %s | %s | %s |\n", comment[1], usual, strings.Join(others, "; "))
	}
	return table
}

// formula derives a limit from its values: a share of the TTL, a fixed time, and the polling pause.
func formula(field string, r tolerance.Run) string {
	limit := func(ttl, poll time.Duration) int64 {
		r.TTL, r.Poll = ttl, poll
		return reflect.ValueOf(tolerance.Of(r)).FieldByName(field).Int()
	}
	var terms []string
	fixed := limit(0, 0)
	share := big.NewRat(limit(time.Hour, 0)-fixed, int64(time.Hour))
	if share.Sign() != 0 {
		terms = append(terms, share.RatString()+" TTL")
	}
	if fixed != 0 {
		terms = append(terms, time.Duration(fixed).String())
	}
	if limit(0, time.Second) != fixed {
		terms = append(terms, "poll")
	}
	return cmp.Or(strings.Join(terms, " + "), "0")
}

// descriptions returns, by finding, the paragraphs that the comments of the rules have about it.
func descriptions(t *testing.T) map[string]string {
	means := map[string]string{}
	files, _ := filepath.Glob("*.go")
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, comment := range file.Comments {
			for paragraph := range strings.SplitSeq(comment.Text(), "\n\n") {
				kind, text, _ := strings.Cut(paragraph, ": ")
				means[kind] += strings.Join(strings.Fields(text), " ") + "\n\n"
			}
		}
	}
	return means
}

// expecting returns the first run that expects a finding. It prefers scenarios with a single Redis server.
func expecting(all []*scenario.Scenario, id string) (e example) {
	for _, s := range all {
		for _, g := range s.Guards {
			simpler := strings.HasPrefix(s.Name, "single/") && !strings.HasPrefix(e.scenario, "single/")
			if slices.Contains(s.Expect[g].Findings, id) && (e.scenario == "" || simpler) {
				e = example{scenario: s.Name, guard: g}
			}
		}
	}
	return e
}

// checked returns the arguments of the example, if its run has the finding.
func (e example) checked(t *testing.T, all []*scenario.Scenario, kind string) string {
	if e == (example{}) {
		return ""
	}
	i := slices.IndexFunc(all, func(s *scenario.Scenario) bool { return s.Name == e.scenario })
	if i < 0 {
		t.Fatalf("the simulation has no scenario %s", e.scenario)
	}
	s, err := all[i].Drawn(1)
	if err != nil {
		t.Fatal(err)
	}
	run := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: e.guard, Seed: 1, Keep: &history.History{}}
	vtime.Bubble(t, func() { err = run.Do(context.Background(), runner.Simulated, io.Discard) })
	if err != nil {
		t.Fatal(err)
	}
	v, err := checker.Judge(run.Keep)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return f.Kind() == kind }) {
		t.Fatalf("%s under guard %s shows no %s", e.scenario, e.guard, kind)
	}
	return "`" + strings.TrimSuffix(e.scenario+" --guard "+e.guard, " --guard none") + "`"
}

// In the texts below, ~ stands for a backtick.
const findingsHead = `# Reference: findings

<!-- Made by "make names" from the comments of the rules, checker/blame.go and internal/history/tolerance. -->

A *finding* is something that went wrong in a run. This page says what each finding means, and which part of the system is to blame. [How it works](how.md#words) defines terms such as worker, client, grant and lease.

Many findings below name an example scenario. To see the finding happen, run ~./chaos run EXAMPLE --on sim -v~.

## How a run is judged

To find out who is to blame, ~chaos~ compares three views of the lock:

- The **record of the servers** has every change of the lock.
- The **claims of the client** are the results that it returned for each acquire, renewal and release. They include how long the client thinks the lease will last.
- The **belief of the holder** says when a worker acts as if it had the lock: from the return of its acquire until it releases the lock, or learns that the lock is lost.

A worker stops counting as a holder when its lease expires in two cases: if it checks its lease before each read and write (~discipline: checks-lease~), or if it does not touch the data after the expiry and later learns that it lost the lock.

With some locks, such as semaphores and read-write locks, ~chaos~ cannot see the holder on the servers. Their runs are *judged from claims*: ~chaos~ uses the grants and leases that the clients report.

One failure often leads to others, so a verdict lists the first cause and then the findings that result from it. In ~verdict.json~, the field ~follows~ of a finding points to its cause. The field ~events~ points to the evidence in [the history](internals/formats.md). All times count from the start of the run.

## Which findings are violations

Without a guard, a run gets the verdict *violated* as soon as mutual exclusion is violated, that is, two workers hold the lock at once. With a guard such as a fencing token or compare-and-set, fewer findings count as violations. If the guard made a finding harmless, the report calls that finding *contained*.

| guard | findings that count as violations |
| --- | --- |
| ~none~ | no-grant, false-lease, foreign-release, double-grant, token-regression, silent-reacquire, endless-overlap, stopped-leader, stale-holder, stale-write, lost-update, and [wrong data in a workload](#findings-of-workloads) |
| a fence | token-regression, stale-write, lost-update, and wrong data in a workload |
| any other guard | lost-update, and wrong data in a workload |

The workload ~nightly~ is an exception. Without a guard, none of these findings counts as a violation there, because a repeated job only wastes time.

Reports show a run as *stuck* if no worker can get the lock any more (the finding [wedge](#wedge)), although ~verdict.json~ may say ~safe~. After an unexpected wedge, ~chaos run~ exits with 3.

## Who is to blame

| blame | meaning |
| --- | --- |
| library | The client made a mistake. |
| holder | The worker that had the lock was too slow, was paused or died. |
| holder or library | Either the client made a mistake, or the code that calls it ignored an error of the client. |
| lock service | The servers that store the lock failed. |
| resource | The resource accepted a write that a guard could have refused. |
| guard | The check at the resource did not work as it should. |
| network | A command or a reply was lost or delayed. |
| clock of a host | A fault changed a worker's clock. Later findings are blamed on that clock, not on the library or the holder. |
| harness | The problem lies with ~chaos~ itself, or with the machine that it runs on. |
| unknown | The evidence is not enough, because a correct lock could look the same. |

Two kinds of blame count as **a bug of the library**: "library", and "holder or library". With "holder or library", check your own code too. A finding that a busy machine could have caused is not a bug. A worker that keeps working after its lease has expired is not a bug, because that can happen with every lock that has a lease.
`

const workloadsHead = `
## Findings of workloads

A finding marked "(cost)" means extra or missing work, and is not a violation. Every other finding in this table is a violation, except that double-run counts only if the run has a guard. The blame follows the same rules as for [lost-update](#lost-update).

In a report on these workloads, "the value" is a count, such as the number of charges or of running streams.

| finding | workload | meaning | example |
| --- | --- | --- | --- |
`

const tolerancesHead = `
## Tolerances

Measurements are never exact, and correct clients need time to react. So ~chaos~ reports a difference or a delay only if it exceeds the limit in this table. [tolerance.go](../internal/history/tolerance/tolerance.go) gives the reasons for the limits.

~explore~ sends only one command at a time to the servers, so it measures more exactly. The last column shows its limit where that differs. "Poll" is the longest time that a waiting client sleeps between two attempts to acquire (the [capability](adapters.md#capabilities) ~poll_ms~).

| what is limited | limit | in ~explore~ |
| --- | --- | --- |
`

const electionLimit = `
## Time limit of an election

~explore~ first measures, without faults, how long a follower needs to replace a dead leader. The time limit is six times that long, plus two minutes. The guide to [elections](test-a-lock.md#the-rules) has the rules that use this limit.
`
