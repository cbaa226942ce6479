//go:build amd64 || arm64

package vclock

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/seccomp"
)

const supported = true

// Go runs init on the main thread. A filter and the role of a tracer both belong to one thread.
func init() {
	switch {
	case os.Getenv(tracerVariable) != "":
		rate, _ := strconv.ParseUint(os.Getenv(tracerVariable), 10, 64) // New has written it
		trace(rate)
		os.Exit(0)
	case os.Getenv(launcherVariable) != "":
		tracer, path, _ := strings.Cut(os.Getenv(launcherVariable), " ")
		fmt.Fprintf(os.Stderr, "cannot start %s: %v\n", path, launch(tracer, path))
		os.Exit(127)
	case os.Getenv(probeVariable) != "":
		tryCounterTrap()
		sleepAndTell()
		os.Exit(0)
	}
}

// launch waits for the tracer, and then becomes the command.
func launch(tracer, path string) error {
	ready, traced := os.NewFile(3, "ready"), os.NewFile(4, "traced")
	pid, _ := strconv.Atoi(tracer)
	_ = unix.Prctl(unix.PR_SET_PTRACER, uintptr(pid), 0, 0, 0) // only kernels with Yama know and need this
	_ = ready.Close()
	_, _ = io.Copy(io.Discard, traced)
	_ = traced.Close()
	if status, _ := os.ReadFile("/proc/self/status"); !strings.Contains(string(status), "\nTracerPid:\t"+tracer+"\n") {
		return fmt.Errorf("the tracer %s has not attached", tracer) // the caller of Start has died
	}
	_ = os.Unsetenv(launcherVariable) // the name is valid
	if err := seccomp.Install(slices.Concat(waitRules(), answerRules(), leakRules()), seccomp.StopForeign); err != nil {
		return fmt.Errorf("seccomp: %w", err)
	}
	if err := trapCounter(); err != nil {
		return fmt.Errorf("trap the time stamp counter: %w", err)
	}
	return syscall.Exec(path, os.Args, os.Environ())
}
