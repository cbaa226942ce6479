package hammer

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/testkit/testtier"
)

var markup = map[string]*regexp.Regexp{
	"terminal": regexp.MustCompile(`(?m)^- `),
	"comment":  regexp.MustCompile("(?m)^- |\\\\|\\*\\*|```"),
	"markdown": regexp.MustCompile("(?m)^- |\\\\|\\*\\*|```"),
	"html":     regexp.MustCompile(`(?s)<style>.*?</style>|<[^>]*>`),
}

// plainWords returns what a reader of a format sees, on one line.
func plainWords(t *testing.T, c *hammered, format string) string {
	text := written(t, c, format, "")
	if format == "html" {
		text = markup[format].ReplaceAllString(text, " ")
	} else {
		text = markup[format].ReplaceAllString(text, "")
	}
	if format != "terminal" {
		text = html.UnescapeString(text)
	}
	return strings.Join(strings.Fields(text), " ")
}

// onOwnRedis makes the first lock of a result look like one on the user's own Redis. end may be nil.
func onOwnRedis(r *tally.Result, end *trial.Answer) {
	r.Year = nil
	r.Staging, r.Settings.Faults, r.Rows = &tally.Staging{Address: "redis://staging"}, nil, r.Locks()[0].Rows
	for _, row := range r.Rows {
		row.Faults, row.Trials, row.Incidents, row.Examples, row.TwoHolders = nil, nil, nil, nil, 0
		row.Journal = &tally.Journal{Journal: trial.Journal{Began: r.Started, To: time.Minute, End: end}}
	}
}

func TestAllFormatsGiveTheSameDecisionAndConditions(t *testing.T) {
	t.Parallel()
	ends := func(cause trial.Cause) func(*tally.Result) {
		return func(r *tally.Result) { onOwnRedis(r, &trial.Answer{Cause: cause, Said: "an error"}) }
	}
	for says, change := range map[string]func(*tally.Result){
		"Protect the data with compare-and-set": func(*tally.Result) {},
		"FAILED: <b>*my*</b> [lock] has the bug x": func(r *tally.Result) {
			r.Rows[0].Lock, r.Rows[0].Bugs = "<b>*my*</b> [lock]", []tally.Bug{{Name: "x", Words: "it did"}}
		},
		"so it gives no advice":          func(r *tally.Result) { r.Unfinished = "interrupted" },
		"We saw no failover":             func(r *tally.Result) { onOwnRedis(r, nil) },
		"Check the user and its ACL":     ends(trial.Denied),
		"Check the server and the":       ends(trial.Unreachable),
		"Repair that server":             ends(trial.NoWrites),
		"explains each interference":     ends(trial.Interfered),
		"set the key and its expiry":     ends(trial.LeftoverKey),
		"still work on the old one":      ends(trial.OldPrimary),
		"So the client is to blame":      ends(trial.Client),
		"The test did not finish (early": func(r *tally.Result) { ends(trial.NoWrites)(r); r.Unfinished = "early" },
	} {
		c := saved(t)
		change(c.result)
		screen, _, _ := strings.Cut(written(t, c, "terminal", ""), "\npage: ")
		for _, format := range []string{"terminal", "comment", "markdown", "html"} {
			text := plainWords(t, c, format)
			if !strings.Contains(text, says) || strings.Contains(text, "supports no conclusion") {
				t.Errorf("the %s lacks %q:\n%s", format, says, text)
			}
			for part := range strings.SplitSeq(markup["terminal"].ReplaceAllString(screen, ""), "\n\n") {
				words := strings.Join(strings.Fields(part), " ")
				if format == "html" {
					words = strings.ReplaceAll(words, "The wrapper is in docs/clients.md", "The wrapper is in the snippets on this page")
				}
				if isTable := strings.Contains(part, "   "); !isTable && !strings.Contains(text, words) {
					t.Errorf("%s: the %s lacks %q", says, format, words)
				}
			}
		}
	}
}

func TestAReviewOpensWithTheAnswer(t *testing.T) {
	for title, change := range map[string]func(*tally.Result){
		"A lock alone is not enough: protect the data with compare-and-set and an idempotency key": func(r *tally.Result) { r.Year = nil },
		"FAILED: one Redis has the bug x":                                func(r *tally.Result) { r.Rows[0].Bugs = []tally.Bug{{Name: "x"}} },
		"FAILED: the data was corrupted despite a guard, with one Redis": func(r *tally.Result) { r.Rows[1].Wrong = new(tally.Problem) },
		"Inconclusive: the test did not finish":                          func(r *tally.Result) { r.Unfinished = "interrupted" },
		"Inconclusive: this test lacks evidence":                         func(r *tally.Result) { r.Rows[0].Runs = 0 },
	} {
		c := saved(t)
		change(c.result)
		if page := written(t, c, "html", ""); !strings.Contains(page, `<h1 id="top">`+title+"</h1>") {
			t.Errorf("the page lacks the title %q", title)
		}
		for _, format := range []string{"comment", "markdown"} {
			opening, _, _ := strings.Cut(plainWords(t, c, format), "5 workers add 1")
			if want := "## " + title + " " + answer.Decision(c.result); !strings.HasPrefix(opening, want) {
				t.Errorf("the %s opens with %q, expected %q", format, opening, want)
			}
		}
	}
}

func TestThePageListsTheUsersSettingsOnce(t *testing.T) {
	c, settings := saved(t), []string{"Sentinel ran with: quorum 2."}
	c.result.RedisSettings, c.result.Rows[0].Settings = settings, settings
	if n := strings.Count(written(t, c, "html", ""), settings[0]); n != 1 {
		t.Errorf("the page has them %d times", n)
	}
}

func TestProofsAreInTheOrderOfTime(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "late-write,partition", "sentinel")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, nil)
	page := written(t, c, "html", dir)
	for _, list := range strings.Split(page, "How chaos injected the fault, and confirmed its effect:")[1:] {
		var times []float64
		for _, at := range regexp.MustCompile(`<li>At ([\d.]+) s, chaos `).FindAllStringSubmatch(list, -1) {
			seconds, _ := strconv.ParseFloat(at[1], 64)
			times = append(times, seconds)
		}
		if len(times) < 3 || !slices.IsSorted(times) {
			t.Errorf("the proofs have the times %v", times)
		}
	}
	if !strings.Contains(page, "chaos partitioned 19 links between {") {
		t.Error("the page lacks the two sides of the split")
	}
}

func TestTheDefaultAnswerFitsAScreen(t *testing.T) {
	c := loaded(t, example)
	if text := written(t, c, "terminal", "DIR"); strings.Count(text, "\n") > 53 || !strings.Contains(plainWords(t, c, "terminal"), "Porcupine ") {
		t.Errorf("%d lines:\n%s", strings.Count(text, "\n"), text)
	}
	comment := written(t, c, "comment", "")
	for _, words := range []string{"| Sentinel |", "redsync v4.", "go-redis v9.", "chaos at commit ", "Tested on 20", "down-after 1s", "Down-after is 1 s for Sentinel"} {
		if !strings.Contains(comment, words) {
			t.Errorf("the comment lacks %q:\n%s", words, comment)
		}
	}
}

var (
	cellLink = regexp.MustCompile(`href="#([^"]+)"><span[^>]*>([^<]+)<`)
	twoCalls = regexp.MustCompile(`(w\d+) locks at [^,]+, before (w\d+) unlocks`)
)

// checkPage follows each cell of the first table to its evidence.
func checkPage(t *testing.T, dir string) {
	t.Helper()
	saved, err := os.ReadFile(filepath.Join(dir, Page))
	if err != nil {
		t.Fatal(err)
	}
	page := string(saved)
	table, _, _ := strings.Cut(page, "</table>")
	for _, link := range cellLink.FindAllStringSubmatch(table, -1) {
		section := sectionOf(page, link[1])
		cell, number := link[2], regexp.MustCompile(`[\d.]+ s$|\d+×`).FindString(link[2])
		if strings.Contains(cell, " at ") { // that is a lease
			number = ""
		}
		if section == "" || strings.Contains(section, "The history of this trial was not saved") || !strings.Contains(section, number) {
			t.Errorf("the cell %s (%s) has this evidence: %s", link[1], cell, markup["html"].ReplaceAllString(section, " "))
		}
		if strings.HasPrefix(cell, "broke") && (!twoCalls.MatchString(section) || !strings.Contains(section, ">two holders</text>")) {
			t.Errorf("the cell %s (%s) lacks Porcupine's calls, or the overlap in its picture", link[1], cell)
		}
	}
}

func TestEachCellOpensItsOwnEvidence(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "pause,restart,crash", "single", "redlock")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, nil)
	checkPage(t, dir)
	page := plainWords(t, c, "html")
	x := c.result.Locks()[0].Example("pause")
	paused := x.Steps().Only(chain.FaultBegins)[0].Fault.Hit[0]
	_, section, _ := strings.Cut(page, "one Redis, the holder is paused: two holders")
	if found := twoCalls.FindStringSubmatch(section); found == nil || found[2] != paused || found[1] == paused {
		t.Errorf("Porcupine has %v, and the story is: %s", found, x.Story)
	}
	for _, words := range []string{"chaos paused " + paused, "chaos saw that the process of " + paused + " was stopped", "--faults pause ", "and none has got the lock", "Jobs were late until the repair"} {
		if !strings.Contains(section, words) {
			t.Errorf("the evidence lacks %q", words)
		}
	}
	before, runs := written(t, c, "html", dir), filepath.Join(dir, "single.hammer")
	if _, err := os.Stat(runs); err != nil || os.RemoveAll(runs) != nil {
		t.Fatal("cannot delete the runs: ", err)
	}
	if written(t, loaded(t, dir), "html", dir) != before {
		t.Error("the page needs more than the saved result")
	}
}

func TestThreeLocksShareOneTableAtALongLease(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "", "single", "sentinel", "redlock")
	o.TTL, o.DownAfter, o.Workers.Value = given(8*time.Second), given(10*time.Second), 3
	c, _ := simulated(t, o, nil)
	if text := written(t, c, "terminal", "DIR"); strings.Count(text, "a machine dies") != 1 {
		t.Errorf("the table is split:\n%s", text)
	}
}
