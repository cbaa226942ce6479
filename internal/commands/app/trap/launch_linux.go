//go:build amd64 || arm64

package trap

import (
	"encoding/binary"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/seccomp"
)

// This program starts itself in two roles, which a variable chooses.
//
// Only a process itself can install a filter, and Go runs no code between fork and exec. So the command
// starts as a launcher. The tracer needs a process of its own, because package exec would take a stop
// of the command for its end. Both have a socket to each other.
const (
	launcherVariable = "LOCKCHAOS_TRAP" // the pid of the tracer, a space, and the path of the command
	tracerVariable   = "LOCKCHAOS_TRACER"
	socketFD         = 3
)

// Go runs init on the main thread. A filter and the role of a tracer both belong to one thread.
func init() {
	if os.Getenv(tracerVariable) != "" {
		trace(os.NewFile(socketFD, "launcher"))
		os.Exit(0)
	}
	tracer, command, ok := strings.Cut(os.Getenv(launcherVariable), " ")
	if !ok {
		return
	}
	_ = os.Unsetenv(launcherVariable) // the name is valid
	if attach(tracer) {
		install()
	}
	fmt.Fprintf(os.Stderr, "cannot start %s: %v\n", command, syscall.Exec(command, os.Args, os.Environ()))
	os.Exit(127)
}

// attach reports whether the tracer follows this thread. Without a tracer, each filtered call would fail.
func attach(tracer string) (traced bool) {
	socket := os.NewFile(socketFD, "tracer")
	defer socket.Close()
	pid, _ := strconv.Atoi(tracer)
	_ = unix.Prctl(unix.PR_SET_PTRACER, uintptr(pid), 0, 0, 0) // only kernels with Yama know and need this
	return binary.Write(socket, binary.NativeEndian, int32(unix.Gettid())) == nil &&
		binary.Read(socket, binary.NativeEndian, &traced) == nil && traced
}

// install does nothing if the kernel refuses the filter.
func install() {
	var selected []seccomp.Rule
	for _, r := range rules() {
		selected = append(selected, seccomp.Rule{Number: r.number, Argument: r.argument, Test: r.test, Value: r.value})
	}
	_ = seccomp.Install(selected, seccomp.AllowForeign)
}
