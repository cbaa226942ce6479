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
	for format, rest := range map[string]string{"terminal": text, "page": plainPage, "markdown": strings.ReplaceAll(markdown, `\`, "")} {
		rest = strings.Join(strings.Fields(rest), " ")
		next := func(words string) {
			var found bool
			if _, rest, found = strings.Cut(rest, words); !found {
				t.Fatalf("the %s lacks %q at its place", format, words)
			}
		}
		sentences := saved.Conclusion
		if format == "terminal" {
			sentences = sentences[:shownSentences]
		}
		for _, sentence := range sentences {
			next(sentence)
		}
		for _, g := range slices.Concat(saved.Tables[:1], saved.Tables[4:], saved.Tables[1:4]) {
			next(g.Question)
			for _, line := range g.Lines {
				if format == "terminal" { // it folds lines, and has a golden file
					break
				}
				next(line.Title)
				for _, e := range line.Entries {
					next(e.Text)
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

// A race that real servers do not repeat must not add lines or columns to the terminal.
func TestWeakerAnswerIsFolded(t *testing.T) {
	line := func(texts ...string) Line {
		l := Line{Title: "a fence"}
		for _, text := range texts {
			l.Entries = append(l.Entries, Entry{Text: text})
		}
		return l
	}
	differing, folded := fold([]Line{line(dataRight, rightIfTried, dataRight), line(dataWrong, rightIfTried, dataRight)}, 3)
	if len(differing) != 1 || differing[0][2] != "ok so far" || len(folded) != 1 || folded[0][0] != "  right so far for all: a fence" {
		t.Errorf("rows %q, and sentences %q", differing, folded)
	}
}

// Races and busy measurements add lines to the legend. The safeguards then make room.
func TestSafeguardsMakeRoom(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "dies", "single:hardened", "sentinel:hardened", "redlock:hardened")
	drive(t, table, func([]*results.Assessment) {})
	lines := strings.Count(table.fitted(0, 1000), "\n")
	for room, listed := range map[int]bool{lines: true, lines - 1: false, 5: true} {
		text := table.fitted(0, room)
		if strings.Contains(text, "appendfsync always") != listed || strings.Contains(text, "safeguards: see the page") == listed {
			t.Errorf("in %d of %d lines:\n%s", room, lines, text)
		}
	}
}
