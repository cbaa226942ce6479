package remedy

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testkit/testtier"
)

func TestRestartDelayUnderSystemd(t *testing.T) {
	testtier.In(t, testtier.Fresh)
	steps := RestartDelay(2 * time.Second).Steps
	words := steps[slices.IndexFunc(steps, func(s Step) bool { return strings.HasPrefix(s.Words, "Under systemd") })].Words
	lines := slices.DeleteFunc(quotedIn(words), func(quoted string) bool { return strings.HasPrefix(quoted, "systemctl") })
	follow := func(lines string) ([]byte, error) {
		return exec.Command("sh", append([]string{"testdata/debian-unit.sh", "3"}, strings.Split(lines, "\n")...)...).CombinedOutput()
	}
	printed := strings.Join(lines, "\n")
	if output, err := follow(printed); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
	if _, err := follow(strings.Replace(printed, "=+", "=", 1)); err == nil {
		t.Error("the server also starts without the plus sign, so this test misses the limits of the unit")
	}
}
