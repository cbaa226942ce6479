package trap

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"

	"lockchaos/cluster/local/process"
)

// Set changes a command before its start. Each call of the command or of its children then waits
// until hook has returned. If the kernel refuses the filter, hook is never called. Except for root,
// the command cannot use setuid programs such as sudo.
//
// The caller must call remove after the end of the command. It kills the children that have left the
// process group, because their calls would fail from then on.
func Set(cmd *exec.Cmd, hook func(Call)) (remove func(), err error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot observe the command: %w", err)
	}
	control, theirs := pair[0], os.NewFile(uintptr(pair[1]), "trap")
	cmd.Env, cmd.Path, cmd.ExtraFiles = append(cmd.Environ(), variable+"="+cmd.Path), "/proc/self/exe", []*os.File{theirs}
	done := make(chan struct{})
	go func() {
		defer close(done)
		if listener, ok := receive(control); ok {
			serve(listener, control, hook)
		}
	}()
	return sync.OnceFunc(func() {
		_ = unix.Shutdown(control, unix.SHUT_RDWR) // wakes the goroutine
		<-done
		_, _ = unix.Close(control), theirs.Close()
	}), nil
}

func receive(control int) (listener int, ok bool) {
	rights := make([]byte, unix.CmsgSpace(4))
	_, n, _, _, err := unix.Recvmsg(control, make([]byte, 1), rights, unix.MSG_CMSG_CLOEXEC)
	if errors.Is(err, unix.EINTR) {
		return receive(control)
	}
	messages, _ := unix.ParseSocketControlMessage(rights[:max(n, 0)]) // there is none without a filter
	if len(messages) == 0 {
		return 0, false
	}
	fds, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return 0, false
	}
	return fds[0], true
}

// notification and response are the kernel's seccomp_notif and seccomp_notif_resp.
type notification struct {
	id     uint64
	thread uint32
	_      uint32
	number uint32
	_      [3]uint32
	args   [6]uint64
}

type response struct {
	id    uint64
	_     [3]uint32
	flags uint32
}

// serve answers notifications until no process has the filter, or control is shut down.
func serve(listener, control int, hook func(Call)) {
	all, starts := rules(), map[int]uint64{}
	var answers sync.WaitGroup
	defer func() {
		for id, start := range starts {
			if now, err := process.StatOf(id); err == nil && now.Start == start {
				_ = unix.Kill(id, unix.SIGKILL) // the thread may have ended
			}
		}
		go func() { // a hook may still wait
			answers.Wait()
			_ = unix.Close(listener)
		}()
	}()
	for {
		ready := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}, {Fd: int32(control), Events: unix.POLLIN}}
		if _, err := unix.Poll(ready, -1); err != nil {
			continue
		}
		if ready[1].Revents != 0 || ready[0].Revents&unix.POLLHUP != 0 {
			return
		}
		var n notification
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&n))); errno != 0 {
			continue // a signal has interrupted the call
		}
		if id := int(n.thread); starts[id] == 0 {
			stat, _ := process.StatOf(id) // the thread may have been killed
			starts[id] = stat.Start
		}
		answers.Go(func() {
			r := all[slices.IndexFunc(all, func(r rule) bool { return r.number == n.number })]
			if c, ok := r.read(thread(fmt.Sprint("/proc/", n.thread)), n.args); ok {
				hook(c)
			}
			// This fails if a signal has interrupted the call. The thread then makes it again.
			_, _, _ = unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_SEND,
				uintptr(unsafe.Pointer(&response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE})))
		})
	}
}
