package cli

import (
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// Shifted TTLs change neither the rate of a clock nor the time that the resource reads.
func TestScenariosThatNeedARealClock(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	for _, name := range []string{"redlock/clock-rate-ten-percent", "redlock/streams-clock"} {
		c := command(t, "run", name, "--results", t.TempDir())
		c.cmd.Env = append(c.cmd.Env, "LOCKCHAOS_CLOCKS=ttl-shift")
		c.expect(t, results.ExitHarness, "only libfaketime can set", "--on sim")
	}
}
