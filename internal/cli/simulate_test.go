package cli

import (
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
)

// asBroken makes the test binary act as a simulation that crashes in the given way.
const asBroken = "LOCKCHAOS_TEST_BREAK_DOWN"

// breakDown runs a simulation that crashes. how selects the kind of crash. It does not return.
func breakDown(how string) {
	ctx, stop := interruptible()
	defer stop()
	simulateUntil(ctx, nothingToSave, func(bubble func(func())) int {
		bubble(func() {
			switch how {
			case "panic":
				panic("in the bubble")
			case "goroutine":
				go func() { panic("beside it") }()
				time.Sleep(time.Second)
			case "deadlock":
				<-make(chan int)
			case "left over":
				go func() { <-make(chan int) }()
			}
		})
		return results.ExitInconclusive // the exit code of a run that ends normally
	})
}

// A simulation that crashes in any way is an error of the harness. It must not look like an
// inconclusive run, which has the same exit code as a crash of a Go program.
func TestBreakDown(t *testing.T) {
	t.Parallel()
	for how, says := range map[string]string{
		"panic":     "the simulation crashed: panic: in the bubble",
		"goroutine": "the simulation crashed: panic: beside it",
		"deadlock":  "deadlock",
		"left over": "deadlock",
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			c := command(t, "run")
			c.cmd.Env = append(c.cmd.Env, asBroken+"="+how)
			c.expect(t, results.ExitHarness, says, "chaos: the simulation crashed: ", "a bug in chaos")
			if n := strings.Count(c.errOut.String(), "chaos: "); n != 1 {
				t.Errorf("it says so %d times:\n%s", n, c.errOut.String())
			}
		})
	}
	t.Run("not at all", func(t *testing.T) {
		t.Parallel()
		c := command(t, "run")
		c.cmd.Env = append(c.cmd.Env, asBroken+"=no")
		c.expect(t, results.ExitInconclusive)
		if all := c.out.String() + c.errOut.String(); all != "" {
			t.Errorf("it says %q", all)
		}
	})
}
