package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// spelling is the value of --lock, and that of --nodes.
type spelling struct{ lock, nodes string }

func (s spelling) flags(lockFlag string) []string {
	if s.nodes == "" {
		return []string{lockFlag, s.lock}
	}
	return []string{lockFlag, s.lock, "--nodes", s.nodes}
}

// savedLocks describes the lock of each run in the folders that match a pattern. Equal ones appear once.
func savedLocks(t *testing.T, pattern string) []string {
	t.Helper()
	var all []string
	runs, _ := filepath.Glob(filepath.Join(pattern, "*", "t1"))
	for _, run := range runs {
		var m results.Manifest
		var o struct {
			Lock struct {
				System       string
				Nodes, Tries int
			}
			Subject *stepping.Subject
		}
		if err := results.Load(run, results.ManifestFile, &m); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(m.Options, &o); err != nil {
			t.Fatal(err)
		}
		if s := o.Subject; s != nil {
			all = append(all, fmt.Sprint(s.System, " ", s.Nodes, " ", s.Options["tries"]))
		} else {
			all = append(all, fmt.Sprint(o.Lock.System, " ", o.Lock.Nodes, " ", o.Lock.Tries))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Promise: each spelling of a lock means the same in every command.
func TestSpellingsOfALock(t *testing.T) {
	const paused = "single/pause-after-acquire"
	run := []string{"run", paused, "--on", "sim", "--guard", "none"}
	first := t.TempDir()
	command(t, append(run, "--results", first)...).expect(t, results.ExitExpected)
	saved, _ := filepath.Glob(filepath.Join(first, "2*", "single.*", "none", "t1"))

	for s, want := range map[spelling]string{
		{"redlock:nodes=3:tries=2", ""}:  "redlock 3 2",
		{"redlock:tries=2", "3"}:         "redlock 3 2",
		{"redlock:nodes=4:tries=2", ""}:  "redlock 4 2",
		{"redlock:tries=4:nodes=5", "5"}: "redlock 5 4",
	} {
		t.Run(s.lock+","+s.nodes, func(t *testing.T) {
			check := func(name, folders string) {
				t.Helper()
				if got := savedLocks(t, folders); !slices.Equal(got, []string{want}) {
					t.Errorf("%s ran %q, expected %q", name, got, want)
				}
			}
			root := t.TempDir()
			for _, call := range [][]string{
				slices.Concat([]string{"hammer", "--on", "sim", "--faults", "none", "--for", "1s", "--guard", "none"}, s.flags("--locks")),
				slices.Concat([]string{"versus", "--on", "sim", "--faults", "pause", "--seeds", "0"}, s.flags("--locks")),
				slices.Concat([]string{"explore", "--only", "overrun,lost-reply"}, s.flags("--lock")),
				slices.Concat(run, s.flags("--lock")),
			} {
				command(t, append(call, "--results", filepath.Join(root, call[0]))...).expect(t, results.ExitExpected)
				check(call[0], filepath.Join(root, call[0], "2*", "redlock*"))
			}

			// replay saves nothing, but the simulation gives the same lock the same times.
			var judged results.Assessment
			ran, _ := filepath.Glob(filepath.Join(root, "run", "2*", "redlock*", "none", "t1"))
			if err := results.Load(ran[0], results.VerdictFile, &judged); err != nil {
				t.Fatal(err)
			}
			command(t, append([]string{"replay", saved[0]}, s.flags("--lock")...)...).expect(t, results.ExitUnexpected, judged.Verdict.Findings[0].Headline())

			// Only a search has a key for its nodes.
			text, nodes := s.lock, ""
			if s.nodes != "" {
				nodes = ", nodes: " + s.nodes
			}
			if !strings.Contains(text, "nodes=") {
				text += ":nodes=" + s.nodes
			}
			suite := filepath.Join(root, "suite.yaml")
			write(t, suite, fmt.Sprintf(`suite: a
scenarios: [%s]
locks: [%q]
searches: [{lock: %q%s, only: [overrun, lost-reply]}]
hammers: [{locks: [%[2]q], faults: [none], for: 1s, guard: [none]}]
`, paused, text, s.lock, nodes))
			command(t, "run", suite, "--on", "sim", "--results", filepath.Join(root, "suite")).expect(t, results.ExitExpected)
			parts, _ := filepath.Glob(filepath.Join(root, "suite", "2*", "*", results.ResultFile))
			if len(parts) != 3 {
				t.Errorf("the suite has the parts %q", parts)
			}
			for _, part := range parts {
				check(part, filepath.Join(filepath.Dir(part), "redlock*"))
			}
		})
	}
}

// A library or an adapter needs real servers, so this test ends where the commands have read their lock.
func TestSpellingsOfAnAdapter(t *testing.T) {
	for want, spellings := range map[string][]spelling{
		"[./my a:b] 3 app:{lock}":                                   {{"key=app:{lock} ./my a:b", "3"}, {"key=app:{lock} ./my a:b:nodes=3", ""}, {"nodes=3 key=app:{lock} ./my a:b", "3"}},
		"[" + cluster.Self + " host node-redlock@4.2.0 acquire] 3 ": {{"node-redlock@4.2.0", "3"}, {"node-redlock@4.2.0:nodes=3", ""}, {"node-redlock@4.2.0:nodes=3", "3"}},
	} {
		for _, s := range spellings {
			var err error
			texts := []string{s.lock}
			if s.nodes != "" {
				texts, err = deployment.OnNodes(texts, s.nodes)
			}
			columns, errOfHammer := deployment.Parse(texts, experiment.Servers{TTL: experiment.Given(time.Second)})
			text, errOfFlags := chooseLock(s.lock, nil, s.nodes)
			l, errOfRun := scenario.ParseLock(text)
			nodes, _ := strconv.Atoi(s.nodes)
			subject, errOfSearch := search.NewSubject(s.lock, stepping.Subject{Nodes: nodes})
			if err := errors.Join(err, errOfHammer, errOfFlags, errOfRun, errOfSearch); err != nil {
				t.Fatalf("%v: %v", s, err)
			}
			for name, got := range map[string]string{
				"hammer and versus": fmt.Sprintf("%v %s %s", columns[0].Command, columns[0].Lock.Layout, columns[0].Lock.Key),
				"run and replay":    fmt.Sprintf("%v %s %s", l.Command, l.Layout, l.Key),
				"explore":           fmt.Sprintf("%v %d %s", subject.Command, subject.Nodes, subject.Key),
			} {
				if got != want {
					t.Errorf("%v in %s: %s, expected %s", s, name, got, want)
				}
			}
		}
	}
}

func TestACommandSaysWhyItCannotRunALock(t *testing.T) {
	for args, why := range map[string]string{
		"run --lock sentinel:hardened":                    "hardened is a setting of the servers",
		"run --lock sentinel:wait=3":                      "wait is 3, expected 0 to 2",
		"run --lock redlock --nodes 9":                    "expected 3 to 7",
		"run --lock redlock:tries=1 --option tries=2":     "tries is given twice",
		"explore --lock ./my:maxmemory=1gb":               "maxmemory=1gb is a setting of the servers",
		"explore --lock redlock:watchdog=true":            "makes each renewal itself",
		"explore --lock redlock:nodes=3 --nodes 5":        "uses 3 nodes",
		"explore --lock redlock:tries=1 --option tries=2": "tries is given twice",
		"explore --lock redlock:nodes=7":                  "redlock:nodes=7: explore has at most 5 nodes",
		"explore --lock redlock --option tries=abc":       `"abc" is not a valid value of tries`,
		"explore --lock redlock --option trys=1":          `unknown setting "trys"`,
		"versus --locks single --nodes managed --on sim":  "lacks the servers of nodes=managed",
		"hammer --locks single --nodes managed --on sim":  "lacks the servers of nodes=managed",
		"hammer --locks redlock:nodes=3 --nodes 5":        "names its nodes twice",
	} {
		command(t, append(strings.Fields(args), "--results", t.TempDir())...).expect(t, results.ExitUsage, why)
	}
}

func TestAReplaySaysWhyItCannotUseALock(t *testing.T) {
	root := t.TempDir()
	command(t, "run", "redlock/stale-message", "--on", "sim", "--guard", "none", "--results", root).expect(t, results.ExitExpected)
	run := filepath.Join(only(t, root), "redlock.stale-message", "none", "t1")
	for lock, why := range map[string]string{
		"single":              "has other servers (one Redis) than the saved run (5 independent Redis)",
		"redlock:nodes=3":     "has other servers (3 independent Redis)",
		"nodes=5 sh -c false": "the saved faults are timed for redlock with its options",
	} {
		command(t, "replay", run, "--lock", lock).expect(t, results.ExitUsage, why)
	}
}
