package confirm

import (
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/workloads"
)

// The page has the evidence without any saved run, and each link leads into it.
func TestPageIsOneFile(t *testing.T) {
	for _, name := range workloads.Names() {
		s := search.Defaults()
		s.Workload = name
		page := written(t, simulate(t, s, "restarts-empty reset paused", "single"), "html")
		for _, link := range regexp.MustCompile(`(?:href|src)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
			id, within := strings.CutPrefix(link[1], "#")
			if !within || strings.Count(page, ` id="`+id+`"`) != 1 {
				t.Errorf("%s: the link %s leads to no place in the page", name, link[1])
			}
		}
		for id, hasPicture := range map[string]bool{"restart-1": true, "reset-1": false, "pause-1": true} {
			_, section, _ := strings.Cut(page, ` id="`+id+`"`)
			section, _, _ = strings.Cut(section, "</details>")
			if !strings.Contains(page, `href="#`+id+`"`) || strings.Contains(section, "<svg") != hasPicture {
				t.Errorf("%s, %s: expected a picture: %t\n%s", name, id, hasPicture, section)
			}
		}
	}
}

func TestCaveatsOfAHostAreShown(t *testing.T) {
	const caveat = "the library does not tell of a loss"
	table := planned(t, search.Defaults(), scenario.Local, "paused", "single")
	drive(t, table, func(done []*results.Assessment) {
		for _, a := range done {
			a.Verdict.Caveats = []string{caveat}
		}
	})
	if text := terminal(t, table); strings.Count(text, "single: "+caveat) != 1 {
		t.Errorf("expected the caveat once in:\n%s", text)
	}
}
