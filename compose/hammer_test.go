package compose

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/testtier"
)

var hammers = flag.Bool("hammer", false, "run a hammer on the agents; make hammer-test sets it")

// The agents of the stack carry out each fault of a hammer. Those of a Sentinel group cannot share a machine.
func TestHammerOnLoopback(t *testing.T) {
	if !*hammers {
		t.Skip("make hammer-test runs this")
	}
	stack := load(t, []string{"compose.yaml", "testdata/test.yaml"},
		"CHAOS_RESULTS="+t.TempDir(), "CHAOS_COMMAND=hammer", "CHAOS_RUN=--for 20s --guard fence-read")
	l := loopback{t, testtier.Program(t, ".."), map[string]string{"token": t.TempDir()}}
	l.write(filepath.Join(l.sources["token"], "token"), "a-token-for-the-hammer-on-loopback")
	runner := l.startAgents(stack)
	said := string(l.run(l.command(runner, runner.Command)))
	t.Log(said)
	for _, want := range []string{
		"on remote servers", "Each lock got the same faults:", "pause", "partition", "late write", "clock jump", "crash", "delay",
		"one Redis fenced", "Redlock (5) fenced", "These servers cannot run Sentinel",
	} {
		if !strings.Contains(strings.Join(strings.Fields(said), " "), want) {
			t.Errorf("the answer lacks %q", want)
		}
	}
}

func TestScriptCallsOtherCommands(t *testing.T) {
	for _, command := range []string{"hammer", "versus"} {
		s := newScript(t, "v2")
		s.Args = []string{"./run.sh", command, "--ttl", "2s"}
		out, err := s.Output()
		s.checkEnd(t, err, 0)
		if want := "runner: " + command + " --on remote --ttl 2s\n"; string(out) != want {
			t.Errorf("the output is %q, expected %q", out, want)
		}
	}
}
