package testtier

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

const asExample = "LOCKCHAOS_TEST_EXAMPLE"

// again runs the present test in a process of its own, after a command of the shell.
func again(t *testing.T, before string, env ...string) string {
	cmd := exec.Command("/bin/sh", "-c", before+`; exec "$0" -test.v -test.run "^$1\$"`, os.Args[0], t.Name())
	cmd.Env = append(env, asExample+"=1")
	out, _ := cmd.CombinedOutput() // the output shows the result
	return string(out)
}

func TestTiers(t *testing.T) {
	if os.Getenv(asExample) != "" {
		fmt.Println("seeds:", Size(Long, 1, 100), Long.Count(t, "SEEDS", 5))
		t.Run("unit", func(t *testing.T) { In(t, Unit, Race) })
		t.Run("main", func(t *testing.T) { In(t, Main) })
		t.Run("server", func(t *testing.T) { Needs(t, Need{"a server", installs, func() bool { return true }}) })
		t.Run("missing", func(t *testing.T) { Needs(t, Python) })
		t.Run("machine", func(t *testing.T) { Needs(t, Need{"a moon", "wait", func() bool { return false }}) })
		t.Run("ci", func(t *testing.T) { In(t, CI) })
		t.Run("two", func(t *testing.T) { In(t, Long, Soak) })
		return
	}
	for tiers, want := range map[string]string{
		"":        "1 5: PASS SKIP SKIP SKIP SKIP SKIP SKIP",
		"main":    "1 5: PASS PASS PASS SKIP SKIP SKIP SKIP",
		"ci":      "1 5: PASS PASS PASS FAIL SKIP PASS SKIP",
		"soak":    "1 5: PASS PASS PASS FAIL SKIP SKIP PASS",
		"ci,long": "100 7: PASS PASS PASS FAIL SKIP PASS PASS",
		"any":     "1 5: PASS PASS PASS FAIL SKIP PASS PASS",
	} {
		out := again(t, "PATH=/nowhere; export PATH", Variable+"="+tiers, "SEEDS=7")
		got := strings.TrimPrefix(regexp.MustCompile(`seeds: .*`).FindString(out), "seeds: ") + ":"
		for _, result := range regexp.MustCompile(`--- (\w+): TestTiers/`).FindAllStringSubmatch(out, -1) {
			got += " " + result[1]
		}
		if got != want {
			t.Errorf("%q: %s, expected %s\n%s", tiers, got, want, out)
		}
	}
	if out := again(t, ":", Variable+"=long", "SEEDS=many"); !strings.Contains(out, "SEEDS=many: expected a whole number") {
		t.Errorf("a wrong setting is accepted:\n%s", out)
	}
}

func TestChildrenGetIgnoredSignals(t *testing.T) {
	if os.Getenv(asExample) != "" {
		In(t, Unit)
		for _, name := range []string{"HUP", "INT"} {
			fmt.Println(exec.Command("/bin/sh", "-c", "kill -"+name+" $$").Run())
		}
		return
	}
	if out := again(t, "trap '' HUP INT"); !strings.Contains(out, "signal: hangup\nsignal: interrupt\n") {
		t.Errorf("a child has survived its signal:\n%s", out)
	}
}
