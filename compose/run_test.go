package compose

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// script is a call of run.sh in which testdata/fake-docker.sh plays Docker and Compose.
type script struct {
	*exec.Cmd
	dir    string
	errOut strings.Builder
}

func newScript(t *testing.T, compose string, env ...string) *script {
	t.Helper()
	testtier.In(t, testtier.Main)
	s := &script{Cmd: exec.CommandContext(t.Context(), "./run.sh", "quick"), dir: t.TempDir()}
	fake, err := filepath.Abs("testdata/fake-docker.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"docker", "docker-compose"} {
		if err := os.Symlink(fake, filepath.Join(s.dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	s.Env = append([]string{"PATH=" + s.dir + ":" + os.Getenv("PATH"), "TMPDIR=" + s.dir, "COMMIT=test", "COMPOSE=" + compose}, env...)
	s.Stderr = &s.errOut
	s.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	s.WaitDelay = time.Minute
	return s
}

// checkEnd checks the exit code, and that the script has removed the containers and its own files.
func (s *script) checkEnd(t *testing.T, err error, want int) {
	t.Helper()
	if code := exitCode(err); code != want {
		t.Errorf("exit code %d, expected %d: %s", code, want, &s.errOut)
	}
	calls, _ := os.ReadFile(filepath.Join(s.dir, "calls"))
	if !strings.HasPrefix(string(tail(calls, 1)), "compose down --volumes") {
		t.Errorf("the last call does not remove the containers:\n%s", calls)
	}
	if left, _ := filepath.Glob(filepath.Join(s.dir, "lockchaos*")); len(left) > 0 {
		t.Errorf("these remain: %v", left)
	}
}

func TestScriptShowsLogsOnlyAfterAnError(t *testing.T) {
	const runner, agent = "runner: --via=./run.sh run quick\n", "lock1 | reserved\n"
	for _, c := range []struct {
		env         string
		code        int
		out, errOut string
	}{
		{"CODE=0", results.ExitExpected, runner, ""},
		{"CODE=1", results.ExitUnexpected, runner, ""},
		{"CODE=2", results.ExitInconclusive, runner, ""},
		{"CODE=3", results.ExitAvailability, runner, ""},
		{"CODE=64", results.ExitUsage, runner, ""},
		{"CODE=70", results.ExitHarness, runner, agent},
		{"CODE=137", 137, runner, agent},
		{"FAILS=compose build", results.ExitHarness, "", "compose build failed\n"},
		{"FAILS=compose up", results.ExitHarness, "", "compose up failed\n"},
		{"FAILS=compose up", results.ExitHarness, "", agent},
		{"FAILS=wait", results.ExitHarness, runner, "wait failed\n"},
		{"FAILS=compose down", results.ExitHarness, runner, "compose down failed\n"},
	} {
		for _, compose := range []string{"v1", "v2"} {
			t.Run(compose+" "+c.env, func(t *testing.T) {
				s := newScript(t, compose, c.env)
				out, err := s.Output()
				s.checkEnd(t, err, c.code)
				if string(out) != c.out {
					t.Errorf("the output is %q, expected %q", out, c.out)
				}
				if got := s.errOut.String(); !strings.Contains(got, c.errOut) || c.errOut == "" && got != "" {
					t.Errorf("the error output is %q, expected %q", got, c.errOut)
				}
			})
		}
	}
}

// The signal goes to the whole process group, as with Ctrl-C.
func TestScriptStopsTheRunner(t *testing.T) {
	for signal, code := range map[syscall.Signal]int{syscall.SIGINT: results.ExitInterrupted, syscall.SIGTERM: 143, syscall.SIGHUP: 143} {
		t.Run(fmt.Sprint(signal), func(t *testing.T) {
			s := newScript(t, "v2", "ENDLESS=yes")
			pipe, err := s.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := s.Start(); err != nil {
				t.Fatal(err)
			}
			out := bufio.NewReader(pipe)
			if line, err := out.ReadString('\n'); line != "runner: --via=./run.sh run quick\n" {
				t.Errorf("the first line is %q, %v", line, err)
			}
			if err := syscall.Kill(-s.Process.Pid, signal); err != nil {
				t.Fatal(err)
			}
			rest, _ := io.ReadAll(out)
			s.checkEnd(t, s.Wait(), code)
			if string(rest) != "runner: saved\n" || s.errOut.Len() > 0 {
				t.Errorf("expected only the last words of the runner: %q, %q", rest, &s.errOut)
			}
		})
	}
}
