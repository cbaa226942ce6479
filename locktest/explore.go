package locktest

import (
	"flag"
	"strings"
	"testing"

	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
)

var depth = flag.Int("locktest.depth", 1, "the most faults in one test case of locktest.Explore")

// Explore derives schedules from the commands that a lock sends, and tries all that have one deviation,
// such as a lost reply or the end of the lease. The flag -locktest.depth allows more. The test fails for a
// fault of the lock, and if the search is incomplete.
func Explore(t *testing.T, s Service, open Open) {
	t.Helper()
	ExploreNodes(t, s.alone(t), open.nodes)
}

// ExploreNodes is like Explore, for a lock on several servers.
func ExploreNodes(t *testing.T, s Service, open OpenNodes) {
	t.Helper()
	name, machine := prepare(t, s, open)
	if name == "" {
		return
	}
	if *depth < 1 {
		t.Fatalf("-locktest.depth %d: expected 1 or more", *depth)
	}
	o := explore.Options{Lock: name, Depth: *depth, Place: explore.Place{Bubble: bubble(t), Machine: machine}}
	repeat := "go test -run '" + testPattern(t) + "' -locktest.depth " + flag.Lookup("locktest.depth").Value.String()
	if machine != nil {
		o.World, repeat = scenario.Local, repeat+" -locktest.servers"
	}
	found, err := explore.Search(t.Context(), o)
	switch {
	case err != nil:
		t.Fatal(err)
	case found.ExitCode() == results.ExitExpected:
		t.Log(found.Answer())
	default:
		t.Error(describe(t, found, name, repeat))
	}
}

// describe saves a search, and returns its report.
func describe(t *testing.T, found *explore.Result, name, repeat string) string {
	_, runs, err := found.Save(resultsFolder(name), func(string) string { return repeat })
	if err != nil || len(runs) == 0 {
		t.Fatal(found.Answer(), found.Notes(), err)
	}
	saved := make([]*results.Saved, len(runs))
	for i, a := range runs {
		if saved[i], err = results.OpenRun(a.Dir); err != nil {
			t.Fatal(err)
		}
	}
	var text strings.Builder
	_ = report.View{Format: "terminal"}.Write(&text, report.NewDigest(saved)) // a Builder never fails
	return text.String() + "diagram: " + writePage(t, runs[0].Dir)
}
