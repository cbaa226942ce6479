package confirm

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/internal/text/program"
)

func TestOutageIsNoRemedy(t *testing.T) {
	testtier.In(t, testtier.CI)
	vtime.Tune()
	for _, c := range mended(t, "dies-unreplicated minority-restart", "sentinel:down-after-milliseconds=20000").cells {
		if !c.Mended() || !slices.Contains(c.Remedy.Settings, "wait=2") || slices.Contains(c.Remedy.Settings, "min-replicas-to-write=2") {
			t.Errorf("%s: %v: %s, %q", c.Fault.Stored(), c.Remedy.Settings, c.Remedy.Answer, c.proof.Doubts)
		}
	}
}

func TestStepsOfAUser(t *testing.T) {
	testtier.In(t, testtier.CI)
	table := mended(t, "restarts restarts-empty loses-power evicts flushed paused", "single:maxmemory=2gb")
	text := strings.ReplaceAll(terminal(t, table), program.Name(), "chaos")
	golden.Check(t, "testdata/steps.golden", text)
	for _, r := range table.Locks[0].Remedies() {
		for _, step := range r.Steps {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), step.Words) {
				t.Errorf("the answer lacks the step %q", step.Words)
			}
		}
	}
	for _, c := range table.cells {
		if c.proof != nil {
			c.proof.runs[0].tries = nil
			c.proof.count()
			c.countProof()
		}
	}
	if text := terminal(t, table); strings.Contains(text, "CONFIG SET") || !strings.Contains(text, `No run has confirmed a fix for "a server restarts empty"`) {
		t.Errorf("without the proofs:\n%s", text)
	}
}

// A user takes all steps together. That must close each row that one of them closes, and open no other row.
func TestAllStepsTogether(t *testing.T) {
	testtier.In(t, testtier.Long)
	vtime.Tune()
	const rows = "dies dies-unreplicated planned-failover restarts restarts-empty loses-power evicts slow reset minority-restart"
	for _, text := range []string{"single:maxmemory=1gb", "redlock:appendonly=yes", "sentinel:down-after-milliseconds=2000:replicas=1"} {
		before := mended(t, rows, text).Locks[0]
		for i, c := range searched(t, search.Defaults(), rows, before.Mended).Locks[0].Cases {
			if old := before.Cases[i]; c.Failed() && (old.Mended() || !old.Failed()) {
				t.Errorf("%s, %s: %+v", before.Mended, c.Fault.Stored(), c.Ways)
			}
		}
	}
}

func TestHardenedSaysWhatClosesItsFailures(t *testing.T) {
	testtier.In(t, testtier.Long)
	table := mended(t, "planned-failover", "sentinel", "sentinel:hardened")
	if plain, hardened := table.Locks[0], table.Locks[1]; plain.Mended != "" || hardened.Mended != "sentinel:hardened:pause_writes=true" {
		t.Errorf("%q, %q", plain.Mended, hardened.Mended)
	}
	if page := written(t, table, "html"); !strings.Contains(page, "<code>chaos init planned-failover</code>") || !strings.Contains(page, "Price:") {
		t.Error("the page lacks the steps or their price")
	}
}
