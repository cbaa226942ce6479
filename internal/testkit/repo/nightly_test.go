package repo_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

// nightlyJobs runs the nightly job of each CI service.
var nightlyJobs = map[string]func(*testing.T, store, *job) bool{
	"github": func(t *testing.T, s store, j *job) bool { return s.github(t, "nightly", j) },
	"gitlab": func(t *testing.T, s store, j *job) bool { return s.gitlabNight(t, j) },
}

// night describes the repository on one night, and what the job must say.
type night struct {
	about    string
	lock     string // of the search
	syncs    string // the persistence of the comparison; "" for a suite without one
	scenario string // further keys of the scenario
	more     string // further lines of the suite
	accept   bool
	passes   bool
	says     string
}

func (n night) checkout(t *testing.T) *job {
	j := checkout(t, false, "GITHUB_STEP_SUMMARY=summary.md")
	j.accept = n.accept
	suite := fmt.Sprintf("suite: locks\nscenarios: [my-lock.yaml]\nsearches:\n  - {name: ours, lock: %s, only: [overrun]}\n%s", n.lock, n.more)
	if n.syncs != "" {
		suite += "comparisons: [{locks: [single], seeds: 0, persistence: " + n.syncs + "}]\n"
	}
	j.write(t, "locks/suite.yaml", suite)
	j.write(t, "locks/my-lock.yaml", j.read("locks/my-lock.yaml")+n.scenario)
	j.write(t, "locks/ends.sh", "exit 1\n")
	return j
}

func runNights(t *testing.T, nights []night) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	for service, run := range nightlyJobs {
		t.Run(service, func(t *testing.T) {
			t.Parallel()
			s, seeds := store{t.TempDir()}, map[string]bool{}
			for _, n := range nights {
				j := n.checkout(t)
				if run(t, s, j) != n.passes || !strings.Contains(j.read("results/night.md"), n.says) {
					t.Fatalf("%s: expected success: %t, and the words %q. The log:\n%s", n.about, n.passes, n.says, &j.log)
				}
				if verdict := j.read("results/night.md"); strings.Contains(verdict, "INCONCLUSIVE") && strings.Contains(verdict, "Nothing is newly broken") {
					t.Errorf("%s: the verdict reads like a pass: %s", n.about, verdict)
				}
				if service == "github" && !strings.Contains(j.read("summary.md"), n.says) {
					t.Errorf("%s: the summary is %q", n.about, j.read("summary.md"))
				}
				if files, _ := os.ReadDir(filepath.Join(j.dir, "results/failures")); strings.Contains(n.says, "new: ") && len(files) == 0 {
					t.Errorf("%s: no failure file. The log:\n%s", n.about, &j.log)
				}
				seed := regexp.MustCompile(`--seed=\d+`).FindString(j.log.String())
				if n.passes && (seed == "" || seeds[seed]) {
					t.Errorf("%s: the seed %q is not new", n.about, seed)
				}
				seeds[seed] = true
			}
		})
	}
}

const (
	correct, buggy = "single", "single-bare-del"
	notWorse       = "NOTHING GOT WORSE"
)

func TestNightlyJobsTellOfABugOnce(t *testing.T) {
	const came = "new: release-ignores-owner"
	runNights(t, []night{
		{about: "a wrong suite before the first night", lock: "singel", says: "chaos run ended with exit code 64"},
		{about: "the first night", lock: buggy, says: "NO BASELINE"},
		{about: "the bug is not accepted", lock: buggy, says: "NO BASELINE"},
		{about: "the team accepts it", lock: buggy, accept: true, passes: true, says: "ACCEPTED"},
		{about: "an old bug", lock: buggy, passes: true, says: notWorse},
		{about: "an old bug, and a host that ends", lock: buggy, more: "  - {name: other, lock: sh locks/ends.sh}\n", says: "INCONCLUSIVE"},
		{about: "an old bug, and a run that proves nothing", lock: buggy, scenario: "needs: {after: {grants: 1000}}\n", accept: true, says: "INCONCLUSIVE"},
		{about: "the fix", lock: correct, passes: true, says: notWorse},
		{about: "the bug is back", lock: buggy, says: came},
		{about: "the bug is still back", lock: buggy, says: came},
	})
}

func TestNightlyJobsTellOfAWorseCell(t *testing.T) {
	const came = "new: single: one holder"
	runNights(t, []night{
		{about: "the first night", lock: correct, syncs: "always", passes: true, says: "NO BASELINE"},
		{about: "a worse cell", lock: correct, syncs: "none", says: came},
		{about: "the cell is still worse", lock: correct, syncs: "none", says: came},
		{about: "the team accepts it", lock: correct, syncs: "none", accept: true, passes: true, says: "ACCEPTED"},
		{about: "the night after", lock: correct, syncs: "none", passes: true, says: notWorse},
	})
}

// A night without a part cannot see that part get worse. The accepted night still has it.
func TestNightlyJobsRememberTheAcceptedNight(t *testing.T) {
	runNights(t, []night{
		{about: "the first night", lock: correct, syncs: "always", passes: true, says: "NO BASELINE"},
		{about: "a night without the comparison", lock: correct, passes: true, says: notWorse},
		{about: "a worse cell", lock: correct, syncs: "none", says: "compares the last accepted night"},
	})
}
