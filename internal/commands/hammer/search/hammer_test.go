package search_test

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

var firstSetting = flag.Uint64("setting", 1, "the seed of the first setting")

func drawSettings(seed uint64) search.Settings {
	draw, s := rand.New(rand.NewPCG(seed, 132)), search.Defaults()
	s.TTL = time.Duration(5+draw.IntN(100)) * 100 * time.Millisecond
	s.DownAfter = time.Duration(10+draw.IntN(90)) * 100 * time.Millisecond
	s.GivenDownAfter, s.IsTTLGiven = s.DownAfter, true
	s.Work, s.Hosts = s.TTL/100*time.Duration(1+draw.IntN(20)), 2+draw.IntN(4)
	return s
}

// Where hammer reports no violation, the search finds none without a condition. Where a default row reads "ok", it finds
// none at all.
func TestSearchFindsNoViolationThatHammerMisses(t *testing.T) {
	testtier.In(t, testtier.CI, testtier.Hammer)
	vtime.Tune()
	settings := testtier.Size(testtier.Hammer, 2, testtier.Hammer.Count(t, "SETTINGS", 20))
	for i := range settings {
		locks := []string{"redlock:hardened", "single"}[i%2:][:1]
		if testtier.Size(testtier.Hammer, 0, 1) == 1 {
			locks = append(experiment.For(experiment.Versus).Locks.Value, "redsync-single", "redsync-single:hardened", "redislock", "redislock:hardened")
		}
		seed := *firstSetting + uint64(i)
		s := drawSettings(seed)
		for _, lock := range locks {
			t.Run(fmt.Sprintf("%d,%s,ttl=%s,down-after=%s,work=%s,workers=%d", seed, lock, s.TTL, s.DownAfter, s.Work, s.Hosts), func(t *testing.T) {
				t.Parallel()
				for _, c := range hammered(t, s, lock) {
					_, name, _ := strings.Cut(c.Name, ": ")
					if c.Text == "untested" {
						t.Errorf("%s: hammer has no answer", c.Row)
					}
					if f := catalogue.Find(name); f != nil && c.Text != "two holders" && c.Text != "lock lost" {
						search.ExpectOneHolder(t, s, lock, f, c.Text)
					}
				}
			})
		}
	}
}

func hammered(t *testing.T, s search.Settings, lock string) []results.Cell {
	o := experiment.For(experiment.Hammer)
	o.World.Value, o.Locks.Value, o.Guards.Value, o.TTL, o.DownAfter, o.Workers.Value = scenario.Simulation, []string{lock}, []string{"none"}, experiment.Given(s.TTL), experiment.Given(s.DownAfter), s.Hosts
	o.Work.Value, o.Faults.Value = s.Work.String(), nil
	for _, f := range catalogue.All() {
		if f.Of == nil {
			o.Faults.Value = append(o.Faults.Value, f.Name)
		}
	}
	c, err := hammer.New(o, hammer.Caller{})
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	batch.Dir, batch.World, batch.Jobs, batch.Around = t.TempDir(), runner.Simulated, 1, func(run func()) { vtime.Bubble(t, run) }
	r, err := c.Run(t.Context(), batch, io.Discard, 0)
	if err != nil {
		t.Fatal(err)
	}
	if d := r.Describe(); d.ExitCode != results.ExitExpected {
		t.Errorf("hammer ends with %d: %s", d.ExitCode, d.Decision)
	}
	return r.Describe().Table
}
