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
	"lockchaos/cluster/sim/vtime"
	"lockchaos/history"
	"lockchaos/internal/golden"
	"lockchaos/internal/tolerance"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/scenarios"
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
	"long-lease":                   {"single-set-then-expire/crash-between", "none"},
	"refused-holder":               {"single-mint-before/pause-between", "fence"},
	"orphan":                       {"single/kill-holder", "none"},
	"wedge":                        {"single-set-then-expire/crash-between", "none"},
	"unavailable":                  {"single/read-only", "none"},
}

// docs/findings.md comes from the rules and the tables of the checker. Each example on it must show its finding.
func TestFindingsPage(t *testing.T) {
	all, err := scenario.NewCatalogue(scenarios.Files).Find("*/*")
	if err != nil {
		t.Fatal(err)
	}
	all = slices.DeleteFunc(all, func(s *scenario.Scenario) bool { return !s.RunsOn(scenario.Simulation) })
	page, means := findingsHead, descriptions(t)
	for _, id := range checker.IDs() {
		ofWorkload := id != checker.LostUpdate && (checker.Damage(id) || checker.Cost(id))
		if ofWorkload {
			continue
		}
		if means[id] == "" {
			t.Fatalf("%s needs a description in the comment of its rule", id)
		}
		page += "\n## " + id + "\n\n" + strings.TrimSpace(means[id])
		if examples[id] != (example{}) {
			page += " Example: " + examples[id].checked(t, all, id) + "."
		}
		page += strings.ReplaceAll("\n\nBlame: "+checker.BlameOf(id)+"\n", " \n", "\n")
		if id == checker.DoubleGrant {
			page += causesTable(t, all, means)
		}
	}
	golden.Check(t, "../docs/findings.md", page+workloadsTable(t, all)+tolerancesTable(t))
}

func causesTable(t *testing.T, all []*scenario.Scenario, means map[string]string) string {
	table := "\n| cause | meaning | blame | example |\n| --- | --- | --- | --- |\n"
	for _, cause := range checker.Causes() {
		kind := checker.DoubleGrant + "/" + cause
		if means[kind] == "" {
			t.Fatalf("%s needs a description in cause.go", kind)
		}
		table += fmt.Sprintf("| %s | %s| %s | %s |\n", cause, means[kind], checker.BlameOf(kind), examples[kind].checked(t, all, kind))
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
	source, err := os.ReadFile("../internal/tolerance/tolerance.go")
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
				means[kind] += strings.Join(strings.Fields(text), " ") + " "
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

const findingsHead = `# Findings

<!-- Made by "make names" from the comments of the rules, checker/blame.go and internal/tolerance. -->

Look up what a *finding* in a report means, and which part is to blame. To see an example, run ` + "`./chaos run EXAMPLE --on sim -v`" + `.

The checker compares three sources, and blames the one that does not match the others:

- the **record of the servers**: every change of the lock;
- the **claims of the client**: each grant, extend and release, and the remaining lease;
- the **belief of the holder**: from the reply to the acquire until the host releases the lock or learns of its loss. It ends with the lease if the host has ` + "`discipline: checks-lease`" + `, or if it did not touch the resource again before it learned of the loss.

A verdict lists the first cause, and the findings that follow from it. In ` + "`verdict.json`" + `, ` + "`follows`" + ` names the cause, and ` + "`events`" + ` refers to [the history](history.md). Times count from the start of the run.

The [guard](how.md#words) decides which findings break a run. A finding that it made harmless is *contained*.

| guard | findings that break a run |
| --- | --- |
| ` + "`none`" + ` | those from no-grant to lost-update, except foreign-extend, and [damage](#findings-of-workloads); none with the workload nightly |
| a fence | token-regression, stale-write, lost-update and damage |
| all others | lost-update and damage |

Reports also call a run with a wedge broken, although it is not violated.

**A bug of the library** is a finding with the blame "library" or "holder or library" that a busy machine cannot have caused. An overlap after the end of a lease is none: it happens to every lock with a lease. Once a fault has made the clock of a host wrong, the blame "clock of a host" replaces that of a library or a holder.
`

const workloadsHead = `
## Findings of workloads

Each is *damage*, unless it is marked as a cost. The blame is as for lost-update. Except for sessions, "the value" in a report is the number of recorded steps, such as charges.

| finding | workload | meaning | example |
| --- | --- | --- | --- |
`

const tolerancesHead = `
## Tolerances

In explore, the commands run one at a time, so some limits differ. "Poll" is the pause that a waiter has announced. [tolerance.go](../internal/tolerance/tolerance.go) gives the reasons.

| difference or delay | limit | in explore |
| --- | --- | --- |
`
