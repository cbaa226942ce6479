package remedy

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

// cliProgram is the client that came with the server.
var cliProgram = strings.TrimSuffix(serverProgram, "server") + "cli"

// ended is a call of a script that has ended.
type ended struct {
	t      *testing.T
	output string
	err    error
}

// shell runs a script with the password of a server, in a process group of its own. env has further variables.
func (s *server) shell(call string, env ...string) ended {
	cmd := exec.Command("sh", "-c", "export SCRIPT=$$; exec "+call)
	cmd.Dir, cmd.Env = "scripts", append(os.Environ(), "REDIS_CLI="+cliProgram)
	if s.password != "" {
		cmd.Env = append(cmd.Env, "REDISCLI_AUTH="+s.password)
	}
	cmd.Env, cmd.SysProcAttr = append(cmd.Env, env...), &syscall.SysProcAttr{Setpgid: true}
	output, err := cmd.CombinedOutput()
	return ended{s.t, string(output), err}
}

// obey runs a script that must succeed, and writes the lines that it prints into the config file of the server.
func (s *server) obey(call string, env ...string) (output string) {
	s.t.Helper()
	e := s.shell(call, env...)
	e.succeeds()
	for line := range strings.Lines(e.output) {
		if strings.HasPrefix(line, "  ") {
			s.set(strings.TrimSpace(line))
		}
	}
	return e.output
}

// eachMishap runs a test for each mishap while the script saves the config, which has the most steps. One more run
// leaves the saving to the operator.
func eachMishap(t *testing.T, test func(t *testing.T, mishap, saving string)) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	run := func(mishap, saving string) {
		t.Run(mishap+","+saving, func(t *testing.T) {
			t.Parallel()
			test(t, mishap, saving)
		})
	}
	for _, mishap := range mishaps() {
		run(mishap, "REWRITE=1")
	}
	run("KILL", "REWRITE=")
}

func (e ended) succeeds() {
	e.t.Helper()
	if e.err != nil {
		e.t.Fatalf("%v:\n%s", e.err, e.output)
	}
}

func (e ended) failsWith(words string) {
	e.t.Helper()
	if e.err == nil || !strings.Contains(e.output, words) {
		e.t.Fatalf("expected a failure with %q, got %v:\n%s", words, e.err, e.output)
	}
}

func TestScriptsRefuseToRunWithoutTimeout(t *testing.T) {
	for _, call := range [][]string{{"append-only.sh", "127.0.0.1:1"}, {"planned-failover.sh", "locks", "127.0.0.1:1", "127.0.0.1:2"}} {
		cmd := exec.Command("sh", call...)
		cmd.Dir, cmd.Env = "scripts", []string{"PATH=" + t.TempDir(), "REDIS_CLI=echo"}
		output, err := cmd.CombinedOutput()
		ended{t, string(output), err}.failsWith("the program timeout is missing")
	}
}

// mishaps returns those of testdata/unlucky-cli.sh that strike.
func mishaps() []string {
	return testtier.Size(testtier.Servers, []string{"KILL"}, []string{"refusal", "lost-reply", "network", "INT", "KILL"})
}

// stride is the number of steps from one mishap to the next.
func stride() int { return testtier.Size(testtier.Servers, 3, 1) }

// withMishap runs a script in which something goes wrong at one step. It returns the steps so far.
func (s *server) withMishap(call, mishap string, at int, env ...string) (e ended, steps []string) {
	file := filepath.Join(s.t.TempDir(), "steps")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		s.t.Fatal(err)
	}
	e = s.shell(call, append(env, "REDIS_CLI=sh ../testdata/unlucky-cli.sh", "CLI="+cliProgram, "MISHAP="+mishap, fmt.Sprint("AT=", at), "STEPS="+file)...)
	text, err := os.ReadFile(file)
	if err != nil {
		s.t.Fatal(err)
	}
	steps = strings.Split(strings.TrimSpace(string(text)), "\n")
	if e.err != nil && mishap != "KILL" && !strings.Contains(e.output, "FAILED") {
		s.t.Errorf("step %d: the script does not say what remains: %v\n%s", at, e.err, e.output)
	}
	s.t.Logf("%s at step %d, last step %s: %v\n%s", mishap, at, steps[len(steps)-1], e.err, e.output)
	return e, steps
}
