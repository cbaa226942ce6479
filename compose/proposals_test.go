package compose

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// refuses reports whether run.sh refuses a call. It must then name ./chaos, and must not have called Docker.
func refuses(t *testing.T, args ...string) bool {
	t.Helper()
	s := newScript(t, "v2")
	s.Args = append([]string{"./run.sh"}, args...)
	code := exitCode(s.Run())
	if code == results.ExitExpected {
		return false
	}
	_, noCalls := os.Stat(filepath.Join(s.dir, "calls"))
	if code != results.ExitUsage || noCalls == nil || !strings.Contains(s.errOut.String(), "\n  ./chaos ") {
		t.Errorf("%q: exit code %d: %s", args, code, &s.errOut)
	}
	return true
}

func TestScriptRefusesWhatTheContainersLack(t *testing.T) {
	testtier.In(t, testtier.Main)
	for _, sys := range locks.Systems() {
		if lacks := sys.Service != "" || sys.Sharded || sys.OneAddress; refuses(t, "hammer", "--locks", "single,"+sys.Name) != lacks {
			t.Errorf("the containers lack %s: %t, but the script says otherwise", sys.Name, lacks)
		}
	}
	lacking := [][]string{
		{"init", "python"}, {"advise"}, {"explore", "--lock", "single"}, {"hammer", "--lock=python3 my_lock.py"}, {"versus", "--locks", "redis-py@8.2.1"},
		{"quick", "--lock", "./single-host"}, {"versus", "--locks", "sentinel:config=redis.conf"}, {"hammer", "--nodes", "managed"},
	}
	for _, h := range kits.All() {
		lacking = append(lacking, []string{"hammer", "--locks", h.Name})
	}
	for _, args := range lacking {
		if !refuses(t, args...) {
			t.Errorf("%q starts the containers", args)
		}
	}
	for _, typed := range []string{"", "list", "published", "redlock/* --guard none", "--guard none", "hammer --locks sentinel:wait=2,single:hardened"} {
		if refuses(t, strings.Fields(typed)...) {
			t.Errorf("%q is refused", typed)
		}
	}
}

// The script takes each command that the real output proposes with its name.
func TestScriptTakesWhatTheProgramProposes(t *testing.T) {
	testtier.In(t, testtier.CI)
	program, dir, proposed := testtier.Program(t), t.TempDir(), map[string]bool{}
	for _, call := range []string{
		"run quick --on sim", "run single/overrun --on sim --lock single-bare-del", "hammer --on sim --locks single-bare-del --faults pause",
		"versus --on sim --locks single --seeds 0", "list",
	} {
		cmd := exec.Command(program, strings.Fields("--via=run.sh "+call)...)
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput() // some of these locks have bugs
		for _, m := range regexp.MustCompile(`run\.sh\s+(\w+)`).FindAllSubmatch(out, -1) {
			proposed[string(m[1])] = true
		}
	}
	if !proposed["report"] || !proposed["hammer"] {
		t.Errorf("the calls propose only %v", proposed)
	}
	for command := range proposed {
		if refuses(t, command) {
			t.Errorf("the output proposes run.sh %s", command)
		}
	}
}
