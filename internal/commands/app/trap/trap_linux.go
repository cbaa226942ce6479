//go:build amd64 || arm64

package trap

import (
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// Set changes a command before its start. Each call of the command or of its children then waits
// until hook has returned, while other threads go on. If the kernel refuses the tracer or the filter,
// hook is never called. The command cannot use a debugger. Except for root, it cannot use setuid
// programs such as sudo. As under each tracer, an ignored signal can end a wait such as epoll_wait with
// EINTR, which a pause does too.
//
// The caller must call remove after the end of the command. It kills the children that have left the
// process group, because their calls would fail from then on.
func Set(cmd *exec.Cmd, hook func(Call)) (remove func(), err error) {
	const self = "/proc/self/exe"
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot observe the command: %w", err)
	}
	ofTracer, ofLauncher := os.NewFile(uintptr(pair[0]), "trap"), os.NewFile(uintptr(pair[1]), "trap")
	defer ofTracer.Close()
	tracer := exec.Command(self)
	tracer.Env, tracer.ExtraFiles = append(os.Environ(), tracerVariable+"=1"), []*os.File{ofTracer}
	tracer.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so Ctrl-C does not end the tracer
	answers, errIn := tracer.StdinPipe()
	calls, errOut := tracer.StdoutPipe()
	if err = errors.Join(errIn, errOut); err == nil {
		err = tracer.Start()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("cannot observe the command: %w", err), ofLauncher.Close())
	}
	cmd.Env = append(cmd.Environ(), fmt.Sprintf("%s=%d %s", launcherVariable, tracer.Process.Pid, cmd.Path))
	cmd.Path, cmd.ExtraFiles = self, []*os.File{ofLauncher}
	var reading sync.WaitGroup
	reading.Go(func() { serve(calls, answers, hook) })
	return sync.OnceFunc(func() {
		_ = tracer.Process.Kill() // it may have ended
		reading.Wait()
		_, _ = tracer.Wait(), ofLauncher.Close()
	}), nil
}

// serve calls hook for the threads that the tracer holds, until the tracer ends.
func serve(calls io.Reader, answers io.Writer, hook func(Call)) {
	for in := gob.NewDecoder(calls); ; {
		var h held
		if err := in.Decode(&h); err != nil {
			return
		}
		go func() {
			for _, c := range h.Calls {
				hook(c)
			}
			_ = binary.Write(answers, binary.NativeEndian, h.Thread) // the tracer may have ended
		}()
	}
}
