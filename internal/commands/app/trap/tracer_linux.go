//go:build amd64 || arm64

package trap

import (
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"os"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// held is a thread that waits in a system call. The tracer prints it, and lets it go on when it reads
// the id of the thread.
type held struct {
	Thread int32
	Calls  []Call
}

// trace follows the launcher and all its descendants, until they or the standard input have ended.
// The kernel kills them when the tracer ends.
func trace(launcher *os.File) {
	const options = unix.PTRACE_O_TRACESECCOMP | unix.PTRACE_O_EXITKILL | unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK
	var first int32
	if err := binary.Read(launcher, binary.NativeEndian, &first); err != nil {
		return
	}
	refused := ptrace(unix.PTRACE_SEIZE, first, options)
	_ = binary.Write(launcher, binary.NativeEndian, refused == 0) // the launcher may have been killed

	work := make(chan func()) // only this thread may call ptrace
	go func() {
		for {
			var id int32
			if err := binary.Read(os.Stdin, binary.NativeEndian, &id); err != nil {
				os.Exit(0)
			}
			work <- func() { ptrace(unix.PTRACE_CONT, id, 0) }
		}
	}()
	go func() {
		all, out := rules(), gob.NewEncoder(os.Stdout)
		for {
			var status unix.WaitStatus
			switch id, err := unix.Wait4(-1, &status, unix.WALL, nil); {
			case err == unix.ECHILD:
				os.Exit(0)
			case err == nil && status.Stopped():
				work <- func() { stopped(int32(id), status, all, out) }
			}
		}
	}()
	for do := range work {
		do()
	}
}

// stopped lets a thread do what it would do without a tracer, unless the hook must see its call first.
func stopped(id int32, status unix.WaitStatus, all []rule, out *gob.Encoder) {
	switch event, signal := status>>16, status.StopSignal(); {
	case event == 0:
		ptrace(unix.PTRACE_CONT, id, uintptr(signal))
		return
	case event == unix.PTRACE_EVENT_STOP && signal != unix.SIGTRAP:
		ptrace(unix.PTRACE_LISTEN, id, 0) // the thread stays stopped until SIGCONT
		return
	case event == unix.PTRACE_EVENT_SECCOMP:
		if calls := callsOf(id, all); calls != nil {
			_ = out.Encode(held{id, calls}) // if the reader is gone, the standard input ends too
			return
		}
	}
	ptrace(unix.PTRACE_CONT, id, 0)
}

func callsOf(id int32, all []rule) []Call {
	var info struct { // the kernel's ptrace_syscall_info
		_      [3]uint64
		number uint64
		args   arguments
	}
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, unix.PTRACE_GET_SYSCALL_INFO, uintptr(id), unsafe.Sizeof(info), uintptr(unsafe.Pointer(&info)), 0, 0)
	i := slices.IndexFunc(all, func(r rule) bool { return uint64(r.number) == info.number })
	if errno != 0 || i < 0 { // the thread was killed, or has a filter of its own
		return nil
	}
	return all[i].read(thread(fmt.Sprint("/proc/", id)), info.args)
}

// ptrace sends a request. For a thread that is already traced, it fails only if the thread was killed.
func ptrace(request uintptr, id int32, data uintptr) unix.Errno {
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, request, uintptr(id), 0, data, 0, 0)
	return errno
}
