package confirm

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/testkit/testtier"
)

// stalled runs a cell as if on real servers. In its first tries, the harness waits for 0.4 s of each 0.5 s. That
// is less than what the checker calls disturbed.
func stalled(t *testing.T, row, lock string, tries int) (*trial, []*results.Assessment) {
	t.Helper()
	table := planned(t, search.Defaults(), scenario.Local, row, lock)
	c := table.cells[0]
	return table, drive(t, table, func(done []*results.Assessment) {
		table.count(done)
		for _, r := range c.runs {
			if len(r.tries) == 0 || len(r.tries) > tries {
				continue
			}
			a := lastOf(done, r)
			h, err := history.Open(results.HistoryPath(a.Dir))
			if err != nil {
				t.Fatal(err)
			}
			addStalls(h, "", 500*time.Millisecond, 400*time.Millisecond)
			r.tries[len(r.tries)-1].Aimed = r.attempt.Judge(h, a.Verdict, !r.guard.IsNone())
		}
	})
}

// lastOf returns the last try of a run.
func lastOf(done []*results.Assessment, r *run) (last *results.Assessment) {
	for _, a := range done {
		if a.First() == r.key() {
			last = a
		}
	}
	return last
}

// firstRuns returns a table after its runs, and the first run of each cell.
func firstRuns(t *testing.T, rows string, locks ...string) (table *trial, first []*results.Assessment) {
	table = planned(t, search.Defaults(), scenario.Simulation, rows, locks...)
	done := drive(t, table, func([]*results.Assessment) {})
	for _, c := range table.cells {
		first = append(first, lastOf(done, c.runs[0]))
	}
	return table, first
}

func judgedAs(answer checker.Exclusion, doubt string, isDisturbed bool) *tally.SearchRun {
	return &tally.SearchRun{Aimed: checker.Aimed{Worst: checker.Worst{Answer: answer}, Doubt: doubt, IsDisturbed: isDisturbed}, Page: "a page"}
}

// addStalls puts stalls in the place of some vain acquires, so that the history stays well-formed.
func addStalls(h *history.History, node string, every, length time.Duration) {
	var next time.Duration
	calls := map[int64]*history.Event{}
	for i := range h.Events {
		switch e := &h.Events[i]; {
		case e.Kind == history.Call:
			calls[e.Op] = e
		case e.Kind == history.Return && e.Do == history.Acquire && e.Result != history.OK && e.T >= next:
			next = e.T + every
			for _, e := range []*history.Event{calls[e.Op], e} {
				*e = history.Event{Seq: e.Seq, T: e.T, Kind: history.Stall, Node: node, Value: int64(length)}
			}
		}
	}
}

// A stall can hide a failure at the end of a lease.
func TestAStalledTryIsRepeated(t *testing.T) {
	table, runs := stalled(t, "dies", "sentinel", 1)
	if len(runs) != 2 || !runs[0].Replaced || table.shown() != "one-holder" || table.gaps() != nil {
		t.Errorf("%d runs:\n%s", len(runs), terminal(t, table))
	}
}

// Load cannot make a server give a lock twice.
func TestLoadSpoilsNoOtherResult(t *testing.T) {
	table, runs := stalled(t, "clock-jump", "single", maxBusyTries)
	c := table.cells[0]
	if c.Answer != checker.TwoHolders || len(results.NotReplaced(runs)) != len(runs) {
		t.Errorf("%d runs:\n%s", len(runs), terminal(t, table))
	}
}

func TestGuardsRunOnlyWhereTheLockFails(t *testing.T) {
	table := simulate(t, search.Defaults(), "clock-jump", "single", "redlock")
	if failed, held := table.cells[0], table.cells[1]; len(failed.Data) != len(table.Guards) || len(held.Data) != 1 {
		t.Errorf("%d and %d guards ran", len(failed.Data), len(held.Data))
	}
}

func TestOnlyCalmRunsOfTheLockAloneAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		guard int
		try   *tally.SearchRun
		want  checker.Exclusion
	}{
		"a run with a guard":   {1, judgedAs(checker.Broken, "", false), checker.OneHolder},
		"a disturbed try":      {0, judgedAs(checker.TwoHolders, "busy", true), checker.OneHolder},
		"an inconclusive try":  {0, judgedAs(checker.TwoHolders, "a fault was not proved", false), checker.TwoHolders},
		"an earlier close try": {0, judgedAs(checker.LateWrite, "", false), checker.LateWrite},
	} {
		cell := planned(t, search.Defaults(), scenario.Local, "dies-unreplicated", "sentinel").cells[0]
		cell.runs[0].tries = []*tally.SearchRun{judgedAs(checker.OneHolder, "", false)}
		cell.runs[c.guard].tries = slices.Insert(cell.runs[c.guard].tries, 0, c.try)
		cell.count()
		if cell.Answer != c.want || (cell.Discarded != "") != c.try.IsDisturbed {
			t.Errorf("%s: %s, expected %s; discarded: %q", name, cell.Answer, c.want, cell.Discarded)
		}
	}
}

// With fail_fast, a busy client may never reach the last nodes. One fault then breaks the lock, as in another row.
func TestBareMajorityIsAnotherRow(t *testing.T) {
	cut, first := firstRuns(t, "minority-clock", "redlock:hardened")
	x := planned(t, search.Defaults(), scenario.Local, "clock-jump", "redlock:hardened").cells[0]
	if got := x.runs[0].judged(first[0]); cut.cells[0].Answer != checker.TwoHolders || !got.IsDisturbed {
		t.Errorf("%s; %+v", cut.cells[0].Answer, got)
	}
}

func TestOwnLockGetsFencesIfItHasTokens(t *testing.T) {
	for lock, fences := range map[string]int{"single": 2, "redsync-single": 0} {
		_, first := firstRuns(t, "paused", lock)
		table := planned(t, search.Defaults(), scenario.Local, "paused", "./host")
		first[0].Key = ask(table.cells[0].runs[:1])[0]
		runs, _ := table.next(first)
		keys := ask(runs)
		if len(keys) != 1+fences || table.Locks[0].Fenced != (fences > 0) {
			t.Errorf("a host like %s: %v", lock, keys)
		}
	}
}

func TestGuardWithoutWorkIsNotPraised(t *testing.T) {
	table, first := firstRuns(t, "clock-jump", "single", "redlock")
	failed, held := table.cells[0], first[1]
	fence := failed.runs[1]
	fence.tries = []*tally.SearchRun{fence.judged(held)}
	failed.count()
	if got := failed.Lock.Protection(table.Guards[1]).State; got != tally.DataUnproved || !fence.again() {
		t.Errorf("%d; another try: %v", got, fence.again())
	}
}

func TestNoClaimWithoutProof(t *testing.T) {
	testtier.In(t, testtier.CI)
	for name, spoil := range map[string]func(*cell){
		"":                             func(*cell) {},
		"a missing run":                func(c *cell) { c.runs[0].tries = nil },
		"an unproved fault":            func(c *cell) { c.runs[0].tries[0].Doubt = "<script>" },
		"a failure in the simulation":  func(c *cell) { c.Simulated = checker.TwoHolders },
		"a failure at a random moment": func(c *cell) { c.Rate = new(stats.NewRate(1, 20)) },
	} {
		table := simulate(t, search.Defaults(), "restarts-empty slow", "single:hardened")
		c := table.cells[0]
		spoil(c)
		c.count()
		needless := c.Lock.Protection(table.Guards[1]).State == tally.NotNeeded
		right := c.Lock.Protection(table.Guards[0]).IsRight()
		if word, isProved := terminal(t, table), name == ""; isProved != regexp.MustCompile(c.Fault.Title+` +one holder`).MatchString(word) || isProved != needless || isProved != right {
			t.Errorf("%s: %s; the fence is needless: %t; the data is right: %t", name, word, needless, right)
		}
	}
}

// Each further way runs once. The cell takes the failure that needs least, and the guards run in that way.
func TestFurtherWayDecides(t *testing.T) {
	table := planned(t, search.Defaults(), scenario.Local, "restarts", "nodes=5 ./host")
	c := table.cells[0]
	for _, r := range c.runs {
		x := judgedAs(checker.OneHolder, "", false)
		x.Condition = r.attempt.Condition
		if only := r.attempt.Condition; only.Has(tally.Race) && only.Has(tally.SlowDisk) {
			x.Answer = checker.TwoHolders
		} else if only.Has(tally.Race) {
			x.Answer = checker.LateWrite
		}
		if r.guard.IsNone() {
			r.tries, r.asked = []*tally.SearchRun{x}, 1
		}
	}
	c.count()
	if c.Answer != checker.LateWrite || c.Ways.Only.Short != "race" {
		t.Errorf("%s, %+v", c.Answer, c.Ways.Only)
	}
	for _, r := range c.runs {
		if isGuard := !r.guard.IsNone() && !r.guard.Tokens; isGuard && c.needs(r) != (r.attempt == c.decisive) {
			t.Errorf("%s runs in the way %q: %t", r.guard.Name, r.attempt.Words, c.needs(r))
		}
	}
}

// A stale holder shows the bug of etcd's client only if nothing else kept it.
func TestKnownBug(t *testing.T) {
	_, contended := firstRuns(t, "paused", "single")
	for _, c := range []struct{ row, lock, finding, want string }{
		{"cut-off", "etcd", checker.StaleHolder, "etcd/late-done"},
		{"cut-off", "etcd", checker.DoubleGrant, ""},
		{"paused", "etcd", checker.StaleHolder, ""},
		{"cut-off", "postgres", checker.StaleHolder, ""},
	} {
		table := planned(t, search.Defaults(), scenario.Local, c.row, c.lock)
		cell := table.cells[0]
		a := *contended[0]
		a.Verdict = &checker.Verdict{Findings: []checker.Finding{{ID: c.finding}}, Incidents: a.Verdict.Incidents}
		cell.runs[0].tries = []*tally.SearchRun{cell.runs[0].judged(&a)}
		cell.count()
		if text := terminal(t, table); strings.Contains(text, "A known bug") != (c.want != "") || !strings.Contains(text, c.want) {
			t.Errorf("%v:\n%s", c, text)
		}
	}
}
