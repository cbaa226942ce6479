package serve_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"lockchaos/cluster/sim/vtime"
	"lockchaos/hammer"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/results/kinds"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/serve"
)

// saveHammer simulates a hammer into a folder, as if it had begun at a commit.
func saveHammer(t *testing.T, dir, commit string, o hammer.Options) {
	t.Helper()
	o.World, o.Guards, o.Command = scenario.Simulation, []string{"none"}, "chaos hammer"
	c, err := hammer.Plan(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	batch.World, batch.Jobs, batch.Dir, batch.Around = runner.Simulated, 1, dir, func(run func()) { vtime.Bubble(t, run) }
	batch.Machine = results.ThisMachine("simulated")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if done, err := c.Run(t.Context(), batch, io.Discard, 0); !done || err != nil {
		t.Fatal(done, err)
	}
	r := c.Describe()
	r.Dir, r.Commit = dir, commit
	if _, err := kinds.End(r, r.ExitCode, ""); err != nil {
		t.Fatal(err)
	}
}

func TestTheTrendShowsEachLockOverTheNights(t *testing.T) {
	testtier.In(t, testtier.Main)
	root, o := t.TempDir(), hammer.Defaults()
	o.Locks, o.Faults = []string{"single"}, []string{"holder-crash"}
	saveHammer(t, filepath.Join(root, "night1"), "1111111aaabbb", o)
	o.TTL = 3 * time.Second
	saveHammer(t, filepath.Join(root, "night2"), "<i>2222222", o)
	o.Faults, o.TTL, o.For = []string{"random"}, 0, 3*time.Minute
	saveHammer(t, filepath.Join(root, "night3"), "", o)
	var page strings.Builder
	if err := serve.TrendFrom(&page, root, filepath.Dir(root)); err != nil {
		t.Fatal(err)
	}
	rest := page.String()
	for _, words := range []string{"The lock single", "commit &lt;i&gt;2222222", "commit 1111111aaa,", "the holder dies", "back in 3.", "back in 1.", `href="./` + filepath.Base(root) + "/night2/hammer.html", "two holders: a server lost the lock", "Longest outage"} {
		var found bool
		if _, rest, found = strings.Cut(rest, words); !found {
			t.Fatalf("the trend lacks %q at its place:\n%s", words, page.String())
		}
	}
}

// deadLinks clicks each link, and returns those that leave the page, or whose target is not on the screen afterwards.
const deadLinks = `Array.from(document.links).filter((a) => {
	const href = a.getAttribute("href");
	if (!href.startsWith("#")) return true;
	a.click();
	const box = document.querySelector(":target")?.getBoundingClientRect();
	return !box || box.height === 0 || box.top < -1 || box.top > innerHeight;
}).map((a) => a.getAttribute("href"))`

func TestThePageOfAHammerWorksAlone(t *testing.T) {
	testtier.In(t, testtier.CI)
	dir, o := t.TempDir(), hammer.Defaults()
	o.Faults = []string{"pause", "restart", "minority-restart", "crash"}
	saveHammer(t, dir, "", o)
	page, err := os.ReadFile(filepath.Join(dir, hammer.Page))
	if err != nil {
		t.Fatal(err)
	}
	mailed := filepath.Join(t.TempDir(), "mailed.html")
	if err := os.WriteFile(mailed, page, 0o644); err != nil {
		t.Fatal(err)
	}
	x := newTab(t)
	for _, width := range []int64{1300, 390} {
		x.do(t, chromedp.EmulateViewport(width, 844), chromedp.Navigate("file://"+mailed))
		for js, want := range map[string]string{
			"document.links.length >= 26": "true",
			deadLinks:                     "",
			"document.documentElement.scrollWidth <= innerWidth":                                                                                      "true",
			"Array.from(document.querySelectorAll('td, svg')).some((e) => e.getBoundingClientRect().right > innerWidth)":                              "false",
			"Array.from(document.querySelector('table').querySelectorAll('td')).filter((c) => !c.querySelector('a') && c.innerText !== 'n/a').length": "0",
			"document.querySelectorAll('svg.porcupine').length >= 6":                                                                                  "true",
		} {
			if got := x.eval(t, js); got != want {
				t.Errorf("at %d px, %s gives %s", width, js, got)
			}
		}
	}
	x.checkRequests(t, "")
}
