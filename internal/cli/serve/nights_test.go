package serve_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	cdp "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/serve"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// saveNights saves a night of one Redis for each lease, as night1, night2 and so on. A dead holder blocks the others
// for its lease. So does a paused one, which also gives two holders in each night.
func saveNights(t *testing.T, leases ...time.Duration) (root string) {
	t.Helper()
	root, o := t.TempDir(), experiment.For(experiment.Hammer)
	o.Locks.Value, o.Faults.Value, o.Guards.Value, o.Workers.Value, o.For = []string{"single"}, []string{"holder-crash", "pause"}, []string{"none"}, 2, experiment.Given(3*time.Minute)
	o.Rest.Value = time.Second
	for i, lease := range leases {
		o.TTL = experiment.Given(lease)
		saveHammer(t, filepath.Join(root, fmt.Sprint("night", i+1)), fmt.Sprint(i+1, "234567890abc"), o)
	}
	return root
}

func matches(pattern, text string) string {
	var all []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, match[1])
	}
	return strings.Join(all, ", ")
}

// The tags of the results. The list has the newest first, and the trend the oldest.
const (
	tagsInList  = `<h2><a [^>]*>[^<]*</a> <span class="tag [^"]*">([^<]*)`
	tagsInTrend = `<td><span class="tag [^"]*">([^<]*)`
)

// Promise: a regression stays red in the trend and in the list of runs until it is gone or accepted.
func TestARegressionStaysRedUntilItIsGoneOrAccepted(t *testing.T) {
	testtier.In(t, testtier.Main)
	const good, bad = time.Second, 3 * time.Second
	root := saveNights(t, good, bad, bad, bad, good)
	s := server(t, root)
	expect := func(when, trend, list string) {
		t.Helper()
		if got := matches(tagsInTrend, page(t, s, "/trend")); got != trend {
			t.Errorf("%s, the trend has %s", when, got)
		}
		if got := matches(tagsInList, page(t, s, "/")); got != list {
			t.Errorf("%s, the list has %s", when, got)
		}
	}
	expect("without decisions", "passed, WORSE, WORSE, WORSE, passed", "passed, WORSE, WORSE, WORSE, passed")
	if got := matches(`<h2><a href="/runs/night(\d)`, page(t, s, "/?outcome=unexpected")); got != "4, 3, 2" {
		t.Errorf("the filter finds the nights %s", got)
	}
	saveDecision(t, root, "night3", `"outcome": "accepted"`)
	expect("after an acceptance", "passed, WORSE, accepted, passed, passed", "passed, passed, accepted, WORSE, passed")
}

func saveDecision(t *testing.T, root, name, fields string) {
	t.Helper()
	write(t, filepath.Join(root, name, "decision.json"), `{"format": "lockchaos-decision", "version": 1, `+fields+"}")
}

// The baseline of each of these results is gone, so only the saved decision knows what has changed.
func TestTheTrendShowsTheDecisionOfTheJob(t *testing.T) {
	const since = `"baseline": "2025-12-01T12:00:00Z", "changed_settings": ["changed: --ttl: 3s, against 1s before"], `
	for fields, want := range map[string][]string{
		since + `"outcome": "worse", "new_failures": [{"name": "crash", "words": "9 s, against 2 s", "page": "x/report.html", "anchor": "a-1", "details": ["To do: <b>"]}]`: {
			">WORSE<", `href="/runs/night/x/report.html#a-1"`, "9 s, against 2 s", "--ttl: 3s, against 1s", "with the result of 2025-12-0", "To do: &lt;b&gt;",
		},
		since + `"outcome": "worse", "new_failures": [{"name": "crash", "page": "../../elsewhere"}]`: {">WORSE<", "not elsewhere"},
		`"outcome": "no-baseline", "baseline": null`:                                                 {">NO BASELINE<", "The job fails until"},
		`"outcome": "inconclusive"`:                                                                  {">INCONCLUSIVE<", "may be hidden"},
		`"outcome": "fine"`:                                                                          {">INCONCLUSIVE<", "decision.json cannot be read: unknown outcome"},
		`"outcome": `:                                                                                {">INCONCLUSIVE<", "decision.json cannot be read"},
	} {
		root := t.TempDir()
		writeSummary(t, root, "night", "quick", "single safe x")
		saveDecision(t, root, "night", fields)
		s := server(t, root)
		for _, path := range []string{"/", "/trend"} {
			expectText(t, path+" for "+fields, page(t, s, path), append(want, "not >passed<")...)
		}
	}
}

func TestAFolderOfShardsIsNoResult(t *testing.T) {
	root := t.TempDir()
	for i := range 2 {
		name := fmt.Sprint("sweep/20260101-100000-", i)
		writeSummary(t, root, name, "quick", "single safe x")
		text, err := os.ReadFile(filepath.Join(root, name, results.SummaryFile))
		if err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(root, name, results.SummaryFile), strings.Replace(string(text), `"suite"`, fmt.Sprintf(`"shard": {"index": %d, "of": 2}, "suite"`, i), 1))
	}
	s := server(t, root)
	for _, path := range []string{"/", "/trend"} {
		expectText(t, "before the merge, "+path, page(t, s, path), "the folder sweep", "not INCONCLUSIVE")
	}
	writeSummary(t, root, "20260101-110000-1", "quick", "single safe x", "single safe x")
	for _, path := range []string{"/", "/trend"} {
		expectText(t, "after the merge, "+path, page(t, s, path), "/runs/20260101-110000-1/", "not sweep", "not INCONCLUSIVE")
	}
	if code, _, body := request(t, s, "/runs/sweep/", here); code != http.StatusNotFound || !strings.Contains(body, "is not a result") {
		t.Errorf("the page of the folder: %d\n%s", code, body)
	}
}

// columnsOfNights returns the commits in the head of the table, if all nights stand in one line, in their order, and
// each cell stands below its night.
const columnsOfNights = `(() => {
	const boxes = (row) => Array.from(row.cells, (c) => c.getBoundingClientRect()).slice(1);
	const table = document.querySelector(".nights"), head = boxes(table.rows[0]);
	const isInLine = (row) => boxes(row).every((b, i, all) => b.top === all[0].top && b.left === head[i].left && (i === 0 || b.left > all[i - 1].left));
	return Array.from(table.rows).every(isInLine) && table.rows[0].innerText.match(/commit\s+\d/g).map((s) => s.at(-1));
})()`

// isUncovered is a function that reports whether the reader sees an element, without scrolling sideways.
const isUncovered = `((e) => {
	const box = e.getBoundingClientRect();
	window.scrollBy(0, box.top - 100);
	return box.right <= innerWidth && e.contains(document.elementFromPoint(box.left + 2, e.getBoundingClientRect().top + box.height / 2));
})`

// click uses the mouse. Unlike chromedp.Click, it also works on a page in a sandbox, which runs no timers.
func (x *tab) click(t *testing.T, selector string) {
	t.Helper()
	at := ask(t, x, chromedp.Evaluate[[]float64](fmt.Sprintf(`(() => {
		const e = document.querySelector(%q);
		e.scrollIntoView({block: "center"});
		const box = e.getBoundingClientRect();
		return [box.x + box.width / 2, box.y + box.height / 2];
	})()`, selector)))
	x.do(t, chromedp.MouseClickXY(at[0], at[1]))
}

// await is like until, for a page that may still be loading, or lie in a sandbox.
func (x *tab) await(t *testing.T, js string) {
	t.Helper()
	isTrue := func() bool {
		got, err := chromedp.Run(x.ctx, chromedp.Evaluate[bool](js))
		return err == nil && got
	}
	if !stalltest.Eventually(isTrue) {
		t.Fatal("never true: ", js)
	}
}

// Promise: each mark of the trend links to its evidence.
func TestFourNightsInABrowser(t *testing.T) {
	testtier.In(t, testtier.CI)
	root := saveNights(t, time.Second, time.Second, 3*time.Second, 3*time.Second)
	s, x := server(t, root), newTab(t)
	var saved strings.Builder
	if err := serve.TrendFrom(&saved, root, root); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(root, "trend.html"), saved.String())
	for width, address := range map[int64]string{1280: "file://" + filepath.Join(root, "trend.html"), 390: s.URL + "/trend"} {
		where := fmt.Sprint("at ", width, " px")
		x.do(t, chromedp.EmulateViewport(width, 800), chromedp.Navigate(address))
		x.expect(t, where, map[string]string{
			`Array.from(document.querySelectorAll(".strip a"), (a) => a.className)`:                                                        "passed,passed,failed,failed",
			`/WORSE[^]*for [23]\.\d s, against [01]\.\d s[^]*--ttl: 3s, against 1s/.test(document.querySelector(".newest").innerText)`:     "true",
			`/night2/.test(document.querySelector(".newest .changed a").href)`:                                                             "true",
			`document.querySelector(".newest").getBoundingClientRect().bottom <= innerHeight`:                                              "true",
			`Array.from(document.querySelectorAll(".worse"), (a) => a.closest("tr").cells[0].innerText + " " + a.closest("td").cellIndex)`: "the holder is paused 3,the holder is paused 4,the holder dies 3,the holder dies 4",
			`/^worse: median outage [23]\.\d s, against [01]\.\d s$/.test(document.querySelector(".worse").innerText)`:                     "true",
			`Array.from(document.querySelector(".nights tbody tr").cells, (c) => c.firstChild.textContent.trim()).slice(1)`:                "two holders,two holders,two holders,two holders",
			columnsOfNights: "1,2,3,4",
			scrolling:       "0",
		})
		x.expect(t, where, map[string]string{`Array.from(document.querySelectorAll(".nights th, .nights td")).filter((e) => e.innerText).every(` + isUncovered + ")": "true"})
		for _, night := range []int{3, 4} {
			x.do(t, chromedp.Navigate(address))
			x.click(t, fmt.Sprintf(".nights tr:nth-child(2) td:nth-child(%d) .worse", night+1))
			x.await(t, `((box) => box?.height > 0 && box.bottom > 0 && box.top < innerHeight)(document.querySelector("section:target")?.getBoundingClientRect())`)
			x.expect(t, where, map[string]string{
				`location.pathname.split("/").slice(-2)`: fmt.Sprintf("night%d,%s", night, hammer.Page),
				`/the holder dies/.test(document.querySelector(":target").closest("details").querySelector("summary").innerText)`: "true",
			})
		}
	}
	x.do(t, chromedp.Navigate(s.URL+"/trend"))
	x.click(t, ".worse") // its cell has two holders, but the mark is about the outage
	x.await(t, `/the work .* [23]\.\d s/.test(document.querySelector("section:target")?.innerText)`)
	x.do(t, chromedp.Navigate(s.URL))
	x.expect(t, "in the list", map[string]string{`Array.from(document.querySelectorAll("h2 .tag"), (e) => e.innerText)`: "WORSE,WORSE,passed,passed", scrolling: "0"})

	for night := 5; night <= 30; night++ {
		dir := filepath.Join(root, fmt.Sprint("night", night))
		if err := os.CopyFS(dir, os.DirFS(filepath.Join(root, "night4"))); err != nil {
			t.Fatal(err)
		}
		r := resultstore.Open(dir)
		r.Started = r.Started.AddDate(0, 0, night)
		if _, err := resultstore.End(r, r.ExitCode, ""); err != nil {
			t.Fatal(err)
		}
	}
	x.do(t, chromedp.EmulateViewport(390, 800), chromedp.Navigate(s.URL+"/trend"))
	x.expect(t, "with 30 nights on a phone", map[string]string{
		`document.documentElement.scrollWidth <= innerWidth`: "true",
		columnsOfNights + ".length":                          "30",
		`[".strip b", ".strip a:last-child", ".nights tbody th", ".nights td:last-child .worse"].map((s) => document.querySelector(s)).map(` + isUncovered + ")": "true,true,true,true",
	})
}

// The page of a hammer lies in a sandbox, which must allow the download.
func TestAFailureFileDownloadsInABrowser(t *testing.T) {
	testtier.In(t, testtier.CI)
	root, downloads, o := t.TempDir(), t.TempDir(), experiment.For(experiment.Hammer)
	o.Locks.Value, o.Faults.Value, o.Guards.Value, o.For, o.Work.Value = []string{"single-bare-del"}, []string{"random"}, []string{"none"}, experiment.Given(15*time.Second), "800ms-1300ms"
	dir := filepath.Join(root, "night")
	saveHammer(t, dir, "", o)
	r, err := hammer.Open(dir)
	if err != nil || len(r.Failures()) == 0 {
		t.Fatal("no failure: ", err)
	}
	const name = "bug.zip"
	write(t, filepath.Join(dir, name), "PK\x05\x06"+strings.Repeat("\x00", 18)) // an empty zip file
	r.Failures()[0].Packed(name, nil)
	if err := r.Save(); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, hammer.Page), `<a href="./`+name+`">file</a>`)
	s, x := server(t, root), newTab(t)
	if _, err := chromedp.CallBrowser(x.ctx, cdp.SetDownloadBehavior, cdp.SetDownloadBehaviorParams{Behavior: cdp.SetDownloadBehaviorBehaviorAllow, DownloadPath: downloads}); err != nil {
		t.Fatal(err)
	}
	x.do(t, chromedp.Navigate(s.URL+"/runs/night/"+hammer.Page))
	x.click(t, "a")
	if !stalltest.Eventually(func() bool { return results.Regular(filepath.Join(downloads, name)) == nil }) {
		t.Error("the browser has not saved the file")
	}
}
