package table

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/history"
	"lockchaos/internal/testtier"
	"lockchaos/report/stats"
	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// stalled runs a cell as if on real servers. In its first tries, the harness waits for 0.4 s of each 0.5 s. That
// is less than what the checker calls disturbed.
func stalled(t *testing.T, row, lock string, tries int) (*Table, []*results.Assessment) {
	t.Helper()
	table := planned(t, Defaults(), scenario.Local, row, lock)
	c := table.Rows[0].Cells[0]
	return table, drive(t, table, func(done []*results.Assessment) {
		table.Read(done)
		for _, r := range c.runs {
			if len(r.tries) == 0 || len(r.tries) > tries {
				continue
			}
			x := r.tries[len(r.tries)-1]
			h, err := history.Open(results.HistoryPath(x.Dir))
			if err != nil {
				t.Fatal(err)
			}
			for at := time.Duration(0); at < 20*time.Second; at += 500 * time.Millisecond {
				h.Events = append(h.Events, history.Event{Kind: history.Stall, T: at, Value: int64(400 * time.Millisecond)})
			}
			*x = try{Assessment: x.Assessment, of: x.of, answer: OneHolder}
			c.judge(x, h)
		}
	})
}

func terminal(t *testing.T, table *Table) string {
	t.Helper()
	var b strings.Builder
	if err := table.Terminal(&b, 0); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestDisturbedOutageIsRepeated(t *testing.T) {
	table, runs := stalled(t, "dies", "sentinel", 1)
	c := table.Rows[0].Cells[0]
	if c.Traffic == nil || !strings.Contains(c.Traffic.Page, "t1.2") || !strings.Contains(c.Page, "t1") {
		t.Errorf("the outage is not that of the second try: %+v", c.Traffic)
	}
	for _, a := range runs {
		saved, err := results.Judge(a.Dir)
		if err != nil || saved.Replaced != (a.Try == 0) {
			t.Errorf("%s: %v; replaced: %v", a.Key, err, saved.Replaced)
		}
	}
}

func TestDisturbedOutageIsNeverShown(t *testing.T) {
	table, runs := stalled(t, "dies", "sentinel", maxBusyTries)
	text := terminal(t, table)
	if table.Rows[0].Cells[0].Traffic != nil || strings.Contains(text, "3.0 s") || strings.Contains(text, "dead server") || !strings.Contains(text, busy) {
		t.Errorf("a disturbed figure is shown:\n%s", text)
	}
	if table.Gaps() != nil || len(runs) != maxCloseTries+maxBusyTries {
		t.Errorf("%d runs; a busy machine makes the call fail: %q", len(runs), table.Gaps())
	}
}

// Load cannot hide an outage, and cannot make a server give a lock twice.
func TestLoadSpoilsNoOtherResult(t *testing.T) {
	table, runs := stalled(t, "clock-jump", "single", maxBusyTries)
	c := table.Rows[0].Cells[0]
	if c.Answer != TwoHolders || table.outage(c).Text != noOutage || len(results.NotReplaced(runs)) != len(runs) {
		t.Errorf("%d runs:\n%s", len(runs), terminal(t, table))
	}
}

func TestGuardsRunOnlyWhereTheLockFails(t *testing.T) {
	table := simulate(t, Defaults(), "clock-jump", "single", "redlock")
	if failed, held := table.Rows[0].Cells[0], table.Rows[0].Cells[1]; len(failed.Data) != len(table.Guards) || len(held.Data) != 1 {
		t.Errorf("%d and %d guards ran", len(failed.Data), len(held.Data))
	}
}

func TestOnlyCalmRunsOfTheLockAloneAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		guard int
		try   try
		want  Answer
	}{
		"a run with a guard":   {1, try{answer: Broken}, OneHolder},
		"a disturbed try":      {0, try{answer: TwoHolders, doubt: tooBusy, busy: true}, OneHolder},
		"an inconclusive try":  {0, try{answer: TwoHolders, doubt: "a fault was not proved"}, TwoHolders},
		"an earlier close try": {0, try{answer: LateWrite}, LateWrite},
	} {
		cell := planned(t, Defaults(), scenario.Local, "dies-unreplicated", "sentinel").Rows[0].Cells[0]
		c.try.Assessment = &results.Assessment{}
		cell.runs[0].tries = []*try{{Assessment: c.try.Assessment, answer: OneHolder}}
		cell.runs[c.guard].tries = slices.Insert(cell.runs[c.guard].tries, 0, &c.try)
		cell.fill()
		if cell.Answer != c.want || (cell.Discarded != "") != c.try.busy {
			t.Errorf("%s: %s, expected %s; discarded: %q", name, cell.Answer, c.want, cell.Discarded)
		}
	}
}

// With fail_fast, a busy client may never reach the last nodes. One fault then breaks the lock, as in another row.
func TestBareMajorityIsAnotherRow(t *testing.T) {
	cut := simulate(t, Defaults(), "minority-clock", "redlock:hardened").Rows[0].Cells[0]
	x := planned(t, Defaults(), scenario.Local, "clock-jump", "redlock:hardened").Rows[0].Cells[0]
	a := *cut.runs[0].tries[0].Assessment
	a.Scenario = x.worst.Name
	if got := x.examine(x.attempts[0], &a); cut.Answer != TwoHolders || !got.busy {
		t.Errorf("%s; %+v", cut.Answer, got)
	}
}

func TestOwnLockGetsFencesIfItHasTokens(t *testing.T) {
	for lock, fences := range map[string]int{"single": 2, "redsync-single": 0} {
		a := *simulate(t, Defaults(), "paused", lock).Rows[0].Cells[0].runs[0].tries[0].Assessment
		table := planned(t, Defaults(), scenario.Local, "paused", "./host")
		table.Next(nil)
		a.Key = table.Rows[0].Cells[0].runs[0].key()
		keys, _ := table.Next([]*results.Assessment{&a})
		if len(keys) != 1+fences || table.Locks[0].Fenced != (fences > 0) {
			t.Errorf("a host like %s: %v", lock, keys)
		}
	}
}

func TestNoClaimWithoutProof(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	for name, spoil := range map[string]func(*Cell){
		"":                             func(*Cell) {},
		"a missing run":                func(c *Cell) { c.runs[0].tries = nil },
		"an unproved fault":            func(c *Cell) { c.runs[0].tries[0].doubt = "<script>" },
		"a failure in the simulation":  func(c *Cell) { c.Simulated = TwoHolders },
		"a failure at a random moment": func(c *Cell) { c.Rate = new(stats.NewRate(1, 20)) },
	} {
		table := simulate(t, Defaults(), "restarts-empty slow", "single", "single:hardened")
		c := table.Rows[0].Cells[1]
		spoil(c)
		c.fill()
		table.Conclude()
		credited := strings.Contains(strings.Join(table.Conclusion, " "), "Unless hardened, single also failed on an empty restart")
		praised := strings.Contains(strings.Join(table.Conclusion, " "), "failed on nothing")
		needless := table.data(c.lock, table.Guards[1]).Text == "not needed"
		if praised && c.Answer == Unclear || needless != credited {
			t.Errorf("%s: the fence is needless: %v; %q", name, needless, table.Conclusion)
		}
		right := table.data(c.lock, Guard{Name: workload.None}).Text == dataRight
		if word := holders(c).Text; credited != (name == "") || credited != (word == "no") || credited != right {
			t.Errorf("%s: %s, %q", name, word, table.Conclusion)
		}
	}
}

func TestGuardWithoutWorkIsNotPraised(t *testing.T) {
	table := simulate(t, Defaults(), "clock-jump", "single", "redlock")
	failed, held := table.Rows[0].Cells[0], table.Rows[0].Cells[1]
	fence, a := failed.runs[1], *held.runs[0].tries[0].Assessment
	a.Key = fence.key()
	fence.tries = []*try{failed.examine(fence.attempt, &a)}
	failed.fill()
	if got := table.data(failed.lock, table.Guards[1]).Text; got != undecided || !fence.again() {
		t.Errorf("%s; another try: %v", got, fence.again())
	}
}

func TestMoment(t *testing.T) {
	const ms = time.Millisecond
	asks := func(at time.Duration, host string) history.Event {
		return history.Event{T: at, Kind: history.Call, Do: history.Acquire, Host: host}
	}
	gets := func(host string, result history.Result, validity time.Duration) history.Event {
		return history.Event{Kind: history.Return, Do: history.Acquire, Host: host, Result: result, Validity: validity}
	}
	for name, c := range map[string]struct {
		events []history.Event
		want   moment
	}{
		"w2 asks too early":      {[]history.Event{asks(0, "w1"), asks(10*ms, "w2"), gets("w1", history.Failed, 0)}, moment{}},
		"w1 is refused":          {[]history.Event{asks(0, "w1"), gets("w1", history.Failed, 0), asks(10*ms, "w2")}, moment{refused: true}},
		"its library retries":    {[]history.Event{asks(0, "w1"), asks(2000*ms, "w2")}, moment{refused: true}},
		"w1 gets it at last":     {[]history.Event{asks(0, "w1"), gets("w1", history.Failed, 0), gets("w1", history.OK, ms), asks(0, "w2")}, moment{contended: true}},
		"w1 has no own deadline": {[]history.Event{gets("w1", history.OK, 0), asks(0, "w2"), gets("w2", history.OK, 0)}, moment{contended: true, toldInTime: true}},
	} {
		got := momentOf(&history.History{Events: c.events})
		got.to = 0
		if got != c.want {
			t.Errorf("%s: %+v, expected %+v", name, got, c.want)
		}
	}
}
