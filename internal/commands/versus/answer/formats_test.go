package answer

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/text/lists"
)

// mixed has each kind of cell. nats was not run, as after an interrupt.
func mixed(t *testing.T) *export.File {
	fails := func(c *tally.WorstCase) bool {
		return isPaused(c) || c.Fault.Stored() == "restarts-empty" && c.Lock.Stock
	}
	a := answered(t, search.Defaults(), "dies restarts-empty evicts paused", fails, "single", "single:hardened", "redlock", "nats")
	at(a, "restarts-empty", 2).Ways.Only = tally.When(tally.Race, "in a race").And(tally.When(tally.SlowDisk, "with a slow disk"))
	for _, c := range lists.Where(a.Locks[3].Cases, func(c *tally.WorstCase) bool { return c.Skip == nil }) {
		c.Answer, c.Doubts, c.NotRun = checker.Unclear, []string{"it never began"}, true
		c.Data = nil
	}
	count(a, oneTrial(catalogue.Crash, trial.Down, ""), tally.Counts{}, oneTrial(catalogue.Crash, trial.Held, ""))
	loop := func(median time.Duration) []runner.Loop {
		return slices.Repeat([]runner.Loop{{Median: median, P99: 2 * median, Rate: 1 / median.Seconds()}}, 4)
	}
	a.Locks[0].Cost = export.Cost{Loops: loop(time.Millisecond), Turns: [][]runner.Loop{loop(time.Millisecond)}}
	a.Locks[1].Cost = export.Cost{Busy: true}
	a.Locks[2].Cost = export.Cost{Loops: loop(2 * time.Millisecond), TokenLoops: loop(5 * time.Millisecond)}
	a.Locks[2].Cost.Turns, a.Locks[2].Cost.TokenTurns = [][]runner.Loop{loop(2 * time.Millisecond)}, [][]runner.Loop{loop(5 * time.Millisecond)}
	a.Locks[3].Cost = export.Cost{Error: "dial tcp: <script>"}
	Conclude(a)
	return a
}

func TestFormatsAgree(t *testing.T) {
	a := mixed(t)
	saved := reloaded(t, a)
	golden.Check(t, "testdata/terminal.golden", terminal(t, a, false))
	if !maps.Equal(allFormats(t, saved), allFormats(t, a)) {
		t.Errorf("a saved table shows:\n%s", terminal(t, saved, true))
	}
	for format, rest := range allFormats(t, a) {
		if strings.Contains(rest, "dial tcp") != (format == "terminal" || format == "verbose") {
			t.Errorf("only a terminal shows a raw error, and this is the %s", format)
		}
		next := func(words string) {
			var found bool
			if _, rest, found = strings.Cut(rest, words); !found {
				t.Fatalf("the %s lacks %q at its place", format, words)
			}
		}
		for _, words := range []string{catalogue.Restart.Title, "two holders", "one holder", "two holders", "Cost", "Seen in a race, and with a slow disk.", advice(a)} {
			next(words)
		}
	}
}

// Only work that goes on is green, and only a scripted trial measures that.
func TestOneHolderIsNotGreen(t *testing.T) {
	var green []string
	for _, b := range documentOf(mixed(t), "").Blocks {
		if grid, isTable := b.(document.Table); isTable {
			for _, r := range grid.Groups[0] {
				for i, c := range r.Cells {
					if c.Tone == document.Good || c.Text == "ok" {
						green = append(green, fmt.Sprint(r.Label, ", ", grid.Columns[i].Name, ": ", c.Text, ", ", c.Tone))
					}
				}
			}
		}
	}
	if !slices.Equal(green, []string{"a machine dies, redlock: ok, safe"}) {
		t.Error(green)
	}
}

func TestCellShowsTheWorstOfAllTrials(t *testing.T) {
	ok := func(work trial.Outcome) tally.Counts { return oneTrial(catalogue.Flush, work, "") }
	broke := func() tally.Counts { return oneTrial(catalogue.Flush, trial.Held, "state-loss") }
	for name, c := range map[string]struct {
		searched checker.Exclusion
		scripted tally.Counts
		word     string
		answer   checker.Exclusion
	}{
		"both hold":               {checker.OneHolder, ok(trial.Back), "recovers", checker.OneHolder},
		"only the search breaks":  {checker.TwoHolders, ok(trial.Held), "two holders *", checker.TwoHolders},
		"only the script breaks":  {checker.OneHolder, broke(), "two holders", checker.TwoHolders},
		"a script needs no race":  {checker.TwoHolders, broke(), "two holders", checker.TwoHolders},
		"the search has no proof": {checker.Unclear, ok(trial.Held), "untested", checker.Unclear},
		"another violation":       {checker.Broken, ok(trial.Held), "bug *", checker.Broken},
	} {
		a := answered(t, search.Defaults(), "flushed", isPaused, "redlock")
		cell := a.Locks[0].Cases[0]
		cell.Answer, cell.Story = c.searched, "a story"
		if c.searched.Failed() {
			cell.Ways.Only = tally.When(tally.Race, "in a race")
		}
		count(a, c.scripted)
		if text := allFormats(t, reloaded(t, a))["terminal"]; !strings.Contains(text, "the cache "+c.word+" Updates") || cell.Answer != c.answer {
			t.Errorf("%s: %s in %s", name, cell.Answer, text)
		}
	}
}

func TestUsersTextStaysText(t *testing.T) {
	a := answered(t, search.Defaults(), "paused", isPaused, "single")
	const text = "<script>\x1b"
	l := a.Locks[0]
	a.Command, l.Head, l.Variant = text, text, text
	l.Cases[0].Remedy = &tally.Hardening{Answer: checker.OneHolder, Safeguards: []remedy.Remedy{{Title: text, Price: text + "`", Steps: []remedy.Step{{Words: text}}}}}
	if all := written(t, a, "html") + written(t, a, "markdown"); strings.Contains(strings.ReplaceAll(all, `\<`, ""), "<script>") {
		t.Error(all)
	}
	if all := terminal(t, a, true); strings.Contains(all, "\x1b") {
		t.Error(all)
	}
}

func TestFewSeedsShowNoRate(t *testing.T) {
	a := answered(t, search.Defaults(), "paused", isPaused, "single")
	a.Locks[0].Cases[0].Rate = new(stats.NewRate(1, 1))
	for seeds, shown := range map[int]bool{20: false, 200: true} {
		a.Locks[0].Moments = seeds
		if strings.Contains(written(t, a, "html"), "Injected at a random moment") != shown {
			t.Errorf("%d seeds: a rate is shown: %v", seeds, !shown)
		}
	}
}

func TestOtherTimesAreACondition(t *testing.T) {
	a := answered(t, search.Defaults(), "dies-unreplicated paused", func(*tally.WorstCase) bool { return true }, "sentinel:stock")
	c := at(a, "dies-unreplicated", 0)
	c.Ways.Only, c.Remedy = tally.When(tally.OtherTimes, "with a TTL of 44s"), &tally.Hardening{Answer: checker.Unclear}
	for format, text := range allFormats(t, a) {
		if !strings.Contains(text, "With a TTL of 3s, the lock failed in 1 of 2 tests") || !strings.Contains(text, "* Seen with a TTL of 44s. Not seen with a TTL of 3s.") {
			t.Errorf("%s: %s", format, text)
		}
	}
	c.Rate = new(stats.NewRate(1, 1)) // a random moment has the user's TTL
	count(a)
	if text := terminal(t, a, false); strings.Contains(text, "Not seen") {
		t.Error(text)
	}
}

func TestStrongerRemedyReplacesTheWeaker(t *testing.T) {
	a := answered(t, search.Defaults(), "hangs split", func(*tally.WorstCase) bool { return true }, "sentinel:stock")
	for i, n := range []int{2, 1} {
		r := remedy.Wait(n, 2)
		r.Rank = n
		a.Locks[0].Cases[i].Remedy = &tally.Hardening{Answer: checker.OneHolder, Safeguards: []remedy.Remedy{remedy.NoEviction(), r}}
	}
	want := regexp.MustCompile(`B. Wait until 1 .* C. Wait until 2 of 2 replicas have the lock - Fixes: a server hangs, together with A - Replaces: B`)
	if text := allFormats(t, a)["terminal"]; !want.MatchString(text) {
		t.Error(text)
	}
}

func TestFiguresHaveOnlyDigitsThatHold(t *testing.T) {
	for want, rates := range map[string][]float64{
		"490": {486, 492, 494}, "500": {486, 452, 530}, "300–600": {486, 336, 552}, "5100": {5130}, "0.17": {0.171, 0.168}, "9–10": {9.4, 9.8},
	} {
		var turns [][]runner.Loop
		for _, r := range rates {
			turns = append(turns, []runner.Loop{{Rate: r}})
		}
		if got := rate.in(turns, 0); got != want {
			t.Errorf("%v: %s, expected %s", rates, got, want)
		}
	}
}

func TestPageRepeatsOnlyFaultsThatTheFlagTakes(t *testing.T) {
	a := answered(t, search.Defaults(), "no-fault paused", isPaused, "single")
	if page := written(t, a, "html"); strings.Contains(page, "--faults no-fault") || !strings.Contains(page, "--faults pause") {
		t.Error(regexp.MustCompile(`--faults [a-z-]+`).FindAllString(page, -1))
	}
}
