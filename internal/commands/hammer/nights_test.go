package hammer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/testtier"
)

// night has the two hammers of chaos init suite, in the simulation.
type night [2]*results.Result

func nightOf(t *testing.T, seed int64, locks ...string) (n night) {
	for i, o := range []request{options(0, "", locks...), options(10*time.Minute, "random", locks...)} {
		o.Seed.Value = seed
		c, _ := simulated(t, o, nil)
		n[i] = c.Describe()
	}
	return n
}

// worseThan returns the first new failure, or "".
func (n night) worseThan(before night) (why string) {
	for i := range n {
		if x := report.CompareChecks(before[i], n[i]); x.ExitCode() != results.ExitExpected {
			why = cmp.Or(why, fmt.Sprint(x.Headline(), x.Failures))
		}
	}
	return why
}

// Each of 15 nights is compared with each other one, which gives 210 pairs.
func TestUnchangedNightsStayGreen(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	var nights []night
	for i := range int64(15) {
		nights = append(nights, nightOf(t, *firstSeed+1000*i, "single", "sentinel", "redlock"))
	}
	// Such a night is red for a true reason: see "Sentinel's timers" in docs/limits.md.
	nights = slices.DeleteFunc(nights, func(n night) bool {
		return slices.ContainsFunc(n[1].Checks, func(c results.Check) bool {
			return strings.Contains(c.Words, "the Sentinels disagree about the master")
		})
	})
	if len(nights) < 13 {
		t.Errorf("the Sentinels disagree in %d nights", 15-len(nights))
	}
	red := 0
	for i, before := range nights {
		for k, after := range nights {
			if why := after.worseThan(before); why != "" {
				t.Logf("night %d after night %d: %s", k, i, why)
				red++
			}
		}
	}
	if red > 1 {
		t.Errorf("%d pairs are red", red)
	}
}

func TestRegressionsMakeTheNightRed(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	baselines, green := map[string]night{}, 0
	for i, change := range [][2]string{
		{"sentinel:hardened", "sentinel:hardened:wait=0:min_replicas=0"},
		{"sentinel", "sentinel:down_after=10s"},
		{"single:hardened", "single:hardened:persistence=none:restart_delay=0s"},
		{"redlock:hardened", "redlock:hardened:tries=32"},
		{"redlock:hardened", "redlock:hardened:fail_fast=false:context_timeout=false"},
		{"redlock:hardened", "redlock:hardened:restart_delay=0s"},
		{"single", "single-bare-del"},
		{"single", "single-set-then-expire"},
		{"single", "single-mint-before"},
		{"single:watchdog=true", "single-bare-expire:watchdog=true"},
	} {
		if _, isKnown := baselines[change[0]]; !isKnown {
			baselines[change[0]] = nightOf(t, *firstSeed, change[0])
		}
		why := nightOf(t, *firstSeed+1000*int64(i+1), change[1]).worseThan(baselines[change[0]])
		t.Logf("%s to %s: %s", change[0], change[1], cmp.Or(why, "green"))
		if why == "" {
			green++
		}
	}
	if green > 1 {
		t.Errorf("%d of 10 regressions leave the night green", green)
	}
}

func TestCompareNamesSettingsAndAllTwoHolders(t *testing.T) {
	night := func(every time.Duration, persistence string, seed int64, twoHolders int) *results.Result {
		o := options(time.Minute, "random", "single")
		o.Every.Value, o.Persistence.Value, o.Seed.Value = every, persistence, seed
		c, err := planOf(o)
		if err != nil {
			t.Fatal(err)
		}
		counts := fmt.Sprintf(`{"calm": 32, "with": {"two-holders": %d}}`, twoHolders)
		if err := json.Unmarshal([]byte(counts), &c.result.Rows[0].Random); err != nil {
			t.Fatal(err)
		}
		return c.result.Describe()
	}
	lines := report.CompareChecks(night(15*time.Second, "none", 1, 2), night(time.Second, "always", 2, 13)).CauseLines()
	for i, want := range []string{"--every: 1s, against 15s", "appendfsync always", "13 of 32 runs had two holders, against 2 of 32"} {
		if len(lines) != 3 || !strings.Contains(lines[i], want) {
			t.Fatalf("line %d lacks %q: %q", i+1, want, lines)
		}
	}
}
