package hammer

import (
	"os"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

const recipe = "redlock:breaker=true"

// Promise: our advice survives random faults.
// Each advice meets the same random faults as the lock without it. price has the words that tell a user of a longer outage.
func TestAdviceSurvivesRandomFaults(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	manual, err := os.ReadFile(repo.Path("docs/settings.md"))
	if err != nil {
		t.Fatal(err)
	}
	inManual := func(words string) string {
		if !strings.Contains(string(manual), words) {
			t.Errorf("settings.md lacks %q", words)
		}
		return words
	}
	calls := map[string]*hammered{}
	run := func(lock string) *hammered {
		if calls[lock] == nil {
			o := randomOptions(time.Hour, lock)
			o.Seed.Value, o.TTL = *firstSeed, given(3*time.Second)
			calls[lock], _ = simulated(t, o, nil)
		}
		return calls[lock]
	}
	goRedis := deployment.CuresOf("go-redis", deployment.LostMaster)[0]
	// A holder with a bare majority loses its lock to one clock jump. Stock redsync has too few of them to show that in an hour.
	knownCauses := map[string]*catalogue.Fault{"redlock:hardened": tally.EarlyExpiry, recipe: tally.EarlyExpiry, "redlock:tries=1": tally.EarlyExpiry}
	for _, x := range []struct{ plain, advised, price string }{
		{"single", "single:hardened", inManual("Each restart stops the work for one TTL")},
		{"sentinel", "sentinel:hardened", inManual("The work stops while no replica answers")},
		{"redlock", "redlock:hardened", inManual("The work stops if three servers restart within one TTL")},
		{"redlock", recipe, ""},
		{"redlock", "redlock:tries=1", ""},
		{"redsync-single", "redsync-single:tries=1", ""},
		{"single", "single:persistence=always", remedy.SyncEachWrite().Price},
		{"single", "single:restart_delay=auto", remedy.RestartDelay(time.Second).Price},
		{"sentinel", "sentinel:wait=1:wait_on_extend=true", remedy.Wait(1, 2).Price},
		{"sentinel", "sentinel:" + strings.Join(goRedis.Settings, ":"), goRedis.Price},
		{"sentinel", "sentinel:min_replicas=1", remedy.MinReplicas(1, 2).Price},
		{"sentinel", "sentinel:down_after=5s", remedy.DownAfter(time.Second).Price},
	} {
		plain, advised := run(x.plain), run(x.advised)
		before, after := plain.result.Locks()[0], advised.result.Locks()[0]
		if code := advised.Describe().ExitCode; code != results.ExitExpected || len(after.Bugs()) > 0 {
			t.Errorf("%s ends with %d:\n%s", x.advised, code, said(t, advised))
		}
		for _, k := range tally.Causes() {
			isKnown := knownCauses[x.advised] == k || k == tally.LateRequest // that breaks each lock, but only once in some hours
			if before.Incidents(k.Name) == 0 && after.Incidents(k.Name) > 0 && !isKnown {
				t.Errorf("%s brings the cause %s", x.advised, k.Name)
			}
		}
		for _, f := range report.CompareChecks(plain.Describe(), advised.Describe()).Failures {
			if f.Incident != "" {
				t.Errorf("%s: the cause has become more frequent", f.Name)
			}
		}
		was, now := idleShare(plain), idleShare(advised)
		t.Logf("%s: %d incidents and %.1f %% of outage, against %d and %.1f %%", x.advised, after.Rows[0].TwoHolders, 100*now, before.Rows[0].TwoHolders, 100*was)
		if now > was*1.1 && x.price == "" {
			t.Errorf("%s has longer outages, and names no price", x.advised)
		}
	}
}

func TestTheRecipeSurvivesRandomFaultsInACrowd(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for _, workers := range []int{5, 50} {
		o := randomOptions(10*time.Minute, recipe)
		o.Seed.Value, o.TTL, o.Workers.Value = *firstSeed, given(8*time.Second), workers
		simulation, _ := simulated(t, o, nil)
		o.World.Value, o.For = scenario.Local, given(4*time.Minute)
		real, _, _ := onServers(t, o)
		for _, c := range []*hammered{simulation, real} {
			share := idleShare(c)
			t.Logf("%d workers, %s: %.1f %% of outage", workers, c.result.World, 100*share)
			if c.Describe().ExitCode != results.ExitExpected || len(c.result.Locks()[0].Bugs()) > 0 || share > 0.3 {
				t.Error(said(t, c))
			}
		}
	}
}

// idleShare returns the mean share of a run in which nobody could work. The call has one lock and one guard.
func idleShare(c *hammered) float64 {
	return c.result.Rows[0].Random.Idle / float64(c.result.Rows[0].Runs)
}
