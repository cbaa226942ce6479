package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// asChaos makes the test binary act as the program itself and as its hosts.
const asChaos = "LOCKCHAOS_TEST_AS_CHAOS"

// byName is a value of asChaos. Hints then have the name of the call, instead of ./chaos.
const byName = "by name"

func TestMain(m *testing.M) {
	if how := os.Getenv(asBroken); how != "" {
		breakDown(how)
	}
	if os.Getenv(asChaos) == byName {
		Main()
	}
	if os.Getenv(asChaos) != "" {
		os.Exit(run(os.Args[1:]))
	}
	os.Exit(m.Run())
}

// callTimeout ends a call that hangs, well before the timeout of go test ends all tests. In "make test", it is 5 minutes.
func callTimeout() time.Duration {
	all := flag.Lookup("test.timeout").Value.(flag.Getter).Get().(time.Duration)
	return cmp.Or(all/2, time.Hour)
}

// chaos is one call of the program.
type chaos struct {
	cmd    *exec.Cmd
	out    bytes.Buffer
	errOut bytes.Buffer
	mark   string // identifies the children, which inherit it in their environment
	tmp    string
}

func command(t *testing.T, args ...string) *chaos { return within(t, callTimeout(), args...) }

// within is like command, but has its own timeout.
func within(t *testing.T, limit time.Duration, args ...string) *chaos {
	t.Helper()
	testtier.In(t, testtier.Main)
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	t.Cleanup(cancel)
	c := &chaos{tmp: t.TempDir(), mark: fmt.Sprintf("LOCKCHAOS_TEST_MARK=%s-%d", t.Name(), time.Now().UnixNano())}
	c.cmd = exec.CommandContext(ctx, os.Args[0], args...)
	c.cmd.Env = append(os.Environ(), asChaos+"=1", c.mark, "TMPDIR="+c.tmp)
	c.cmd.Stdout, c.cmd.Stderr = &c.out, &c.errOut
	return c
}

// run runs the call and returns its exit code. It checks that no process remains.
func (c *chaos) run(t *testing.T) int {
	t.Helper()
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return c.wait(t)
}

func (c *chaos) wait(t *testing.T) int {
	t.Helper()
	err := c.cmd.Wait()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	c.waitForChildren(t)
	return c.cmd.ProcessState.ExitCode()
}

// children returns the processes that this call started, without the call itself. It finds
// them by the mark in their environment.
func (c *chaos) children(t *testing.T) []string {
	t.Helper()
	testtier.Needs(t, testtier.Linux)
	dirs, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, dir := range dirs {
		env, err := os.ReadFile(dir + "/environ")
		if err != nil || !strings.Contains(string(env), c.mark) || dir == fmt.Sprint("/proc/", c.cmd.Process.Pid) {
			continue
		}
		cmdline, _ := os.ReadFile(dir + "/cmdline") // the process may have ended since
		found = append(found, dir+" "+strings.ReplaceAll(string(cmdline), "\x00", " "))
	}
	return found
}

// waitForChildren waits until all children have ended. After a SIGKILL of the harness, the kernel
// kills them, which takes a moment.
func (c *chaos) waitForChildren(t *testing.T) {
	t.Helper()
	if runtime.GOOS != "linux" { // children reads /proc
		return
	}
	if left := stalltest.Eventually(func() bool { return len(c.children(t)) == 0 }); !left {
		t.Errorf("processes are left over:\n%s", strings.Join(c.children(t), "\n"))
	}
}

// expect runs the call and checks the exit code and the output.
func (c *chaos) expect(t *testing.T, code int, says ...string) {
	t.Helper()
	got := c.run(t)
	all := c.out.String() + c.errOut.String()
	if got != code {
		t.Errorf("exit code %d, expected %d\n%s", got, code, all)
	}
	unbroken := strings.Join(strings.Fields(all), " ") // a text may be wrapped anywhere
	for _, s := range says {
		if !strings.Contains(all, s) && !strings.Contains(unbroken, s) {
			t.Errorf("it does not say %q, but:\n%s", s, all)
		}
	}
}
