package clock

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"time"

	"lockchaos/cluster/local/process"
	"lockchaos/internal/subprocess"
)

// preloadLimit ends a probe whose server hangs. A healthy server needs a few milliseconds.
const preloadLimit = 5 * time.Second

// Probe checks that the method works with a server program. The preload crashes servers that call
// their allocator directly, as Debian's Valkey does, and has no effect on a static program.
//
// Without a port, the server sets itself up, logs that it cannot listen, and ends. Its log must
// then show the year of the faked clock. Its files go into a new directory below work.
func (m Method) Probe(program, work string) error {
	if m.Lib == "" {
		return nil
	}
	dir, err := os.MkdirTemp(work, "lockchaos-preload") // also takes a core dump
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file, year := filepath.Join(dir, File), strconv.Itoa(time.Now().Year()+10)
	if err := os.WriteFile(file, []byte("@"+year+"-06-15 12:00:00\n"), 0o600); err != nil {
		return err
	}
	if program, err = filepath.Abs(program); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), preloadLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "--port", "0", "--save", "")
	cmd.Dir, cmd.Env, cmd.WaitDelay = dir, m.environment(os.Environ(), file), time.Second
	cmd.SysProcAttr = subprocess.Attributes()
	runtime.LockOSThread() // the child ends with the thread that started it
	defer runtime.UnlockOSThread()
	log, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return err
	}
	RemoveShared(cmd.Process.Pid)
	switch {
	case !cmd.ProcessState.Exited():
		return fmt.Errorf("%s does not run with %s (%s)", program, ByFaketime, cmd.ProcessState)
	case !bytes.Contains(log, []byte(" "+year+" ")):
		return fmt.Errorf("%s ignores %s", program, ByFaketime)
	}
	return nil
}

// MethodFor is like FindMethod, but falls back to ByShift if a server program fails the Probe.
// program is empty if no server is installed.
func MethodFor(program, work string) (Method, error) {
	m, err := FindMethod()
	if err != nil || program == "" {
		return m, err
	}
	switch err := m.Probe(program, work); {
	case err == nil:
		return m, nil
	case os.Getenv(Variable) == ByFaketime:
		return Method{}, &process.SettingError{Err: fmt.Errorf("%s is %q, but %w: unset the variable", Variable, ByFaketime, err)}
	}
	return Method{}, nil
}
