package vclock

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"time"
)

const probeSleep = time.Minute

// Probe runs a small program on a new clock, once. The error says why this machine cannot have one.
func Probe() error { return probed() }

// CounterIsReal reports whether the clock works, but programs on it read the real time stamp counter. Some virtual
// machines accept the trap for that counter, and then trap nothing.
func CounterIsReal() bool { return Probe() == nil && counterIsReal }

var counterIsReal bool // probe sets it

// Remedy says what a user can do if Probe fails.
func Remedy() string {
	if !supported {
		return "run chaos on Linux with amd64 or arm64, for example in a container"
	}
	return "allow ptrace and seccomp: use Docker's default profile, kernel.yama.ptrace_scope 0 or 1, and no debugger or emulator"
}

var probed = sync.OnceValue(probe)

func probe() error {
	c, err := New()
	if err != nil {
		return err
	}
	defer c.Close()
	var output strings.Builder
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), probeVariable+"=1")
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := c.Start(cmd); err != nil {
		return err
	}
	began := c.Now()
	err = c.Pass(2 * probeSleep)
	_, _ = cmd.Process.Kill(), cmd.Wait() // its output tells whether it has worked
	if err == nil && output.String() != fmt.Sprint(began.Add(probeSleep).Unix()) {
		return fmt.Errorf("a test program failed on the virtual clock: %s", cmp.Or(strings.TrimSpace(output.String()), "it did not wake"))
	}
	counterIsReal = runtime.GOARCH == "amd64" && !c.counterTrapped // on arm64, the tracer needs no help from the machine
	return err
}

// sleepAndTell is the program of the probe.
func sleepAndTell() {
	time.Sleep(probeSleep)
	fmt.Print(time.Now().Unix())
}
