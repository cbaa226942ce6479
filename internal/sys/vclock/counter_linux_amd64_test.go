package vclock

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

func TestMachineThatTrapsNoCounter(t *testing.T) {
	testtier.Needs(t, testtier.Python)
	t.Parallel()
	out, err := exec.Command("python3", "testdata/no_counter_trap.py", os.Args[0],
		"-test.v", "-test.run=^Test(Probe|CounterFollowsTheClock|Runtimes)$/^(Go|Python)$").CombinedOutput()
	for _, want := range []string{"PASS: TestProbe", "SKIP: TestCounterFollowsTheClock", "PASS: TestRuntimes/Go", "PASS: TestRuntimes/Python"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("want %q: %v\n%s", want, err, out)
		}
	}
}
