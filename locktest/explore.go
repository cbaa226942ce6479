package locktest

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/explore"
	"lockchaos/internal/explore/servers"
	"lockchaos/internal/explore/simulated"
	"lockchaos/internal/explore/stepping"
	"lockchaos/report"
	"lockchaos/results"
	"lockchaos/scenario"
)

var depth = flag.Int("locktest.depth", 1, "the most deviations in one schedule of locktest.Explore")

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
	subject, err := explore.NewSubject(name, stepping.Subject{})
	if err != nil {
		t.Fatal(err)
	}
	search := explore.Search{Subject: subject, Runner: simulated.Runner{Subject: subject, Bubble: bubble(t)}, Depth: *depth}
	repeat, server := "go test -run '"+testPattern(t)+"' -locktest.depth "+flag.Lookup("locktest.depth").Value.String(), "simulated"
	if machine != nil {
		search.Subject.World = scenario.Local
		pool := servers.NewPool(t.Context(), machine, search.Subject)
		defer pool.Close()
		search.Runner, search.Jobs, repeat = pool, servers.Jobs, repeat+" -locktest.servers"
		server, _ = machine.Version(t.Context()) // the search reports a missing server
	}
	found, err := search.Run(t.Context())
	switch {
	case err != nil:
		t.Fatal(err)
	case found.ExitCode() == results.ExitExpected:
		t.Log(found.Answer())
	default:
		found.Machine = results.ThisMachine(server)
		t.Error(describe(t, found, repeat))
	}
}

// describe saves a search, and returns its report.
func describe(t *testing.T, found *explore.Report, repeat string) string {
	_, runs, err := found.Save(filepath.Join(os.TempDir(), "locktest", found.Subject.Name), func(string) string { return repeat })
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
	_ = report.Brief(&text, report.NewDigest(saved), 0) // a Builder never fails
	return text.String() + "diagram: " + writePage(t, runs[0].Dir)
}
