package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// suiteFile writes a suite with one scenario, and the given further keys.
func suiteFile(t *testing.T, keys string) string {
	t.Helper()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "own.yaml"), ownScenario(false))
	write(t, filepath.Join(dir, "known.txt"), "foreign-release-in-release\n")
	file := filepath.Join(dir, "suite.yaml")
	write(t, file, "suite: nightly\nscenarios: [own.yaml]\n"+keys)
	return file
}

func searchOf(lock string) string {
	return "searches:\n  - {name: ours, lock: " + lock + ", only: [overrun]}\n"
}

const (
	endlessSearch = "searches:\n  - {name: ours, lock: single, for: 1h}\n  - {name: later, lock: single, only: [overrun]}\n"
	oneComparison = "comparisons:\n  - {locks: [single], seeds: 0}\n"
)

// signalledNight sends a signal to a night as soon as its search has begun. It returns the exit code and the comment.
func signalledNight(t *testing.T, root string, signal os.Signal) (int, string) {
	t.Helper()
	c := command(t, "run", suiteFile(t, endlessSearch), "--on", "sim", "--results", root, "--format", "comment")
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if !stalltest.Eventually(func() bool { return strings.Contains(strings.Join(c.children(t), "\n"), " explore ") }) {
		t.Error("the search has not begun")
	}
	if err := c.cmd.Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
	return c.wait(t), c.out.String()
}

func savedReport(t *testing.T, root, file string) string {
	t.Helper()
	dir, err := results.Latest(root)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestFiveNights(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	root := t.TempDir()
	newest := filepath.Join(root, call.Latest)
	var marks []string
	for i, night := range []struct {
		lock          string
		code, compare int
		status        results.Status
		says          string
	}{
		{"single", 0, 64, results.Passed, "**passed**: the suite \"nightly\". 2 of 2 tests passed."},
		{"single", 0, 0, results.Passed, "**passed**: the suite \"nightly\"."},
		{"single-bare-del", 1, 1, results.Failed, "**FAILED**: the suite \"nightly\". 1 of 2 tests passed. Failed: the search \"ours\"."},
		{"", 130, 2, results.Unanswered, "**INCONCLUSIVE**: the suite \"nightly\". 1 of 3 tests passed. Inconclusive: the search \"ours\"; the search \"later\"."},
		{"single", 0, 0, results.Passed, "**passed**: the suite \"nightly\"."},
	} {
		var code int
		var comment string
		if night.lock == "" {
			code, comment = signalledNight(t, root, os.Interrupt)
		} else {
			c := command(t, "run", suiteFile(t, searchOf(night.lock)), "--on", "sim", "--results", root, "--format", "comment")
			code, comment = c.run(t), c.out.String()
		}
		if code != night.code || !strings.HasPrefix(comment, night.says) || comment != savedReport(t, root, "report.comment.md") {
			t.Errorf("night %d: exit code %d, and the comment:\n%s", i+1, code, comment)
		}
		if got := junitStatus(t, savedReport(t, root, "report.junit.xml")); got != night.status {
			t.Errorf("night %d: JUnit is %s", i+1, got)
		}
		changes := reads(t, night.compare, compareCommand(), newest, newest, "--fail-on", "new")
		if i == 4 { // the interrupted night is no baseline
			contains(t, "the comparison of the last night", changes, "gone: release-ignores-owner")
		}
		marks = append(marks, string(night.status))
	}
	for where, page := range map[string]string{"report": reported(t, root, "--trend"), "serve": served(t, root, "/trend")} {
		if got := trendOf(page); !slices.Equal(got, marks) {
			t.Errorf("the trend of %s is %q", where, got)
		}
	}
}

// The trend agrees with compare --fail-on new, for a search and for scenarios.
func TestOnlyANewFailureMakesANightRed(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for failure, night := range map[string]func(isBad bool) string{
		"<b>release-ignores-owner</b></a> (search ours): two holders": func(isBad bool) string { return suiteFile(t, searchOf(choose(isBad, "single", "single-bare-del"))) },
		"/none/t1/report.html\"><b>single × none, own</b>": func(isBad bool) string {
			file := suiteFile(t, "")
			write(t, filepath.Join(filepath.Dir(file), "own.yaml"), ownScenario(isBad))
			return file
		},
	} {
		root := t.TempDir()
		for _, isBad := range []bool{true, true, false, true} {
			command(t, "run", night(isBad), "--on", "sim", "--results", root).run(t)
		}
		for where, page := range map[string]string{"report": reported(t, root, "--trend"), "serve": served(t, root, "/trend")} {
			if got := trendOf(page); !slices.Equal(got, []string{"known", "known", "passed", "failed"}) {
				t.Errorf("the trend of %s is %q", where, got)
			}
			contains(t, where, page, failure, "nothing new")
		}
		command(t, "clean", "--keep", "1", "--results", root).expect(t, results.ExitExpected, "2 removed", "2 kept")
		if got := trendOf(reported(t, root, "--trend")); !slices.Equal(got, []string{"passed", "failed"}) {
			t.Errorf("after a clean-up, the trend is %q", got)
		}
	}
}

// Each seed gives other counts, but only the fault that compare names is worse.
func TestTheTrendMarksOnlyTheCellThatGotWorse(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	root := t.TempDir()
	for night, lock := range []string{"single:restart_delay=2s", "single"} {
		suite := filepath.Join(t.TempDir(), "suite.yaml")
		write(t, suite, fmt.Sprintf("suite: locks\nhammers:\n  - {name: ours, on: sim, locks: [%q], guard: [none], faults: [pause, restart], workers: 2, for: %ds}\n", lock, 60+10*night))
		command(t, "run", suite, "--results", root).expect(t, results.ExitExpected)
	}
	page := reported(t, root, "--trend")
	contains(t, "the trend", page, "<h2>Suite locks</h2>", "<b>single: restart</b></a> (hammer ours): ", "against 0 of")
	_, paused, _ := strings.Cut(page, "the holder is paused")
	paused, restarted, _ := strings.Cut(paused, "a server restarts")
	if strings.Contains(paused, ">worse: ") || strings.Count(restarted, ">worse: ") != 1 {
		t.Errorf("only the restart is worse:\n%s\n%s", paused, restarted)
	}
}

func TestKilledNightIsIncomplete(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	signalledNight(t, root, os.Kill)
	for _, junit := range []string{savedReport(t, root, "report.junit.xml"), reported(t, filepath.Join(root, call.Latest), "--format", "junit")} {
		if got := junitStatus(t, junit); got != results.Unanswered {
			t.Errorf("JUnit is %s:\n%s", got, junit)
		}
	}
	contains(t, "the report", reported(t, root), "passed: scenarios.", "INCONCLUSIVE: the search \"ours\".", "was killed")
}

// The shards of a night give the answer of a single call. A missing shard leaves the night incomplete.
func TestNightInShards(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	suite := suiteFile(t, searchOf("single-bare-del, accept: known.txt")+oneComparison)
	shards, root := t.TempDir(), t.TempDir()
	shard := func(suite, part string) *chaos {
		return command(t, "run", suite, "--on", "sim", "--shard", part, "--results", shards)
	}
	shard(suite, "1/2").expect(t, 0, "the suite \"nightly\", shard 1/2. 2 of 2 tests passed.")
	contains(t, "merge", reads(t, 2, mergeCommand(), shards, "--results", t.TempDir()), "0 of 3 tests passed.", "no shard has a result of it")
	shard(suite, "0/2").expect(t, 0, "3 of 3 tests passed.")
	contains(t, "merge", reads(t, 0, mergeCommand(), shards, "--results", root), "passed: the suite \"nightly\". 3 of 3 tests passed.", "2 of 2 runs", "Found no new bug in 7 test cases")

	night := filepath.Base(only(t, root))
	contains(t, "the list", served(t, root, "/"), `href="/runs/`+night+`/versus.locks/versus.html"`)
	contains(t, "the page", served(t, root, "/runs/"+night+"/"), `href="./versus.locks/versus.html"`, `href="./explore.ours/report.html"`, "foreign-release-in-release")
	served(t, root, "/runs/"+night+"/explore.ours/report.html")
	contains(t, "the comparison", served(t, root, "/runs/"+night+"/versus.locks/versus.html"), "Updates lost in these cases")

	shard(suiteFile(t, searchOf("single")), "1/2").expect(t, 0)
	contains(t, "merge", reads(t, 64, mergeCommand(), shards, "--results", root), "not from the same command")
}

func TestNightRepeatsItsFailures(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	suite, root := suiteFile(t, searchOf("single-bare-del")+"  - {lock: single, only: [overrun]}\n"), t.TempDir()
	own := filepath.Join(filepath.Dir(suite), "own.yaml")
	write(t, own, ownScenario(true))
	command(t, "run", suite, "--on", "sim", "--results", root).expect(t, 1, "1 of 3 tests passed. Failed: scenarios; the search \"ours\".")
	write(t, own, ownScenario(false))
	command(t, "run", "--failed", "--results", root).expect(t, 1, "1 of 1 run", "1 of 2 tests passed. Failed: the search \"ours\".")
	if marks := trendOf(reported(t, root, "--trend")); len(marks) != 1 {
		t.Errorf("the repetition counts as a night: %q", marks)
	}
}

func TestWrongPartsOfSuites(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	search := func(key string) string { return "searches:\n  - lock: single\n    " + key + "\n" }
	comparison := func(key string) string { return "comparisons:\n  - locks: [single]\n    " + key + "\n" }
	for keys, says := range map[string]string{
		search("depth: 0"):        `5: searches[0].depth: 0: expected more than 0`,
		search("depth: 1.5"):      `5: 1.5, expected a whole number`,
		search("for: soon"):       `5: "soon" is not a duration`,
		search("nodes: 3"):        `5: searches[0].nodes: 3: single uses 1 node`,
		search("nodes: postgres"): `5: searches[0].nodes: single has its own nodes`,
		search("nodes: 0"):        `5: searches[0].nodes: 0: expected more than 0`,
		"searches:\n  - lock: sh -c true\n    nodes: etcd\n": `5: searches[0].nodes: etcd: expected 1 to 5, or postgres`,
		search("on: remote"):                   `5: searches[0].on: "remote": expected local or sim`,
		search("options: {colour: red}"):       `5: searches[0].options: `,
		search("options: {max_retries: abc}"):  `5: searches[0].options: max_retries=abc: "abc" is not a valid value`,
		search("only: [contension]"):           `5: searches[0].only: "contension" is no test program of this lock and no fault, did you mean contention?`,
		search("accept: absent.txt"):           `5: searches[0].accept: open `,
		search("accept: own.yaml"):             `5: searches[0].accept: `,
		search("only: []"):                     `5: searches[0].only: an empty list`,
		search("name: ../x"):                   `5: searches[0].name: "../x"`,
		search("deep: 1"):                      `5: unknown field "deep"`,
		"searches:\n  - {depth: 1}\n":          `4: searches[0]: no lock given`,
		"searches:\n  - lock: redsnyc@4.6.0\n": `4: searches[0].lock: `,
		search("depth: 1\n  - lock: single"):   `6: searches[1].name: two entries have the name single`,
		comparison("work: 3s"):                 `5: comparisons[0].work: 3s: expected less than 2.7s`,
		comparison("down_after: 1ms"):          `5: comparisons[0].down_after: 1ms: expected`,
		"comparisons:\n  - locks: [singel]\n":  `4: comparisons[0].locks: unknown lock system "singel"`,
		"comparisons:\n  - {name: without}\n":  `4: comparisons[0]: no locks given`,
		comparison("workload: paymnt\n"):       `5: comparisons[0].workload: "paymnt"`,
		"searches:\n  - redis-py@8.2.1\n":      `4: `,
	} {
		file := suiteFile(t, keys)
		contains(t, keys, reads(t, 64, lintCommand(), file), file+":"+says)
	}
	root, file := t.TempDir(), suiteFile(t, search("only: [waiter]"))
	contains(t, "--lock", reads(t, 64, runCommand(), file, "--lock", "redlock", "--results", root), "cannot run with --lock")
	command(t, "run", file, "--on", "sim", "--results", root).expect(t, 64, file+`:5: searches[0].only: "waiter" is no test program`, `INCONCLUSIVE: the suite "nightly"`)
}

// A library keeps its place in the trend after an upgrade.
func TestLibraryKeepsItsSubject(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	var seen []string
	for _, version := range []string{"4.3.0", "4.6.0"} {
		what, err := find([]string{suiteFile(t, fmt.Sprintf("searches:\n  - lock: redsync@%s\ncomparisons:\n  - locks: [single, redsync@%[1]s]\n", version))}, "local")
		if err != nil {
			t.Fatal(err)
		}
		parts, err := suiterun.Plan(what.parted, "local", nil)
		if err != nil {
			t.Fatal(err)
		}
		seen = append(seen, fmt.Sprint(parts[0].Title(), parts[0].Series(), parts[1].Series()))
	}
	if seen[0] != seen[1] || !strings.HasPrefix(seen[0], "search redsync-mutex") {
		t.Errorf("%q", seen)
	}
}

// The call of a part has each key of its entry.
func TestKeysOfPartsBecomeFlags(t *testing.T) {
	t.Parallel()
	what, err := find([]string{suiteFile(t, `searches:
  - {lock: sh -c true, nodes: postgres, clock: real, on: local, hosts: 3, ttl: 2s, depth: 2, for: 1m, keep_going: true, only: [overrun, death], options: {a: "1"}}
  - {lock: single, nodes: 1, replica: true}
comparisons:
  - {locks: [single, redlock], on: sim, ttl: 4s, work: 1s, hosts: 4, workload: payment, persistence: none, down_after: 2s, seeds: 0}
`)}, "local")
	if err != nil {
		t.Fatal(err)
	}
	parts, err := suiterun.Plan(what.parted, "local", nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{
		`explore --clock=real --depth=2 --for=1m0s --hosts=3 --keep-going=true --lock=sh -c true --nodes=postgres --on=local --only=overrun,death --option=a="1" --ttl=2s`,
		"explore --lock=single --nodes=1 --replica=true",
		"versus --down-after=2s --hosts=4 --locks=single,redlock --on=sim --persistence=none --seeds=0 --ttl=4s --work=1s --workload=payment",
	} {
		if got := strings.Join(parts[i].Call, " "); got != want {
			t.Errorf("part %d: %s", i+1, got)
		}
	}
}

// A folder of somebody else cannot make a reader leave it.
func TestPartsStayInTheirFolder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, results.ResultFile), `{"format": "lockchaos-result", "version": 1, "kind": "run", "complete": true, "parts": [{"kind": "run", "name": ".."}]}`)
	if r := resultstore.Open(dir); r.Parts != nil || r.Status() != results.Unanswered || !strings.Contains(r.Gap, "part 1 has no valid kind or name") {
		t.Errorf("%+v", r)
	}
}
