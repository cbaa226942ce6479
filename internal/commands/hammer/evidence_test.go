package hammer

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/testkit/testtier"
)

var greenCell = regexp.MustCompile(`href="#([^"]+)"><span class="tag safe">`)

// The picture of a try must not run into the faults before and after it.
func TestNoEvidenceOfAGreenCellDrawsTwoHolders(t *testing.T) {
	testtier.In(t, testtier.Main, testtier.Long)
	t.Parallel()
	for seed := range testtier.Size(testtier.Long, 1, 10) {
		t.Run(fmt.Sprint("seed ", seed+1), func(t *testing.T) {
			o := options(0, "pause,late-write,holder-crash,restart,clock-jump,crash,server-pause,partition,delay", "single", "sentinel", "redlock:hardened")
			o.Guards.Value, o.Seed.Value = []string{"none"}, int64(seed+1)
			c, dir := simulated(t, o, nil)
			page := written(t, c, "html", dir)
			table, _, _ := strings.Cut(page, "</table>")
			green := greenCell.FindAllStringSubmatch(table, -1)
			if len(green) < 2 {
				t.Fatalf("only %d green cells", len(green))
			}
			for _, link := range green {
				if section := sectionOf(page, link[1]); !strings.Contains(section, "<svg") || strings.Contains(section, ">two holders</text>") {
					t.Errorf("the green cell %s has no picture, or one with two holders", link[1])
				}
			}
			for _, row := range c.result.Rows { // another seed may show any of them
				for _, try := range row.Trials {
					if try.Outcome != trial.Broke && try.Exhibit.Steps() != nil && try.Exhibit.Timeline.Overlaps != nil {
						t.Errorf("%s: the picture of %+v has two holders", row.Lock, try.Trial)
					}
				}
			}
		})
	}
}

func sectionOf(page, id string) string {
	_, section, _ := strings.Cut(page, `<section id="`+id+`">`)
	section, _, _ = strings.Cut(section, "</section>")
	return section
}

func TestAFailedPageOpensWithItsBug(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "pause", "single-bare-del")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, nil)
	opening, _, _ := strings.Cut(written(t, c, "html", dir), "<table")
	for _, part := range []string{"the bug foreign-release</h", " removes the key of w", " replay " + dir} {
		if !strings.Contains(opening, part) || strings.Contains(opening, "<details") {
			t.Errorf("the first screen lacks %q, or has a fold", part)
		}
	}
}

func TestPorcupinesPictureHasEachLock(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for faults, want := range map[string]struct {
		says  string
		calls int
	}{
		"pause":        {"Porcupine confirms two holders with each lock", 4},
		"restart":      {"Porcupine confirms two holders with one Redis<", 2},
		"holder-crash": {},
	} {
		o := options(0, faults, "single", "redlock:hardened")
		o.Guards.Value = []string{"none"}
		c, dir := simulated(t, o, nil)
		picture, _ := os.ReadFile(filepath.Join(dir, evidence.Picture))
		if n := strings.Count(string(picture), `"locks at `); n != want.calls {
			t.Errorf("%s: %d workers lock, expected %d", faults, n, want.calls)
		}
		saved, _ := os.ReadFile(filepath.Join(dir, Page))
		if strings.Contains(written(t, c, "html", dir)+string(saved), `href="./`) {
			t.Errorf("%s: a page that may be mailed links to a file beside it", faults)
		}
		if page := string(saved); !strings.Contains(page, want.says) || strings.Contains(page, `href="#porcupine"`) != (want.calls > 0) {
			t.Errorf("%s: the page lacks %q, or its link is wrong", faults, want.says)
		}
	}
}

func TestTheEvidenceSaysWhatItsPictureShows(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "pause,holder-crash,partition,late-command", "single")
	o.Guards.Value, o.Workers.Value = []string{"none", "fence"}, 5
	c, dir := simulated(t, o, nil)
	page := written(t, c, "html", dir)
	worker := regexp.MustCompile(`\bw\d\b`)
	for id, want := range map[string]string{
		"pause-1":        `checks its lease.* is paused.* resumes.* writes \d+ over \d+`,
		"holder-crash-1": `The lease of w\d ends. The other workers have waited \S+ m?s`,
		"partition-1":    `cuts w\d, w\d, w\d and w\d off from n1.* still got the lock \d\d+ times since the fault began, but only w\d did.* cost a worker \S+ s on average`,
		"late-command-1": `The work stops for \S+ s, in which only w\d asks`,
		"guard-2":        `This fence checks only writes.* Use the guard fence-read or version`,
	} {
		_, section, _ := strings.Cut(page, `<section id="`+id+`"`)
		section, _, _ = strings.Cut(section, "How chaos injected the fault")
		if !regexp.MustCompile("(?s)" + want).MatchString(section) {
			t.Errorf("%s lacks %q: %s", id, want, markup["html"].ReplaceAllString(section, " "))
		}
		words := regexp.MustCompile(`(?s)<svg.*?</svg>`).ReplaceAllString(section, "") // a key may belong to one of the others
		for _, name := range worker.FindAllString(markup["html"].ReplaceAllString(words, " "), -1) {
			if !regexp.MustCompile(`class="lane-name[^"]*">` + name + "<").MatchString(section) {
				t.Errorf("%s names %s, which has no lane", id, name)
			}
		}
	}
}

func TestADownCellOfRedlockHasItsCause(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "crash", "redlock")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, nil)
	_, section, _ := strings.Cut(written(t, c, "html", dir), `<section id="crash-1"`)
	section, _, _ = strings.Cut(section, "How chaos injected the fault")
	if !regexp.MustCompile(`The cause: a majority had answered \(4 servers\).*waited for n1`).MatchString(section) {
		t.Errorf("the evidence lacks the cause: %s", markup["html"].ReplaceAllString(section, " "))
	}
}
