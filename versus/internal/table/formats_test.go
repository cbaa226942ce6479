package table

import (
	"encoding/json"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/golden"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

func written(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func verbose(t *testing.T, table *Table) string {
	t.Helper()
	return written(t, func(w io.Writer) error { return table.Verbose(w, 0) })
}

// mixed has each kind of cell. nats was not run, as after an interrupt.
func mixed(t *testing.T) *Table {
	table := planned(t, Defaults(), scenario.Local, "dies restarts-empty paused", "single", "single:hardened", "redlock", "nats")
	nats := table.Locks[3]
	for c := range table.cells() {
		if c.lock == nats {
			for _, r := range c.runs {
				r.asked = 1
			}
		}
	}
	loop := func(median time.Duration) []runner.Loop {
		x := runner.Loop{Median: median, P99: 2 * median, Rate: 1 / median.Seconds()}
		return []runner.Loop{x, x, x, x}
	}
	table.Locks[0].Cost = Cost{Loops: loop(time.Millisecond)}
	table.Locks[1].Cost = Cost{Busy: true}
	table.Locks[2].Cost = Cost{Loops: loop(2 * time.Millisecond), TokenLoops: loop(5 * time.Millisecond)}
	nats.Cost = Cost{Error: "dial tcp: <script>"}
	drive(t, table, func([]*results.Assessment) {})
	return table
}

func TestFormatsAgree(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	table := mixed(t)
	text := terminal(t, table)
	golden.Check(t, "testdata/terminal.golden", text)
	var saved Table
	if err := json.Unmarshal([]byte(written(t, table.JSON)), &saved); err != nil {
		t.Fatal(err)
	}
	page, markdown := written(t, table.HTML), written(t, table.Markdown)
	if strings.Contains(page+markdown, "dial tcp") {
		t.Error("a page shows a raw error")
	}
	plainPage := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, ""))
	for format, rest := range map[string]string{"terminal": verbose(t, table), "page": plainPage, "markdown": strings.ReplaceAll(markdown, `\`, "")} {
		rest = strings.Join(strings.Fields(rest), " ")
		next := func(words string) {
			var found bool
			if _, rest, found = strings.Cut(rest, words); !found {
				t.Fatalf("the %s lacks %q at its place", format, words)
			}
		}
		for _, sentence := range saved.Conclusion[:3] {
			next(sentence)
		}
		for _, g := range slices.Concat(saved.Tables[:1], saved.Tables[4:], saved.Tables[1:4]) {
			next(g.Question)
			for _, line := range g.Lines {
				if format == "terminal" && g.Question == smallestQuestion { // it has a line for each lock
					break
				}
				next(line.Title)
				for _, e := range line.Entries {
					next(strings.TrimPrefix(e.Text, "right "))
				}
			}
		}
	}
	if len(saved.Tables) != 5 || terminal(t, &saved) != text {
		t.Errorf("a saved table shows:\n%s", terminal(t, &saved))
	}
}

func TestUsersTextStaysText(t *testing.T) {
	table := simulate(t, Defaults(), "paused", "single")
	table.Command, table.Locks[0].Head, table.Locks[0].Variant = "<script>", "<script>", "<script>\x1b"
	table.Conclude()
	if all := written(t, table.HTML) + written(t, table.Markdown); strings.Contains(strings.ReplaceAll(all, `\<`, ""), "<script>") {
		t.Error(all)
	}
}

func TestFewSeedsShowNoRate(t *testing.T) {
	table := simulate(t, Defaults(), "paused", "single")
	if err := table.Count([]Sample{{Cell: table.Rows[0].Cells[0].worst.Name, Seed: 1, Answer: TwoHolders}}); err != nil {
		t.Fatal(err)
	}
	for seeds, shown := range map[int]bool{20: false, leastSeeds: true} {
		table.Settings.Seeds = seeds
		if strings.Contains(written(t, table.HTML), "How often") != shown {
			t.Errorf("%d seeds: a rate is shown: %v", seeds, !shown)
		}
	}
}

func TestBrokenJSONIsRefused(t *testing.T) {
	for _, text := range []string{`{}`, `{"locks":[null],"guards":[{}]}`, `{"locks":[{}],"guards":[{}],"rows":[{"cells":[]}]}`} {
		if err := json.Unmarshal([]byte(text), new(Table)); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

func TestCaveatsOfAHostAreShown(t *testing.T) {
	const caveat = "the library does not tell of a loss"
	table := planned(t, Defaults(), scenario.Local, "paused", "single")
	drive(t, table, func(done []*results.Assessment) {
		for _, a := range done {
			a.Verdict.Caveats = []string{caveat}
		}
	})
	if text := terminal(t, table); strings.Count(text, "single: "+caveat) != 1 {
		t.Errorf("expected the caveat once in:\n%s", text)
	}
}

func TestConditionsAreFootnotes(t *testing.T) {
	table := filled(planned(t, Defaults(), scenario.Simulation, "hangs split", "single", "sentinel"), func(c *Cell) bool { return c.Lock == "sentinel" })
	for _, r := range table.Rows {
		r.Cells[1].Search.Only = &Condition{Short: "8s", Words: "with a TTL of 8s"}
	}
	text := terminal(t, table)
	if strings.Count(text, "YES [1]") != 2 || strings.Count(text, "[1] seen with a TTL of 8s") != 1 {
		t.Error(text)
	}
	if all := verbose(t, table) + written(t, table.HTML) + written(t, table.Markdown); strings.Contains(all, "only with") || strings.Contains(all, "(8s)") {
		t.Error(all)
	}
}

func TestAnswerNamesSettingsAndEndsWithChanges(t *testing.T) {
	table := filled(planned(t, Defaults(), scenario.Simulation, "dies paused", "single:appendonly=yes", "redlock:hardened"), isPaused)
	const change = "some line: for a paused holder."
	table.row("paused").Cells[0].Remedy = &Remedy{Lines: []string{"some line"}, Answer: OneHolder}
	text := terminal(t, table)
	for words, shown := range map[string]bool{"appendfsync": true, "Not stock: hardened redlock": true, "tries=1": true, "fail_fast": false} {
		if strings.Contains(text, words) != shown || !strings.HasSuffix(text, change+"\n") {
			t.Errorf("expected %q: %v, and the change at the end:\n%s", words, shown, text)
		}
	}
	for _, long := range []string{verbose(t, table), written(t, table.HTML), written(t, table.Markdown)} {
		if !strings.Contains(long, "fast=true") || !strings.Contains(long, change) {
			t.Error(long)
		}
	}
}

func TestManyFailuresFitOneScreen(t *testing.T) {
	table, err := New(Defaults(), scenario.Simulation, []string{"single", "sentinel"})
	if err != nil {
		t.Fatal(err)
	}
	table.Rows = slices.DeleteFunc(table.Rows, func(r *Row) bool { return r.ID == "evicts" }) // it cannot fail here
	differing := table.Rows[1:15]
	filled(table, func(c *Cell) bool { return isPaused(c) || c.Lock == "sentinel" && slices.Contains(differing, c.row) })
	for i, r := range differing[:3] {
		r.Cells[1].Search.Only = &Condition{Words: strings.Repeat("if so ", 10+i)}
	}
	text := terminal(t, table)
	if strings.Count(text, "\n") > height || strings.Count(text, "YES") != len(differing)+1 || !strings.Contains(text, "[3] seen") {
		t.Error(text)
	}
}
